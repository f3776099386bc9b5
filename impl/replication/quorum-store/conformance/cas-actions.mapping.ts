// Names the actions of specs/replication/quorum-store/quorum-cas.ts that the store's steps stand
// for, for one key.
//
// A replica acts when a record becomes durable, because it reveals nothing before. A write's version
// is chosen when its `Write` record is durable. Each request is one operation of the spec, however
// often it is retried or starts over.

import type { Id, Mismatch } from "../../../../specs/language/index.ts";
import type { ActionsOf } from "../../../../specs/language/instance.ts";
import type { ActionHint } from "../../../../specs/language/mapping.ts";
import type { quorumCas } from "../../../../specs/replication/quorum-store/quorum-cas.ts";
import { listOwnMessages, type OwnMessage } from "../../../kit/conformance/own-messages.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import { requestKey } from "../../../kit/log/sessions.ts";
import type { RequestId } from "../../../kit/protocol.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { ReplyEffect } from "../../../runtime/host.ts";
import { listNewlyDurable, type NodeStep } from "../../conformance/step-io.mapping.ts";
import { VersionNumbers } from "../../conformance/version-numbers.mapping.ts";
import { type Copy, compareVersions, type Version } from "../copies.ts";
import type { KeyCommand, OperationId } from "../schema.ts";
import type { Answer, Operation, Replica } from "../state.ts";
import type { store } from "../store.ts";

export type Spec = ReturnType<typeof quorumCas>;
export type Types = RuntimeTypes<typeof store.schema, Replica>;
type Action = ActionHint<ActionsOf<Spec>>;

/** The progress of a request, as far as it has been mapped to the spec. */
export interface TrackedRequest {
  readonly op: number;
  readonly id: RequestId;
  readonly command: KeyCommand;
  readonly coordinator: NodeId;
  /** The version in the first answer of each replica. */
  readonly answered: Map<NodeId, number>;
  /** The version that its last claim has read, if it has sent the outcome of one. */
  base?: number;
  /** The claims whose outcomes it has sent. */
  readonly claims: number[];
  /** Whether a quorum had promised some claim on the key when it began. The comparison sets it. */
  followsClaim?: boolean;
  /** Whether the spec still takes answers for it. */
  isQuerying: boolean;
  /** The last version that it has sent. */
  version: number;
}

/** One operation of a coordinator. A request that starts over has several. */
export interface Attempt {
  readonly request: TrackedRequest;
  readonly claim: number | undefined;
  /** The version that it asks the replicas to store. */
  readonly storing: number | undefined;
}

/** A reply, and the version that it reports on if the request has succeeded. */
export interface TrackedReply {
  readonly request: TrackedRequest;
  readonly result: Types["result"];
  readonly version?: number;
}

type Delivery = OwnMessage<Types["message"], Replica>;

const listOwn = listOwnMessages<typeof store.schema, Replica>;

const getInnerMap = <K, V>(maps: Map<K, Map<number, V>>, key: K): Map<number, V> => {
  let inner = maps.get(key);
  if (inner === undefined) maps.set(key, (inner = new Map()));
  return inner;
};

const operationLists = new WeakMap<object, readonly Operation[]>();

/** Every key reads the same table, and V8 lists its numbers by scanning from 0. */
export const listOperations = (operations: Replica["operations"]): readonly Operation[] => {
  const known = operationLists.get(operations);
  if (known !== undefined) return known;
  const list = Object.values(operations);
  if (Object.isFrozen(operations)) operationLists.set(operations, list);
  return list;
};

export class CasActions {
  /** The replies of the last step. */
  replies: TrackedReply[] = [];
  readonly requests: TrackedRequest[] = [];
  private readonly key: string;
  private readonly idOf: (node: NodeId) => Id<"replica">;
  private readonly versions = new VersionNumbers<Version>((one) => one.counter, compareVersions);
  private readonly values = new Map<string | null, number>([[null, 0]]);
  /** By coordinator, its start, and the number of the operation. */
  private readonly attempts = new Map<NodeId, Map<number, Map<number, Attempt>>>();
  private readonly requestsBySession = new Map<string, Map<number, TrackedRequest>>();
  private readonly durableVersions = new Map<NodeId, number>();

