// Tests that a restore keeps a state exactly, and chooses well among several backups. It takes the
// same checkpoint as a running node. `serverCluster` runs nodes in virtual time, with arrays as disks.
import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import { describe, expect, test } from "vitest";
import { coordinator } from "../../../../impl/commit/replicated-coordinator/coordinator.ts";
import { dictionary } from "../../../../impl/kit/fields.ts";
import { combineGroups } from "../../../../impl/kit/groups.ts";
import { restoreLog } from "../../../../impl/kit/restore-log.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";
import { decodeRecords, encodeRecord } from "../../../../impl/runtime/wal/frame.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { lockService } from "../../../../impl/transactions/lock-service/lock-service.ts";
import { serverCluster } from "../timed-cluster.ts";
import { logs, type Untyped } from "./logs.ts";

const { raft, multiPaxos, primaryBackup } = logs;
const target = { self: "x", nodes: ["x"], cluster: "new", members: [] };

const toBackup = ([node, records]: [string, Untyped[]]): Untyped => ({
  file: node,
  header: { id: node, node, cluster: "old", committed: null },
  records,
});

const startOnLog = (protocol: Untyped, records: Iterable<unknown>) => {
  const cluster = serverCluster(protocol, ["x"]);
  cluster.disks.x = [...records].flatMap((record) => decodeRecords(encodeRecord(record)));
  cluster.start("x");
  return { ...cluster, state: cluster.stateOf("x").machine };
};

/** Restores the node x from the disks of these nodes, and starts it. */
const restoreFrom = (protocol: Untyped, disks: Record<string, Untyped[]>) => {
  const restored = restoreLog(protocol, Object.entries(disks).map(toBackup), target);
  return { ...restored, ...startOnLog(protocol, restored.records) };
};

/** A machine whose command `add` appends the result of `createItems` to a list. */
const createList = (createItems: () => unknown[], options: object = {}) =>
  replicated({
    name: "list",
    commands: { add: {} },
    results: { ok: {} },
    initial: () => ({ items: [] as unknown[] }),
    apply: {
      add: ({ items }) => {
        items.push(...createItems());
        return { type: "ok" };
      },
    },
    ...options,
  });

const addAndRestore = (protocol: Untyped) => {
  const { start, request, disks } = serverCluster(protocol, ["a"]);
  start("a");
  request("a", { type: "add" });
  return restoreFrom(protocol, disks);
};

/** Shows prototypes, the order of fields, undefined and -0. */
const show = (value: unknown) => inspect(value, { depth: null, maxStringLength: 10 });

const large = "x".repeat(2_200_000);
const createAwkward = () => [{ first: undefined, zero: -0, words: dictionary() }];
const createShared = (account = {}, constant = Object.freeze({})) => [
  account,
  account,
  constant,
  constant,
];
const chunks = {
  save: ({ items }: Untyped) => [...items],
  load: ({ items }: Untyped, item: unknown) => items.push(item),
};

describe.each(Object.entries<Untyped>(logs))("%s", (_, replicate) => {
  test.for<[string, () => unknown[], object?]>([
    ["a small state", createAwkward],
    ["a large state", () => [...createAwkward(), large]],
    ["chunks", () => [...createAwkward(), large], { chunks }],
    ["the key __proto__", () => [JSON.parse('{"__proto__":{"a":1}}')]],
    ["half a surrogate pair", () => ["\ud83d"]],
    ["deep nesting", () => JSON.parse("[".repeat(80) + "]".repeat(80))],
  ])("restores %s exactly", ([, createItems, options]) => {
    const { state, warnings } = addAndRestore(replicate(createList(createItems, options)));
    expect(show(state.items)).toBe(show(createItems()));
    expect(warnings).toEqual([]);
  });

  test("restores a state that no snapshot can hold, and then its own backup", () => {
    const protocol = replicate(createList(() => [new Date(5)]));
    const { request, disks } = addAndRestore(protocol);
    request("x", { type: "add" });
    expect(restoreFrom(protocol, disks).state.items).toEqual([new Date(5), new Date(5)]);
  });

  test("restores the later of two copies of a log", () => {
    const protocol = replicate(keyValue);
    const { start, request, disks } = serverCluster(protocol, ["a"]);
    start("a");
    const [earlier, later] = ["1", "2"].map((value) => {
      request("a", { type: "put", key: "k", value });
      return toBackup(["a", [...disks.a]]);
    });
    for (const backups of [
      [earlier, later],
      [later, earlier],
    ])
      expect(
        startOnLog(protocol, restoreLog(protocol, backups, target).records).state.held.k.value,
      ).toBe("2");
  });
});

