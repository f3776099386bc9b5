// The life cycle of a coordinator's operations: starting one, sending each phase to the replicas,
// and finishing it. `coordinator.ts` handles the replies.

import { EARLY } from "../../kit/protocol.ts";
import type { Lsn, NodeId } from "../../runtime/core.ts";
import { undraft } from "../../runtime/plain-data.ts";
import { type Copy, getStored, type Version } from "./copies.ts";
import { getRules, type StoreNode, type StoreTimer } from "./protocol.ts";
import { onRepair } from "./replica.ts";
import type { KeyRequest, Message, Result } from "./schema.ts";
import { getMinClaimQuorum } from "./small-writes.ts";
import type { Operation, Replica } from "./state.ts";

type RequestKey = Pick<Operation, "session" | "seq">;
type Operations = Replica["operations"];

/** Modifies the table of operations and indexes it by request and by key, to avoid scans. */
export class OperationIndex {
  readonly #operations: Operations;
  readonly #bySession = new Map<string, Map<number, number>>();
  /** Built on first use, because only `cas` needs it. */
  #byKey: Map<string, Set<number>> | undefined;
  size = 0;

  constructor(all: Operations = {}) {
    this.#operations = all;
    for (const operation of Object.values(undraft(all))) this.#add(operation);
  }

  /** Returns the operation of a request. */
  of({ session, seq }: RequestKey): Operation | undefined {
    const number = this.#bySession.get(session)?.get(seq);
    return number === undefined ? undefined : this.#operations[number];
  }