  constructor(key: string, idOf: (node: NodeId) => Id<"replica">) {
    this.key = key;
    this.idOf = idOf;
  }

  numberVersion(version: Version | undefined): number {
    return version === undefined ? 0 : this.versions.get(version);
  }

  findVersion(number: number): Version | null {
    return this.versions.find(number);
  }

  numberValue(value: string | null): number {
    if (!this.values.has(value)) this.values.set(value, this.values.size);
    return this.values.get(value) as number;
  }

  /** Turns the spec's numbers in a mismatch back into the store's versions and values. */
  readonly restoreValues = ({ field, implementation, spec }: Mismatch): Mismatch => {
    const restore = (number: unknown): unknown => {
      if (typeof number !== "number") return number;
      if (field.endsWith(".value")) return [...this.values.keys()][number];
      return field.endsWith(".version") || field.endsWith(".promised")
        ? this.versions.find(number)
        : number;
    };
    return { field, implementation: restore(implementation), spec: restore(spec) };
  };

  /** Returns undefined for a request or an attempt that concerns another key. */
  findRequest(request: RequestId): TrackedRequest | undefined {
    return this.requestsBySession.get(request.session)?.get(request.seq);
  }

  findAttempt(coordinator: NodeId, op: OperationId): Attempt | undefined {
    return this.attempts.get(coordinator)?.get(op.start)?.get(op.number);
  }

  list(context: NodeStep<Types>): Action[] {
    const actions: Action[] = [];
    const { node, after, step } = context;
    this.replies = [];
    for (const record of listNewlyDurable(context)) actions.push(...this.onDurable(node, record));
    if (step.action === "restart")
      actions.push({ action: "replicaRestarts", args: { r: this.idOf(node) } });
    if (step.action === "request" && step.args.command.type !== "list")
      actions.push(...this.onRequest(node, step.args, step.args.command as KeyCommand));
    if (step.action === "deliver") {
      const { from, message } = step.args;
      const attempt =
        message.type === "Ask" && !message.claim && this.findAttempt(from, message.op);
      if (attempt) actions.push(...this.answer(node, attempt.request));
    }
    // A phase that needs no other node can begin and end within one step.
    for (const { state } of listOwn(step)) this.addPhases(actions, node, state);
    const { core } = after.nodes[node];
    if (core !== undefined) this.addPhases(actions, node, core.state);
    for (const effect of step.effects)
      if (effect.kind === "reply") actions.push(...this.onReply(context, effect));
    return actions;
  }

  private addPhases(actions: Action[], node: NodeId, { start, operations }: Replica): void {
    const attempts = getInnerMap(getInnerMap(this.attempts, node), start);
    for (const operation of listOperations(operations)) {
      const request = this.findRequest(operation);
      // An id is used again if a crash loses the `Started` record, before any message has left.
      if (request === undefined) attempts.delete(operation.number);
      else actions.push(...this.onPhase(attempts, request, operation));
    }
  }

  /** A checkpoint repeats `Copy` and `Write` records, which are then no actions. */
  private *onDurable(node: NodeId, record: Types["record"]): Iterable<Action> {
    const r = this.idOf(node);
    if (record.type === "Copy" && record.key === this.key) {
      const version = this.numberVersion(record.copy.version);
      if (version === (this.durableVersions.get(node) ?? 0)) return;
      this.durableVersions.set(node, version);
      yield { action: "replicaStores", args: { r, version } };
    } else if (record.type === "Promised" && record.key === this.key) {
      const { node: coordinator, start, operation: number } = record.version;
      const { op } = (this.findAttempt(coordinator, { start, number }) as Attempt).request;
      const version = this.numberVersion(record.version);
      yield { action: "replicaPromises", args: { r, op, version } };
    } else if (record.type === "Write") {
      const request = this.findRequest(record);
      const version = request && this.numberVersion(record.version);
      if (request === undefined || version === undefined || version === request.version) return;
      request.version = version;
      request.isQuerying = false;
      yield { action: "coordinatorWrites", args: { op: request.op, version } };
    }
  }

