import fc from "fast-check";
import { expect, test, vi } from "vitest";
import { z } from "../../../../impl/kit/fields.ts";
import { applyCommand, replicated } from "../../../../impl/kit/state-machine.ts";
import { deepCopy } from "../../../../impl/kit/values.ts";
import { keyValue } from "../../../../impl/services/key-value/key-value.ts";
import type { Untyped } from "../machine/clusters.ts";

class Board {
  scores = [1, 3, 2];
  get best() {
    return this.scores.sort().at(-1);
  }
  set best(score) {
    this.scores.push(score as number);
  }
}

class PrivateBoard {
  readonly #scores: number[];
  constructor(scores: number[]) {
    this.#scores = scores;
  }
  sort() {
    return this.#scores.sort();
  }
  save() {
    return this.#scores;
  }
}

const createState = () => {
  const shared = { n: 1 };
  return {
    list: [3, 1, 2],
    rows: [{ n: 2 }, shared],
    byName: Object.assign(Object.create(null), { a: shared }),
    frozen: Object.freeze({ inner: [2, 1] }),
    map: new Map<unknown, Untyped>([["a", shared]]),
    set: new Set<Untyped>([shared, 5]),
    date: new Date(5),
    board: new Board(),
  };
};

/** Declares a machine whose only command is a read, and returns a function that calls it. */
const declareRead = (
  initial: () => Untyped,
  read: (state: Untyped) => unknown,
  snapshot?: object,
) => {
  const machine: Untyped = replicated({
    name: "reader",
    commands: { read: {} },
    results: { value: { value: z.unknown() } },
    reads: ["read"],
    initial,
    apply: { read: (state: Untyped) => ({ type: "value", value: read(state) }) },
    ...(snapshot && { snapshot }),
  } as Untyped);
  return (state: unknown): Untyped => deepCopy(applyCommand(machine, state, { type: "read" }));
};

const steps: ((state: Untyped) => unknown)[] = [
  (s) => s.list.sort(),
  (s) => s.list.reverse(),
  (s) => s.list.push(7),
  (s) => s.list.splice(1, 1),
  (s) => (s.list.length = 1),
  (s) => [Array.isArray(s.list), Object.keys(s.list), [0].concat(s.list)],
  (s) => s.rows.sort((a: Untyped, b: Untyped) => a.n - b.n),
  (s) => s.rows.map((row: Untyped) => row.n++),
  (s) => s.rows.indexOf(s.byName.a),
  (s) => Object.values(s.byName).map((row: Untyped) => row.n++),
  (s) => (s.byName.b ??= { n: 0 }).n++,
  (s) => [delete s.byName.a, "a" in s.byName, "toString" in s.byName],
  (s) => ({ ...s.frozen }).inner.sort(),
  (s) => Object.freeze(s.rows.slice()).length,
  (s) => [s.map.get("a") && s.map.get("a").n++, s.map.size, s.map instanceof Map],
  (s) => [...s.map].map(([, row]) => row.n++),
  (s) => s.map.forEach((row: Untyped) => void row.n++),
  (s) => s.map.set(s.rows[0], s.rows[0]) === s.map,
  (s) => [s.map.has(s.rows[0]), s.map.delete("a")],
  (s) => [s.set.has(s.rows[1]), s.set.add(6).size, [...s.set.values()]],
  (s) => s.date.setTime(s.date.getTime() + 1),
  (s) => [s.board.best, (s.board.best = 9), s.board instanceof Board],
  (s) => structuredClone({ rows: s.rows, map: s.map, date: s.date }).map.size,
];

test("a read returns what it would on the state itself, and leaves the state unchanged", () => {
  fc.assert(
    fc.property(fc.array(fc.constantFrom(...steps), { maxLength: 8 }), (chosen) => {
      const run = (state: unknown) => chosen.map((step) => JSON.stringify([step(state)]));
      const state = createState();
      const result = declareRead(() => ({}), run)(state);
      expect(result).toEqual({ type: "value", value: run(createState()) });
      expect(state).toStrictEqual(createState());
    }),
    { numRuns: 500 },
  );
});

test("a read of one entry, even through structuredClone, touches no other entry", () => {
  const touch = vi.fn();
  const rows = Object.defineProperty({ a: { n: 1 } }, "b", { enumerable: true, get: touch });
  const clone = globalThis.structuredClone;
  const read = declareRead(
    () => ({}),
    (state) => structuredClone(state.rows.a),
  );
  expect(read({ rows })).toEqual({ type: "value", value: { n: 1 } });
  expect(touch).not.toHaveBeenCalled();
  expect(globalThis.structuredClone).toBe(clone);
});

test.each([
  ["a Map", (list: number[]) => new Map([["k", list]]), (s: Untyped) => s.get("k"), undefined],
  [
    "a class with private fields",
    (list: number[]) => new PrivateBoard(list),
    (s: Untyped) => s.save(),
    (s: Untyped) => s.sort(),
  ],
  [
    "a typed array",
    (list: number[]) => Uint8Array.from(list),
    (s: Untyped) => [...s],
    (s: Untyped) => [...s.sort()],
  ],
])("a read cannot sort %s that `snapshot` converts", (_, load, save, sort) => {
  const read = declareRead(() => load([]), sort ?? ((state) => save(state).sort()), { save, load });
  const holder = { saved: [3, 1, 2] };
  expect(read(holder).value).toEqual([1, 2, 3]);
  expect(holder.saved).toEqual([3, 1, 2]);
});

test("a read that freezes a part of the state freezes only a copy", () => {
  const state = { list: [1] };
  const read = declareRead(
    () => ({}),
    ({ list }) => Object.freeze(list),
  );
  expect(read(state).value).toEqual([1]);
  expect(Object.isFrozen(state.list)).toBe(false);
});

test("a program's read can use the built-in store, with its history", () => {
  const store = keyValue.initial();
  keyValue.apply.put(store, { type: "put", key: "k", value: "v" });
  const read = declareRead(
    () => ({}),
    (state) =>
      keyValue.apply.watch(state.store, { type: "watch", prefix: "", cursor: [0, 0] } as never),
  );
  expect(read({ store }).value.changes).toEqual([
    { type: "put", version: 1, key: "k", value: "v" },
  ]);
});
