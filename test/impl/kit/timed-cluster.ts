// A cluster in virtual time, for tests that script what happens. Disks sync instantly unless stalled,
// and links keep their order.
//
// `timedCluster` runs a protocol alone, on instant links. `serverCluster` runs the cores of real
// nodes, with their supervisors, on links that have a delay and a bandwidth.
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createLiveCore, type RuntimeTypes } from "../../../impl/kit/create-core.ts";
import type { NodeEnvironment } from "../../../impl/kit/environment.ts";
import type { NodeMemory } from "../../../impl/kit/node-memory.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema, Union } from "../../../impl/kit/schema.ts";
import { buildNodeOptions } from "../../../impl/kit/start.ts";
import { systemEnvironment } from "../../../impl/kit/system-environment.ts";
import { estimateSize } from "../../../impl/kit/values.ts";
import type { Envelope } from "../../../impl/runtime/cluster.ts";
import type { Core, Input, Step } from "../../../impl/runtime/core.ts";
import type { Untyped } from "./machine/logs.ts";

const MAX_WAIT_MS = 100_000;

interface ClusterOptions<Types extends RuntimeTypes<Schema, unknown>> {
  /** Is called at each start of a node. */
  build(node: string, environment: NodeEnvironment): { core: Core<Types>; config: Types["config"] };
  /** Returns how long after the start of its interval a node's timer fires. */
  chooseLagMs(position: number, intervalMs: number): number;
  readonly link: { readonly bytesPerMs: number; readonly delayMs: number };
}

const createCluster = <W extends Schema, S>(
  nodes: readonly string[],
  { build, chooseLagMs, link }: ClusterOptions<Untyped>,
) => {
  type Types = RuntimeTypes<W, S>;
  type Filter = (envelope: Envelope<Types>) => boolean;
  const byNode = <T>(create: () => T) => Object.fromEntries(nodes.map((node) => [node, create()]));
  const up = new Map<string, { core: Core<Types>; memory: NodeMemory<S> }>();
  const disks = byNode((): Untyped[] => []);
  const deadlines = byNode(() => new Map<string, number>());
  /** The links into each node. Tests edit them. */
  const links = byNode(() => ({ ...link, loses: (_message: Untyped): boolean => false }));
  const busyUntil = new Map<string, number>();
  /** The messages in flight, in the order of their arrival. One without a time is due now. */
  const network: (Envelope<Types> & { readonly arrivesAt?: number })[] = [];
  const replies = new Map<string, Types["result"][]>();
  /** For each node whose disk is stalled, the effects that wait for it. */
  const stalled = new Map<string, Step<Types>["effects"][number][]>();
  const replyListeners: ((effect: Untyped) => void)[] = [];
  let now = 0;
  let lastSeq = 0;
  const startedAt = Date.now();
  const clock = { monotonicMs: () => now, wallMs: () => startedAt + Math.floor(now) };

  const send = (from: string, to: string, message: Untyped): void => {
    const { bytesPerMs, delayMs, loses } = links[to];
    if (loses(message)) return;
    const freeAt = Math.max(now, busyUntil.get(`${from} ${to}`) ?? 0);
    const sentAt = freeAt + estimateSize(message) / bytesPerMs;
    busyUntil.set(`${from} ${to}`, sentAt);
    const arrivesAt = sentAt + delayMs;
    const position = network.findLastIndex((other) => (other.arrivesAt ?? now) <= arrivesAt) + 1;
    network.splice(position, 0, { from, to, message, arrivesAt });
  };
  const perform = (node: string, core: Core<Types>, { state, effects }: Step<Types>): void => {
    up.set(node, { core, memory: state });
    for (const effect of effects) {
      if (stalled.has(node) && "after" in effect && effect.after > state.durable)
        stalled.get(node)?.push(effect);
      else if (effect.kind === "send") send(node, effect.to, effect.message);
      else if (effect.kind === "reply") {
        replies.get(`${effect.seq} ${effect.session}`)?.push(effect.result);
        for (const listener of replyListeners) listener(effect);
      } else if (effect.kind === "append") disks[node].push(...effect.records);
      else if (effect.kind === "cancelTimer") deadlines[node].delete(effect.timer);
      else if (effect.kind === "setTimer") {
        const [min, max] = effect.milliseconds;
        deadlines[node].set(effect.timer, now + min + chooseLagMs(nodes.indexOf(node), max - min));
      }
    }
    if (state.durable < state.lsn && !stalled.has(node))
      handle(node, { kind: "durable", lsn: state.lsn });
  };
  const handle = (node: string, input: Input<Types>): void => {
    const running = up.get(node);
    if (running) perform(node, running.core, running.core.step(running.memory, input));
  };
  const expire = (node: string, timer: string): void => {
    if (deadlines[node].delete(timer)) handle(node, { kind: "timer", timer });
  };
  const deliver = ({ from, to, message }: Envelope<Types>): void =>
    handle(to, { kind: "message", from, message });

  /** Takes the earliest timer or message that is due before `end`. Returns whether there was one. */
  const takeNext = (end: number, arrives: Filter = () => true): boolean => {
    let next: { node: string; timer: string; due: number } | undefined;
    for (const node of nodes)
      for (const [timer, due] of deadlines[node])
        if (due < (next?.due ?? end)) next = { node, timer, due };
    const arrivesAt = network.length === 0 ? end : Math.max(now, network[0].arrivesAt ?? now);
    if (next === undefined && arrivesAt >= end) return false;
    now = Math.max(now, Math.min(arrivesAt, next?.due ?? end));
    if (next !== undefined && next.due <= now) expire(next.node, next.timer);
    else {
      const [envelope] = network.splice(0, 1);
      if (arrives(envelope)) deliver(envelope);
    }
    return true;
  };

  return {
    network,
    links,
    disks,
    send,
    deliver,
    stateOf: (node: string): S | undefined => up.get(node)?.memory.state,
    statusOf: (node: string): Untyped => {
      const running = up.get(node);
      return running?.core.standing?.(running.memory);
    },
    start: (...started: string[]): void => {
      for (const node of started) {
        const { core, config } = build(node, { ...systemEnvironment, clock });
        const disk = { lsn: disks[node].length, records: [...disks[node]] };
        deadlines[node].clear();
        perform(node, core, core.boot(config, node, disk));
      }
    },
    crash: (...crashed: string[]): void => {
      for (const node of crashed) {
        up.delete(node);
        deadlines[node].clear();
      }
    },
    /**
     * Submits a command, and returns the list to which its replies are added. Pass an earlier `seq`
     * for a retry; they count from 1.
     */
    request: (
      node: string,
      command: Union<W["commands"]>,
      seq = ++lastSeq,
      session = "test",
    ): readonly Types["result"][] => {
      const results: Types["result"][] = [];
      replies.set(`${seq} ${session}`, results);
      handle(node, { kind: "request", session, seq, command });
      return results;
    },
    /** Passes on the whole effect of each reply, as a real client needs it. */
    onReply: (listener: (effect: Untyped) => void): void => void replyListeners.push(listener),
    stallDisk: (node: string): void => void stalled.set(node, []),
    resumeDisk: (node: string): void => {
      const [running, effects = []] = [up.get(node), stalled.get(node)];
      stalled.delete(node);
      if (running) perform(node, running.core, { state: running.memory, effects });
    },
    listTimers: (node: string): string[] => [...deadlines[node].keys()].sort(),
    /** Fires the timer if it is set, even if it is not yet due. */
    fire: (node: string, timer: Union<W["timers"]>): void => expire(node, JSON.stringify(timer)),
    dueIn: (node: string, timer: Union<W["timers"]>): number =>
      (deadlines[node].get(JSON.stringify(timer)) ?? Number.POSITIVE_INFINITY) - now,
    /** Delivers messages at once, until none is in flight. Those that fail `arrives` are dropped. */
    settle: (arrives: Filter = () => true): void => {
      for (let next = network.shift(); next !== undefined; next = network.shift())
        if (arrives(next)) deliver(next);
    },
    /** Advances the clock without firing timers. */
    advance: (milliseconds: number): void => {
      now += milliseconds;
    },
    /** Advances the clock, firing timers and delivering messages when they are due. */
    run: (milliseconds: number, arrives?: Filter): void => {
      const end = now + milliseconds;
      while (takeNext(end, arrives));
      now = end;
    },
    /** Like `run`, until a condition holds. Returns the virtual milliseconds that it took. */
    runUntil: (isDone: () => boolean): number => {
      const from = now;
      while (!isDone()) if (!takeNext(from + MAX_WAIT_MS)) throw new Error(`never true: ${isDone}`);
      return now - from;
    },
  };
};

