// Restarts all nodes of Multi-Paxos with large commands, on links whose delay grows with a message.
import { expect, test } from "vitest";
import { multiPaxos } from "../../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { MultiPaxosState } from "../../../../impl/consensus/multi-paxos/schema.ts";
import { resolveConfig } from "../../../../impl/kit/config.ts";
import { createPureCore, type RuntimeTypes } from "../../../../impl/kit/create-core.ts";
import type { Protocol } from "../../../../impl/kit/protocol.ts";
import type { Schema } from "../../../../impl/kit/schema.ts";
import { estimateSize } from "../../../../impl/kit/values.ts";
import type { Input, Step } from "../../../../impl/runtime/core.ts";
import { Scheduler } from "../../../../impl/runtime/simulator/scheduler.ts";
import { Tape } from "../../../../impl/runtime/simulator/tape.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";

type Types = RuntimeTypes<Schema, MultiPaxosState>;

const NODES = ["a", "b", "c"];
const BYTES_PER_MS = 5_000;
const SLOTS = 50;
const protocol = multiPaxos(keyValue) as unknown as Protocol<Schema, MultiPaxosState>;
const core = createPureCore(protocol);
const config = resolveConfig(protocol, { nodes: NODES });

/** Returns disks with 3 MB of votes that no node knows to be chosen. */
const createDisks = (): Record<string, Types["record"][]> => {
  const command = { type: "put", key: "k", value: "x".repeat(60_000) };
  const votes = Array.from({ length: SLOTS }, (_, i) => ({
    type: "Accepted",
    ballot: { round: 1, leader: "a" },
    slot: i + 1,
    entry: { request: { session: "client", seq: i + 1 }, command },
  }));
  return Object.fromEntries(NODES.map((id) => [id, [...votes]]));
};

/** Boots all nodes, and returns their states after some virtual time. */
const runCluster = (disks: Record<string, Types["record"][]>, durationMs: number) => {
  const [scheduler, draw] = [new Scheduler(), new Tape({ seed: 1 })];
  const memories: Record<string, Types["state"]> = {};
  const timers = new Map<string, object>();
  const take = (id: string, input: Input<Types>) => perform(id, core.step(memories[id], input));
  const perform = (id: string, { state, effects }: Step<Types>): void => {
    memories[id] = state;
    for (const effect of effects) {
      if (effect.kind === "append") disks[id].push(...effect.records);
      if (effect.kind === "send")
        scheduler.after(1 + estimateSize(effect.message) / BYTES_PER_MS, () =>
          take(effect.to, { kind: "message", from: id, message: effect.message }),
        );
      // Setting or cancelling a timer replaces its earlier setting.
      if ("timer" in effect) timers.set(id + effect.timer, effect);
      if (effect.kind !== "setTimer") continue;
      const {
        timer,
        milliseconds: [minMs, maxMs],
      } = effect;
      scheduler.after(minMs + draw.choose(maxMs - minMs + 1), () => {
        if (timers.get(id + timer) === effect) take(id, { kind: "timer", timer });
      });
    }
  };
  for (const id of NODES)
    perform(id, core.boot(config, id, { lsn: disks[id].length, records: disks[id] }));
  while (scheduler.advance(durationMs));
  return NODES.map((id) => memories[id].state);
};

test("a leader is elected although a promise takes longer than the election timeout", () => {
  for (const { executed, slowdown } of runCluster(createDisks(), 5_000))
    expect([executed, slowdown]).toEqual([SLOTS, undefined]);
});

test("large commands that were executed need not be proposed again after a restart", () => {
  const disks = createDisks();
  runCluster(disks, 5_000);
  for (const { executed } of runCluster(disks, 0)) expect(executed).toBeGreaterThan(SLOTS - 5);
});

test("nodes that have nothing left to execute get their usual timeouts back", () => {
  // Whichever node wins the election, it is the one that lags in one of these clusters.
  for (const lagging of NODES) {
    const disks = createDisks();
    for (const id of NODES) disks[id].push({ type: "Learned", upTo: SLOTS } as Types["record"]);
    disks[lagging] = [];
    for (const { executed, slowdown } of runCluster(disks, 5_000))
      expect([executed, slowdown]).toEqual([SLOTS, undefined]);
  }
});

test("a node whose large votes the leader never proposes gets its usual timeouts back", () => {
  for (const voter of NODES) {
    const disks = { a: [], b: [], c: [], [voter]: createDisks()[voter] };
    for (const { slowdown } of runCluster(disks, 5_000)) expect(slowdown).toBeUndefined();
  }
});
