// What all operations of a coordinator have in common: their replicas are asked until enough have answered, or their time is up.

import { EARLY } from "../../kit/protocol.ts";
import type { Lsn, NodeId } from "../../runtime/core.ts";
import type { QuorumStoreConfig } from "./config.ts";
import { type Copy, getStored, type Version } from "./copies.ts";
import { getRules, type StoreNode, type StoreTimer } from "./protocol.ts";
import { onRepair } from "./replica.ts";
import type { KeyRequest, Message, Result } from "./schema.ts";
import type { Operation, Replica } from "./state.ts";

// Operations by request and by key, so that no step of a server looks at all of them.

type RequestKey = Pick<Operation, "session" | "seq">;
type Operations = Replica["operations"];

/** Edits the table, and keeps indices of it. */
export class OperationIndex {
  readonly #all: Operations;
  readonly #bySession = new Map<string, Map<number, number>>();
  /** Made when it is first needed: only `cas` does. */
  #byKey: Map<string, Set<number>> | undefined;
  size = 0;

  constructor(all: Operations = {}) {
    this.#all = all;
    for (const operation of Object.values(all)) this.#add(operation);
  }

  of({ session, seq }: RequestKey): Operation | undefined {
    const number = this.#bySession.get(session)?.get(seq);
    return number === undefined ? undefined : this.#all[number];
  }

  /** The oldest first. */
  on(key: string): Operation[] {
    if (this.#byKey === undefined) {
      this.#byKey = new Map();
      for (const operation of Object.values(this.#all)) this.#addKey(operation);
    }
    return Array.from(this.#byKey.get(key) ?? [], (number) => this.#all[number]);
  }

  keep(operation: Operation): void {
    if (this.#all[operation.number] === undefined) this.#add(operation);
    this.#all[operation.number] = operation;
  }

  forget({ number, session, seq, command: { key } }: Operation): void {
    if (this.#all[number] === undefined) return;
    delete this.#all[number];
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

/** A state is plain data, so the indices stand beside it. In a search each step has a table of its own, and makes them anew. */
export const getOperationIndex = ({ operations }: Replica): OperationIndex => {
  const known = indices.get(operations);
  if (known) return known;
  const made = new OperationIndex(operations);
  indices.set(operations, made);
  return made;
};

export const operationTimer = ({ number }: Pick<Operation, "number">): StoreTimer => ({
  type: "operation",
  number,
});

/** A request that makes sense and is not known. */
export const beginOperation = (node: StoreNode, request: KeyRequest): void => {
  const operation = createOperation(node, request);
  if (request.command.type === "cas") node.state.changing += 1;
  if (mustWait(node, operation)) saveOperation(node, { ...operation, waits: true });
  else startPhase(node, operation);
};

/**
 * Whoever changes a value that was read must know that no other change comes between. So the version is chosen first, and the replicas
 * that tell what they hold promise to take no older one after that. A read does likewise where such a promise, of a change that was
 * never made, keeps what it found from being stored by enough replicas: others are known to have reached `counter`.
 */
export const startPhase = (node: StoreNode, operation: Operation, counter = 0): void => {
  if (operation.command.type !== "cas" && counter === 0) return sendPhase(node, operation);
  const quorum = getClaimQuorum(node.config, operation);
  sendPhase(node, {
    ...operation,
    claim: createClaim(node, operation, counter),
    r: quorum,
    w: quorum,
  });
};

/** What one change has seen no other may miss, nor a later read. */
const getClaimQuorum = ({ nodes, read, write }: QuorumStoreConfig, { r, w }: Operation): number => {
  const all = nodes.length;
  return Math.max(Math.floor(all / 2) + 1, all - read + 1, all - write + 1, r, w);
};

const createClaim = (
  { state, self }: StoreNode,
  { command, number }: Operation,
  counter: number,
): Version => {
  const held = getStored(state.copies, command.key);
  const known = Math.max(counter, held?.copy.version.counter ?? 0, held?.promised?.counter ?? 0);
  return { counter: known + 1, node: self, start: state.start, operation: number };
};

/** Whether another operation of this node is in the way: a change that depends on the value, and any other change of it. */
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

/** A copy, to be changed and kept. Spreads of spreads have ever new hidden classes, so a plain operation is copied field by field. */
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

/** Nothing leaves under the name of this start before the log has it, so that no later start can take the same name. */
const logStart = (node: StoreNode): void => {
  const { state } = node;
  state.startedAt ??= node.append({
    type: "Started",
    start: getRules(node).nextStart(state.start),
  });
};

export const saveOperation = ({ state }: StoreNode, operation: Operation): void =>
  getOperationIndex(state).keep(operation);

/** Asks those that have not answered, or has those store that have not said that they did. Each may be asked any number of times. */
export const sendPhase = (node: StoreNode, operation: Operation): void => {
  saveOperation(node, operation);
  const { state, config, self } = node;
  const { start, startedAt } = state;
  const { number, command, copy, answers, stored, claim } = operation;
  const [op, key] = [{ start, number }, command.key];
  const heard = copy === null ? answers.map(({ from }) => from) : stored;
  // In its own log the copy may follow at once; the node says that it has stored it when the others may hear of it.
  const held = copy === null || heard.includes(self) ? undefined : onRepair(node, { key, copy });
  // A replica that has lost its disk asks this one too, and must not miss what was decided by what it told before.
  const after = Math.max(
    startedAt ?? 0,
    operation.after,
    claim === undefined ? 0 : (held?.lsn ?? 0),
  );
  const question: Message = claim ? { type: "Ask", op, key, claim } : { type: "Ask", op, key };
  for (const peer of config.nodes.filter((name) => !heard.includes(name))) {
    node.send(peer, copy === null ? question : { type: "Store", op, key, copy }, { after });
  }
  node.expireIn(operationTimer(operation), config.retry.milliseconds);
};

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
