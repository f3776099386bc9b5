// Guarantees that a state machine gets from both Raft and Multi-Paxos.
//
// The tests drive one node by hand, and `node.start()` restarts it. A request has a session and a
// sequence number, and a session keeps the results of its last 1,000 numbers. A lower `slack` or
// `slackBytes` makes checkpoints more frequent.
import { describe, expect, test } from "vitest";
import { multiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { type CoreOptions, createLiveCore, createPureCore } from "../../../impl/kit/create-core.ts";
import { natural, z } from "../../../impl/kit/fields.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import { replicated } from "../../../impl/kit/state-machine.ts";
import { createSessionId } from "../../../impl/runtime/session.ts";
import { decodeRecords, encodeRecord } from "../../../impl/runtime/wal/frame.ts";

const tally = replicated({
  name: "tally",
  commands: { add: { word: z.string() }, share: {} },
  reads: ["share"],
  results: { count: { count: natural } },
  initial: () => new Map<string, number>(),
  snapshot: { save: (counts) => [...counts], load: (saved) => new Map(saved) },
  apply: {
    share: () => {
      throw new Error("nothing was counted");
    },
    add: (counts, { word }) => {
      if (word === "") throw new Error("no word");
      const count = (counts.get(word) ?? 0) + 1;
      counts.set(word, count);
      return { type: "count", count };
    },
  },
});

type Log = Protocol<Schema, { waiting: object; answered: Record<string, object> }>;

/** Creates a single node whose disk syncs instantly. */
const createNode = (protocol: Log, options: CoreOptions = {}, createCore = createLiveCore) => {
  const core = createCore(protocol, options);
  const config = resolveConfig(protocol, { nodes: ["a"] });
  const disk = { records: [] as Uint8Array[], discarded: 0, checkpoints: 0 };
  let memory: ReturnType<typeof core.boot>["state"];
  let result: unknown;
  const perform = ({ state, effects }: ReturnType<typeof core.boot>): void => {
    memory = state;
    for (const effect of effects) {
      if (effect.kind === "append") disk.records.push(...effect.records.map(encodeRecord));
      if (effect.kind === "reply") result = effect.result;
      if (effect.kind === "discard")
        Object.assign(disk, { discarded: effect.upTo, checkpoints: disk.checkpoints + 1 });
    }
    if (state.durable < state.lsn) perform(core.step(state, { kind: "durable", lsn: state.lsn }));
  };
  const fire = (type: string) =>
    perform(core.step(memory, { kind: "timer", timer: JSON.stringify({ type }) }));
  const start = (): void => {
    const records = disk.records.slice(disk.discarded).flatMap(decodeRecords) as never[];
    perform(core.boot(config, "a", { lsn: disk.records.length, records }));
    fire("election");
  };
  const request = (session: string, seq: number, command: object): unknown => {
    result = undefined;
    perform(core.step(memory, { kind: "request", session, seq, command: command as never }));
    return result;
  };
  const add = (session: string, seq: number, word = "w") =>
    request(session, seq, { type: "add", word });
  start();
  return { request, add, fire, start, disk, lastReply: () => result, state: () => memory.state };
};

describe.for([raft(tally), multiPaxos(tally)] as unknown as Log[])("$name", (protocol) => {
  test("a retried request whose result was evicted fails instead of running twice", () => {
    const [node, session] = [createNode(protocol, { slack: 700 }), createSessionId()];
    for (let seq = 1; seq <= 1_001; seq++) node.add(session, seq);
    node.start();
    // Request 2 is the oldest whose result is kept. The result of request 1 was evicted.
    expect(node.add(session, 2)).toMatchObject({ count: 2 });
    const immediateReply = node.add(session, 1);
    expect(node.add(session, 1_002)).toMatchObject({ count: 1_002 });
    // The failure is reported either at once, or when this timer retries the waiting requests.
    node.fire("askAgain");
    expect(immediateReply ?? node.lastReply()).toMatchObject({
      type: "$no-answer",
      canRetry: false,
    });
    expect(node.state().waiting).toEqual({});
  });

  test("a restart does not rewrite the log", () => {
    const [node, session] = [createNode(protocol), createSessionId()];
    for (let seq = 1; seq <= 2_000; seq++) node.add(session, seq);
    const before = node.disk.records.length;
    node.start();
    expect(node.add(session, 2_001)).toMatchObject({ count: 2_001 });
    // A rewrite would add a record for each of the 2,000 requests.
    expect(node.disk.records.length - before).toBeLessThan(300);
  });

  test("a read that throws is refused, and a write that throws stops the node and names the command", () => {
    const node = createNode(protocol);
    const why = 'tally: the command {"type":"share"} threw: nothing was counted';
    expect(node.request("s", 1, { type: "share" })).toEqual({ type: "refused", why });
    expect(node.add("s", 2)).toMatchObject({ count: 1 });
    expect(() => node.add("s", 3, "")).toThrow(
      'the command {"type":"add","word":""} threw: no word. The command is in the log',
    );
  });

  test("old results are evicted even if reads leave gaps in the sequence numbers", () => {
    const [node, session] = [createNode(protocol), createSessionId()];
    for (let seq = 1; seq < 30_000; seq += 701) node.add(session, seq);
    // Only the last two results remain, beside two bookkeeping fields.
    expect(Object.keys(node.state().answered[session])).toEqual([
      "28742",
      "29443",
      "latest",
      "period",
    ]);
  });

  test("a late request in a session of an earlier release is still applied, so old logs replay correctly", () => {
    // Earlier releases used plain UUIDs as session names.
    const [node, session] = [createNode(protocol), crypto.randomUUID()];
    node.add(session, 5_000);
    expect(node.add(session, 1)).toMatchObject({ count: 2 });
  });

  test.for([createLiveCore, createPureCore])(
    "a state that is not plain data is restored from its snapshot",
    (createCore) => {
      const node = createNode(protocol, { slack: 2 }, createCore);
      for (let seq = 1; seq <= 30; seq++) {
        expect(node.add("client", seq)).toMatchObject({ count: seq });
        if (seq % 7 === 0) node.start();
      }
      expect(node.disk.checkpoints).toBeGreaterThan(1);
    },
  );

  test("checkpoints become less frequent as the state grows", () => {
    const checkpointsWith = (word: string): number => {
      const node = createNode(protocol, { slackBytes: 1_000 });
      node.add("client", 1, word);
      const before = node.disk.checkpoints;
      for (let seq = 2; seq < 200; seq++) node.add("client", seq);
      return node.disk.checkpoints - before;
    };
    expect(checkpointsWith("small")).toBeGreaterThan(3);
    expect(checkpointsWith("large".repeat(20_000))).toBe(0);
  });
});

test("replicated rejects a state that a snapshot cannot store", () => {
  const declare = () =>
    replicated({
      name: "tally",
      commands: {},
      results: {},
      initial: () => ({ counts: new Map() }),
      apply: {},
    });
  expect(declare).toThrow(/^tally: state\.counts is a Map\. .* snapshot: \{ save, load \}/);
});
