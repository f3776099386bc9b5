// A value that is too large for one log record or one string is split into fragments, and joined
// when it is read. Most tests use tiny size limits to force that. A low `slack` makes a node write
// checkpoints early.
import { cpSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { multiPaxos } from "../../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { zab } from "../../../../impl/consensus/zab/zab.ts";
import { resolveConfig } from "../../../../impl/kit/config.ts";
import {
  type CoreOptions,
  createLiveCore,
  createPureCore,
} from "../../../../impl/kit/create-core.ts";
import { z } from "../../../../impl/kit/fields.ts";
import {
  joinFragments,
  joinRecords,
  MAX_FRAGMENT_SIZE,
  splitRecord,
  splitValue,
} from "../../../../impl/kit/fragments.ts";
import {
  appendSlice,
  lengthOfLong,
  parseLong,
  sliceLong,
  stringifyInFragments,
  type stringifyLong,
} from "../../../../impl/kit/long-json.ts";
import type { Protocol } from "../../../../impl/kit/protocol.ts";
import type { Schema, Tagged } from "../../../../impl/kit/schema.ts";
import { start } from "../../../../impl/kit/start.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";
import { estimateSize, freezeDeeply } from "../../../../impl/kit/values.ts";
import { leaderFollower } from "../../../../impl/replication/leader-follower/leader-follower.ts";
import { decodeRecords, encodeRecord } from "../../../../impl/runtime/wal/frame.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { anyCharacter } from "../../../support/any-character.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

// Force every snapshot into the fragmented format, which is meant for states too large for one
// string.
vi.mock("../../../../impl/kit/long-json.ts", async (original) => {
  const real = await original<typeof import("../../../../impl/kit/long-json.ts")>();
  return { ...real, stringifyLong: (value: unknown) => real.stringifyInFragments(value, 100) };
});

const anyJson = fc.jsonValue({ stringUnit: anyCharacter });
const maxSize = fc.integer({ min: 1, max: 80 });

describe("fragments", () => {
  test("join to the value that was split, with its fields in order", () =>
    fc.assert(
      fc.property(anyJson, maxSize, (value, max) => {
        const fragments = freezeDeeply([...splitValue(value, max)]);
        expect(JSON.stringify(joinFragments(fragments))).toBe(JSON.stringify(value));
      }),
    ));

  test("are bounded and can be encoded, whichever part of the value is large", () => {
    const keys = Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`key ${i}`, i]));
    const value = {
      text: `a${"😀".repeat(500)}`,
      nested: [[Array(300).fill("item")], keys],
      constructor: keys,
    };
    const fragments = [...splitValue(value, 100)];
    const sizes = fragments.map((fragment) => estimateSize(fragment.value));
    expect(Math.max(...sizes)).toBeLessThanOrEqual(102);

    const decoded = fragments.map(encodeRecord).flatMap(decodeRecords);
    expect(JSON.stringify(joinFragments(decoded as never))).toBe(JSON.stringify(value));
  });

  test("keep a field named __proto__ as data", () => {
    const text = `{"a":"${"x".repeat(30)}","__proto__":{"b":"${"y".repeat(30)}"}}`;
    expect(JSON.stringify(parseLong(stringifyInFragments(JSON.parse(text), 10)))).toBe(text);
  });

  test("still let the log reject values that are not plain data", () => {
    const record = { type: "State", bytes: new Uint8Array(100) };
    expect(() => splitRecord(record, 20).map(encodeRecord)).toThrow("is a Uint8Array");
  });

  test("of an incomplete record are ignored", () => {
    const record = { type: "State", items: Array(20).fill("item") };
    const complete = splitRecord(record, 30);
    const other = { type: "Other" };
    for (let cut = 1; cut < complete.length; cut++) {
      const withoutEnd = complete.slice(0, cut);
      const withoutStart = complete.slice(cut);
      expect([...joinRecords([...withoutEnd, other, ...complete])]).toEqual([other, record]);
      expect([...joinRecords([...withoutEnd, ...complete])]).toEqual([record]);
      expect([...joinRecords([...withoutStart, ...complete, other])]).toEqual([record, other]);
    }
  });
});

test("long JSON arrives whole in slices of any length", () =>
  fc.assert(
    fc.property(anyJson, maxSize, fc.integer({ min: 2, max: 30 }), (value, max, length) => {
      const sent = stringifyInFragments(value, max);
      const received = { text: "" };
      while (lengthOfLong(received) < lengthOfLong(sent))
        appendSlice(received, sliceLong(sent, lengthOfLong(received), length));
      expect(JSON.stringify(parseLong(received))).toBe(JSON.stringify(value));
    }),
  ));

test("JSON that fits into a string stays plain, for nodes of earlier releases", async () => {
  const real = await vi.importActual<{ stringifyLong: typeof stringifyLong }>(
    "../../../../impl/kit/long-json.ts",
  );
  expect(real.stringifyLong([{ a: "\n" }])).toEqual({ text: '[{"a":"\\n"}]' });
});

