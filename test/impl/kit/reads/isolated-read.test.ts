import { inspect, types } from "node:util";
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { trustReads } from "../../../../impl/entries/kit.ts";
import { z } from "../../../../impl/kit/fields.ts";
import { applyCommand, replicated } from "../../../../impl/kit/state-machine.ts";
import { deepCopy } from "../../../../impl/kit/values.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { createCluster, type Untyped } from "../machine/clusters.ts";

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
    sealed: Object.seal({ n: 1, row: shared }),
    frozenList: Object.freeze([shared, { n: 3 }]),
    frozenMap: Object.freeze(new Map([["a", shared]])),
    pattern: /a/g,
    // A view keeps track of more than a few hundred objects in another way.
    many: [shared, ...Array.from({ length: 300 }, (_, n) => ({ n })), shared],
    sparse: Object.assign([shared], { 2: { n: 4 } }),
    lazy: {
      get first() {
        return Reflect.deleteProperty(this, "second");
      },
      second: 2,
    },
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
  (s) => [s, s.list, s.frozen, s.frozen.inner, s.frozenList, s.frozenMap].map(Object.isFrozen),
  (s) => [Object.isSealed(s.sealed), Object.isFrozen(s.sealed), Object.isExtensible(s.rows)],
  (s) => [Object.keys(s.sealed), Object.keys(s.frozenList), s.frozenList.length],
  (s) => Object.getOwnPropertyDescriptor(s.sealed, "row"),
  (s) => Object.getOwnPropertyDescriptors(s.frozenList),
  (s) => (s.frozen.inner = []),
  (s) => (s.sealed.added = 1),
  (s) => [s.sealed.n++, s.sealed.row.n++, s.sealed.row === s.many[0]],
  (s) => delete s.sealed.n,
  (s) => s.frozenList.push(1),
  (s) => s.frozenList.map((row: Untyped) => row.n++),
  (s) => Object.freeze(s.sealed).n,
  (s) => Object.isFrozen(Object.freeze(s.rows)),
  (s) => Object.setPrototypeOf(s.rows[0], { extra: 1 }).extra,
  (s) => [s.pattern.test("aa"), s.pattern.lastIndex],
  (s) => s.many.filter((row: Untyped) => row.n++ % 100 === 0),
  (s) => [new Set(s.many).size, s.many.lastIndexOf(s.many[0]), s.many.indexOf(s.many[299])],
  (s) => s.many.reduce((sum: number, { n }: Untyped, i: number) => sum + n * i, 0),
  (s) => s.many.find((row: Untyped, i: number, all: unknown) => all === s.many && row.n + i > 580),
  (s) => s.many.reverse()[5].n++,
  (s) => s.list.reduce((a: number, b: number) => a - b),
  (s) => s.list.map((n: number) => s.list.pop() + n),
  (s) => s.list.filter((n: number) => s.list.push(n) % 2),
  (s) => s.list.filter.call([1, 2], (n: number) => n > 1),
  (s) => s.list.forEach(null),
  (s) => Array.from(s.list, (n) => [n, s.list.shift()]),
  (s) => [s.sparse.map(() => 1), s.sparse.filter(() => true), [...s.sparse]],
  (s) => Array.from(s.set.values(), () => s.set.delete(5)),
  (s) => [s.list.includes(7), s.list.indexOf(1), s.list.includes(3, 1), s.rows.includes(s.many[0])],
  (s) => [
    s.sparse.includes(undefined),
    s.sparse.indexOf(undefined),
    s.list.includes.call("a", "a"),
  ],
  (s) => [s.sparse.some((row: Untyped) => row.n++ > 3), s.sparse.every((row: Untyped) => row.n++)],
  (s) => s.list.every((n: number, i: number, all: number[]) => all.pop() !== n + i),
  (s) => Object.entries(s.byName).map(([key, row]: Untyped) => [key, row.n++, row === s.many[0]]),
  (s) => [s.sparse, s.sealed, s.frozenList, s.board, s.map, "ab"].map(Object.entries),
  (s) => Object.values<Untyped>(s.frozen)[0].reverse(),
  (s) => Object.values(s.lazy),
  (s) => [Object.create(s.byName), new Proxy(s.byName, { ownKeys: () => [] })].map(Object.keys),
  (s) => Object.values(s.missing),
];