  private *onRequest(node: NodeId, id: RequestId, command: KeyCommand): Iterable<Action> {
    if (command.key !== this.key || this.findRequest(id)) return;
    const op = this.requests.length + 1;
    const request: TrackedRequest = {
      op,
      id,
      command,
      coordinator: node,
      answered: new Map(),
      claims: [],
      isQuerying: command.type !== "cas",
      version: 0,
    };
    this.requests.push(request);
    getInnerMap(this.requestsBySession, id.session).set(id.seq, request);
    if (command.type === "get") yield { action: "clientGets", args: { op } };
    else {
      const value = this.numberValue(command.type === "delete" ? null : command.value);
      if (command.type !== "cas") yield { action: "clientPuts", args: { op, value } };
      else {
        const expected = this.numberValue(command.expected);
        yield { action: "clientSwaps", args: { op, expected, value } };
      }
    }
    // The node's own answer is no older than its copy is now.
    yield* this.answer(node, request);
  }

  private *answer(node: NodeId, request: TrackedRequest): Iterable<Action> {
    if (!request.isQuerying || request.answered.has(node)) return;
    request.answered.set(node, this.durableVersions.get(node) ?? 0);
    yield { action: "replicaAnswers", args: { r: this.idOf(node), op: request.op } };
  }

  /** Notes the phase that an operation is in. */
  private *onPhase(
    attempts: Map<number, Attempt>,
    request: TrackedRequest,
    operation: Operation,
  ): Iterable<Action> {
    const claim = operation.claim && this.numberVersion(operation.claim);
    const storing = operation.copy ? this.numberVersion(operation.copy.version) : undefined;
    attempts.set(operation.number, { request, claim, storing });
    if (claim === undefined || storing === undefined || storing === request.version) return;
    request.version = storing;
    const base = this.findNewest(operation.answers.map(({ copy }) => copy));
    request.base = base;
    request.claims.push(storing);
    const numberLineage = ({ lineage }: Answer) => this.numberVersion(lineage?.version);
    const { from } = operation.answers.reduce((newest, one) =>
      numberLineage(one) > numberLineage(newest) ? one : newest,
    );
    yield {
      action: "coordinatorProposesWithLineage",
      args: { op: request.op, version: storing, base, from: this.idOf(from) },
    };
  }

  private *onReply(context: NodeStep<Types>, reply: ReplyEffect<Types>): Iterable<Action> {
    const request = this.findRequest(reply);
    const { result } = reply;
    if (request === undefined || result.type === "unknown") return;
    const { op } = request;
    request.isQuerying = false;
    if (result.type !== "written" && result.type !== "value" && result.type !== "different") {
      this.replies.push({ request, result });
      yield { action: "coordinatorGivesUp", args: { op } };
      return;
    }
    // A `cas` may report an earlier win, but it is its last claim that the replicas have accepted.
    const named =
      result.type === "different" || request.command.type === "cas" ? null : result.version;
    const version = named ? this.numberVersion(named) : this.findReadVersion(context, reply);
    this.replies.push({ request, result, version });
    yield { action: "coordinatorReplies", args: { op, version } };
  }

  /** Returns the version behind a reply that names none: the copy being stored, or the newest. */
  private findReadVersion({ node, before, step }: NodeStep<Types>, request: RequestId): number {
    const deliveries: Delivery[] = [...listOwn(step)];
    const { core } = before.nodes[node];
    if (core && step.action === "deliver")
      deliveries.unshift({ message: step.args.message, state: core.state });
    // The last message before which the operation still existed is the one that finished it.
    for (const { message, state } of deliveries.toReversed()) {
      const operation = Object.values(state.operations).find(
        (one) => requestKey(one) === requestKey(request),
      );
      if (operation === undefined) continue;
      if (operation.copy) return this.findNewest([operation.copy]);
      const last = message.type === "Answer" ? message.copy : null;
      return this.findNewest([last, ...operation.answers.map(({ copy }) => copy)]);
    }
    return 0;
  }

  private findNewest(copies: readonly (Copy | null | undefined)[]): number {
    return Math.max(0, ...copies.map((copy) => this.numberVersion(copy?.version)));
  }
}