/**
 * Starts all nodes. Each timer fires at the start of its interval. With `staggerMs`, each node fires
 * that much later than the one before, within the interval, so that elections do not tie.
 */
export const timedCluster = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  nodes: readonly string[],
  overrides: object = {},
  staggerMs = 0,
) => {
  const core = createLiveCore(protocol);
  const config = resolveConfig(protocol, { nodes, ...overrides });
  const cluster = createCluster<W, S>(nodes, {
    build: () => ({ core, config }),
    chooseLagMs: (position, intervalMs) => Math.min(position * staggerMs, intervalMs),
    link: { bytesPerMs: Number.POSITIVE_INFINITY, delayMs: 0 },
  });
  cluster.start(...nodes);
  return cluster;
};

/** Starts no node yet. The timers of the first one fire earliest, so it leads. */
export const serverCluster = (protocol: Untyped, nodes: string[], config: object = {}) => {
  let installed = protocol;
  /** Further options of each node, for its next start. Tests edit them. */
  const options: Record<string, object> = {};
  const peers = Object.fromEntries(nodes.map((id, i) => [id, { host: "127.0.0.1", port: i + 1 }]));
  const cluster = createCluster<Untyped, Untyped>(nodes, {
    build: (self, environment) =>
      buildNodeOptions(installed, { self, peers, data: "", config, ...options[self] }, environment),
    chooseLagMs: (position, intervalMs) => (intervalMs * position) / nodes.length,
    link: { bytesPerMs: 1e9, delayMs: 1 },
  });
  return {
    ...cluster,
    options,
    /** Gives other code to the nodes that start from now on. */
    install: (next: Untyped): void => {
      installed = next;
    },
    /** Submits a command without waiting for its reply. */
    submit: cluster.request,
    /** Runs the cluster until the request is answered, and returns the reply. */
    request: (node: string, command: object, seq?: number, session = `~client of ${node}`) => {
      const replies: readonly Untyped[] = cluster.request(node, command as never, seq, session);
      cluster.runUntil(() => replies.length > 0);
      return replies[0];
    },
  };
};
