// A test fails on the same mistakes as the command, and prints the same warnings.
import { expect, onTestFinished, test, vi } from "vitest";
import { assertHolds, check, resultText } from "../../../checker/index.ts";
import { buildSpecTests } from "../../../checker/testing/spec-tests.ts";
import "../../../checker/testing/vitest.ts";
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import {
  accepted,
  expectsViolation,
  flawed,
  lostWrite,
  misspelled,
  startsAnywhere,
} from "./warned.ts";

const RUNNERS: Record<string, (instance: Instance<AnySpec>) => Promise<void>> = {
  assertHolds,
  toHold: (instance) => expect(instance).toHold(),
  testSpecs: async (instance) => {
    for (const { run } of [...buildSpecTests({ instance }).values()].flat()) await run();
  },
};

const captureWarnings = () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  return warn.mock.calls;
};

test.for(Object.keys(RUNNERS))("%s passes, and prints the warnings once", async (name) => {
  const calls = captureWarnings();
  await RUNNERS[name](flawed);
  const expected = /warned.ts:\d+: the result depends on the order/;
  expect(calls).toEqual([[expect.stringMatching(expected)]]);
});

test("not.toBreak prints the warnings", async () => {
  const calls = captureWarnings();
  await expect(flawed).not.toBreak("deadlock");
  expect(calls).toEqual([[expect.stringContaining("depends on the order")]]);
});

test.for(Object.keys(RUNNERS))("%s fails on a lost write, and says what to write", (name) =>
  expect(RUNNERS[name](lostWrite)).rejects.toThrow(
    /× .*warned.ts:\d+: sold is a copy.*s\.sold = .*\/\/ quorate-accept: the reason/s,
  ),
);

test("after a mistake, no property counts as verified", async () => {
  const { verdict, properties, message } = await check(lostWrite);
  expect([verdict, properties.neverOversold.verdict]).toEqual(["error", "incomplete"]);
  expect(message).toContain("sold is a copy");
});

test("an unexpected counterexample keeps its verdict, and is followed by the mistake", async () => {
  const result = await check(misspelled);
  expect(result.verdict).toBe("violated");
  expect(resultText(result)).toMatch(/× the invariant isPaid .*× .*did you mean paid\?/s);
});

test("a violation that may be due to a mistake does not pass as expected", async () => {
  await expect(assertHolds(expectsViolation)).rejects.toThrow("did you mean paid?");
  await expect(expect(misspelled).toBreak("isPaid")).rejects.toThrow("did you mean paid?");
});

test.for(["compiled", "reference", "merged"] as const)(
  "with the %s engine, eventually is an error only if its goal is true at every start, for every value",
  async (engine) => {
    expect(await check(startsAnywhere, { engine })).toMatchObject({
      verdict: "error",
      mistakes: [expect.stringMatching(/warned.ts:\d+: isSmall checks nothing/)],
    });
  },
);

test("an accepted mistake passes, and is not printed", async () => {
  const calls = captureWarnings();
  await assertHolds(accepted);
  expect(calls).toEqual([]);
});