const list = replicated({
  name: "list",
  commands: { push: { item: z.string() } },
  results: { pushed: { length: z.number(), characters: z.number() } },
  initial: () => ({ items: [] as string[] }),
  apply: {
    push: ({ items }, { item }) => ({
      type: "pushed",
      length: items.push(item),
      characters: items.reduce((sum, one) => sum + one.length, 0),
    }),
  },
});

type AnyProtocol = Protocol<Schema, unknown>;

/** Boots a single node on a log, whose writes are durable at once. The log keeps the records that may be discarded. */
const boot = (
  protocol: AnyProtocol,
  options: CoreOptions,
  found: readonly Tagged[],
  makeCore = createLiveCore,
) => {
  const core = makeCore(protocol, options);
  const node = { log: [...found], discarded: 0, push: (_item: string): unknown => undefined };
  const timers = new Set<string>();
  let memory: ReturnType<typeof core.boot>["state"];
  let result: unknown;
  const settle = ({ state, effects }: ReturnType<typeof core.boot>): void => {
    memory = state;
    for (const effect of effects) {
      if (effect.kind === "append")
        node.log.push(...(effect.records.map(encodeRecord).flatMap(decodeRecords) as Tagged[]));
      if (effect.kind === "reply") result = effect.result;
      if (effect.kind === "discard") node.discarded = effect.upTo;
      if (effect.kind === "setTimer") timers.add(effect.timer);
      if (effect.kind === "cancelTimer") timers.delete(effect.timer);
    }
    if (state.durable < state.lsn) settle(core.step(state, { kind: "durable", lsn: state.lsn }));
  };
  let seq = 0;
  node.push = (item) => {
    result = undefined;
    const command = { type: "push", item } as never;
    settle(
      core.step(memory, { kind: "request", session: `after ${found.length}`, seq: ++seq, command }),
    );

    // Fire timers until there is a reply, since the node may have to elect itself first.
    for (let round = 0; result === undefined && round < 5; round++)
      for (const timer of [...timers])
        if (timers.delete(timer)) settle(core.step(memory, { kind: "timer", timer }));
    return result;
  };
  const config = resolveConfig(protocol, { nodes: ["a"] });
  settle(core.boot(config, "a", { lsn: found.length, records: structuredClone(found) as never }));
  return node;
};

describe.for([
  raft(list),
  multiPaxos(list),
  zab(list),
  leaderFollower(list),
] as unknown as AnyProtocol[])("$name", (protocol) => {
  const options = { slack: 4, maxRecordSize: 200 };
  // `maxRecordSize` plus room for a fragment's own fields.
  const sizeBound = 330;

  test.for([createLiveCore, createPureCore])(
    "writes bounded records, and loses nothing if a restart is cut off anywhere (%#)",
    (makeCore) => {
      const first = boot(protocol, { maxRecordSize: 200 }, [], makeCore);
      for (let i = 0; i < 12; i++) first.push("x".repeat(50));
      // The restart finds a long log, and writes a checkpoint.
      const { log, discarded } = boot(protocol, options, first.log, makeCore);
      expect(discarded).toBeGreaterThan(0);
      expect(Math.max(...log.map(estimateSize))).toBeLessThan(sizeBound);

      // Wherever the checkpoint is cut off, one more push finds all 12 items.
      const expected = { type: "pushed", length: 13, characters: 12 * 50 + 1 };
      for (let end = first.log.length; end <= log.length; end++)
        expect(boot(protocol, options, log.slice(0, end), makeCore).push("y")).toEqual(expected);
    },
  );

  test("starts from any suffix of the records that a checkpoint replaces", () => {
    const node = boot(protocol, options, []);
    for (let i = 0; i < 20; i++) node.push("x".repeat(300));
    expect(node.discarded).toBeGreaterThan(0);
    expect(Math.max(...node.log.map(estimateSize))).toBeLessThan(sizeBound);
    for (let from = Math.max(0, node.discarded - 20); from <= node.discarded; from++)
      expect(boot(protocol, options, node.log.slice(from)).push("y")).toEqual({
        type: "pushed",
        length: 21,
        characters: 20 * 300 + 1,
      });
  });
});

test("by default, Raft splits a long tail of its log when it restarts", () => {
  const protocol = raft(list) as unknown as AnyProtocol;
  const first = boot(protocol, {}, []);
  for (let i = 0; i < 18; i++) first.push("x".repeat(2 ** 20));
  const second = boot(protocol, { slack: 4 }, first.log);
  expect(second.discarded).toBeGreaterThan(0);
  expect(Math.max(...second.log.map(estimateSize))).toBeLessThan(MAX_FRAGMENT_SIZE + 200);
});

test.for([
  ["raft", raft(keyValue)],
  ["leader-follower", leaderFollower(keyValue)],
] as const)(
  "%s opens a stored log with fragments and a snapshot of several lines",
  async ([name, protocol]) => {
    const data = temporaryFolder();
    cpSync(join(import.meta.dirname, "stored", name), data, { recursive: true });
    const node = await start(protocol as unknown as AnyProtocol, { data });
    onTestFinished(node.close);
    for (let key = 0; key < 12; key++)
      expect(await node.node.request({ type: "get", key: `key ${key}` } as never)).toMatchObject({
        value: `${key} ${"é😀".repeat(20)}`,
      });
  },
);
