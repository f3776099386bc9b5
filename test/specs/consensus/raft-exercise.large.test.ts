// A textbook exercise on Raft with five servers, A to E, answered by the checker.
//
// Most questions are invariants that deny something, so a counterexample shows that it can happen.
// `notB` says that B never becomes the next leader, and the result 1 that it can in one step.
import { describe, expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { aComesBack, aStaysDown } from "../../../specs/consensus/raft/exercise.ts";

type Property = (typeof aStaysDown.spec.properties)[number];

/** Returns the length of the counterexample if the property is violated, and otherwise the verdict. */
const checkProperty = async (property: Property, target = aStaysDown) => {
  const { verdict, violations } = await check(target, { properties: [property] });
  return verdict === "violated" ? violations[0].steps.length - 1 : verdict;
};

describe("leader A replicates an entry of term 3 to B and C, and then crashes permanently", () => {
  test("a new leader can be elected and commit an entry", async () => {
    expect([await checkProperty("succeeded"), await checkProperty("committed")]).toEqual([
      "verified",
      "verified",
    ]);
  });

  test.each([
    ["notA", "verified"],
    ["notB", 1],
    ["notC", 1],
    ["notD", "verified"],
    ["notE", "verified"],
    ["notDWithoutTheEntry", "verified"],
  ] as const)(
    "only a live server with the entry can be elected: %s gives %s",
    async (property, expected) => {
      expect(await checkProperty(property)).toBe(expected);
    },
  );

  test("the entry is committed only with one of the new term, and is never overwritten", async () => {
    // The entry can be known as committed after six steps, but never alone, and no other entry
    // takes its place.
    expect(await checkProperty("neverKnown")).toBe(6);
    expect(await checkProperty("neverKnownAlone")).toBe("verified");
    expect(await checkProperty("neverReplaced")).toBe("verified");
  });

  test("every new leader has the entry", async () => {
    expect(await checkProperty("kept")).toBe("verified");
  });
});

test("if A restarts it can be reelected, and the entry still survives", async () => {
  expect(await checkProperty("notA", aComesBack)).toBe(1);
  expect(await checkProperty("kept", aComesBack)).toBe("verified");
});
