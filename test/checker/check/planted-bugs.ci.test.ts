// Bugs of the accessors and the translator that only the second opinion catches.
import { afterEach, describe, expect, test } from "vitest";
import { isLarge } from "../../large.ts";
import { BUG_NAMES, loadFaultyChecker, switchOn } from "./faulty-checker.ts";

const { checkLateChange } = await loadFaultyChecker();

const OUR_BUG = {
  verdict: "error",
  message: expect.stringMatching(/cannot be trusted.*bug in Quorate.*--engine reference/),
};

/** These are the bugs of a guard, an invariant and an effect. */
const LARGE_IN_CI = BUG_NAMES.slice(0, 3);

afterEach(() => switchOn(undefined));

describe.each(BUG_NAMES)("the bug that %s", (bug) => {
  test("passes the search of a small instance, and is caught by the second", async () => {
    const small = { bug, max: 7 };
    expect((await checkLateChange(small)).message).toBeUndefined();
    switchOn(bug);
    // This message is given only after a search that has ended as verified.
    expect(await checkLateChange(small)).toMatchObject(OUR_BUG);
  });

  test.runIf(isLarge || LARGE_IN_CI.includes(bug))(
    "is caught on samples of a large instance",
    async () => {
      switchOn(bug);
      const result = await checkLateChange({ bug, max: 31 });
      expect(result).toMatchObject(OUR_BUG);
      expect(result.generated).toBeGreaterThan(100_000);
    },
  );

  test.runIf(isLarge)("escapes the samples if it shows in one state, with a note", async () => {
    switchOn(bug);
    expect(await checkLateChange({ bug, max: 31, isRare: true })).toMatchObject({
      verdict: "verified",
      skipped: expect.arrayContaining([expect.objectContaining({ check: "second-opinion" })]),
    });
  });
});
