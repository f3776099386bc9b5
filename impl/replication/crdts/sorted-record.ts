// Dictionaries by the names of replicas or elements. Their keys are in order, so that equal states are equal JSON texts.

export type SortedRecord<V> = Readonly<Record<string, V>>;

/** The value of a name. Names such as "constructor" are names like any other. */
export const getOwn = <V>(values: SortedRecord<V>, name: string): V | undefined =>
  Object.hasOwn(values, name) ? values[name] : undefined;

export const toSortedRecord = <V>(entries: Iterable<readonly [string, V]>): SortedRecord<V> =>
  Object.fromEntries([...entries].sort(([one], [other]) => (one < other ? -1 : 1)));

/** The names of both dictionaries with what `join` makes of their values; it leaves out a name by `undefined`. */
export const mergeRecords = <V>(
  one: SortedRecord<V>,
  other: SortedRecord<V>,
  join: (a: V | undefined, b: V | undefined, name: string) => V | undefined,
): SortedRecord<V> => {
  const entries: [string, V][] = [];
  for (const name of new Set([...Object.keys(one), ...Object.keys(other)])) {
    const value = join(getOwn(one, name), getOwn(other, name), name);
    if (value !== undefined) entries.push([name, value]);
  }
  return toSortedRecord(entries);
};

/** @throws TypeError where a replica has no name: two of them would take each other's updates for their own. */
export const assertReplicaName = (replica: string): void => {
  if (typeof replica !== "string" || replica === "")
    throw new TypeError(
      `the name of the replica is ${JSON.stringify(replica)}. Give each replica a text of its own.`,
    );
};
