import { expect, test } from "vitest";
import {
  MAX_REMEMBERED,
  rememberCommit,
} from "../../../../impl/commit/two-phase-commit/commit-memory.ts";
import { LateWorkFinder } from "../../../../impl/commit/two-phase-commit/late-work.ts";
import type { Participant } from "../../../../impl/commit/two-phase-commit/state.ts";
import { toKey } from "../../../../impl/commit/two-phase-commit/transaction-id.ts";
import {
  createWorkHistory,
  loadWorkHistory,
} from "../../../../impl/commit/two-phase-commit/work-history.ts";

const low = { start: 2, number: 1 };

test("after many commits, a forgotten one is not aborted, but an older late prepare is", () => {
  const finder = new LateWorkFinder();
  const work = createWorkHistory();
  const last = MAX_REMEMBERED + 2;
  for (let number = 1; number <= last; number++) {
    const tx = { start: 1, number };
    finder.notePrepare(tx, false);
    if (number === 1) finder.noteAbort(toKey(tx));
    else rememberCommit(work.commits, tx);
  }
  const store = { transactions: {}, low, work } as Participant;
  const listed = [1, 2, last].map((number) => toKey({ start: 1, number }));
  const sweep = () => finder.find(store, listed, new Set()).map(({ verdict }) => verdict);
  expect(sweep()).toEqual([]);
  expect(sweep()).toEqual(["abort", "forgotten", "commit"]);

  const restarted = new LateWorkFinder();
  restarted.noteStart(store);
  const verdicts = new Set(
    [2, MAX_REMEMBERED / 2 + 1, MAX_REMEMBERED / 2 + 2, last].map((number) =>
      restarted.decide(store, toKey({ start: 1, number })),
    ),
  );
  expect([...verdicts]).toEqual(["forgotten", "maybeDuplicate"]);
});

test("after a checkpoint without a history, the work of ended transactions is left alone", () => {
  const work = loadWorkHistory({
    type: "participantCheckpoint",
    low,
    accounts: [],
    transactions: [],
  });
  const store = { transactions: {}, low, work } as Participant;
  const finder = new LateWorkFinder();
  expect([finder.decide(store, "1.9"), finder.decide(store, "2.1")]).toEqual([
    "forgotten",
    "abort",
  ]);
});