test.for<[string, string, object?]>([
  ["a small state", ""],
  ["a large state", large],
  ["two chunks", large, { chunks }],
])("an object that is twice in %s stays one object", ([, padding, options]) => {
  const machine = createList(() => [...createShared(), padding], options);
  const { items } = addAndRestore(raft(machine)).state;
  expect(items[0]).toBe(items[1]);
  expect(items[2]).toBe(items[3]);
  expect([items[0], items[2]].map(Object.isFrozen)).toEqual([false, true]);
});

test("an object in two chunks stays one object, however many objects come before it", () => {
  const createItems = () => [large, Array.from({ length: 60_000 }, () => []), ...createShared()];
  const { items } = addAndRestore(raft(createList(createItems, { chunks }))).state;
  expect(items[2]).toBe(items[3]);
});

test("an object stays sealed, or closed to new fields", () => {
  const createItems = () => [Object.seal({ n: 1 }), Object.preventExtensions({ n: 1 })];
  const { items } = addAndRestore(raft(createList(createItems))).state;
  expect(items.map(Object.isExtensible)).toEqual([false, false]);
  expect(items.map(Object.isSealed)).toEqual([true, false]);
});

test("a dictionary survives a machine's own `snapshot` functions", () => {
  const snapshot = { save: ({ items }: Untyped) => items, load: (items: unknown) => ({ items }) };
  const { request, state } = addAndRestore(raft(createList(createAwkward, { snapshot })));
  request("x", { type: "add" });
  expect(show(state.saved[0])).toBe(show(state.saved[1]));
});

test.for<[string, unknown]>([
  [".total is a getter", Object.defineProperty({}, "total", { get: () => 1 })],
  [".cache is a field that is not enumerable", Object.defineProperty({}, "cache", { value: 1 })],
  ['["Symbol(id)"] is a field whose name is a symbol', { [Symbol("id")]: 1 }],
  [".id is a read-only field", Object.defineProperty({ id: 1 }, "id", { writable: false })],
  [".index is a named field of an array", /a/.exec("a")],
  [" is an object with a prototype of its own", new (class Queue extends Array {})()],
])("a snapshot is refused because state.items[0]%s", ([problem, item]) => {
  const { warnings } = addAndRestore(raft(createList(() => [item])));
  expect(warnings[0]).toContain(`state.items[0]${problem}`);
});

test("a restored node refuses code whose initial state has a new field", () => {
  const { records } = addAndRestore(raft(createList(() => [])));
  const edited = createList(() => [], { initial: () => ({ items: [], added: 0 }) });
  expect(() => startOnLog(raft(edited), records)).toThrow("the new field added");
});

test("stored logs with repairs and with a restore marker still open", () => {
  const stored = JSON.parse(readFileSync(new URL("stored/restored.json", import.meta.url), "utf8"));
  const protocol = raft(createList(() => [new Date(5)]));
  expect(show(startOnLog(protocol, stored.repairs).state.items)).toBe(show(createAwkward()));
  expect(startOnLog(protocol, stored.marker).state.items).toEqual([new Date(5)]);
});

test("the first write to a stored, restored store gets the same version in every release", () => {
  const file = new URL("stored/restored-store.json", import.meta.url);
  const { state } = startOnLog(raft(keyValue), JSON.parse(readFileSync(file, "utf8")));
  const result = keyValue.apply.put(state, { type: "put", key: "k", value: "", now: 1 } as Untyped);
  expect(result).toMatchObject({ version: 1_094_462_355_308 });
});

test.each([
  [keyValue, { type: "put", key: "k", value: "" }, { version: 1_800_000_000_000_001 }],
  [lockService, { type: "acquire", name: "k" }, { token: 1_800_000_000_000_001 }],
  [coordinator, { type: "begin", participants: [] }, { transaction: 180_000_000_000_001 }],
])("the first number of a stored, restored $name is the same in every release", (...row) => {
  const [machine, command, expected]: Untyped[] = row;
  const file = new URL("stored/restored-counters.json", import.meta.url);
  const { state } = startOnLog(raft(machine), JSON.parse(readFileSync(file, "utf8"))[machine.name]);
  expect(machine.apply[command.type](state, { ...command, now: 1.8e12 })).toMatchObject(expected);
});

