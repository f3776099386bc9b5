// A cluster in virtual time. Disks sync instantly unless stalled, and each timer fires at the start
// of its interval. With `staggerMs`, each node fires that much later than the one before, within
// the interval, so that elections do not tie.
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createLiveCore, type RuntimeTypes } from "../../../impl/kit/create-core.ts";
import type { NodeMemory } from "../../../impl/kit/node-memory.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema, Union } from "../../../impl/kit/schema.ts";
import type { Envelope } from "../../../impl/runtime/cluster.ts";
import type { Input, Step } from "../../../impl/runtime/core.ts";

export const timedCluster = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  nodes: readonly string[],
  overrides: object = {},
  staggerMs = 0,
) => {
  type Types = RuntimeTypes<W, S>;
  const core = createLiveCore(protocol);
  const config = resolveConfig(protocol, { nodes, ...overrides });
  const up = new Map<string, NodeMemory<S>>();
  const disks = Object.fromEntries(nodes.map((node) => [node, [] as Types["record"][]]));
  const deadlines = Object.fromEntries(nodes.map((node) => [node, new Map<string, number>()]));
  const network: Envelope<Types>[] = [];
  const replies = new Map<number, Types["result"][]>();
  /** For each node whose disk is stalled, the effects that wait for it. */
  const stalled = new Map<string, Step<Types>["effects"][number][]>();
  let now = 0;
  let requests = 0;

  const chooseDelayMs = (node: string, [min, max]: readonly [number, number]): number =>
    Math.min(min + nodes.indexOf(node) * staggerMs, max);
  const perform = (node: string, { state, effects }: Step<Types>): void => {
    up.set(node, state);
    for (const effect of effects) {
      if (stalled.has(node) && "after" in effect && effect.after > state.durable)
        stalled.get(node)?.push(effect);
      else if (effect.kind === "send")
        network.push({ from: node, to: effect.to, message: effect.message });
      else if (effect.kind === "reply") replies.get(effect.seq)?.push(effect.result);
      else if (effect.kind === "append") disks[node].push(...effect.records);
      else if (effect.kind === "setTimer")
        deadlines[node].set(effect.timer, now + chooseDelayMs(node, effect.milliseconds));
      else if (effect.kind === "cancelTimer") deadlines[node].delete(effect.timer);
    }
    if (state.durable < state.lsn && !stalled.has(node))
      handle(node, { kind: "durable", lsn: state.lsn });
  };
  const handle = (node: string, input: Input<Types>): void => {
    const memory = up.get(node);
    if (memory !== undefined) perform(node, core.step(memory, input));
  };
  const expire = (node: string, timer: string): void => {
    if (deadlines[node].delete(timer)) handle(node, { kind: "timer", timer });
  };
  const start = (node: string): void =>
    perform(node, core.boot(config, node, { lsn: disks[node].length, records: disks[node] }));
  const deliver = ({ from, to, message }: Envelope<Types>): void =>
    handle(to, { kind: "message", from, message });
  /** Delivers messages until none is in flight. Those that fail `arrives` are dropped. */
  const settle = (arrives: (envelope: Envelope<Types>) => boolean = () => true): void => {
    for (let next = network.shift(); next !== undefined; next = network.shift())
      if (arrives(next)) deliver(next);
  };

  for (const node of nodes) start(node);
  return {
    network,
    start,
    deliver,
    settle,
    stateOf: (node: string): S | undefined => up.get(node)?.state,
    /** Submits a command. Returns the list to which its replies are added. */
    request: (node: string, command: Union<W["commands"]>): readonly Types["result"][] => {
      const results: Types["result"][] = [];
      replies.set(++requests, results);
      handle(node, { kind: "request", session: "test", seq: requests, command });
      return results;
    },
    crash: (node: string): void => {
      up.delete(node);
      deadlines[node].clear();
    },
    stallDisk: (node: string): void => void stalled.set(node, []),
    resumeDisk: (node: string): void => {
      const effects = stalled.get(node) ?? [];
      stalled.delete(node);
      perform(node, { state: up.get(node) as NodeMemory<S>, effects });
    },
    /** Fires the timer if it is set, even if it is not yet due. */
    fire: (node: string, timer: Union<W["timers"]>): void => expire(node, JSON.stringify(timer)),
    dueIn: (node: string, timer: Union<W["timers"]>): number =>
      (deadlines[node].get(JSON.stringify(timer)) ?? Number.POSITIVE_INFINITY) - now,
    /** Advances the clock without firing timers. */
    advance: (milliseconds: number): void => {
      now += milliseconds;
    },
    /** Advances the clock, firing timers when they are due and delivering messages instantly. */
    run: (milliseconds: number, arrives?: (envelope: Envelope<Types>) => boolean): void => {
      for (const end = now + milliseconds; now < end; now++) {
        for (const node of nodes)
          for (const [timer, due] of deadlines[node]) if (due <= now) expire(node, timer);
        settle(arrives);
      }
    },
  };
};