/** A careful read catches errors, so it must get the same ones as a write. */
const tryStep = (step: (state: Untyped) => unknown, state: unknown): string => {
  try {
    return JSON.stringify([step(state)]);
  } catch (error) {
    return (error as Error).name;
  }
};

test("a read returns what a write returns, and leaves the state unchanged", () => {
  let chosen: typeof steps = [];
  const run = (state: unknown) => ({
    type: "value",
    value: chosen.map((step) => tryStep(step, state)),
  });
  const machine: Untyped = replicated({
    name: "twins",
    commands: { read: {}, write: {} },
    results: { value: { value: z.unknown() } },
    reads: ["read"],
    initial: createState,
    snapshot: { save: () => ({}), load: createState },
    apply: { read: run, write: run },
  } as Untyped);
  const describeState = (state: unknown) => inspect(state, { depth: null, maxArrayLength: null });
  const expected = describeState(createState());
  const holder = machine.initial();
  const compare = (indexes: number[]) => {
    chosen = indexes.map((index) => steps[index]);
    const written = applyCommand(machine, machine.initial(), { type: "write" });
    expect(applyCommand(machine, holder, { type: "read" })).toEqual(written);
  };
  // All reads share one state, so none may be misled by what an earlier one has left.
  fc.assert(fc.property(fc.array(fc.nat(steps.length - 1), { maxLength: 8 }), compare), {
    numRuns: 500,
    examples: steps.map((_, index) => [[index, index]]),
  });
  chosen = [describeState];
  expect(applyCommand(machine, holder, { type: "write" })).toEqual({
    type: "value",
    value: [JSON.stringify([expected])],
  });
});

test("a scan sees the writes since the last scan, and not that scan's edits", () => {
  const rows: Untyped[] = Array.from({ length: 300 }, () => ({ inner: { n: 0 }, n: 0 }));
  const scan = declareRead(
    () => ({}),
    (state) => state.map((row: Untyped) => [Object.isFrozen(row) || row.n++, row.inner.n++]),
  );
  expect(scan(rows).value).toEqual(rows.map(() => [0, 0]));
  for (const row of rows) Object.assign(row, { inner: { n: 2 }, n: 1 });
  Object.freeze(rows.reverse()[200]);
  expect(scan(rows).value).toEqual(rows.map((_, i) => [i === 200 || 1, 2]));
  expect(rows).toEqual(rows.map(() => ({ inner: { n: 2 }, n: 1 })));
});

/** The last of these rows is reached late enough to keep its view for later reads. */
const createRows = (): Untyped[] => Array.from({ length: 300 }, () => ({ tags: [2, 1], n: 0 }));

test("scans reuse the view of a row until one of them edits it or a write freezes it", () => {
  const rows = createRows();
  const views: unknown[] = [];
  let edit = (_: Untyped): unknown => undefined;
  const scan = declareRead(
    () => ({}),
    (state) => {
      const row = [...state].at(-1);
      views.push(row);
      edit(row);
      return { ...state.at(-1), isFrozen: Object.isFrozen(row) };
    },
  );
  expect(scan(rows).value).toEqual({ tags: [2, 1], n: 0, isFrozen: false });
  rows[299].n = 1;
  edit = (row) => row.tags.sort();
  expect(scan(rows).value).toEqual({ tags: [1, 2], n: 1, isFrozen: false });
  edit = (row) => row.n++;
  expect(scan(rows).value).toEqual({ tags: [2, 1], n: 2, isFrozen: false });
  edit = () => undefined;
  expect(scan(rows).value).toEqual({ tags: [2, 1], n: 1, isFrozen: false });
  Object.freeze(rows[299]);
  expect(scan(rows).value).toEqual({ tags: [2, 1], n: 1, isFrozen: true });
  expect(views.map((view) => views.indexOf(view))).toEqual([0, 0, 0, 3, 4]);
});

