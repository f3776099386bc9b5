// A test that passes prints the same warnings as the command.
import { expect, onTestFinished, test, vi } from "vitest";
import { assertHolds, check, resultWarnings } from "../../../checker/index.ts";
import { buildSpecTests } from "../../../checker/testing/spec-tests.ts";
import "../../../checker/testing/vitest.ts";
import { accepted, flawed, startsAnywhere } from "./warned.ts";

const RUNNERS: Record<string, (instance: typeof flawed) => Promise<void>> = {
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
  const expected = /warned.ts:\d+: the result depends on the order.*no longer finish.*initially/s;
  expect(calls).toEqual([[expect.stringMatching(expected)]]);
});

test("not.toBreak prints the warnings", async () => {
  const calls = captureWarnings();
  await expect(flawed).not.toBreak("deadlock");
  expect(calls).toEqual([[expect.stringContaining("depends on the order")]]);
});

test("eventually gets a warning only if its goal is true at every start, for every value", async () => {
  expect(resultWarnings(await check(startsAnywhere))).toEqual([
    expect.stringMatching(/warned.ts:\d+: isSmall checks nothing/),
  ]);
});

test("an accepted warning is not printed", async () => {
  const calls = captureWarnings();
  await assertHolds(accepted);
  expect(calls).toEqual([]);
});
