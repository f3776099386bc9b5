import { expect, test } from "vitest";
import {
  LateWorkFinder,
  MAX_REMEMBERED,
} from "../../../../impl/commit/two-phase-commit/late-work.ts";
import type { Participant } from "../../../../impl/commit/two-phase-commit/state.ts";
import { toKey } from "../../../../impl/commit/two-phase-commit/transaction-id.ts";

test("after many commits, a forgotten one is not aborted, but an older late prepare is", () => {
  const finder = new LateWorkFinder();
  const last = MAX_REMEMBERED + 2;
  for (let number = 1; number <= last; number++) {
    const tx = { start: 1, number };
    finder.notePrepare(tx, false);
    finder.noteDecision(toKey(tx), number === 1 ? "abort" : "commit");
  }
  const store = { transactions: {}, low: { start: 2, number: 1 } } as Participant;
  const listed = [1, 2, last].map((number) => toKey({ start: 1, number }));
  const sweep = () => finder.find(store, listed, new Set()).map(({ verdict }) => verdict);
  expect(sweep()).toEqual([]);
  expect(sweep()).toEqual(["abort", "forgotten", "commit"]);
});
