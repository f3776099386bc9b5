// A textbook exercise on Raft with five servers, A to E, answered by the checker.
//
// Most questions are invariants that deny something, so a counterexample shows that it can happen.
// For example, `notB` says that B never becomes the next leader. The instances `aStaysDown` and
// `aComesBack` differ in whether the crashed leader A can restart.
import { describe, expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { aComesBack, aStaysDown } from "../../../specs/consensus/raft/exercise.ts";

type Property = (typeof aStaysDown.spec.properties)[number];

/** Returns the number of steps that violate the property, or else the verdict. */
const checkProperty = async (property: Property, target = aStaysDown) => {
  const { verdict, violations } = await check(target, { properties: [property] });
  return verdict === "violated" ? { violatedAfterSteps: violations[0].steps.length - 1 } : verdict;
};

describe("leader A replicates an entry of term 3 to B and C, and then crashes permanently", () => {
  test("a new leader can be elected and commit an entry", async () => {
    // These two are witnesses: "verified" means that some run reaches them.
    const electsNewLeader = await checkProperty("succeeded");
    const commitsNewEntry = await checkProperty("committed");
    expect(electsNewLeader).toBe("verified");
    expect(commitsNewEntry).toBe("verified");
  });

  test("the crashed A cannot be the next leader", async () => {
    expect(await checkProperty("notA")).toBe("verified");
  });

  test("B and C, which have the entry, can be the next leader", async () => {
    // In this spec, a whole election is one step.
    expect(await checkProperty("notB")).toEqual({ violatedAfterSteps: 1 });
    expect(await checkProperty("notC")).toEqual({ violatedAfterSteps: 1 });
  });

  test("D and E, which lack the entry, cannot be the next leader", async () => {
    expect(await checkProperty("notD")).toBe("verified");
    expect(await checkProperty("notE")).toBe("verified");
  });

  test("D cannot lead a later term either until it has received the entry", async () => {
    expect(await checkProperty("notDWithoutTheEntry")).toBe("verified");
  });

  test("the entry is committed only with one of the new term, and is never overwritten", async () => {
    // A live server can learn that the entry is committed.
    expect(await checkProperty("neverKnown")).toEqual({ violatedAfterSteps: 6 });

    // That happens only together with an entry of the new leader's own term.
    expect(await checkProperty("neverKnownAlone")).toBe("verified");

    // No other entry is ever committed in its place.
    expect(await checkProperty("neverReplaced")).toBe("verified");
  });

  test("every new leader has the entry", async () => {
    expect(await checkProperty("kept")).toBe("verified");
  });
});

test("if A restarts it can be reelected, and the entry still survives", async () => {
  expect(await checkProperty("notA", aComesBack)).toEqual({ violatedAfterSteps: 1 });
  expect(await checkProperty("kept", aComesBack)).toBe("verified");
});
