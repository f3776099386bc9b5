import type { NodeId, Protocol } from "../core.ts";
import type { Driver } from "../driver.ts";
import type { NodeStatus } from "../status.ts";
import { DEFAULT_LIMITS, LONG_MESSAGES } from "../tcp/limits.ts";
import { openTransport, type Transport } from "../tcp/transport.ts";
import type { Log } from "../wal/log.ts";
import { type LogEnvironment, type OpenedLog, openLog } from "../wal/open-log.ts";
import { createBackpressure } from "./backpressure.ts";
import { type Engine, type EngineContext, startEngine } from "./engine.ts";
import { createLocalClient } from "./local-client.ts";
import { type LogProgress, openLogProgress, recordRun } from "./log-progress.ts";
import { type MembershipTracker, trackMembership } from "./membership.ts";
import { buildNodeStatus } from "./node-status.ts";
import {
  canCatchUp,
  ensureReplacementRecord,
  refusalToError,
  requireReplaceable,
  startWithStaleLogRecovery,
} from "./replacement.ts";
import type { NodeOptions, RunningNode } from "./running-node.ts";
import { createShutdown, handOver } from "./shutdown.ts";

export interface RollCall {
  heard(node: NodeId): void;
  /** When each has been heard once. */
  readonly done: Promise<unknown>;
}

export const createRollCall = (nodes: readonly NodeId[]): RollCall => {
  const waiting = new Map<NodeId, () => void>();
  return {
    heard: (node) => waiting.get(node)?.(),
    done: Promise.all(
      nodes.map((node) => new Promise<void>((resolve) => waiting.set(node, resolve))),
    ),
  };
};

export type { NodeCounts as Counts, NodeOptions, RunningNode } from "./running-node.ts";

/**
 * Starts a node: its log, its core, its transport. Rejects when it cannot, with everything closed: with a `LogError`, with the
 * system's error when it cannot listen, or with what the core's boot threw. Tests exchange the ground that the log stands on.
 */
export const startNode = async <P extends Protocol>(
  options: NodeOptions<P>,
  ground?: LogEnvironment,
): Promise<RunningNode<P>> =>
  canCatchUp(options)
    ? startWithStaleLogRecovery(options, startOnce, ground)
    : startOnce(options, ground);

const startOnce = async <P extends Protocol>(
  options: NodeOptions<P>,
  ground?: LogEnvironment,
): Promise<RunningNode<P>> => {
  const {
    core,
    cluster,
    self,
    data,
    initialise = false,
    replace = false,
    listen = options.peers[self],
    onEvent = () => undefined,
  } = options;
  if (!listen)
    throw new Error(
      `node ${JSON.stringify(self)} needs an address to listen at, in \`listen\` or among the peers`,
    );
  const owner = {
    cluster,
    node: self,
    protocol: core.name,
    version: core.version,
    opens: core.opens,
  };
  if (replace) requireReplaceable(core);
  const reached = openLogProgress(data);
  const found = await openLog<P>(
    data,
    { ...owner, initialise, replace, reached: reached.of, aheadBytes: 2 ** 20 },
    ground,
  );
  const { log, torn } = found;
  try {
    const opened = await ensureReplacementRecord(found, core);
    const { durable } = opened;
    const { incarnation } = log.identity;
    onEvent({
      kind: "opened",
      incarnation,
      lsn: durable.lsn,
      records: durable.records.length,
      isNew: initialise,
    });
    if (torn) onEvent({ kind: "repaired", torn });
    return await runWithLog(opened, reached, { ...options, listen, onEvent });
  } catch (error) {
    await reached.written();
    await log.close().catch(() => undefined);
    throw error;
  }
};

type ResolvedOptions<P extends Protocol> = NodeOptions<P> &
  Required<Pick<NodeOptions<P>, "listen" | "onEvent">>;

