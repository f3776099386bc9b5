// Tests the matchers that check a spec inside a test.
//
// `two` is the spec of two-phase commit with a coordinator (tm) and two participants (rm).
// `commitsEarly` is two-phase commit with a bug: it commits after one vote, which violates
// `consistent`. The others are counters from lamp.ts: `three` is correct, `nine` violates the
// invariant `low` on line 12, and `sticks` deadlocks.
import { expect, test } from "vitest";
import "../../../checker/testing/vitest.ts";
import { assertHolds, assertKilled } from "../../../checker/testing/assertions.ts";
import {
  commitsEarly,
  two,
} from "../../../specs/commit/two-phase-commit/two-phase-commit.instances.ts";
import { DECLARED } from "../../../specs/language/spec.ts";
import { harmless, nine, sticks, three } from "./lamp.ts";

test("toHold and toBreak pass on the expected verdict, and otherwise fail with the report", async () => {
  await expect(two).toHold();
  await expect(three).not.toBreak("low");
  await expect(commitsEarly).toBreak("consistent");
  await expect(sticks).toBreak("deadlock");
  await expect(expect(nine).toHold()).rejects.toThrow(
    /n: 3 -> 4\n {2}× the invariant low does not hold [\s\S]*^violated lamp\/9 /m,
  );
  await expect(expect(two).toBreak("consistent")).rejects.toThrow(
    /^verified two-phase-commit\/2 /m,
  );
});

test("an incomplete check or an unknown property fails a matcher, even with .not", async () => {
  const incomplete = /^incomplete two-phase-commit\/2 /m;
  await expect(expect(two).toHold({ states: 3 })).rejects.toThrow(incomplete);
  await expect(expect(two).not.toHold({ states: 3 })).rejects.toThrow(incomplete);
  // @ts-expect-error: the spec has no such property.
  await expect(expect(two).not.toBreak("consistend")).rejects.toThrow(
    'unknown property "consistend"',
  );
});

test("the stack of a failed assertHolds starts at the line of the property", async () => {
  const { stack } = await assertHolds(nine).then(
    () => new Error(),
    (error: Error) => error,
  );
  expect(stack).toMatch(
    /^Error: [\s\S]*\n {4}at low \(\/.*test\/checker\/testing\/lamp\.ts:12:5\)\n {4}at /,
  );
});

const getFailureStack = (assertion: Promise<void>): Promise<string | undefined> =>
  assertion.then(
    () => undefined,
    (error: Error) => error.stack,
  );

test("the stack of a failed assertion has the test's frames, and none of Quorate's", async () => {
  for (const stack of [
    await getFailureStack(assertHolds(nine)),
    await getFailureStack(assertKilled(harmless)),
  ]) {
    expect(stack).toContain("matchers.test.ts");
    expect(stack).not.toContain("assertions.ts");
  }
});

// With `npm link` or a workspace, source maps give frames that are in neither dist nor node_modules.
test("a failure points at the property if the language's frames are outside the package", async () => {
  const original: Error = Reflect.get(nine.spec, DECLARED);
  const stack = original.stack?.replaceAll(/[^\s(]+(?=\/specs\/language\/)/g, "/linked/quorate");
  expect(stack).toContain("(/linked/quorate/specs/language/spec.");
  const linked = { ...nine, spec: { ...nine.spec, [DECLARED]: { stack } } };
  expect(await getFailureStack(assertHolds(linked))).toMatch(/at low \(.*lamp\.ts:12:5\)/);
});