  /** Returns the operations on a key, oldest first. */
  on(key: string): Operation[] {
    if (this.#byKey === undefined) {
      this.#byKey = new Map();
      for (const operation of Object.values(this.#operations)) this.#addKey(operation);
    }
    return Array.from(this.#byKey.get(key) ?? [], (number) => this.#operations[number]);
  }

  /** Adds or replaces an operation. */
  keep(operation: Operation): void {
    if (this.#operations[operation.number] === undefined) this.#add(operation);
    this.#operations[operation.number] = operation;
  }

  forget({ number, session, seq, command: { key } }: Operation): void {
    if (this.#operations[number] === undefined) return;
    delete this.#operations[number];
    this.size--;
    removeFromIndex(this.#bySession, session, seq);
    if (this.#byKey) removeFromIndex(this.#byKey, key, number);
  }

  #add(operation: Operation): void {
    const { number, session, seq } = operation;
    this.size++;
    this.#bySession.set(session, (this.#bySession.get(session) ?? new Map()).set(seq, number));
    this.#addKey(operation);
  }

  #addKey({ number, command: { key } }: Operation): void {
    this.#byKey?.set(key, (this.#byKey.get(key) ?? new Set<number>()).add(number));
  }
}

const removeFromIndex = (
  index: Map<string, Map<number, number> | Set<number>>,
  name: string,
  number: number,
): void => {
  const numbers = index.get(name);
  if (numbers?.delete(number) && numbers.size === 0) index.delete(name);
};

const indices = new WeakMap<Operations, OperationIndex>();

/**
 * The state must stay plain data, so the index lives in a WeakMap. During a search, each step has
 * its own table and rebuilds the index.
 */
export const getOperationIndex = ({ operations }: Replica): OperationIndex => {
  const known = indices.get(operations);
  if (known) return known;
  const index = new OperationIndex(operations);
  indices.set(operations, index);
  return index;
};

export const operationTimer = ({ number }: Pick<Operation, "number">): StoreTimer => ({
  type: "operation",
  number,
});

/** Starts an operation for a new, valid request. */
export const beginOperation = (node: StoreNode, request: KeyRequest): void => {
  const operation = createOperation(node, request);
  if (request.command.type === "cas") node.state.changing += 1;
  if (mustWait(node, operation)) saveOperation(node, { ...operation, waits: true });
  else startPhase(node, operation);
};

/**
 * Starts the first phase. A `cas` must rule out other writes between its read and its write. So it
 * claims a version first, and each replica that answers promises to reject older copies.
 *
 * A read also makes a claim if the promise to an abandoned `cas` blocks its write-back. `counter`
 * is then the highest counter that the replicas reported.
 */
export const startPhase = (node: StoreNode, operation: Operation, counter = 0): void => {
  if (operation.command.type !== "cas" && counter === 0) return sendPhase(node, operation);
  const quorum = Math.max(getMinClaimQuorum(node.config), operation.r, operation.w);
  sendPhase(node, {
    ...operation,
    claim: createClaim(node, operation, counter),
    r: quorum,
    w: quorum,
  });
};

const createClaim = (
  { state, self }: StoreNode,
  { command, number }: Operation,
  counter: number,
): Version => {
  const local = getStored(state.copies, command.key);
  const known = Math.max(counter, local?.copy.version.counter ?? 0, local?.promised?.counter ?? 0);
  return { counter: known + 1, node: self, start: state.start, operation: number };
};

/**
 * Whether the operation must wait for another on its key at this node. A `cas` does not run
 * concurrently with any other write.
 */
const mustWait = (node: StoreNode, { number, command }: Operation): boolean =>
  command.type !== "get" &&
  (node.state.changing > 0 || command.type === "cas") &&
  listOperationsOn(node, command.key).some(
    (other) =>
      other.number !== number &&
      (!other.waits || other.number < number) &&
      other.command.type !== "get" &&
      (command.type === "cas" || other.command.type === "cas"),
  );

const listOperationsOn = ({ state }: StoreNode, key: string): readonly Operation[] =>
  getOperationIndex(state).on(key);

export const createOperation = (
  node: StoreNode,
  { session, seq, command }: KeyRequest,
): Operation => {
  const { config } = node;
  return {
    number: takeOperationNumber(node),
    session,
    seq,
    command,
    r: command.r ?? config.read,
    w: command.w ?? config.write,
    phase: "asking",
    answers: [],
    copy: null,
    after: 0,
    stored: [],
    tries: config.retry.times,
  };
};

/**
 * Returns a mutable copy. Repeated spreads make V8 create new hidden classes, so the common shape
 * is copied field by field.
 */
export const copyOperation = (
  operation: Operation,
): { -readonly [K in keyof Operation]: Operation[K] } => {
  if (operation.claim || operation.outbid || operation.attempts || operation.waits)
    return { ...operation };
  const { number, session, seq, command, r, w, phase, answers, copy, after, stored, tries } =
    operation;
  return { number, session, seq, command, r, w, phase, answers, copy, after, stored, tries };
};

export const takeOperationNumber = (node: StoreNode): number => {
  logStart(node);
  node.state.begun += 1;
  return node.state.begun;
};

/**
 * Logs a new start number before the first operation. Messages wait for this record, so no later
 * start can reuse the number.
 */
const logStart = (node: StoreNode): void => {
  const { state } = node;
  state.startedAt ??= node.append({
    type: "Started",
    start: getRules(node).nextStart(state.start),
  });
};

export const saveOperation = ({ state }: StoreNode, operation: Operation): void =>
  getOperationIndex(state).keep(operation);

/** Sends the current phase's request to the replicas that have not answered. Resending is safe. */
export const sendPhase = (node: StoreNode, operation: Operation): void => {
  saveOperation(node, operation);
  const { state, config, self } = node;
  const { start, startedAt } = state;
  const { number, command, copy, answers, stored, claim } = operation;
  const [op, key] = [{ start, number }, command.key];
  const responders = copy === null ? answers.map(({ from }) => from) : stored;
  // Append the copy to the local log right away. This node's own acknowledgment still waits as long
  // as the messages to the others.
  const local =
    copy === null || responders.includes(self) ? undefined : onRepair(node, { key, copy });
  // A replica that lost its disk catches up from this node too, and must find what was decided with
  // its earlier answers. So a claimed copy is durable here before it is sent.
  const after = Math.max(
    startedAt ?? 0,
    operation.after,
    claim === undefined ? 0 : (local?.lsn ?? 0),
  );
  const askMessage: Message = claim
    ? { type: "Ask", op, key, claim, withLineage: true }
    : { type: "Ask", op, key };
  for (const peer of config.nodes.filter((name) => !responders.includes(name))) {
    node.send(peer, copy === null ? askMessage : { type: "Store", op, key, copy }, { after });
  }
  node.expireIn(operationTimer(operation), config.retry.milliseconds);
};

/** Starts the second phase. `holders` already have the copy, and messages wait for LSN `after`. */
export const startStoring = (
  node: StoreNode,
  operation: Operation,
  copy: Copy,
  holders: readonly NodeId[],
  after: Lsn,
): void => {
  const storing = copyOperation(operation);
  if (storing.outbid) delete storing.outbid;
  storing.phase = "storing";
  storing.copy = copy;
  storing.after = after;
  storing.stored = [...holders];
  storing.tries = node.config.retry.times;
  sendPhase(node, storing);
};

/** Answers the client, and starts the operations that were waiting for this one. */
export const finishOperation = (node: StoreNode, operation: Operation, result: Result): void => {
  const { session, seq, command } = operation;
  node.cancel(operationTimer(operation));
  removeOperation(node, operation);
  node.reply({ session, seq }, result, EARLY);
  if (command.type === "get" || node.state.changing === 0) return;
  if (command.type === "cas") node.state.changing -= 1;
  const waiting = listOperationsOn(node, command.key).filter((one) => one.waits);
  for (const { waits: _, ...next } of waiting) if (!mustWait(node, next)) startPhase(node, next);
};

export const removeOperation = ({ state }: StoreNode, operation: Operation): void =>
  getOperationIndex(state).forget(operation);
