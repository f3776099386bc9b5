// Names the actions of specs/replication/sloppy-quorum/hinted-handoff.ts that the store's steps
// stand for, for one key. A node stores a copy or a hint when its record becomes durable, because
// it confirms nothing before. A coordinator's actions are read from how its operations change.

import type { Id, Mismatch } from "../../../../specs/language/index.ts";
import type { ActionsOf } from "../../../../specs/language/instance.ts";
import type { ActionHint } from "../../../../specs/language/mapping.ts";
import type { hintedHandoff } from "../../../../specs/replication/sloppy-quorum/hinted-handoff.ts";
import { listOwnMessages } from "../../../kit/conformance/own-messages.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import { requestKey } from "../../../kit/log/sessions.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { listNewlyDurable, type NodeStep } from "../../conformance/step-io.mapping.ts";
import { VersionNumbers } from "../../conformance/version-numbers.mapping.ts";
import { type Copy, NO_COPY, type SloppyQuorumState, type sloppyQuorumSchema } from "../schema.ts";

export type Spec = ReturnType<typeof hintedHandoff>;
export type Types = RuntimeTypes<typeof sloppyQuorumSchema, SloppyQuorumState>;
type Action = ActionHint<ActionsOf<Spec>>;

/** How the nodes of a cluster correspond to those of the spec, for one key. */
export interface KeyLayout {
  readonly key: string;
  readonly replicas: readonly NodeId[];
  readonly idOf: (node: NodeId) => Id<"node">;
  readonly centreOf: (node: NodeId) => number;
}

/** A request, as far as it has been reported to the spec. */
export interface TrackedRequest {
  readonly op: number;
  /** The value that the client writes, or undefined for a read. */
  readonly value: string | null | undefined;
  /** The client's clock. A write's timestamp must not be earlier. */
  readonly now: number;
  phase: "querying" | "storing" | "done";
  /** The replicas that have answered in this phase. */
  readonly answered: Set<NodeId>;
  /** The version that it writes or returns. */
  version: number;
}

const compareWriters = (one: Copy, other: Copy) =>
  Number(one.by > other.by) - Number(one.by < other.by);

export class HandoffActions {
  /** The requests for this key, by the id of their operation. */
  readonly requests = new Map<string, TrackedRequest>();
  /** The value that the client wrote under each version. */
  readonly values = new Map<number, string | null | undefined>([[0, null]]);
  private readonly layout: KeyLayout;
  private readonly versions = new VersionNumbers<Copy>(({ time }) => time, compareWriters);
  /** The durable version of each copy and hint. */
  private readonly durable = new Map<string, number>();

  constructor(layout: KeyLayout) {
    this.layout = layout;
  }

  numberVersion(copy: Copy | undefined): number {
    return this.versions.get(copy ?? NO_COPY);
  }

  /** Turns the spec's version numbers in a mismatch back into the store's copies. */
  readonly restoreValues = ({ field, implementation, spec }: Mismatch): Mismatch => {
    const restore = (value: unknown): unknown =>
      field.endsWith(".version") ? this.versions.find(value as number) : value;
    return { field, implementation: restore(implementation), spec: restore(spec) };
  };

  *list(context: NodeStep<Types>): Iterable<Action> {
    const { node, before, after, step } = context;
    for (const record of listNewlyDurable(context))
      if (record.key === this.layout.key) yield* this.onDurable(node, record);
    if (step.action === "deliver" && step.args.message.type === "Read")
      yield* this.answer(node, step.args.message.id);
    if (!after.nodes[node].up) return;
    const ids = Object.keys(before.nodes[node].core?.state.operations ?? {});
    if (step.action === "request" && step.args.command.key === this.layout.key) {
      ids.push(requestKey(step.args));
      yield* this.onRequest(node, requestKey(step.args), step.args.command);
    }
    for (const id of ids) {
      const request = this.requests.get(id);
      if (request && request.phase !== "done") yield* this.advance(context, id, request);
    }
  }