test("a read keeps its edits, and gets no others, when it calls another read of the same rows", () => {
  const rows = createRows();
  const addToAll = (state: Untyped) => state.map((row: Untyped) => ++row.n).at(-1);
  const inner = declareRead(() => ({}), addToAll);
  const outer = declareRead(
    () => ({}),
    (state) => [addToAll(state), inner(rows).value, inner(state).value, addToAll(state)],
  );
  for (const _ of [1, 2]) expect(outer(rows).value).toEqual([1, 1, 2, 2]);
  expect(rows).toEqual(createRows());
});

test("a read that falls back to a copy still sees which objects are frozen", () => {
  const read = declareRead(
    () => ({}),
    ({ list, rules }) => [Object.freeze(list), Object.isFrozen(rules)],
  );
  expect(read({ list: [1], rules: Object.freeze({ limit: 1 }) }).value).toEqual([[1], true]);
});

test("a read that catches the errors of a built-in class gets the answer of a write", () => {
  const read = declareRead(
    () => new Uint8Array(2),
    (bytes) => tryStep(({ length }) => length, bytes),
    { save: (bytes: Uint8Array) => [...bytes], load: (list: number[]) => Uint8Array.from(list) },
  );
  expect(read({ saved: [1, 2] }).value).toBe("[2]");
});

const declareScan = (name: string, snapshot?: object) => {
  const rows = Array.from({ length: 2_000 }, (_, n) => ({ n }));
  const machine: Untyped = replicated({
    name,
    commands: { scan: {} },
    results: { seen: { isView: z.boolean() } },
    reads: ["scan"],
    initial: () => rows,
    apply: { scan: (state: Untyped) => ({ type: "seen", isView: [...state].some(types.isProxy) }) },
    ...(snapshot && { snapshot }),
  } as Untyped);
  return {
    machine,
    scan: (): Untyped => applyCommand(machine, machine.initial(), { type: "scan" }),
  };
};

test.each([
  ["a plain state", undefined],
  ["a state that `snapshot` converts", { save: (s: unknown) => s, load: (s: unknown) => s }],
])("after trustReads, a read gets %s itself", (_, snapshot) => {
  const { machine, scan } = declareScan("trusted", snapshot);
  expect(scan().isView).toBe(true);
  trustReads(machine);
  expect(scan().isView).toBe(false);
});

test.each([
  ["raft", undefined, 40],
  ["raft", [120, 130], 120],
  ["multiPaxos", [10, 10], 10],
  ["leaderFollower", undefined, 100],
] as const)(
  "a scan on %s with the heartbeat %j warns once if it takes over %i ms, and names trustReads",
  async (log, heartbeat, limitMs) => {
    const now = vi.spyOn(performance, "now");
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
    onTestFinished(() => void vi.restoreAllMocks());
    let scanMs = limitMs - 1;
    const name = `slow ${limitMs}`;
    const { machine } = declareScan(name);
    const { scan } = machine.apply;
    machine.apply.scan = (state: unknown) => {
      // The next look at the clock ends the scan, whose real duration depends on the machine.
      now.mockReturnValueOnce(now.mock.results.at(-1)?.value + scanMs);
      return scan(state);
    };
    const node = await (await createCluster(log, ["a"], { heartbeat })).run("a", machine);

    await node.scan();
    expect(warn).not.toHaveBeenCalled();
    scanMs = limitMs + 1;
    await node.scan();
    await node.scan();
    const warning = new RegExp(`^${name}: .* heartbeat of ${limitMs} ms.*trustReads`);
    expect(warn.mock.calls).toEqual([[expect.stringMatching(warning)]]);
  },
);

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

test("a read that throws leaves the functions of Object as they were", () => {
  const before = Object.getOwnPropertyDescriptors(Object);
  const read = declareRead(
    () => ({}),
    ({ missing }) => Object.values(missing),
  );
  expect(read({}).type).toBe("refused");
  expect(Object.getOwnPropertyDescriptors(Object)).toEqual(before);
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

test("a read can list the keys of a proxy that rejects unknown fields", () => {
  const settings = new Proxy({ limit: 1 }, { get: (_, key) => expect.unreachable(String(key)) });
  const read = declareRead(
    () => ({}),
    () => Object.keys(settings),
  );
  expect(read({})).toEqual({ type: "value", value: ["limit"] });
});
