// Tests which fairness assumptions the liveness of two-phase commit needs, and shows the run in
// which it blocks.
//
// A fair action must eventually be taken if it stays enabled (weak) or is enabled again and again
// (strong). The properties say that every participant `decides`, that the coordinator `forgets` the
// transaction, and that no participant waits forever after voting yes (`outOfDoubt`). Instances
// whose names end in 1 have one participant.
import { describe, expect, test } from "vitest";
import { formatTrace } from "../../../../checker/report/trace-text.ts";
import * as recovery from "../../../../specs/commit/two-phase-commit/recovery/two-phase-commit-recovery.instances.ts";
import { expectGolden } from "../../../golden.ts";
import { isLarge } from "../../../large.ts";
import { checkQuickly } from "../../../support/check-quickly.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";

type Live = typeof recovery.liveAbort1;

/** Returns the properties that are violated under this fairness. */
const findViolated = async (instance: Live, fairness: object, properties: readonly string[]) => {
  const { expect: _counts, ...options } = instance.options;
  const found = await checkQuickly(
    { ...instance, spec: { ...instance.spec, fairness }, options },
    { properties: [...properties] },
  );
  expect(["verified", "violated"]).toContain(found.verdict);
  return properties.filter((name) => found.properties[name].verdict === "violated");
};

const fairnessWithout = (instance: Live, action: string) => {
  const { [action]: removed, ...fairness } = instance.spec.fairness as Record<string, unknown>;
  expect(removed).toBeDefined();
  return fairness;
};

describe("if all sites eventually stay up", () => {
  const properties = ["decides", "forgets", "decidesWithoutCoordinator"];
  const { liveAbort1, liveAbort, liveReader } = recovery;
  const instances = { liveAbort1, liveAbort, liveReader };
  const cases: [keyof typeof instances, string, string[]][] = [
    ["liveAbort1", "participantPrepares", ["decides", "forgets", "decidesWithoutCoordinator"]],
    ["liveAbort1", "participantVotesYes", ["decides", "forgets"]],
    ["liveReader", "participantVotesReadOnly", ["decides", "forgets", "decidesWithoutCoordinator"]],
    ["liveAbort1", "participantVotesNo", ["forgets"]],
    ["liveAbort1", "coordinatorReceivesYes", ["decides", "forgets"]],
    // A read-only participant forgets that it has voted, and eventually votes no.
    ["liveReader", "coordinatorReceivesReadOnly", []],
    ["liveAbort1", "coordinatorReceivesNo", ["forgets"]],
    ["liveAbort1", "coordinatorDecidesCommit", ["decides", "forgets"]],
    ["liveAbort1", "coordinatorSendsDecision", ["decides", "forgets"]],
    [
      "liveAbort1",
      "participantReceivesDecision",
      ["decides", "forgets", "decidesWithoutCoordinator"],
    ],
    ["liveAbort1", "participantAcknowledges", ["forgets"]],
    ["liveAbort1", "coordinatorReceivesAck", ["forgets"]],
    ["liveAbort1", "coordinatorEnds", ["forgets"]],
    ["liveAbort1", "coordinatorForgets", ["forgets"]],
    ["liveAbort1", "participantInquires", ["decides"]],
    ["liveAbort1", "coordinatorPresumes", ["decides"]],
    ["liveAbort", "participantInquires", ["decides", "decidesWithoutCoordinator"]],
    ["liveAbort", "participantAnswers", ["decidesWithoutCoordinator"]],
    ["liveAbort", "participantReceivesAnswer", ["decidesWithoutCoordinator"]],
    ["liveAbort1", "coordinatorFlushes", ["decides", "forgets"]],
    ["liveAbort1", "participantFlushes", ["decides", "forgets", "decidesWithoutCoordinator"]],
  ];
  // The instances with two participants are over fifty times as large.
  const small = cases.filter(([name]) => name === "liveAbort1");
  const large = cases.filter(([name]) => name !== "liveAbort1");
  test.each(isLarge ? sampleEvenly(large, 1) : small)(
    "%s without fairness for %s violates %j",
    async (name, action, expected) => {
      const instance = instances[name];
      expect(await findViolated(instance, fairnessWithout(instance, action), properties)).toEqual(
        expected,
      );
    },
  );
});

describe("if sites crash infinitely often", () => {
  const target = recovery.despiteAbort1;
  const fairness = target.spec.fairness as Record<string, unknown>;
  /** Returns the same fairness, but weak for this action. */
  const withWeakFairness = (action: string) => {
    const fair = fairness[action] as "strong" | { strong: string[] };
    return { ...fairness, [action]: fair === "strong" ? "weak" : { weak: fair.strong } };
  };
  /**
   * Some coordinator actions need only weak fairness, because an outcome lost in a crash is
   * presumed afterwards.
   */
  test.each([
    ["participantVotesYes", true],
    ["coordinatorReceivesYes", false],
    ["coordinatorDecidesCommit", false],
    ["coordinatorSendsDecision", true],
    ["participantReceivesDecision", true],
    ["participantInquires", true],
    ["coordinatorPresumes", true],
    ["coordinatorFlushes", false],
    ["participantFlushes", true],
  ])("%s needs fairness (strong: %s)", async (action, isStrong) => {
    expect(await findViolated(target, fairnessWithout(target, action), ["outOfDoubt"])).toEqual([
      "outOfDoubt",
    ]);
    expect(await findViolated(target, withWeakFairness(action), ["outOfDoubt"])).toEqual(
      isStrong ? ["outOfDoubt"] : [],
    );
  });
});

test.runIf(isLarge)("both engines give the same liveness verdicts", async () => {
  for (const instance of [recovery.liveAbort1, recovery.despiteCommit1]) {
    const { verdict, properties } = await checkQuickly(instance);
    expect(verdict).toBe("verified");
    expect((await checkQuickly(instance, { engine: "reference" })).properties).toEqual(properties);
  }
});

test("two-phase commit blocks if the coordinator stays down after both votes", async () => {
  const { verdict, violations } = await checkQuickly(recovery.coordinatorStaysDown, {
    properties: ["outOfDoubt"],
  });
  expect(verdict).toBe("violated");
  const title =
    "The coordinator goes down when both have voted, and never comes back: they ask for ever.";
  expectGolden(
    "two-phase-commit-recovery-blocked",
    [title, ...formatTrace(violations[0], recovery.coordinatorStaysDown.spec), ""].join("\n"),
  );
});