const runWithLog = async <P extends Protocol>(
  opened: OpenedLog<P>,
  reached: LogProgress,
  options: ResolvedOptions<P>,
): Promise<RunningNode<P>> => {
  const { log } = opened;
  const { onEvent } = options;
  let node: Engine<P> | undefined;
  let members: MembershipTracker<P> | undefined;
  let [rejected, taken, answered] = [0, 0, 0];
  const startedAt = performance.now();
  const status = (): Promise<NodeStatus> => {
    const { core, data } = options;
    return buildNodeStatus<P>({
      core,
      state: node?.state,
      log,
      transport,
      data,
      startedAt,
      taken,
      answered,
      rejected,
    });
  };

  // Whoever connects again has given up a connection, and what was on its way.
  const met = new Set<NodeId>();
  const isJoining = (): boolean =>
    node !== undefined &&
    options.core.members?.(node.state).every(({ id }) => id !== options.self) === true;
  // Only the others can tell that the folder is an older copy, so each has its say before the node reads anything.
  const isDoubted = options.core.replacing !== undefined && !options.initialise;
  const others = createRollCall(
    isDoubted ? Object.keys(options.peers).filter((peer) => peer !== options.self) : [],
  );
  const noticed: typeof onEvent = (event) => {
    onEvent(event);
    // With another node that knows no better, it would answer for what it has forgotten. A node that has still to join counts nowhere:
    // some others may not know yet that the one before it has left.
    if (event.kind === "unreachable" && event.refusal?.forgot && !isJoining())
      return end.fail(refusalToError(event.refusal, options.core));
    if (event.kind === "connected" || event.kind === "unreachable") {
      members?.heard(event);
      others.heard(event.peer);
    }
    if (event.kind !== "missed" && (event.kind !== "accepted" || event.role !== "node")) return;
    const message = met.has(event.from) ? options.core.missed?.(event.from) : undefined;
    met.add(event.from);
    if (message !== undefined) node?.take({ kind: "message", from: options.self, message });
  };

  const take: TransportCallbacks<P>["take"] = (input, bytes) => {
    if (input.kind === "request") taken++;
    node?.take(input);
    load.took(bytes, node?.pending ?? 0);
  };
  const transport = await openNodeTransport({ ...options, onEvent: noticed }, log, reached, {
    ...{ take, status },
    failed: (error) => end.fail(error),
  });
  const own = createLocalClient<P>({
    isCommand: options.isCommand,
    take: (request, bytes) => take({ kind: "request", ...request }, bytes),
    requestBytes: options.limits?.requestBytes ?? DEFAULT_LIMITS.requestBytes,
  });
  const reply: Transport<P>["reply"] = (session, seq, result) => {
    answered++;
    if (!own.answered(session, seq, result)) transport.reply(session, seq, result);
  };
  const load = createBackpressure(transport);
  const { incarnation } = log.identity;
  let told = log.durableLsn;
  const note = (): void => {
    if (log.durableLsn === told) return;
    told = log.durableLsn;
    reached.note(options.self, incarnation, told);
    transport.tell(told);
  };
  const nodes = [...new Set([options.self, ...Object.keys(options.peers)])];
  const known = trackMembership(options.core, options.self, nodes, transport, (left) => {
    log.forgetPeer(left).catch((error: unknown) => end.fail(error));
  });
  members = known;
  const noting = setInterval(() => {
    note();
    if (node) known.beat(node.state);
  }, options.limits?.beatMs ?? DEFAULT_LIMITS.beatMs);

  const end = createShutdown({
    drain: async () => {
      if (node) await handOver(options.core, options.self, node);
      load.hold();
      await node?.drain();
    },
    close: async () => {
      node?.halt();
      own.end("the node has stopped");
      clearInterval(noting);
      note();
      await transport.close();
      await reached.written();
      await log.close();
    },
    event: onEvent,
  });

  try {
    node = startNodeEngine(
      opened,
      options,
      nodes,
      { send: transport.send, isPeer: transport.isPeer, reply },
      {
        changed: known.follow,
        rejected: (from, why) => {
          rejected++;
          onEvent({ kind: "rejected", from, why });
        },
        synced: load.synced,
        failed: end.fail,
      },
    );
  } catch (error) {
    clearInterval(noting);
    await transport.close();
    throw error;
  }
  if (isDoubted) {
    transport.pause();
    await Promise.race([others.done.then(transport.resume), end.ended]);
  }
  const running = node;
  return {
    address: transport.address,
    incarnation: log.identity.incarnation,
    get state() {
      return running.state;
    },
    request: own.request,
    moved: transport.moved,
    connected: transport.connected,
    counts: () => ({ rejected, dropped: transport.dropped() }),
    status,
    stop: end.stop,
    ended: end.ended,
  };
};

interface TransportCallbacks<P extends Protocol> {
  take(input: Parameters<Engine<P>["take"]>[0], bytes: number): void;
  failed(error: Error): void;
  status(): Promise<NodeStatus>;
}

const openNodeTransport = async <P extends Protocol>(
  options: ResolvedOptions<P>,
  log: Log<P>,
  reached: LogProgress,
  { take, failed, status }: TransportCallbacks<P>,
): Promise<Transport<P>> => {
  const { core, cluster, self, peers, listen, isMessage, isCommand, limits, security, onEvent } =
    options;
  const between = options.between?.((from, message) => take({ kind: "message", from, message }, 0));
  return openTransport<P>({
    ...{
      cluster,
      protocol: core.name,
      version: core.version,
      self,
      incarnation: log.identity.incarnation,
    },
    ...{ peers, listen, isMessage, isCommand, security },
    message: between ?? ((from, message, bytes) => take({ kind: "message", from, message }, bytes)),
    request: (session, seq, command, bytes) =>
      take({ kind: "request", session, seq, command }, bytes),
    event: onEvent,
    status,
    progress: {
      own: () => log.durableLsn,
      starts: await recordRun(options.data, log.durableLsn),
      ...reached,
    },
    met: log.peers,
    // A peer that is another than before is refused; a disk that cannot keep who was met ends the node.
    meets: (peer, incarnation) =>
      log.rememberPeer(peer, incarnation).catch((error: unknown) => {
        if (log.failure) failed(log.failure);
        throw error;
      }),
    limits: { ...LONG_MESSAGES, ...limits },
  });
};

interface EngineCallbacks<P extends Protocol>
  extends Pick<EngineContext<P>, "rejected" | "synced" | "failed"> {
  changed(state: P["state"]): void;
}

const startNodeEngine = <P extends Protocol>(
  { log, durable }: OpenedLog<P>,
  { core, config, self, onEvent }: ResolvedOptions<P>,
  nodes: readonly NodeId[],
  { send, reply, isPeer }: Pick<Transport<P>, "send" | "reply" | "isPeer">,
  { changed, ...reports }: EngineCallbacks<P>,
): Engine<P> => {
  const driver: Driver<P> = {
    name: core.name,
    nodes,
    boot: (node, disk) => core.boot(config, node, disk),
    step: (_, state, input) => core.step(state, input),
  };
  const stepped: EngineContext<P>["stepped"] = (input, effects, state) => {
    changed(state);
    onEvent({ kind: "step", input, effects, state });
  };
  // It may have left since the message was wanted.
  const sendToPeer: typeof send = (to, message) => {
    if (isPeer(to)) send(to, message);
  };
  return startEngine(driver, self, durable, { log, send: sendToPeer, reply, stepped, ...reports });
};
