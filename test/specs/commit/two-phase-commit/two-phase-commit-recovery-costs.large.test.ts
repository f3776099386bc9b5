// Compares the measured cost of each two-phase commit variant with its formula.
//
// "Presumed" nothing, abort or commit names the variant, by what a coordinator assumes about a
// transaction that it has no record of. Readers are participants that have written nothing. A
// forced write must reach the disk before a message is sent.
import { expect, test } from "vitest";
import type { CostConstants } from "../../../../specs/commit/two-phase-commit/recovery/costs.ts";
import { PRESUMED } from "../../../../specs/commit/two-phase-commit/recovery/variants.ts";
import { expectGoldenRows, sampleRows } from "../../golden-table.ts";
import { type CostRow, costRow, costTable } from "./two-phase-commit-recovery-costs.ts";

type Row = Omit<CostConstants, "costs">;

/** An aborted transaction needs at least one writing participant, which votes no. */
const allRows: Row[] = PRESUMED.flatMap((presumed) =>
  (["commit", "abort"] as const).flatMap((outcome) =>
    [1, 2, 3].flatMap((participants) =>
      [0, 1, 2, 3]
        .filter(
          (readers) => readers < participants || (readers === participants && outcome === "commit"),
        )
        .map((readers) => ({ presumed, outcome, participants, readers })),
    ),
  ),
);
const rows = sampleRows(allRows, 9);

const cache = new Map<Row, Promise<CostRow>>();
const costOf = (row: Row): Promise<CostRow> => {
  const cost = cache.get(row) ?? costRow(row);
  cache.set(row, cost);
  return cost;
};

/** The total messages and forced log writes for n writing participants. */
const formulas = {
  nothing: { commit: (n: number) => [4 * n, 2 * n + 1], abort: (n: number) => [4 * n - 2, 2 * n] },
  abort: { commit: (n: number) => [4 * n, 2 * n + 1], abort: (n: number) => [3 * n - 1, n - 1] },
  commit: { commit: (n: number) => [3 * n, n + 2], abort: (n: number) => [4 * n - 2, 2 * n] },
};

const titleOf = ({ presumed, outcome, participants, readers }: Row) =>
  `presumed ${presumed}, ${outcome}: ${participants} participants, of which ${readers} have only read`;

test.each(rows.map((row) => [titleOf(row), row] as const))(
  "the cost matches the formula for %s",
  async (_title, row) => {
    const { presumed, outcome, participants, readers = 0 } = row;
    const { messages, coordinatorForced, forced } = await costOf(row);
    const [writerMessages, writerForced] = formulas[presumed][outcome](participants - readers);
    const isReadOnly = readers === participants;
    expect({ messages, forced: coordinatorForced + forced }).toEqual({
      messages: writerMessages + 2 * readers,
      forced: isReadOnly ? (presumed === "commit" ? 1 : 0) : writerForced,
    });
  },
);

test("presumed nothing needs 4N messages with four participants too", async () => {
  expect(await costRow({ presumed: "nothing", outcome: "commit", participants: 4 })).toMatchObject({
    messages: 16,
  });
});

test("the cost table matches its golden file", async () => {
  const all: CostRow[] = [];
  for (const row of rows) all.push(await costOf(row));
  expectGoldenRows("two-phase-commit-recovery-costs", costTable(all));
});
