// Table keys, which determine the node that stores a row and the nodes that a query has to contact.
import { bySlots, hashOf } from "./hash.ts";
import { rangeOf } from "./range-partitioning/ranges.ts";

export type Row = Readonly<Record<string, number>>;

/** Each node stores a range of one column. `from` lists where the ranges start. */
interface Ranged {
  readonly ordered: string;
  readonly from: readonly number[];
}
/** The hash of one column selects the node. A compound key also orders the rows of one hashed value by another column. */
interface Hashed {
  readonly hashed: string;
  readonly ordered?: string;
  readonly nodes: number;
}
export type TableKey = Ranged | Hashed;

/** The range of values that a query asks for, by column. */
export type Query = Readonly<Record<string, readonly [least: number, greatest: number]>>;

const nodeOfRange = ({ from }: Ranged, value: number): number =>
  rangeOf(
    from.map((least, owner) => ({ from: least, owner, epoch: 0 })),
    value,
  ).owner;
const nodeOfHash = ({ nodes }: Hashed, value: number): number => bySlots(hashOf(String(value)), nodes);

export const nodeOf = (key: TableKey, row: Row): number =>
  "hashed" in key ? nodeOfHash(key, row[key.hashed]) : nodeOfRange(key, row[key.ordered]);

const upTo = (first: number, last: number): number[] => Array.from({ length: last - first + 1 }, (_, i) => first + i);

/**
 * The nodes that may store matching rows. With a hashed key, this is a single node only if the query fixes the hashed column.
 */
export const nodesFor = (key: TableKey, query: Query): readonly number[] => {
  if ("hashed" in key) {
    const [least, greatest] = query[key.hashed] ?? [0, 1];
    return least === greatest ? [nodeOfHash(key, least)] : upTo(0, key.nodes - 1);
  }
  const [least, greatest] = query[key.ordered] ?? [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  return upTo(least < key.from[0] ? 0 : nodeOfRange(key, least), nodeOfRange(key, greatest));
};

const isWithin = (query: Query, column: string | undefined, row: Row): boolean => {
  const range = column === undefined ? undefined : query[column];
  return range === undefined || (range[0] <= row[column!] && row[column!] <= range[1]);
};

export const matches = (query: Query, row: Row): boolean => Object.keys(query).every((column) => isWithin(query, column, row));

/** The rows that these nodes have to read. They skip rows that the key rules out. */
export const rowsRead = (key: TableKey, query: Query, rows: readonly Row[]): readonly Row[] => {
  const nodes = nodesFor(key, query);
  const [least, greatest] = ("hashed" in key && query[key.hashed]) || [0, 1];
  const hashed = "hashed" in key && least === greatest ? key.hashed : undefined;
  /** Rows are ordered only among those with the same hashed value. */
  const ordered = "hashed" in key && hashed === undefined ? undefined : key.ordered;
  return rows.filter(
    (row) => nodes.includes(nodeOf(key, row)) && isWithin(query, hashed, row) && isWithin(query, ordered, row),
  );
};
