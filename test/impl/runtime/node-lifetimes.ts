// A lifetime is a node's steps from a boot to the next crash. These helpers record lifetimes in the
// simulator and replay them in the server's engine.
import type { Cluster } from "../../../impl/runtime/cluster.ts";
import type { Durable, Effect, Input, NodeId, Protocol } from "../../../impl/runtime/core.ts";
import { createDirectDriver } from "../../../impl/runtime/driver.ts";
import { canonicalText } from "../../../impl/runtime/plain-data.ts";
import { startEngine } from "../../../impl/runtime/server/engine.ts";
import { simulate } from "../../../impl/runtime/simulator/simulate.ts";
import type { ObservedStep, Simulation } from "../../../impl/runtime/simulator/simulation.ts";
import { decodePayload, encodePayload } from "../../../impl/runtime/tcp/payload.ts";
import { decodeRecords, encodeRecord } from "../../../impl/runtime/wal/frame.ts";

export interface RecordedStep<P extends Protocol> {
  /** Undefined for the boot step. */
  readonly input: Input<P> | undefined;
  readonly effects: readonly Effect<P>[];
  /** The messages sent in this step, including earlier ones that had waited for the disk. */
  readonly sent: readonly (readonly [to: NodeId, message: P["message"]])[];
  readonly replied: readonly (readonly [session: string, seq: number, result: P["result"]])[];
  readonly state: string;
}

export interface Lifetime<P extends Protocol> {
  readonly node: NodeId;
  readonly disk: Durable<P>;
  readonly steps: RecordedStep<P>[];
}

/** Runs a simulation and returns the lifetimes of all its nodes. */
export const recordLifetimes = <P extends Protocol>(
  simulation: Simulation<P>,
  seed: number,
): readonly Lifetime<P>[] => {
  const lifetimes: Lifetime<P>[] = [];
  const current = new Map<NodeId, Lifetime<P>>();
  const startLifetime = (node: NodeId, disk: Durable<P>) => {
    const lifetime: Lifetime<P> = { node, disk, steps: [] };
    lifetimes.push(lifetime);
    current.set(node, lifetime);
  };
  const observe = () => ({
    begin: ({ nodes, network }: Cluster<P>) => {
      for (const node of Object.keys(nodes)) {
        const { effects } = simulation.core.boot(simulation.nodes[node], node, {
          lsn: 0,
          records: [],
        });
        const sent = network.flatMap(({ from, to, message }) =>
          from === node ? [[to, message] as const] : [],
        );
        startLifetime(node, { lsn: 0, records: [] });
        current.get(node)?.steps.push({
          input: undefined,
          effects,
          sent,
          replied: [],
          state: canonicalText(nodes[node].core),
        });
      }
      return undefined;
    },
    step: (step: ObservedStep<P>) => {
      const delivery = findInput(step);
      if (!delivery) return undefined;
      const { node, input } = delivery;
      const { core, disk } = step.after.nodes[node];
      if (input === undefined) startLifetime(node, { lsn: disk.lsn, records: disk.records });
      const before = new Set(step.before.network);
      const sent = step.after.network
        .filter((one) => !before.has(one))
        .map(({ to, message }) => [to, message] as const);
      const replied = listSentReplies(node, step);
      current
        .get(node)
        ?.steps.push({ input, effects: step.effects, sent, replied, state: canonicalText(core) });
      return undefined;
    },
  });
  const { failure } = simulate({ ...simulation, observe }, { seed });
  if (failure) throw new Error(`seed ${seed}: ${failure.what}`);
  return lifetimes;
};

/** Derives the replies from the effects, because the simulator's ledger omits repeated ones. */
const listSentReplies = <P extends Protocol>(
  node: NodeId,
  { before, after, effects }: ObservedStep<P>,
) => {
  const held = new Set<unknown>(after.nodes[node].held);
  const candidates = [...before.nodes[node].held, ...effects];
  return candidates.flatMap((one) =>
    one.kind === "reply" && !held.has(one) ? [[one.session, one.seq, one.result] as const] : [],
  );
};

/** Returns the step's node and its input. A restart has no input. */
const findInput = <P extends Protocol>({
  action,
  args,
}: ObservedStep<P>): { node: NodeId; input: Input<P> | undefined } | undefined => {
  switch (action) {
    case "request":
      return {
        node: args.node,
        input: { kind: "request", session: args.session, seq: args.seq, command: args.command },
      };
    case "deliver":
      return { node: args.to, input: { kind: "message", from: args.from, message: args.message } };
    case "timer":
      return { node: args.node, input: { kind: "timer", timer: args.timer } };
    case "sync":
      return { node: args.node, input: { kind: "durable", lsn: args.lsn } };
    case "restart":
      return { node: args.node, input: undefined };
    case "choice":
      throw new Error("the server draws its choices itself, and cannot be told them");
    default:
      return undefined;
  }
};

export interface Wire<P extends Protocol> {
  isMessage(value: unknown): value is P["message"];
  isCommand(value: unknown): value is P["command"];
}

/**
 * Replays a lifetime in the server's engine. Messages and records pass through their real
 * encodings.
 */
export const replayOnEngine = async <P extends Protocol>(
  { core, nodes }: Pick<Simulation<P>, "core" | "nodes">,
  { isMessage, isCommand }: Wire<P>,
  { node, disk, steps }: Lifetime<P>,
  fireTimer: (timer: string) => void,
): Promise<readonly RecordedStep<P>[]> => {
  const replayed: MutableStep<P>[] = [];
  let synced: ((lsn: number) => void) | undefined;
  let failure: unknown;
  const records = disk.records.flatMap(
    (record) => decodeRecords(encodeRecord(record)) as P["record"][],
  );
  const engine = startEngine<P>(
    createDirectDriver(core, nodes),
    node,
    { lsn: disk.lsn, records },
    {
      log: {
        append: () => 0,
        sync: () => new Promise((resolve) => (synced = resolve)),
        discard: () => Promise.resolve(),
      },
      send: (to, message) => void replayed.at(-1)?.sent.push([to, message]),
      reply: (session, seq, result) => void replayed.at(-1)?.replied.push([session, seq, result]),
      rejected: () => undefined,
      stepped: (input, effects, state) =>
        void replayed.push({ input, effects, sent: [], replied: [], state: canonicalText(state) }),
      failed: (error) => void (failure = error),
    },
  );
  for (const { input } of steps.slice(1)) {
    if (input?.kind === "message")
      engine.take({ ...input, message: roundTrip(input.message, isMessage) });
    else if (input?.kind === "request")
      engine.take({ ...input, command: roundTrip(input.command, isCommand) });
    else if (input?.kind === "timer") fireTimer(input.timer);
    else if (input?.kind === "durable") synced?.(input.lsn);
    // The engine learns of the sync only after its promise resolves.
    if (input?.kind === "durable") await new Promise(setImmediate);
    if (failure !== undefined) throw failure;
  }
  engine.halt();
  return replayed;
};

type MutableStep<P extends Protocol> = Pick<RecordedStep<P>, "input" | "effects" | "state"> & {
  readonly sent: RecordedStep<P>["sent"][number][];
  readonly replied: RecordedStep<P>["replied"][number][];
};

const roundTrip = <T>(value: unknown, isValid: (value: unknown) => value is T): T => {
  const decoded = decodePayload(encodePayload(value));
  if (!isValid(decoded))
    throw new Error(`it is not understood when it arrives: ${canonicalText(value)}`);
  return decoded;
};
