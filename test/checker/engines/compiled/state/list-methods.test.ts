// Compares each replaced method of a list with the native one, on every kind of view and draft.
import { isDeepStrictEqual } from "node:util";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { getAccessors } from "../../../../../checker/engines/compiled/state/accessors/accessors.ts";
import { discardArrays } from "../../../../../checker/engines/compiled/state/accessors/array-accessors.ts";
import { ListCaches } from "../../../../../checker/engines/compiled/state/accessors/cached-list.ts";
import { encode } from "../../../../../checker/engines/compiled/state/encoding/encode.ts";
import { buildLayout } from "../../../../../checker/engines/compiled/state/encoding/layout.ts";
import {
  CURRENT,
  currentStore,
} from "../../../../../checker/engines/compiled/state/encoding/words.ts";
import { runTraced, tracingStore } from "../../../../../checker/engines/compiled/state/tracer.ts";
import { buildModel } from "../../../../../checker/model/definition/build-model.ts";
import type { Untyped } from "../../../../../checker/model/schema/schema.ts";
import {
  instance,
  listOf,
  optional,
  range,
  record,
  spec,
} from "../../../../../specs/language/index.ts";

const logSpec = () =>
  spec({
    name: "log",
    state: { log: listOf(optional(record({ n: range(0, 2) })), { atMost: 5 }) },
    init: { log: [] },
    actions: { idle: { effect: () => {} } },
  });
const { root, words } = buildLayout(buildModel(instance(logSpec, {})).variables);
new ListCaches(root).enableMethods();
const NATIVE: Untyped = Array.prototype;

const rows = fc.option(fc.nat(2).map((n) => ({ n })));
const numbers = fc.oneof(
  { arbitrary: fc.integer({ min: -7, max: 7 }), weight: 3 },
  fc.constantFrom(undefined, null, -0, 1.5, Number.NaN, Number.POSITIVE_INFINITY, "1"),
);
const EDITS: Record<string, (list: Untyped) => unknown> = {
  none: () => {},
  shrink: (list) => list.pop(),
  grow: (list) => NATIVE.push.call(list, { n: 1 }),
  addHole: (list) => list.length++,
  remove: (list) => delete list[1],
  blank: (list) => Reflect.set(list, 0, undefined),
  replace: (list) => Reflect.set(list, 2, { n: 2 }),
};
const edits = fc.constantFrom(...Object.keys(EDITS));
const calls = fc.record({
  log: fc.array(rows, { maxLength: 5 }),
  // What a draft does before the call, and in the first call of the callback.
  isAssigned: fc.boolean(),
  editBefore: edits,
  editDuring: edits,
  answers: fc.array(fc.constantFrom(true, false, 0, 1, "", undefined), { minLength: 7 }),
  form: fc.constantFrom("plain", "plain", "plain", "thisArg", "noCallback", "borrowed"),
  bounds: fc.array(numbers, { maxLength: 2 }),
  added: fc.array(rows, { maxLength: 2 }),
});
type Call = typeof calls extends fc.Arbitrary<infer T> ? T : never;

/** Numbers the objects, so that the results are compared by identity. */
const ids = new Map<unknown, number>();
const identify = (value: unknown): unknown => {
  if (Array.isArray(value)) return NATIVE.map.call(value, identify);
  if (Object(value) !== value) return value;
  if (!ids.has(value)) ids.set(value, ids.size);
  return `object ${ids.get(value)}`;
};

const load = (log: unknown): void => {
  discardArrays();
  encode(root, { log }, CURRENT, words, "init");
};

describe.for([
  ["an untraced", "view", currentStore],
  ["a traced", "view", tracingStore],
  ["an untraced", "draft", currentStore],
  ["a traced", "draft", tracingStore],
] as const)("%s %s", ([, kind, store]) => {
  const state: Untyped = getAccessors(root, store)[kind];
  const edit = (name: string) => kind === "draft" && EDITS[name](state.log);

  /** Returns the result, the callback's arguments, the traced reads and the list afterwards. */
  const observe = (name: string, method: Untyped, call: Call) => {
    load(call.log);
    const visits: unknown[] = [];
    function visit(this: unknown, item: unknown, i: number, list: unknown) {
      if (visits.push([this, item, i, list === state.log]) === 1) edit(call.editDuring);
      return call.answers[i];
    }
    const callback =
      call.form === "noCallback" ? [] : call.form === "thisArg" ? [visit, "this"] : [visit];
    // An index beyond the list stands for a value that is not an element, such as NaN.
    const [index, ...start] = call.bounds;
    const { result: sought } = runTraced(undefined, () => state.log[index as number] ?? index);
    discardArrays();
    const args =
      { slice: call.bounds, push: call.added, includes: [sought, ...start] }[name] ?? callback;
    const { result, reads } = runTraced(undefined, () => {
      if (kind === "draft" && call.isAssigned) state.log = structuredClone(call.log);
      edit(call.editBefore);
      try {
        return method.apply(call.form === "borrowed" ? [7, 8] : state.log, args);
      } catch (error) {
        return String(error);
      }
    });
    const observed = { reads: [...reads], values: identify([result, visits, state.log]) };
    discardArrays();
    return observed;
  };

  test("has methods that behave like the native ones", () => {
    load([]);
    const { log } = state;
    // A draft's search methods differ on purpose: they compare by content.
    const replaced = Object.getOwnPropertyNames(NATIVE).filter(
      (name) => log[name] !== NATIVE[name] && !/includes|indexOf/i.test(name),
    );
    expect(replaced).toEqual(expect.arrayContaining(["some", "slice"]));
    for (const name of replaced)
      fc.assert(
        fc.property(calls, (call) => {
          expect(observe(name, log[name], call), name).toStrictEqual(
            observe(name, NATIVE[name], call),
          );
        }),
        { numRuns: 150 },
      );
  });

  test("includes the same values as the native method finds", () => {
    load([]);
    const includes = (...args: unknown[]) => state.log.includes(...args);
    fc.assert(
      fc.property(calls, (generated) => {
        const call = { ...generated, form: "plain" as const };
        expect(observe("includes", includes, call)).toStrictEqual(
          observe("includes", NATIVE.includes, call),
        );
      }),
      { numRuns: 300 },
    );
  });

  if (kind === "view")
    test("equals a plain array, and rejects writes", () => {
      load([null]);
      expect(isDeepStrictEqual(state.log, [null])).toBe(true);
      expect(() => state.log.push(null)).toThrow(TypeError);
      expect(() =>
        state.log.some((_: unknown, i: number, list: unknown[]) => list.fill(i)),
      ).toThrow(TypeError);
      state.log.slice().fill(1);
      expect(state.log.map(String)).toEqual(["null"]);
    });
});
