// Paxos Commit comes to a decision whichever acceptor crashes, at any moment: five million states, some minutes.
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
