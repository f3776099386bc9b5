// `runPlan` runs an implementation with random faults, and compares each step with its spec. A
// divergence is a step that the spec does not allow. The plans are for a small voting protocol:
// `right` is correct, `votesTwice` and `throws` do what they say, `hasty` grants a vote before it
// is on disk, and `tooSmall` has a spec with too tight bounds.
import { expect, test } from "vitest";
import { planText, runPlan } from "../../../checker/testing/protocol/conformance.ts";
import { hasty, right, throws, tooSmall, votesTwice } from "./vote-plan.ts";

test("a correct protocol conforms, and the result counts steps, faults and actions", async () => {
  const result = await runPlan(right, { nodes: 5, runs: 3 });
  expect(result).toMatchObject({ verdict: "conforms", nodes: 5, runs: 3, neverTaken: [] });
  expect(result.actions.vote).toBeGreaterThan(50);
  expect(result.faults.reordering).toBeGreaterThan(0);
  expect(planText(result)).toMatch(
    /not checked +who wins\nconforms vote nodes=5 runs=3 steps=\d+ /,
  );
});

test("a divergence is shrunk, names its rule, and is replayed from its code", async () => {
  const { verdict, failed } = await runPlan(votesTwice);
  expect(verdict).toBe("diverges");
  expect(failed?.size.steps).toBeLessThan(failed?.shrunkFrom?.steps ?? 0);
  expect(failed?.size.faults).toBe(0);
  const replayed = await runPlan(votesTwice, { replay: failed?.replay ?? "" });
  expect(replayed.failed?.divergence).toEqual(failed?.divergence);
  expect(planText(replayed)).toContain("is disabled: hasNotVoted");
  expect((await runPlan(right, { replay: failed?.replay ?? "" })).verdict).toBe("conforms");
});

test("a message that leaves before its record is durable is a divergence", async () => {
  expect(planText(await runPlan(hasty))).toMatch(/Granted from \w\.candidate: observed \d, but/);
});

test("an implementation that throws does not pass", async () => {
  expect(await runPlan(throws)).toMatchObject({
    verdict: "diverges",
    because: expect.stringContaining("not written yet"),
  });
});

test("a run that outgrows the instance, or an interrupt, is inconclusive", async () => {
  expect(await runPlan(tooSmall)).toMatchObject({
    verdict: "inconclusive",
    failed: { divergence: { class: "bound-reached" } },
  });
  expect((await runPlan(right, { signal: AbortSignal.abort() })).verdict).toBe("inconclusive");
});

test.each([
  [{ replay: "1.abc" }, "not the code of a run"],
  [{ setup: "plane" }, "did you mean plain?"],
  [{ nodes: 99 }, "1 to 26 nodes"],
  [{ runs: 0 }, "at least 1"],
])("the options %o are rejected", async (options, message) => {
  await expect(runPlan(right, options)).rejects.toThrow(message);
});
