// Compares the checker's results with the textbook formulas for N replicas, write quorums of W and
// read quorums of R. `meets` says that the quorums intersect, `stale` is the length of the shortest
// trace to a stale read, and `tolerated` is how many replicas may be down for each operation.
import { expect, test } from "vitest";
import { expectGoldenRows, sampleRows } from "../../golden-table.ts";
import { type QuorumRow, quorumRow, quorumTable, type Sizes } from "./quorum-register-table.ts";

const allSizes = (replicas: number): Sizes[] => {
  const sizes = Array.from({ length: replicas }, (_, i) => i + 1);
  return sizes.flatMap((write) => sizes.map((read) => ({ replicas, write, read })));
};
const all = [...[1, 2, 3, 4, 5].flatMap(allSizes), { replicas: 7, write: 4, read: 4 }];
const selected = sampleRows(all, 4);

const cache = new Map<Sizes, Promise<QuorumRow>>();
const rowOf = (sizes: Sizes): Promise<QuorumRow> => {
  const row = cache.get(sizes) ?? quorumRow(sizes);
  cache.set(sizes, row);
  return row;
};

test.each(selected)(
  "$replicas/$write/$read: quorums intersect and reads are fresh exactly if W + R > N",
  async (sizes) => {
    const { replicas, write, read } = sizes;
    expect(await rowOf(sizes)).toEqual({
      ...sizes,
      meets: write + read > replicas,
      // One step for each replica that responds, and a start and an end for the write and the read.
      stale: write + read > replicas ? undefined : write + read + 4,
      tolerated: {
        read: replicas - read,
        "write-back read": replicas - Math.max(read, write),
        write: replicas - write,
        "read-first write": replicas - Math.max(read, write),
      },
    });
  },
);

test("the quorum table matches its golden file", async () => {
  const rows: QuorumRow[] = [];
  for (const sizes of selected) rows.push(await rowOf(sizes));
  expectGoldenRows("quorum-table", quorumTable(rows));
});
