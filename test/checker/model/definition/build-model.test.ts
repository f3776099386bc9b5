// `buildModel` validates an instance and converts it to the form that the engines use.
// `buildSampleModel(parts, instanceOptions)` calls it on a valid spec, "sample", with a variable
// `n` and an action `up`. `parts.state` and `parts.init` add variables, `parts.actions` replaces
// the actions, and `parts.more` sets any other member. `P` is a domain of two ids.

import { describe, expect, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import type { Untyped } from "../../../../checker/model/schema/schema.ts";
import {
  boolean,
  crashes,
  implies,
  instance,
  loses,
  mapOf,
  mutant,
  oneOf,
  ordered,
  orderedIds,
  range,
  record,
  refinement,
  restarts,
  setOf,
  when,
} from "../../../../specs/language/index.ts";
import { buildSampleModel, createNetwork, P, sampleSpec } from "./sample.ts";

describe("buildModel", () => {
  test("leaves out the actions and properties whose when is false", () => {
    const inner = instance(sampleSpec() as Untyped, {} as Untyped) as Untyped;
    const { actions, invariants, steps, refinements, witnesses } = buildSampleModel({
      actions: {
        no: { when: false, effect: () => undefined },
        yes: { when: true, effect: () => undefined },
        plain: { effect: () => undefined },
      },
      more: {
        invariants: {
          no: when(false, () => true),
          implied: when(
            true,
            implies(
              (s: Untyped) => s.n > 1,
              () => true,
            ),
          ),
        },
        steps: {
          never: when(false, () => true),
          neverWithin: when(
            true,
            when(false, () => true),
          ),
          slow: when(
            true,
            when(true, () => true),
          ),
        },
        refines: {
          twin: when(
            true,
            refinement(inner, (s: Untyped) => s),
          ),
          none: when(
            false,
            refinement(inner, (s: Untyped) => s),
          ),
        },
        witnesses: { seen: () => true },
      },
    });
    expect(actions.map(({ name, index }) => [name, index])).toEqual([
      ["yes", 0],
      ["plain", 1],
    ]);
    expect(
      invariants.map(({ name, premise }) => [name, premise?.({ n: 2 }), premise?.({ n: 1 })]),
    ).toEqual([["implied", true, false]]);
    expect([steps, witnesses, refinements].map((named) => named.map(({ name }) => name))).toEqual([
      ["slow"],
      ["seen"],
      ["twin"],
    ]);
    expect(refinements[0].of).toBe(inner);
    expect(refinements[0].mapping({ n: 1 })).toEqual({ n: 1 });
  });

  test("links faults and message parameters to their variable, even if a mutant replaces the network", () => {
    const net = createNetwork();
    const nodes = mapOf(P, record({ up: boolean }));
    const definition = sampleSpec({
      state: { net, nodes },
      init: { net: [], nodes: { up: true } },
      actions: {
        receive: { params: { m: net.any("Ping") }, effect: () => undefined },
        lose: loses(net),
        crash: crashes(nodes, (node: Untyped) => node.up, { up: false }),
        restart: restarts(nodes, { up: true }),
      },
    });
    const base: Untyped = instance(definition as Untyped, {} as Untyped);
    const queues = ordered({ between: P, messages: { Ping: {} }, atMost: 1 });
    for (const [target, discipline] of [
      [base, "unordered"],
      [
        mutant(base, "queues", { networks: { net: queues }, breaks: "deadlock" } as Untyped),
        "ordered",
      ],
    ] as const) {
      const { actions } = buildModel(target as Untyped);
      // `upon` is the variable that a fault acts on. A "drawn" parameter is a message of a network.
      expect(actions.map(({ upon, environment }) => [upon, environment])).toEqual([
        [undefined, false],
        ["net", true],
        ["nodes", true],
        ["nodes", true],
      ]);
      expect(actions[0].parameters[0].source).toMatchObject({
        kind: "drawn",
        variable: "net",
        tag: "Ping",
        network: { discipline },
      });
      expect(actions[1].parameters[0].source).toMatchObject({
        kind: "drawn",
        variable: "net",
        tag: undefined,
        network: { discipline },
      });
    }
  });

  test("builds an initial state for each choice of parameters, unless the instance overrides init", () => {
    const choice = {
      params: { a: oneOf("y", "x"), b: range(0, 1) },
      state: ({ a, b }: Untyped) => ({ n: (a === "x" ? 2 : 0) + b }),
    };
    expect(buildSampleModel({ more: { init: choice } }).initials).toEqual([
      { n: 0 },
      { n: 1 },
      { n: 2 },
      { n: 3 },
    ]);
    expect(buildSampleModel({ more: { init: choice } }, { init: { n: 3 } }).initials).toEqual([
      { n: 3 },
    ]);
  });

  test("names the bounds, and checks deadlock unless it is allowed or not selected", () => {
    const low = (s: Untyped) => s.n < 2;
    expect(buildSampleModel({}, { within: low, allow: { rarely: () => true } })).toMatchObject({
      within: [{ name: "within", holds: low }],
      allow: [{ name: "rarely" }],
    });
    expect([
      buildSampleModel().deadlock,
      buildSampleModel({}, { deadlockAllowed: "it is over" }).deadlock,
      buildSampleModel({}, {}, []).deadlock,
    ]).toEqual([true, false, false]);
  });

  test("keeps the names of a guard's conditions", () => {
    const conditions = { ready: () => true, willing: () => false };
    const { actions } = buildSampleModel({
      actions: {
        act: { guard: conditions, effect: () => undefined },
        plain: { guard: () => true, effect: () => undefined },
      },
    });
    expect(actions.map((action) => action.conditions.map(({ name }) => name))).toEqual([
      ["ready", "willing"],
      [undefined],
    ]);
  });

  test("accepts ordered ids, and a set over a large domain if it has atMost", () => {
    const many = setOf(record({ a: range(0, 999) }), { atMost: 2 });
    expect(
      buildSampleModel({
        state: { ring: orderedIds("node", 3), many },
        init: { ring: 2, many: [] },
      }).variables.map(({ name }) => name),
    ).toEqual(["n", "ring", "many"]);
  });
});
