// Paxos Commit decides whichever acceptor crashes, at any moment. This explores five million states
// and takes minutes.
import { expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { oneFaultAnyTime } from "../../../specs/commit/paxos-commit.instances.ts";

test("two resource managers come to a decision, whenever an acceptor crashes", {
  timeout: 1_800_000,
}, async () => {
  expect(await check(oneFaultAnyTime, { properties: ["decides"] })).toMatchObject({
    verdict: "verified",
    mismatches: [],
  });
});
