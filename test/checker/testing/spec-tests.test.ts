// `testSpecs` turns the instances and mutants of a module into tests.
//
// The instances in lamp.ts count up to the number in their name, with the invariants `low` (at most
// 3) and `lower` (at most 4). So `three` is correct, `five` has a violation that it expects, and
// `nine` an unexpected one. Of the mutants, `sticks` deadlocks and `harmless` changes nothing.
import { expect, onTestFinished, test, vi } from "vitest";
import { assertHolds, assertKilled } from "../../../checker/testing/assertions.ts";
import { buildSpecTests, type SpecTestOptions } from "../../../checker/testing/spec-tests.ts";
import { testSpecs } from "../../../checker/testing/vitest.ts";
import { ids, instance, mutant, optional, range, spec } from "../../../specs/language/index.ts";
import * as lamp from "./lamp.ts";

const { harmless, nine, three, two, five, sticks } = lamp;

// These calls register real tests, as in a user's file.
testSpecs({ two, five, sticks });
testSpecs(Promise.resolve({ three }), { each: "property" });

/** Runs the tests of a module, and returns "passes", "see TEST" or the error message for each. */
const runSpecTests = async (
  module: object,
  options?: SpecTestOptions,
  deferTo = (name: string): void => {
    throw new Error(`see ${name}`);
  },
): Promise<Record<string, string>> => {
  const all: Record<string, string> = {};
  for (const [target, tests] of buildSpecTests(module, options))
    for (const { name, run } of tests)
      all[`${target} ${name}`] = await run(deferTo).then(
        () => "passes",
        ({ message }: Error) => message,
      );
  return all;
};

test("each instance and each mutant is a test", async () => {
  expect(await runSpecTests(lamp, { each: "instance" })).toEqual({
    "lamp/2 has the expected result": "passes",
    "lamp/3 has the expected result": "passes",
    "lamp/5 has the expected result": "passes",
    'lamp/3 notices the mistake "it does not go off"': "passes",
    'lamp/3 notices the mistake "nothing differs"': expect.stringContaining(
      "does not detect this mutation",
    ),
  });
});

test("a violation fails one test, and the undecided ones are skipped", async () => {
  const stuck = mutant(nine, "stuck", {
    actions: { off: { guard: () => false } },
    breaks: "deadlock",
  });
  expect(await runSpecTests({ nine, stuck }, { all: true })).toEqual({
    "lamp/9 low": expect.stringContaining("the invariant low does not hold"),
    "lamp/9 lower": "see low",
    "lamp/9 lit": "passes",
    "lamp/9 bright": "passes",
    "lamp/9 deadlock": "see low",
    "lamp/9 has the expected result": "see low",
    'lamp/9 notices the mistake "stuck"': "see low",
  });
});

test.each([
  ["a deadlock", sticks.spec, {}, "deadlock"],
  ["an unreached witness", two.spec, {}, "bright"],
  ["an error", three.spec, { outOfReach: ["lit"] }, "has the expected result"],
  ["a wrong count", three.spec, { expect: { states: 1 } }, "has the expected result"],
] as const)("%s fails one test", async (_, broken, options, name) => {
  const all = await runSpecTests({ one: instance(() => broken, {}, options) });
  const failed = Object.keys(all).filter((title) => !/^(passes|see )/.test(all[title]));
  expect(failed).toEqual([`lamp/only ${name}`]);
});

test("if the failing test is filtered out, each property gets its own search", async () => {
  const all = await runSpecTests({ two, nine }, { all: true }, () => {});
  expect(all).toEqual({
    "lamp/2 low": "passes",
    "lamp/2 lower": "passes",
    "lamp/2 lit": "passes",
    "lamp/2 deadlock": "passes",
    "lamp/2 has the expected result": "passes",
    "lamp/9 low": expect.stringMatching(
      /n: 3 -> 4\n {2}× the invariant low does not hold [\s\S]*^violated lamp\/9 /m,
    ),
    "lamp/9 lower": expect.stringMatching(
      /n: 4 -> 5\n {2}× the invariant lower does not hold [\s\S]*^violated lamp\/9 /m,
    ),
    "lamp/9 lit": "passes",
    "lamp/9 bright": "passes",
    "lamp/9 deadlock": "passes",
    "lamp/9 has the expected result": expect.stringMatching(/^violated lamp\/9 /m),
  });
});

test("a test that exceeds its time limit fails with a message that names the limit", async () => {
  const big = () =>
    spec({
      name: "big",
      state: { a: range(0, 3000), b: range(0, 3000) },
      init: { a: 0, b: 0 },
      actions: {
        a: { guard: (s) => s.a < 3000, effect: (s) => void (s.a += 1) as undefined },
        b: { guard: (s) => s.b < 3000, effect: (s) => void (s.b += 1) as undefined },
      },
      invariants: { small: (s) => s.a <= 3000 },
    });
  const all = await runSpecTests({ big: instance(big, {}) }, { seconds: 0.01 });
  expect(all["big/only small"]).toBe("see has the expected result");
  expect(all["big/only has the expected result"]).toMatch(
    /^big\/only: no result within 0.01 s\.[\s\S]*^incomplete big\/only /m,
  );
});

test.each([
  [{ lamp: () => 1 }, {}, "the module exports no instance or scenario to test"],
  ["./lamp.ts", {}, "takes a module, not its path"],
  [{ two }, { seconds: 0 }, "seconds is 0; it must be above 0"],
  [{ two }, { each: "state" }, 'each is "state"; it must be "instance" or "property"'],
])("buildSpecTests rejects invalid input (case %#)", (module, options, message) => {
  expect(() => buildSpecTests(module as object, options as SpecTestOptions)).toThrow(message);
});

test("the assertions throw what the command line prints", async () => {
  await assertHolds(three);
  await assertHolds(five);
  await assertKilled(sticks);
  await expect(assertHolds(nine)).rejects.toThrow(/^violated lamp\/9 /m);
  await expect(assertHolds(three, { states: 2 })).rejects.toThrow(/^incomplete lamp\/3 /m);
  await expect(assertKilled(harmless)).rejects.toThrow("does not detect this mutation");
  await expect(assertKilled(two as never)).rejects.toThrow("is not a mutant");
});

test("the tests of a verified instance print what it has skipped, once", async () => {
  const Node = ids("node", 2);
  const [first] = Node.values;
  const election = () =>
    spec({
      name: "election",
      state: { leader: optional(Node) },
      init: { leader: null },
      actions: { elect: { effect: (s) => void (s.leader = s.leader === first ? null : first) } },
    });
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await runSpecTests({ one: instance(election, {}) });
  expect(log.mock.calls).toEqual([
    [expect.stringMatching(/^election.* skipped: the audit of the ids from first/)],
  ]);
});
