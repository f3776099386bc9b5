// A coordinator that replaces a lost one, step by step.
import { expect, test } from "vitest";
import {
  createCoordinatorReplacementRecord,
  inferInherited,
} from "../../../../impl/commit/two-phase-commit/coordinator-replacement.ts";
import { checkpoint } from "../../../../impl/commit/two-phase-commit/records.ts";
import type { ParticipantStatus, Report } from "../../../../impl/commit/two-phase-commit/schema.ts";
import { createStoreReplacementRecord } from "../../../../impl/commit/two-phase-commit/store-replacement.ts";
import { ack, inquiry, prepare, Site, told, transfer, tx } from "./transcript.ts";

const report = (state?: ParticipantStatus, more: Partial<Report> = {}): Report => ({
  type: "Report",
  ...{ tx: tx(9, 0), ended: tx(0, 0), since: tx(0, 0) },
  entries:
    state === undefined ? [] : [{ tx: tx(), id: "t", state, writers: ["a", "b"], changes: [] }],
  ...more,
});
const restarted = ({ state }: Site) => new Site(state.self, {}, [...checkpoint(state)]);

test.each([
  ["has committed", report("committed"), "abort", "commit"],
  ["has aborted", report("aborted"), "commit", "abort"],
  ["never voted", report(), "commit", "abort"],
  ["has forgotten a commit", report(undefined, { ended: tx(2) }), "commit", "commit"],
  ["has forgotten an abort", report(undefined, { ended: tx(2) }), "abort", "abort"],
  ["was replaced", report(undefined, { since: tx(2) }), "abort", null],
  ["is in doubt too", report("prepared"), "abort", null],
] as const)("one store is in doubt, and the other %s", (_, b, presumed, decision) => {
  expect(inferInherited({ a: report("prepared"), b }, presumed)).toMatchObject([{ decision }]);
});

test("checkpoints keep each stage, and stores forget nothing that is in doubt", () => {
  let site = restarted(new Site("c", {}, [createCoordinatorReplacementRecord(9)]));
  site.hears("a", report("prepared"));
  site.hears("b", report(undefined, { tx: tx(8, 0) }));
  expect(site.hears("a", inquiry())).toEqual([]);
  expect(site.asked(1, transfer("r9-u")).join()).toContain(
    "unavailable: this coordinator replaces a lost one, and waits for b",
  );
  expect(site.asked(2, transfer("t")).join()).toContain("refused");
  site.hears("b", report("prepared"));
  site = restarted(site);
  expect(site.hears("a", inquiry())).toEqual([]);
  expect(site.asked(3, transfer("r9-u")).join()).toContain("Prepare 10.1 low 1.1");
  const resolve = (decision: "commit" | "abort") =>
    site.asked(4, { type: "resolve", transaction: "1.1", decision }).join();
  expect(resolve("commit")).toContain("a after 3: Decision 1.1 commit");
  site = restarted(site);
  expect(site.booted).toContain("b after 1: Decision 1.1 commit");
  for (const store of ["a", "b"]) site.hears(store, ack());
  expect(site.asked(5, transfer("r9-v")).join()).toContain("Prepare 11.1 low 11.1");
  expect(resolve("commit")).toMatch(/resolved$/);
  expect(resolve("abort")).toContain("was resolved to commit");
});

test("a new store gets the fence, votes for nothing that it holds, and keeps the outcome over restarts", () => {
  let site = new Site("a", {}, [createStoreReplacementRecord(7, [tx()])]);
  site.hears("c", { type: "Decision", tx: tx(7, 0), decision: "abort", next: tx(1, 10), term: 9 });
  site = restarted(site);
  for (const message of [told("abort"), { type: "Fence", tx: tx(8, 0) } as const])
    expect(site.hears("c", message).join()).toContain("has been replaced");
  expect(site.hears("c", prepare(-5, 1, { term: 9 }))).toEqual([]);
  site.hears("c", { type: "Decision", tx: tx(), decision: "commit", term: 9 });
  expect(restarted(site).state.transactions).toMatchObject({ "1.1": { state: "committed" } });
});
