// `buildModel` validates an instance and converts it to the form that the engines use.
// `buildSampleModel(parts, instanceOptions)` calls it on a valid spec, "sample", with a variable
// `n` and an action `up`. `parts.state` and `parts.init` add variables, `parts.actions` replaces
// the actions, and `parts.more` sets any other member. `P` has the ids 0 and 1, printed as p1 and
// p2.

import { describe, expect, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import type { Untyped } from "../../../../checker/model/schema/schema.ts";
import {
  boolean,
  crashes,
  eventually,
  ids,
  listOf,
  loses,
  mapOf,
  ordered,
  range,
  record,
  sentMessages,
  setOf,
  tuple,
  unordered,
  variants,
  when,
} from "../../../../specs/language/index.ts";
import { buildSampleModel, createNetwork, P, sampleSpec } from "./sample.ts";

describe("buildModel rejects an invalid spec, and says where and why", () => {
  const effect = () => undefined;
  const withVariable = (type: Untyped, init: Untyped = 0) => ({
    state: { x: type },
    init: { x: init },
  });
  const wide = record({ a: range(0, 999), b: range(0, 999) });
  const net = createNetwork();
  const lossy = unordered({
    between: P,
    messages: { Ping: {} },
    atMost: 2,
    whenFull: "loseNewest",
  });

  // Each row has a title, the parts of the spec, the options of the instance, and the expected
  // error.
  test.each<[string, Untyped, Untyped, string]>([
    [
      "an unknown variable in init",
      { init: { m: 1 } },
      {},
      "sample: init: unknown variable m; did you mean n? The only variable is n.",
    ],
    [
      "a missing variable",
      { init: { n: undefined } },
      {},
      "sample: init: n is missing. Give all variables: n.",
    ],
    [
      "a value outside its domain",
      { init: { n: 4 } },
      {},
      "sample: init gives n as 4, outside range(0, 3).",
    ],
    [
      "a value outside its domain in the instance's init",
      {},
      { init: { n: 4 } },
      "sample/1: options.init gives n as 4, outside range(0, 3).",
    ],
    [
      "a nested value outside its domain",
      withVariable(
        mapOf(P, record({ log: listOf(tuple(P, boolean), { atMost: 2 }) })),
        (p: number) => ({
          log: [[p, p]],
        }),
      ),
      {},
      "sample: init gives x[p1].log[0][1] as 0, outside boolean.",
    ],
    [
      "a misspelt field",
      withVariable(record({ up: boolean }), { up: true, dwon: 1 }),
      {},
      "sample: init: unknown field x.dwon; the only field is up.",
    ],
    [
      "a missing field",
      withVariable(record({ up: boolean, at: P }), { up: true }),
      {},
      "sample: init: x.at is missing. Give all fields of x: up, at.",
    ],
    [
      "a number in place of a record",
      withVariable(record({ up: boolean }), 3),
      {},
      "sample: init: x: expected an object with up, got 3.",
    ],
    [
      "a number in place of a set",
      withVariable(setOf(P), 3),
      {},
      "sample: init: x: expected a list of members, got 3.",
    ],
    [
      "a member outside its domain",
      withVariable(setOf(P), [5]),
      {},
      "sample: init: x: setOf(p) was given 5, outside p (p1 to p2).",
    ],
    [
      "a message outside its domain",
      withVariable(sentMessages({ A: { p: P } }), [{ type: "A", p: 2 }]),
      {},
      "sample: init: x was given A(p=2), where A.p is 2, outside p (p1 to p2).",
    ],
    [
      "too many messages in a network",
      withVariable(net, Array(3).fill({ type: "Ping", from: 0, to: 1 })),
      {},
      "sample: init: x is full: Ping(from=p1, to=p2) would be one more than the 2 that can be in flight.",
    ],
    [
      "an init without states",
      { more: { init: { params: { p: ids("p", 0) }, state: () => ({ n: 0 }) } } },
      {},
      "sample: init has no states: one of its parameters has no values.",
    ],
    [
      "a record without fields",
      withVariable(record({}), {}),
      {},
      "sample.state.x is a record without fields.",
    ],
    [
      "a set with too many possible members",
      withVariable(setOf(wide), []),
      {},
      "sample.state.x: setOf(record) has 1000000 possible members, more than 512. Limit its size with { atMost }.",
    ],
    [
      "sent messages of too many kinds",
      withVariable(sentMessages({ A: { wide } }), []),
      {},
      "sample.state.x: the network has 1000000 possible messages, more than 512.",
    ],
    [
      "a list without a bound",
      withVariable(listOf(P, {} as Untyped), []),
      {},
      "sample.state.x: atMost of a list: expected a whole number of at least 1, got undefined.",
    ],
    [
      "a fractional atMost",
      withVariable(unordered({ between: P, messages: { A: {} }, atMost: 0.5 }), []),
      {},
      "sample.state.x: atMost of the network: expected a whole number of at least 1, got 0.5.",
    ],
    [
      "queues without a bound",
      withVariable(ordered({ between: P, messages: { A: {} } } as Untyped), []),
      {},
      "sample.state.x: atMost of the network: expected a whole number of at least 1, got undefined.",
    ],
    [
      "a set in a list",
      withVariable(listOf(setOf(P) as Untyped, { atMost: 1 }), []),
      {},
      "sample.state.x: an element is a set. It is edited in place, so a list, a set or a message cannot hold it. Use a list or subsets.",
    ],
    [
      "a map in a message",
      withVariable(sentMessages({ A: { m: mapOf(P, boolean) as Untyped } }), []),
      {},
      "sample.state.x: the field A.m is a map. It is edited in place, so a list, a set or a message cannot hold it. Use a list or subsets.",
    ],
    ["an empty domain", withVariable(ids("none", 0), 0), {}, "sample.state.x: none has no values"],
    [
      "an unknown kind of type",
      withVariable({ kind: "stack" }),
      {},
      "sample.state.x: expected a type. Declare it with oneOf, boolean, range, ids, record, mapOf, setOf, listOf or a network.",
    ],
    [
      "a union without types",
      withVariable(variants({}), {}),
      {},
      "sample.state.x has no message types. Declare one: { Ping: {} }.",
    ],
    [
      "a field named type",
      withVariable(variants({ A: { type: P } }), { type: "A" }),
      {},
      'sample.state.x.A: the field "type" is reserved for the message type. Choose another name.',
    ],
    [
      "booleans as the keys of a map",
      withVariable(mapOf(boolean as Untyped, boolean), true),
      {},
      "sample.state.x: expected ids, strings or numbers as the keys of the map.",
    ],
    [
      "one network as two variables",
      { state: { a: net, b: net }, init: { a: [], b: [] } },
      {},
      "sample.state: a and b are the same network. Create one for each variable.",
    ],
    ["no actions", { actions: {} }, {}, "sample has no actions."],
    ["an action without effect", { actions: { act: {} } }, {}, "sample.act has no effect."],
    [
      "a condition that is not a function",
      { actions: { act: { effect, guard: { ready: true } } } },
      {},
      "sample.act.guard.ready: expected a function that returns true or false.",
    ],
    [
      "a parameter without a domain",
      { actions: { act: { effect, params: { p: 3 } } } },
      {},
      "sample.act: parameter p has no domain.",
    ],
    [
      "a by that names an unknown parameter",
      { actions: { act: { effect, params: { i: P }, by: "j" } } },
      {},
      'sample.act: by: unknown parameter "j"; the parameters are i.',
    ],
    [
      "a network that the spec does not hold",
      { actions: { act: { effect, params: { m: net.any() } } } },
      {},
      "sample.act: parameter m takes messages from a network that is not a variable of the spec; the variables are n.",
    ],
    [
      "a crash of ids, and not of their map",
      { actions: { crash: crashes(ids("node", 2) as never, () => true, {}) } },
      {},
      "sample.crash: crashes was given the ids node. It needs a map variable. Declare const map = mapOf(ids, record({ ... })) before the spec, and use it in both state: { map } and crashes(map, ...).",
    ],
    [
      "a fault on a network that is not in the state",
      { actions: { lose: loses(net) } },
      {},
      "sample.lose: loses was given a network that is not a variable of the spec; the variables are n.",
    ],
    [
      "loseNewest without an action that loses messages",
      withVariable(lossy, []),
      {},
      'sample.state.x has whenFull: "loseNewest", but no action loses its messages. Add loses(x)',
    ],
    [
      "two properties of one name",
      { more: { invariants: { same: () => true }, steps: { same: () => true } } },
      {},
      "sample.steps.same: the name is already used by invariants.same.",
    ],
    [
      "a property named deadlock",
      { more: { invariants: { deadlock: () => true } } },
      {},
      "sample.invariants.deadlock: the name is already used by the checker.",
    ],
    [
      "a property that is not a function",
      { more: { invariants: { good: true } } },
      {},
      "sample.invariants.good: expected a function that returns true or false.",
    ],
    [
      "a function in place of a refinement",
      { more: { refines: { other: () => ({}) } } },
      {},
      "sample.refines.other is not a refinement.",
    ],
    [
      "fairness of an unknown action",
      { more: { fairness: { rest: "weak" } } },
      {},
      'sample.fairness: unknown action "rest"; the actions are ',
    ],
    [
      "an unknown kind of fairness",
      { more: { fairness: { up: "fair" } } },
      {},
      'sample.fairness.up: expected "weak", "strong", { weak: [names of parameters] } or { strong: [...] }.',
    ],
    [
      "fairness for an unknown parameter",
      { more: { fairness: { up: { weak: ["who"] } } } },
      {},
      'sample.fairness.up: up has no parameter "who"; the parameters are ',
    ],
    [
      "an unknown witness in outOfReach",
      { more: { witnesses: { top: () => true } } },
      { outOfReach: ["tip"] },
      'sample/1: outOfReach: unknown witness "tip"; the witnesses are top.',
    ],
    [
      "an unknown property in expect.breaks",
      { more: { witnesses: { top: () => true } } },
      { expect: { verdict: "unwitnessed", breaks: "tip" } },
      'sample/1: expect.breaks: unknown property "tip"; the properties are top.',
    ],
    [
      "a bound that is not a function",
      {},
      { within: { low: 3 } },
      "sample/1: within.low: expected a function that returns true or false.",
    ],
    [
      "one name for two bounds",
      {},
      { within: { low: () => true }, allow: { low: () => true } },
      'sample/1: "low" is the name of a condition in both within and allow.',
    ],
  ])("%s", (_name, parts, options, message) => {
    expect(() => buildSampleModel(parts, options)).toThrow(message);
    expect(() => buildSampleModel()).not.toThrow();
  });

  test("a selected property that is unknown or left out", () => {
    const parts = {
      more: {
        invariants: { good: () => true, gone: when(false, () => true) },
        liveness: { ends: eventually((s: Untyped) => s.n === 3) },
      },
    };
    expect(() => buildSampleModel(parts, {}, ["god"])).toThrow(
      'sample: unknown property "god"; did you mean good? The properties are good, ends, deadlock.',
    );
    expect(() => buildSampleModel(parts, {}, ["gone"])).toThrow(
      'sample: with these constants, the property "gone" is left out',
    );
    // A valid selection keeps only the named properties.
    expect(buildSampleModel(parts, {}, ["ends"])).toMatchObject({
      invariants: [],
      liveness: [{ name: "ends" }],
    });
    expect(() => buildSampleModel(parts, { deadlockAllowed: "why not" }, ["deadlock"])).toThrow(
      'sample/1: deadlock cannot be checked, because the instance allows it ("why not").',
    );
    expect(buildSampleModel(parts, {}, ["good"])).toMatchObject({
      invariants: [{ name: "good" }],
      deadlock: false,
    });
    expect(buildSampleModel(parts, {}, ["deadlock"])).toMatchObject({
      invariants: [],
      deadlock: true,
    });
  });

  test("a value that is not an instance", () => {
    expect(() => buildModel(sampleSpec() as Untyped)).toThrow("expected an instance");
  });
});
