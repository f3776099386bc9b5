// A property that hangs on which object holds a value is told, by a compiled run, from one that hangs on the value.
import { expect, test } from "vitest";
import { check } from "../../../../checker/check/check.ts";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import type { Untyped } from "../../../../checker/model/schema/schema.ts";
import {
  eventually,
  ids,
  instance,
  listOf,
  mapOf,
  range,
  record,
  refinement,
  setOf,
  spec,
} from "../../../../specs/language/index.ts";
import { byCompiled, byReference, UNLIMITED } from "./summary.ts";

const NODE = ids("node", 2);

/** Nodes that log, and a clock that changes no log. */
const logs = (properties: object) =>
  spec({
    name: "logs",
    state: {
      node: mapOf(
        NODE,
        record({ log: listOf(range(0, 1), { atMost: 2 }), latest: record({ n: range(0, 2) }) }),
      ),
      heard: setOf(NODE),
      time: range(0, 2),
    },
    init: { node: { log: [], latest: { n: 0 } }, heard: [], time: 0 },
    actions: {
      write: {
        params: { node: NODE, value: range(0, 1) },
        guard: (s, { node }) => s.node[node].log.length < 2,
        effect: (s, { node, value }) => {
          s.node[node].log.push(value);
          s.heard.add(node);
        },
      },
      tick: { guard: (s) => s.time < 2, effect: (s) => void s.time++ },
    },
    ...properties,
  });

const instanceWith = (properties: object) =>
  instance(logs, properties, { deadlockAllowed: "it ends" });

const [one, other] = NODE.values;

/** True in the reference engine alone, since the fast one has getters. */
const isStoredInPlace = (latest: object) =>
  "value" in Object.getOwnPropertyDescriptor(latest, "n")!;

test.each<[string, string, object]>([
  [
    "a list before and after a step",
    "kept compares a list, a set or a record before and after a step by identity",
    {
      steps: {
        kept: (b: Untyped, a: Untyped, { name }: Untyped) =>
          name !== "tick" || b.node[one].log === a.node[one].log,
      },
    },
  ],
  [
    "a record before and after a step",
    "kept compares a list, a set or a record before and after a step by identity",
    { steps: { kept: (b: Untyped, a: Untyped) => b.node[other].latest === a.node[other].latest } },
  ],
  [
    "a set before and after a step",
    "kept compares a list, a set or a record before and after a step by identity",
    {
      steps: {
        kept: (b: Untyped, a: Untyped, { name }: Untyped) => name !== "tick" || b.heard === a.heard,
      },
    },
  ],
  [
    "a set that is another after each step",
    "renewed compares a list, a set or a record before and after a step by identity",
    {
      steps: {
        renewed: (b: Untyped, a: Untyped, { name }: Untyped) =>
          name === "write" || b.heard !== a.heard,
      },
    },
  ],
  [
    "how a record stores a field",
    "named returned both true and false for the same values at the end of a run",
    { invariants: { named: (s: Untyped) => isStoredInPlace(s.node[one].latest) } },
  ],
  [
    "a promise",
    "named returned both true and false for the same values of a state",
    { liveness: { named: eventually((s: Untyped) => isStoredInPlace(s.node[one].latest)) } },
  ],
  [
    "how a record stores a field, of a witness",
    "named returned both true and false for the same values of a state",
    { witnesses: { named: (s: Untyped) => isStoredInPlace(s.node[one].latest) } },
  ],
])("%s is no value", async (_, says, properties) => {
  const { verdict, message } = await check(instanceWith(properties));
  expect(verdict).toBe("error");
  expect(message).toContain(`logs: ${says}`);
});

test.each([false, true])(
  "a mapping that hangs on which object it is given, symmetry %s",
  async (symmetry) => {
    const lamp = spec({
      name: "lamp",
      state: { lit: range(0, 1) },
      init: { lit: 0 },
      actions: { stay: { effect: (s) => void (s.lit = 0) } },
    });
    const named = (s: Untyped) => ({ lit: isStoredInPlace(s.node[one].latest) ? 1 : 0 });
    const refines = { lamp: refinement(instance(() => lamp, {}) as Untyped, named as Untyped) };
    const { verdict, message } = await check(instanceWith({ symmetric: [NODE], refines }), {
      symmetry,
    });
    expect({ verdict, message }).toEqual({
      verdict: "error",
      message: expect.stringContaining(
        "logs: the mapping of lamp returned both true and false for the same values of a state",
      ),
    });
  },
);

const same = (one: readonly number[], other: readonly number[]) =>
  one.length === other.length && one.every((n, i) => n === other[i]);

test.each<[string, object]>([
  [
    "by their elements",
    {
      steps: {
        kept: (b: Untyped, a: Untyped, { name }: Untyped) =>
          name !== "tick" || same(b.node[one].log, a.node[one].log),
      },
    },
  ],
  [
    "by what they hold, wherever it is",
    { invariants: { alike: (s: Untyped) => s.node[one].latest.n === s.node[other].latest.n } },
  ],
  [
    "an error, in both",
    {
      witnesses: {
        early: (s: Untyped) => {
          if (s.time > 1) throw new RangeError("too late");
          return s.time === 1;
        },
      },
    },
  ],
])("values are compared %s", (_, properties) => {
  const model = buildModel(instanceWith(properties));
  expect(byCompiled(model, undefined, UNLIMITED)).toEqual(byReference(model, UNLIMITED));
});