test.each([lockService, coordinator])(
  "a replay of a restore by 0.12.0 leaves the state of $name as that release did",
  (machine: Untyped) => {
    const state = machine.initial();
    machine.afterRestore(state, "0123456789abcdef");
    expect(state).toEqual(machine.initial());
  },
);

describe("several survivors", () => {
  const put = (key: string) => ({
    request: { session: key, seq: 1 },
    command: { type: "put", key, value: "" },
  });
  const entries = (term: number, ...keys: string[]) => ({
    type: "Entries",
    prevLogIndex: 0,
    entries: keys.map((key) => ({ term, ...put(key) })),
  });
  const vote = (slot: number, round: number, key: string) => ({
    type: "Accepted",
    slot,
    ballot: { round, leader: "a" },
    entry: put(key),
  });

  test("Raft prefers a later term to a longer log", () => {
    const disks = { a: [entries(2, "acknowledged")], b: [entries(1, "never", "committed")] };
    const { state, term, used } = restoreFrom(raft(keyValue), disks);
    expect([Object.keys(state.held), term, used[0].file]).toEqual([["acknowledged"], 2, "a"]);
  });

  test("Multi-Paxos takes the highest ballot of each slot, and warns of a gap", () => {
    const { state, warnings } = restoreFrom(multiPaxos(keyValue), {
      a: [vote(1, 1, "first"), vote(2, 2, "second"), vote(5, 2, "fifth")],
      b: [vote(2, 1, "replaced"), vote(3, 2, "third")],
    });
    expect(Object.keys(state.held)).toEqual(["first", "second", "third"]);
    expect(warnings[0]).toContain("No backup has slot 4");
  });

  test("each of several Raft groups comes from the node that has most of it", () => {
    const protocol = combineGroups({
      name: "shards",
      version: 1,
      config: raft(keyValue).schema.config,
      kinds: { shard: raft(keyValue) },
      count: () => ({ shard: 2 }),
      asks: () => [],
    } as Untyped);
    const toDisk = (...records: object[]) =>
      records.map((record, of) => ({ type: "shard", of, record }));
    const { stateOf } = restoreFrom(protocol, {
      a: toDisk(entries(1, "a1", "a2"), entries(1, "b1")),
      b: toDisk(entries(1, "a1"), entries(1, "b1", "b2")),
    });
    const keys = stateOf("x").shard.flatMap(({ machine }: Untyped) => Object.keys(machine.held));
    expect(keys).toEqual(["a1", "a2", "b1", "b2"]);
  });

  describe("a spare of primary-backup that has served", () => {
    const protocol = primaryBackup(keyValue);
    const enter = (number: number, primary: string) => ({
      type: "View",
      view: { number, primary, backup: null },
    });
    const put = (seq: number, key: string) => ({
      type: "Operation",
      request: { session: "s", seq },
      command: { type: "put", key, value: "1" },
    });
    const c = [enter(2, "c"), put(1, "c1"), put(2, "c2"), enter(9, "b")];

    test("gives its data, with a warning", () => {
      const { state, warnings } = restoreFrom(protocol, { c });
      expect(Object.keys(state.held)).toEqual(["c1", "c2"]);
      expect(warnings).toEqual([expect.stringContaining("c was a spare when it stopped")]);
      expect(protocol.backup?.checkRecords?.(c, "c")).toContain("c was a spare when it stopped");
    });

    test.for([
      [1, "c"],
      [3, "a"],
    ] as const)(
      "ranks by its last view as a holder: beside a primary of view %i, %s wins",
      ([view, winner]) => {
        const { used } = restoreFrom(protocol, { a: [enter(view, "a"), put(1, "a1")], c });
        expect(used.map(({ file }) => file)).toEqual([winner]);
      },
    );
  });

  test("a spare of primary-backup without any data is refused", () => {
    const c = [{ type: "View", view: { number: 1, primary: "a", backup: "b" } }];
    expect(() => restoreFrom(primaryBackup(keyValue), { c })).toThrow("node c was a spare");
  });

  test("backups from before and after a restore are refused together", () => {
    const [before, after] = [toBackup(["a", []]), toBackup(["b", []])];
    before.header.origin = null;
    after.header.origin = "0123456789abcdef";
    expect(() => restoreLog(raft(keyValue), [before, after], target)).toThrow("different clusters");
  });
});