  /** A checkpoint repeats `Stored` and `Hinted` records, which are then no actions. */
  private *onDurable(node: NodeId, record: Types["record"]): Iterable<Action> {
    const { idOf } = this.layout;
    const name = record.type === "Stored" ? node : `${node} for ${record.replica}`;
    const version = record.type === "HandedOff" ? 0 : this.numberVersion(record.copy);
    if (version === (this.durable.get(name) ?? 0)) return;
    this.durable.set(name, version);
    const n = idOf(node);
    if (record.type === "Stored") yield { action: "replicaStores", args: { r: n, version } };
    else if (record.type === "Hinted")
      yield { action: "nodeStoresHint", args: { n, r: idOf(record.replica), version } };
    else yield { action: "nodeDropsHint", args: { n, r: idOf(record.replica) } };
  }

  private *onRequest(node: NodeId, id: string, command: Types["command"]): Iterable<Action> {
    const op = this.requests.size + 1;
    const writes = command.type !== "get";
    const value = command.type === "put" ? command.value : writes ? null : undefined;
    const now = command.type === "get" ? 0 : (command.now ?? 0);
    this.requests.set(id, { op, value, now, phase: "querying", answered: new Set(), version: 0 });
    const centre = this.layout.centreOf(node);
    yield { action: "clientAsks", args: { op, writes, level: command.level, centre } };
    // The node's own answer is no older than its copy is now.
    if (this.layout.replicas.includes(node)) yield* this.answer(node, id);
  }

  private *answer(node: NodeId, id: string): Iterable<Action> {
    const request = this.requests.get(id);
    if (request?.phase !== "querying" || request.answered.has(node)) return;
    request.answered.add(node);
    yield { action: "replicaAnswers", args: { r: this.layout.idOf(node), op: request.op } };
  }

  private *advance(
    context: NodeStep<Types>,
    id: string,
    request: TrackedRequest,
  ): Iterable<Action> {
    const { node, after, step } = context;
    const { idOf, replicas } = this.layout;
    const { op } = request;
    const operation = after.nodes[node].core?.state.operations[id];
    const succeeds = step.effects.some(
      (effect) =>
        effect.kind === "reply" && requestKey(effect) === id && effect.result.type !== "unknown",
    );
    if (operation?.phase !== "write" && !succeeds) return;

    // An operation is removed when all replicas have confirmed, or when a read needs no repair.
    const { copy, answered } =
      operation ??
      (request.phase === "querying"
        ? this.completeQuery(context, id)
        : { copy: undefined, answered: replicas });
    const wasQuerying = request.phase === "querying";
    if (wasQuerying)
      yield this.startStoring(request, this.numberVersion(copy), step.action === "timer");
    for (const replica of answered.filter((one) => !request.answered.has(one))) {
      request.answered.add(replica);
      // A confirmation may come from a stand-in, and is the node's own if no message is delivered.
      const sender = step.action === "deliver" ? step.args.from : node;
      const holder = wasQuerying ? replica : sender;
      yield { action: "coordinatorCounts", args: { op, r: idOf(replica), n: idOf(holder) } };
    }
    if (!succeeds) return;
    request.phase = "done";
    yield { action: "coordinatorReplies", args: { op } };
  }

  private startStoring(request: TrackedRequest, version: number, timedOut: boolean): Action {
    const { op, value } = request;
    request.phase = "storing";
    request.version = version;
    request.answered.clear();
    if (value === undefined) return { action: "coordinatorSelects", args: { op, version } };
    this.values.set(version, value);
    return { action: "coordinatorWrites", args: { op, version, timedOut } };
  }

  /** Returns the copy and the answers of an operation that ended in the same step as its query. */
  private completeQuery({ node, before, step }: NodeStep<Types>, id: string) {
    // The only replica confirms its own write at once, if it already has a newer copy on disk.
    for (const { message } of listOwnMessages<typeof sloppyQuorumSchema, SloppyQuorumState>(step))
      if (message.type === "Store" && message.id === id)
        return { copy: message.copy, answered: [node] };
    const memory = before.nodes[node].core;
    const { copy = NO_COPY, answered = [] } = memory?.state.operations[id] ?? {};
    const ownMessages = memory?.toItself.map(({ message }) => message as Types["message"]) ?? [];
    const found = (step.action === "deliver" ? [step.args.message] : ownMessages).find(
      (message) => message.type === "Found" && message.id === id,
    );
    const last = found?.type === "Found" ? found.copy : memory?.state.copies[this.layout.key];
    return {
      copy: this.numberVersion(last) > this.numberVersion(copy) ? last : copy,
      answered: [...answered, step.action === "deliver" ? step.args.from : node],
    };
  }
}
