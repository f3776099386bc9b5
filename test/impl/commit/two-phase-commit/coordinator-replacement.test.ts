// A coordinator that replaces a lost one asks each store for a Report, and infers the outcomes of
// the transactions that it inherits. A store has forgotten those before `ended`, and a replaced
// store knows none before `since`. The replacement here has term 9, so it accepts only transfer ids
// that begin with "r9-".
//
// A `TestSite` is one node, driven by hand: c coordinates, and the stores (participants) a and b
// hold accounts. Each input returns its effects as text. "append 2: …" writes log record 2, and
// "b after 2: …" sends to b once that record is on disk (0: at once). "s#1" is the client's request
// 1, and "set …" starts a timer. Transaction 1.2, or `tx(2)`, is the second since the coordinator's
// first start.
import { expect, test } from "vitest";
import {
  createCoordinatorReplacementRecord,
  inferInherited,
} from "../../../../impl/commit/two-phase-commit/coordinator-replacement.ts";
import { checkpoint } from "../../../../impl/commit/two-phase-commit/records.ts";
import type { ParticipantStatus, Report } from "../../../../impl/commit/two-phase-commit/schema.ts";
import { createStoreReplacementRecord } from "../../../../impl/commit/two-phase-commit/store-replacement.ts";
import { ack, decisionMessage, inquiry, prepare, TestSite, transfer, tx } from "./test-site.ts";

const TERM = 9;
const EARLIER_TERM = 8;

/** A store's report, with its state in transaction 1.1 if it has one. */
const report = (state?: ParticipantStatus, overrides: Partial<Report> = {}): Report => ({
  type: "Report",
  tx: tx(TERM, 0),
  ended: tx(0, 0),
  since: tx(0, 0),
  entries:
    state === undefined ? [] : [{ tx: tx(), id: "t", state, writers: ["a", "b"], changes: [] }],
  ...overrides,
});
const restartFromCheckpoint = ({ state }: TestSite) =>
  new TestSite(state.self, {}, [...checkpoint(state)]);

// Columns: description, b's report, the outcome presumed of forgotten transactions, and the
// inferred outcome (null if unknown).
test.each([
  ["has committed", report("committed"), "abort", "commit"],
  ["has aborted", report("aborted"), "commit", "abort"],
  ["never voted", report(), "commit", "abort"],
  ["has forgotten a commit", report(undefined, { ended: tx(2) }), "commit", "commit"],
  ["has forgotten an abort", report(undefined, { ended: tx(2) }), "abort", "abort"],
  ["was replaced", report(undefined, { since: tx(2) }), "abort", null],
  ["is in doubt too", report("prepared"), "abort", null],
] as const)(
  "inferInherited finds the outcome, if known, when one store is in doubt and the other %s",
  (_, b, presumed, decision) => {
    expect(inferInherited({ a: report("prepared"), b }, presumed)).toMatchObject([{ decision }]);
  },
);

test("a replacement coordinator keeps its progress across a restart at each stage", () => {
  let site = restartFromCheckpoint(
    new TestSite("c", {}, [createCoordinatorReplacementRecord(TERM)]),
  );

  // b's report is for an earlier term, so the coordinator cannot serve yet.
  site.receive("a", report("prepared"));
  site.receive("b", report(undefined, { tx: tx(EARLIER_TERM, 0) }));
  expect(site.receive("a", inquiry())).toEqual([]);
  expect(site.request(1, transfer("r9-u")).join()).toContain(
    "unavailable: this coordinator replaces a lost one, and waits for b",
  );
  expect(site.request(2, transfer("t")).join()).toContain("refused");

  // With both reports, new transfers start, while 1.1 stays in doubt. `low` is the oldest
  // unfinished transaction.
  site.receive("b", report("prepared"));
  site = restartFromCheckpoint(site);
  expect(site.receive("a", inquiry())).toEqual([]);
  expect(site.request(3, transfer("r9-u")).join()).toContain("Prepare 10.1 low 1.1");

  // The operator resolves 1.1, and a restart resends the decision.
  const resolve = (decision: "commit" | "abort") =>
    site.request(4, { type: "resolve", transaction: "1.1", decision }).join();
  expect(resolve("commit")).toContain("a after 3: Decision 1.1 commit");
  site = restartFromCheckpoint(site);
  expect(site.bootEffects).toContain("b after 1: Decision 1.1 commit");

  // Once both stores acknowledge, 1.1 is finished. Its outcome cannot be changed.
  for (const store of ["a", "b"]) site.receive(store, ack());
  expect(site.request(5, transfer("r9-v")).join()).toContain("Prepare 11.1 low 11.1");
  expect(resolve("commit")).toMatch(/resolved$/);
  expect(resolve("abort")).toContain("was resolved to commit");
});

test("a replacement store rejects the old coordinator, and keeps an inherited outcome across a restart", () => {
  // The store inherits transaction 1.1, and hears from the replacement coordinator.
  let site = new TestSite("a", {}, [createStoreReplacementRecord(7, [tx()])]);
  site.receive("c", {
    type: "Decision",
    tx: tx(7, 0),
    decision: "abort",
    next: tx(1, 10),
    term: TERM,
  });
  site = restartFromCheckpoint(site);

  // Messages with no term or an earlier one are rejected.
  for (const message of [
    decisionMessage("abort"),
    { type: "Fence", tx: tx(EARLIER_TERM, 0) } as const,
  ])
    expect(site.receive("c", message).join()).toContain("has been replaced");

  // The inherited transaction is not prepared again, but its decision is stored.
  expect(site.receive("c", prepare(-5, 1, { term: TERM }))).toEqual([]);
  site.receive("c", { type: "Decision", tx: tx(), decision: "commit", term: TERM });
  expect(restartFromCheckpoint(site).state.transactions).toMatchObject({
    "1.1": { state: "committed" },
  });
});
