// A transfer that meets a lock is aborted and tried again as a new transaction. With presumed
// commit, the abort has no log record until every store has acknowledged it, which may be after the
// second attempt has committed. A restart must not take that abort for the transfer's outcome.
import { expect, test } from "vitest";
import type { CommitRecord } from "../../../../impl/commit/two-phase-commit/schema.ts";
import { committed, TestSite, transfer, tx } from "./test-site.ts";

const logCommit = (number: number, id: string): CommitRecord[] => [
  { type: "collecting", tx: tx(number), transfer: transfer(id) },
  { type: "decided", tx: tx(number), transfer: transfer(id), outcome: committed },
];
const secondAttemptCommits: CommitRecord[] = [
  { type: "started", start: 1 },
  { type: "collecting", tx: tx(1), transfer: transfer("t") },
  ...logCommit(2, "t"),
];
const firstAttemptEnds: CommitRecord = {
  type: "end",
  tx: tx(1),
  outcome: { type: "aborted", reason: "locked", store: "a" },
};

const restartAndRepeat = (log: CommitRecord[]) =>
  new TestSite("c", { presumed: "commit", limits: { results: 1 } }, log).request(1, transfer("t"));

test.each([
  ["is unfinished", []],
  ["ended later", [firstAttemptEnds]],
])("a restarted coordinator reports a commit if the first attempt %s", (_, more) => {
  expect(restartAndRepeat([...secondAttemptCommits, ...more])).toEqual(["s#1 after 0: committed"]);
});

test("a restarted coordinator does not report an abort if it has forgotten the commit", () => {
  const log = [...secondAttemptCommits, ...logCommit(3, "u"), ...logCommit(4, "v")];
  expect(restartAndRepeat(log)).toEqual([expect.stringContaining("refused")]);
});
