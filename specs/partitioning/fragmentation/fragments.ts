// Fragments of a relation, and the three correctness rules of fragmentation.

export type Value = string | number;
export type Row = Readonly<Record<string, Value>>;
export type Rows = readonly Row[];

export interface Cut {
  /** Selects the rows of a horizontal fragment. The default is all rows. */
  readonly where?: (row: Row) => boolean;
  /** The columns of a vertical fragment, besides the key. The default is all columns. */
  readonly columns?: readonly string[];
}

export const fragmentOf = (relation: Rows, key: string, { where = () => true, columns }: Cut): Rows =>
  relation
    .filter(where)
    .map((row) =>
      Object.fromEntries(Object.entries(row).filter(([column]) => column === key || (columns?.includes(column) ?? true))),
    );

/**
 * Selects rows by a fragment of another relation, for example employees by the departments of one site (derived
 * fragmentation).
 */
export const belongsTo =
  (owners: Rows, ownerKey: string, column: string) =>
  (row: Row): boolean =>
    owners.some((owner) => owner[ownerKey] === row[column]);

/** Combines fragments: values with the same key belong to the same row. */
export const reconstruct = (fragments: readonly Rows[], key: string): Rows => {
  const rows = new Map<Value | undefined, Row>();
  for (const row of fragments.flat()) rows.set(row[key], { ...rows.get(row[key]), ...row });
  return [...rows.values()];
};

const holds = (fragment: Rows, key: string, id: Value, column: string): boolean =>
  fragment.some((row) => row[key] === id && column in row);

/** The number of fragments that contain each value. Keys do not count, because vertical fragments repeat them. */
const copies = (relation: Rows, fragments: readonly Rows[], key: string): readonly number[] =>
  relation.flatMap((row) =>
    Object.keys(row)
      .filter((column) => column !== key)
      .map((column) => fragments.filter((fragment) => holds(fragment, key, row[key], column)).length),
  );

/** Completeness: each value is in some fragment. */
export const isComplete = (relation: Rows, fragments: readonly Rows[], key: string): boolean =>
  copies(relation, fragments, key).every((count) => count > 0);

/** Disjointness: no value is in two fragments. */
export const isDisjoint = (relation: Rows, fragments: readonly Rows[], key: string): boolean =>
  copies(relation, fragments, key).every((count) => count < 2);

const sorted = (rows: Rows): readonly string[] => rows.map((row) => JSON.stringify(Object.entries(row).sort())).sort();

/** Reconstruction: the combined fragments are equal to the relation. */
export const isReconstructed = (relation: Rows, fragments: readonly Rows[], key: string): boolean =>
  sorted(reconstruct(fragments, key)).join() === sorted(relation).join();
