// `buildModel` validates an instance and converts it to the form that the engines use.
// `buildSampleModel(parts, instanceOptions)` calls it on a valid spec, "sample", with a variable
// `n` and an action `up`. `parts.state` and `parts.init` add variables, `parts.actions` replaces
// the actions, and `parts.more` sets any other member.

import { describe, expect, test } from "vitest";
import type { Untyped } from "../../../../checker/model/schema/schema.ts";
import { loses, range, when } from "../../../../specs/language/index.ts";
import { buildSampleModel, createNetwork } from "./sample.ts";

const effect = () => undefined;
const never = () => false;
const EXPECTED_OBJECT = "expected an object with named entries: { name: ... }";
const EXPECTED_BOOLEAN = "expected true or false";
const HINT = "For an optional constant write: constants.lossy ?? false.";

describe("buildModel rejects a member of the wrong type", () => {
  const withMembers = (parts: Untyped) => ({ more: parts });
  const withAction = (parts: Untyped) => ({ actions: { act: { effect, ...parts } } });
  const init = { params: { n: range(0, 1) }, state: ({ n }: Untyped) => ({ n }) };

  // Each row has a title, the parts of the spec, the options of the instance, and the expected
  // error.
  test.each<[string, Untyped, Untyped, string]>([
    [
      "one function in place of invariants",
      withMembers({ invariants: never }),
      {},
      `sample.invariants: ${EXPECTED_OBJECT}, got a function.`,
    ],
    [
      "a list of invariants",
      withMembers({ invariants: [never] }),
      {},
      `sample.invariants: ${EXPECTED_OBJECT}, got a list.`,
    ],
    [
      "true in place of steps",
      withMembers({ steps: true }),
      {},
      `sample.steps: ${EXPECTED_OBJECT}, got true.`,
    ],
    [
      "a list in place of fairness",
      withMembers({ fairness: ["up"] }),
      {},
      `sample.fairness: ${EXPECTED_OBJECT}, got a list.`,
    ],
    [
      "no state",
      withMembers({ state: undefined }),
      {},
      `sample.state: ${EXPECTED_OBJECT}, got undefined.`,
    ],
    [
      "no actions",
      withMembers({ actions: null }),
      {},
      `sample.actions: ${EXPECTED_OBJECT}, got null.`,
    ],
    [
      "no name",
      withMembers({ name: undefined }),
      {},
      "the spec.name: expected text on one line, got undefined.",
    ],
    [
      "a name of two lines",
      withMembers({ name: "a\nb" }),
      {},
      'the spec.name: expected text on one line, got "a\\nb".',
    ],
    [
      "a terminal that is not a function",
      withMembers({ terminal: true }),
      {},
      "sample.terminal: expected a function of the state, got true.",
    ],
    [
      "a string in place of symmetric",
      withMembers({ symmetric: "RM" }),
      {},
      'sample.symmetric: expected a list: [...], got "RM".',
    ],
    [
      "an action left empty",
      { actions: { act: undefined } },
      {},
      "sample.act: expected an object with its effect: { effect: (s, args) => { ... } }, got undefined.",
    ],
    [
      "true in place of a guard",
      withAction({ guard: true }),
      {},
      "sample.act.guard: expected a function, or an object of named functions, got true.",
    ],
    [
      "a string in place of environment",
      withAction({ environment: "yes" }),
      {},
      `sample.act.environment: ${EXPECTED_BOOLEAN}, got "yes". ${HINT}`,
    ],
    [
      "a when that is undefined",
      withAction({ when: undefined }),
      {},
      `sample.act: when: ${EXPECTED_BOOLEAN}, got undefined. ${HINT}`,
    ],
    [
      "a string in place of when",
      withAction({ when: "false" }),
      {},
      `sample.act: when: ${EXPECTED_BOOLEAN}, got "false". ${HINT}`,
    ],
    [
      "a property's when that is undefined",
      withMembers({ invariants: { never: when(undefined as Untyped, never) } }),
      {},
      `sample.invariants.never: when: ${EXPECTED_BOOLEAN}, got undefined. ${HINT}`,
    ],
    [
      "a string in place of options",
      {},
      "small",
      'sample/1: options: expected an object: { name, within, ... }, got "small".',
    ],
    [
      "true in place of a bound",
      {},
      { within: true },
      "sample/1: options.within: expected a function, or an object of named functions, got true.",
    ],
    [
      "a name that is empty",
      {},
      { name: "" },
      'sample/: options.name: expected text on one line, got "".',
    ],
    [
      "false in place of deadlockAllowed",
      {},
      { deadlockAllowed: false },
      "sample/1: options.deadlockAllowed: expected the reason as text on one line, got false.",
    ],
    [
      "an empty deadlockAllowed",
      {},
      { deadlockAllowed: "" },
      'sample/1: options.deadlockAllowed: expected the reason as text on one line, got "".',
    ],
    [
      "a string in place of outOfReach",
      {},
      { outOfReach: "high" },
      'sample/1: options.outOfReach: expected a list: [...], got "high".',
    ],
    [
      "a string in place of expect",
      {},
      { expect: "violated" },
      `sample/1: options.expect: ${EXPECTED_OBJECT}, got "violated".`,
    ],
    [
      "an unknown verdict",
      {},
      { expect: { verdict: "ok" } },
      'sample/1: options.expect.verdict: expected one of verified, violated, deadlocked, unwitnessed, incomplete, error, got "ok".',
    ],
    [
      "a string in place of a count",
      {},
      { expect: { states: "4" } },
      'sample/1: options.expect.states: expected a whole number, got "4".',
    ],
    [
      "an unknown member of init",
      withMembers({ init: { ...init, where: never } }),
      {},
      'sample: init: unknown member "where"; the members are params, guard, state.',
    ],
    [
      "an init over no domain",
      withMembers({ init: { ...init, params: { n: 3 } } }),
      {},
      "sample: init: parameter n has no domain. Give it one: ids, range, oneOf, boolean, subsets or an array of values.",
    ],
    [
      "an init that throws",
      withMembers({ init: { ...init, state: () => (({}) as Untyped).none.n } }),
      {},
      "sample: init: the function threw TypeError: ",
    ],
    [
      "an unknown member of a parameter",
      withAction({ params: { n: { of: range(0, 1), from: () => [1], where: never } } }),
      {},
      'sample.act: parameter n: unknown member "where"; the members are of, from.',
    ],
  ])("%s", (_name, parts, options, message) => {
    expect(() => buildSampleModel(parts, options)).toThrow(message);
  });
});

test("buildModel accepts undefined for an optional member", () => {
  const net = createNetwork();
  const actions = {
    act: { effect, guard: undefined, params: undefined },
    lose: { ...loses(net), when: false },
  };
  const members = { invariants: undefined, terminal: undefined, fairness: undefined };
  const options = { within: undefined, expect: undefined, deadlockAllowed: undefined };
  expect(
    buildSampleModel({ state: { net }, init: { net: [] }, actions, more: members }, options)
      .actions,
  ).toHaveLength(1);
});
