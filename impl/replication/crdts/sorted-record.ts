// Records keyed by the names of replicas or elements, which the CRDTs use for their states.

/** A record with sorted keys, so that equal states have equal JSON. */
export type SortedRecord<V> = Readonly<Record<string, V>>;

/** Looks up an own property, so that names such as "constructor" are safe. */
export const getOwn = <V>(values: SortedRecord<V>, name: string): V | undefined =>
  Object.hasOwn(values, name) ? values[name] : undefined;

export const toSortedRecord = <V>(entries: Iterable<readonly [string, V]>): SortedRecord<V> =>
  Object.fromEntries([...entries].sort(([one], [other]) => (one < other ? -1 : 1)));

/** Combines two records key by key. A key is left out if `join` returns undefined. */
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

/** Rejects an empty name, because two unnamed replicas would confuse each other's updates. */
export const assertReplicaName = (replica: string): void => {
  if (typeof replica !== "string" || replica === "")
    throw new TypeError(
      `the replica name is ${JSON.stringify(replica)}. Give each replica a unique, non-empty string.`,
    );
};
