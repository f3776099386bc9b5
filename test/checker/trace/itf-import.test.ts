// Tests the import of ITF (Informal Trace Format), the JSON traces of Quint and Apalache. An
// infinite trace has a `loop`: the index of the state to which it returns.

import { describe, expect, test } from "vitest";
import {
  type AnySpec,
  boolean,
  check,
  eventually,
  type Instance,
  ids,
  instance,
  listOf,
  mapOf,
  oneOf,
  optional,
  range,
  replay,
  setOf,
  spec,
  subsets,
  variants,
} from "../../../checker/index.ts";
import { buildModel } from "../../../checker/model/definition/build-model.ts";
import { exportTrace } from "../../../checker/report/formats/export-trace.ts";
import { formatAction } from "../../../checker/report/value-text.ts";
import { type Itf, importItfRun } from "../../../checker/trace/itf-import.ts";
import { decodeItfValue } from "../../../checker/trace/itf-values.ts";

const read = (itf: Itf, target: Instance<AnySpec>) =>
  importItfRun(itf, buildModel(target, undefined, false), formatAction);
const Node = ids("n", 2);

describe("the loop of an ITF trace", () => {
  /** x goes 0, 1, 2, 1, 2, ..., so it reaches a goal of 2, but never one of 3. */
  const ring = (goal: number) =>
    instance(
      () =>
        spec({
          name: "ring",
          state: { x: range(0, 3) },
          init: { x: 0 },
          actions: {
            turn: {
              params: { n: Node },
              effect: (s) => void (s.x = s.x === 1 ? 2 : 1) as undefined,
            },
          },
          fairness: { turn: { weak: ["n"] } },
          liveness: { arrives: eventually((s) => s.x === goal) },
        }),
      {},
    );
  const buildStates = (...steps: [x: number, node?: string][]) =>
    steps.map(([x, n]) => ({ x, ...(n && { "#meta": { action: formatAction("turn", { n }) } }) }));

  test("survives export and import, with the arguments that make it fair", async () => {
    const [found] = (await check(ring(3))).violations;
    const itf = JSON.parse(exportTrace("itf", found, ring(3)));
    const trace = read(itf, ring(3));
    expect(trace).toMatchObject({
      verdict: "violated",
      property: "arrives",
      loop: found.loop,
      steps: found.steps,
    });
    expect(replay(trace, ring(3)).confirmed).toBe(true);
    expect(replay(read(itf, ring(2)), ring(2)).confirmed).toBe(false);
  });

  test("is closed if its last step is implicit, and skips stuttering", () => {
    const trace = read({ states: buildStates([0], [0], [1, "n1"], [2, "n2"]), loop: 2 }, ring(3));
    expect(trace.steps.map(({ state }) => state.x)).toEqual([0, 1, 2, 1]);
    expect(trace).toMatchObject({ verdict: "violated", kind: "liveness", loop: 1 });
  });

  test("is not a violation if it is unfair", () =>
    expect(read({ states: buildStates([0], [1]), loop: 1 }, ring(3))).toMatchObject({
      verdict: "incomplete",
      loop: 1,
    }));

  test.each([
    [0, "no step of ring/only leads from state 2 to state 0."],
    [3, "loop is 3, but it must be the index of a state, from 0 to 2."],
    ["1", 'loop is "1"'],
  ])("is rejected if it returns to %j", (loop, message) =>
    expect(() => read({ states: buildStates([0], [1], [2]), loop }, ring(3))).toThrow(message),
  );
});

describe("variables of instantiated modules", () => {
  const flag = instance(
    () =>
      spec({
        name: "flag",
        state: { up: boolean },
        init: { up: false },
        actions: {
          raise: { effect: (s) => void (s.up = true) as undefined },
          force: { effect: (s) => void (s.up = true) as undefined },
        },
      }),
    {},
  );
  test("are found by the last part of their name", () => {
    const states = [
      { "main::flag::up": false },
      { "main::flag::up": true, "mbt::actionTaken": "flag::force" },
    ];
    expect(read({ states }, flag).steps.map(({ action }) => action)).toEqual(["init", "force"]);
  });
  test("are rejected if that name is ambiguous", () =>
    expect(() => read({ states: [{ "a::up": false, "b::up": false }] }, flag)).toThrow(
      "could be a::up or b::up",
    ));
});

/** A variant of a sum type, as ITF writes it. */
const tag = (tag: string, value: unknown = { "#tup": [] }) => ({ tag, value });
const big = (n: number) => ({ "#bigint": String(n) });
const Phase = oneOf("idle", "busy");
const Digit = range(0, 9);
const Message = variants({ Ping: {}, Ack: { n: Digit }, Vote: { from: Node, phase: Phase } });

// Each row has a title, the type in the spec, the ITF value, and the decoded value.
test.each<[string, unknown, unknown, unknown]>([
  ["an enum", oneOf("Idle", "idle"), tag("Idle"), "Idle"],
  ["an enum in lower case", Phase, tag("Busy"), "busy"],
  ["an enum of an older Quint", Phase, tag("Busy", {}), "busy"],
  ["an enum with the case None", oneOf("None", "Some"), tag("None"), "None"],
  ["an option", optional(Phase), tag("Some", tag("Idle")), "idle"],
  ["an empty option", optional(Digit), tag("None", {}), null],
  ["enums as keys", mapOf(Phase, Digit), { "#map": [[tag("Idle"), big(1)]] }, { idle: 1 }],
  ["subsets of enums", subsets(Phase), { "#set": [tag("Busy"), tag("Idle")] }, ["idle", "busy"]],
  ["a constructor without arguments", Message, tag("Ping"), { type: "Ping" }],
  ["a constructor with one argument", Message, tag("Ack", big(4)), { type: "Ack", n: 4 }],
  [
    "a constructor with a tuple",
    Message,
    tag("Vote", { "#tup": ["n1", tag("Idle")] }),
    { type: "Vote", from: "n1", phase: "idle" },
  ],
  [
    "a record with an enum as its type",
    Message,
    { type: tag("Ack"), n: big(1) },
    { type: "Ack", n: 1 },
  ],
  [
    "a sequence as a function",
    listOf(Digit, { atMost: 2 }),
    {
      "#map": [
        [big(2), big(7)],
        [big(1), big(5)],
      ],
    },
    [5, 7],
  ],
  ["a name that looks typed", oneOf("OUT_OF_ORDER", "OUT"), "OUT_OF_ORDER", "OUT_OF_ORDER"],
  ["a wrong value, which must not become an empty set", setOf(Digit), "five", "five"],
])("%s is decoded", (_, type, value, expected) =>
  expect(decodeItfValue(value, type as never, "v")).toEqual(expected),
);

test("a key that the spec lacks is an error", () =>
  expect(() =>
    decodeItfValue({ "#map": [["n3", true]] }, mapOf(Node, boolean) as never, "up"),
  ).toThrow('up has the key "n3", but the spec has only n1, n2.'));
