// A table of posts under three keys, and three queries to it: 1,000 posts of 50 users, 100 a day for ten days, at four nodes.
import {
  nodeOf,
  type Query,
  type Row,
  type TableKey,
} from "../../../specs/partitioning/table-key.ts";

export const NODES = 4;

const write = (first: number, count: number): readonly Row[] =>
  Array.from({ length: count }, (_, i) => ({
    id: first + i,
    user: ((first + i) * 7) % 50,
    time: first + i,
  }));

export const posts: readonly Row[] = write(0, 1_000);
/** The posts of the eleventh day. */
export const newest: readonly Row[] = write(1_000, 100);

export const keys = {
  "by time": { ordered: "time", from: [0, 250, 500, 750] },
  "by a hash of the id": { hashed: "id", nodes: NODES },
  "by a hash of the user, then by time": { hashed: "user", ordered: "time", nodes: NODES },
} satisfies Record<string, TableKey>;

export const queries = {
  "one post": { id: [420, 420] },
  "a user's posts of the last day": { user: [7, 7], time: [900, 999] },
  "all posts of the last day": { time: [900, 999] },
} satisfies Record<string, Query>;

/** How many of the rows each node has. */
export const load = (key: TableKey, rows: readonly Row[]): readonly number[] => {
  const counts = Array.from({ length: NODES }, () => 0);
  for (const row of rows) counts[nodeOf(key, row)] += 1;
  return counts;
};
