// Follows Lamport's mutex in specs/clocks/lamport-mutex/lamport-mutex.ts. Each log record is one
// action, which happens when the record reaches the disk. A letter is in flight until its receiver
// has it there.
import type { lamportMutex as mutexSpec } from "../../../../specs/clocks/lamport-mutex/lamport-mutex.ts";
import type { Id, Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
import type {
  NodeStep,
  NodeStepMapping,
  SpecAction,
} from "../../../kit/conformance/node-steps.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { LamportMutexState, lamportMutex } from "../lamport-mutex.ts";

export type Spec = ReturnType<typeof mutexSpec>;
type SpecState = Read<Spec["state"]>;
type Action = SpecAction<Spec>;
export type Types = RuntimeTypes<typeof lamportMutex.schema, LamportMutexState>;
type Step = NodeStep<Types>;

/** `nodes` must be sorted, because names break ties between requests. */
export class LamportMutexMapping implements NodeStepMapping<Types, Spec> {
  private readonly ids: readonly Id<"process">[];
  private readonly nodes: readonly NodeId[];
  /** The number of letters that each link has delivered, by sender and receiver. */
  private readonly received = new Map<string, number>();
  /** Each node's durable queue of clients. */
  private readonly lines = new Map<NodeId, readonly string[]>();
  /** The client that owns the lock, at each node that is in the spec's critical section. */
  private readonly owners = new Map<NodeId, string | undefined>();
  /** The clients of the acting node that own the lock at some point of the current step. */
  private ownersInStep: (string | undefined)[] = [];

  constructor({ spec }: Instance<Spec>, nodes: readonly NodeId[]) {
    this.ids = spec.state.process.keys.values;
    this.nodes = nodes;
  }

  listActions({ node, durable }: Step): Action[] {
    this.ownersInStep = [this.owners.get(node)];
    return durable.flatMap((record) => this.mapRecord(node, record));
  }

  *compare(s: SpecState, step: Step): Iterable<Mismatch> {
    const { node, after, sent, allReplies } = step;
    if (after.core && after.disk.pending.length === 0)
      yield* this.compareMemory(s, node, after.core.state);
    for (const { to, message } of sent) yield* this.compareMessage(s, node, to, message);
    for (const { command, result } of allReplies)
      if (result.type === "granted" && !this.ownersInStep.includes(command.owner))
        yield {
          field: `owner at ${node}`,
          implementation: command.owner,
          spec: this.owners.get(node) ?? null,
        };
    yield* compareRelease(step);
    yield* compareWaiting(step);
  }

  private idOf(node: NodeId): Id<"process"> {
    return this.ids[this.nodes.indexOf(node)];
  }

  private countReceived(from: NodeId, to: NodeId): number {
    return this.received.get(`${from} ${to}`) ?? 0;
  }

  private mapRecord(node: NodeId, record: Types["record"]): Action[] {
    const p = this.idOf(node);
    const line = this.lines.get(node) ?? [];
    switch (record.type) {
      case "Line":
        this.lines.set(node, record.line);
        return [];
      case "Asked":
        return [{ action: "ask", args: { p } }];
      case "Entered":
        this.owners.set(node, line[0]);
        this.ownersInStep.push(line[0]);
        return [{ action: "enter", args: { p } }];
      case "Left":
        this.lines.set(node, line.slice(1));
        this.owners.delete(node);
        return [{ action: "leave", args: { p } }];
      case "Received": {
        const { from, letter } = record;
        this.received.set(`${from} ${node}`, this.countReceived(from, node) + 1);
        const link = { from: this.idOf(from), to: p };
        if (letter.type === "Request")
          return [{ action: "acknowledge", args: { m: { ...letter, ...link } } }];
        if (letter.type === "Release")
          return [{ action: "forget", args: { m: { ...letter, ...link } } }];
        return [{ action: "receiveAcknowledgement", args: { m: { ...letter, ...link } } }];
      }
      default:
        return [];
    }
  }

  private *compareMemory(s: SpecState, node: NodeId, { process }: LamportMutexState) {
    const p = this.idOf(node);
    const { clock, critical, request, acknowledged } = s.process[p];
    yield* listMismatches(`process[${node}]`, {
      clock: [process.clock, clock],
      critical: [process.critical, critical],
      request: [process.request, request[p]],
      line: [process.line.join(), this.lines.get(node)?.join() ?? ""],
    });
    for (const [other, peer] of Object.entries(process.peers))
      yield* listMismatches(`process[${node}].peers[${other}]`, {
        request: [peer.request, request[this.idOf(other)]],
        acknowledged: [peer.acknowledged, acknowledged.has(this.idOf(other))],
        received: [peer.received, this.countReceived(other, node)],
      });
  }

  private compareMessage(
    s: SpecState,
    from: NodeId,
    to: NodeId,
    message: Types["message"],
  ): Mismatch[] {
    const field = `${message.type} from ${from} to ${to}`;
    if (message.type === "Confirmed") {
      const count = this.countReceived(to, from);
      return message.count > count ? [{ field, implementation: message.count, spec: count }] : [];
    }
    if (message.type !== "Letters") return [];
    // The letters that the receiver lacks must be the first ones of the spec's queue.
    const unseen = message.letters.slice(this.countReceived(from, to) - message.after);
    const link = { from: this.idOf(from), to: this.idOf(to) };
    const queue = s.network.filter((m) => m.from === link.from && m.to === link.to);
    return listMismatches(field, {
      letters: [
        unseen.map(formatLetter).join(),
        queue.slice(0, unseen.length).map(formatLetter).join(),
      ],
    });
  }
}

const formatLetter = ({ type, clock }: { type: string; clock?: number }): string =>
  clock === undefined ? type : `${type}(${clock})`;

/** The spec lets a process leave at any time, but a node must wait for the owner's `release`. */
const compareRelease = ({ node, event, before, appended }: Step): Mismatch[] => {
  const process = before.core?.state.process;
  if (!process?.critical || !appended.some(({ type }) => type === "Left")) return [];
  const command = event.action === "request" ? event.args.command : undefined;
  const releaser = command?.type === "release" ? command.owner : null;
  return listMismatches(`process[${node}]`, { releasedBy: [releaser, process.line[0]] });
};

/** A `release` also ends its owner's requests that wait for the lock. */
const compareWaiting = ({ node, event, after }: Step): Mismatch[] => {
  if (event.action !== "request" || event.args.command.type !== "release") return [];
  const { owner } = event.args.command;
  const isWaiting = after.core?.state.waiting.some((client) => client.owner === owner) ?? false;
  return listMismatches(`owner ${owner} at ${node}`, { isWaiting: [isWaiting, false] });
};
