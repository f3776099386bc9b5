// The coordinator's side of two-phase commit. It splits a transfer by store, collects the votes,
// decides, sends the decision, and forgets the transaction once no store needs the decision.

import type { Lsn, NodeId, Request } from "../../runtime/core.ts";
import { defineLimit } from "../../runtime/limit.ts";
import { recallCommit } from "./commit-memory.ts";
import {
  advanceReplacement,
  onInheritedAck,
  releasePresumed,
  sendInheritedDecision,
} from "./coordinator-replacement.ts";
import { rememberOutcome, rememberRecoveredAbort, toRemembered } from "./deduplication.ts";
import {
  type CoordinatorNode,
  cancelTimer,
  getRules,
  getVariant,
  setTimer,
  type TwoPhaseCommit,
  termField,
} from "./node.ts";
import type { CommitRules } from "./rules.ts";
import type { Message, Operation, Outcome, Transfer } from "./schema.ts";
import type { PendingRetry, Transaction } from "./state.ts";
import { earliest, type TransactionId, type TransactionKey, toKey } from "./transaction-id.ts";

// Splitting a transfer into each store's operations.

export interface StoreWork {
  readonly store: NodeId;
  readonly operations: readonly Operation[];
}

/** Groups a transfer's operations by store, in the order in which it names the stores. */
export const splitByStore = ({
  from,
  to,
  amount,
  also = [],
  provided = [],
  work = [],
}: Transfer): readonly StoreWork[] => {
  const payments = amount === 0 ? also : [{ ...to, amount }, ...also];
  const all: readonly (readonly [NodeId, Operation])[] = [
    ...payments.flatMap((paid): readonly (readonly [NodeId, Operation])[] => [
      [from.store, { account: from.account, add: -paid.amount }],
      [paid.store, { account: paid.account, add: paid.amount }],
    ]),
    ...provided.map(({ store, account, atLeast }) => [store, { account, atLeast }] as const),
    ...work.map(({ store, work }) => [store, { work }] as const),
  ];
  const stores = [...new Set(all.map(([store]) => store))];
  return stores.map((store) => ({
    store,
    operations: all.filter(([at]) => at === store).map(([, operation]) => operation),
  }));
};

export const listStores = (work: readonly StoreWork[]): readonly NodeId[] =>
  work.map(({ store }) => store);

/** Lists the stores that change something, as opposed to those that only check a balance. */
export const listWriters = (
  work: readonly StoreWork[],
  { hasOnlyRead }: Pick<CommitRules, "hasOnlyRead">,
): readonly NodeId[] => listStores(work.filter(({ operations }) => !hasOnlyRead(operations)));

// Retrying after a lock conflict. Stores never wait for locks, which rules out deadlock. Instead
// the transaction aborts, and the transfer is retried as a new transaction after a backoff. The
// client learns only the outcome of the last attempt.

/** The backoff doubles with each attempt, up to this multiple of the first. */
const MAX_BACKOFF_FACTOR = defineLimit("twoPhaseCommit.backoffFactor", 16, { tiny: 1 });

/** Schedules another attempt if any is left, and then returns the transaction without clients. */
export const scheduleRetry = (node: CoordinatorNode, transaction: Transaction): Transaction => {
  const { config } = node;
  const { tx, transfer, askers: clients, tries } = transaction;
  if (tries >= config.lockedTries) return transaction;
  const key = toKey(tx);
  putRetry(node, key, { transfer, askers: clients, tries: tries + 1 });
  const [least, maxMs] = config.milliseconds.locked;
  const factor = Math.min(2 ** tries, MAX_BACKOFF_FACTOR.value);
  node.expireIn({ type: "locked", key }, [least * factor, maxMs * factor]);
  return { ...transaction, askers: [] };
};

export const findRetry = (
  node: CoordinatorNode,
  transfer: Transfer,
): readonly [key: TransactionKey, waiting: PendingRetry] | undefined =>
  (Object.entries(node.state.waiting) as [TransactionKey, PendingRetry][]).find(([, waiting]) =>
    getRules(node).isSameTransfer(waiting.transfer, transfer),
  );

export const putRetry = (
  node: CoordinatorNode,
  key: TransactionKey,
  waiting: PendingRetry,
): void => {
  node.state.waiting[key] = waiting;
};

/** Removes a pending retry and returns it. */
export const takeRetry = (node: CoordinatorNode, key: TransactionKey): PendingRetry | undefined => {
  const waiting = node.state.waiting[key];
  delete node.state.waiting[key];
  return waiting;
};

// The two phases.

/**
 * Recovers after a restart: aborts undecided transactions, resends the decisions that need an
 * acknowledgement, and forgets the rest.
 */
export const startCoordinator = (node: CoordinatorNode): void => {
  for (const known of Object.values(node.state.transactions)) {
    const { transfer } = known;
    const outcome: Outcome = known.outcome ?? { type: "aborted", reason: "restarted", store: null };
    if (known.outcome === null) rememberRecoveredAbort(node, { transfer, outcome });
    const work = splitByStore(transfer);
    const transaction = {
      ...known,
      outcome,
      stores: listStores(work),
      writers: listWriters(work, getRules(node)),
    };
    putTransaction(node, transaction);
    if (needsAcknowledgement(node, outcome)) sendDecision(node, transaction);
    endIfDone(node, transaction);
  }
  advanceReplacement(node);
  releasePresumed(node);
};

/** Begins the first attempt of a transfer that is valid and not a duplicate. */
export const beginTransfer = (
  node: CoordinatorNode,
  { session, seq }: Request<TwoPhaseCommit>,
  transfer: Transfer,
): void => beginAttempt(node, transfer, [{ session, seq }], 0);

/** Phase 1: gives the attempt a transaction id and sends Prepare to its stores. */
export const beginAttempt = (
  node: CoordinatorNode,
  transfer: Transfer,
  clients: Transaction["askers"],
  tries: number,
): void => {
  const rules = getRules(node);
  const { state } = node;
  // No message may use this start number before it is durable, or a restart could reuse it.
  state.startedAt ??= node.append({ type: "started", start: rules.nextStart(state.start) });
  const { start, startedAt } = state;
  const number = ++state.begun;
  const tx: TransactionId = { start, number };
  const collecting = getVariant(node).collects
    ? node.append({ type: "collecting", tx, transfer })
    : null;
  const asksAfter = rules.asksAfter({ started: startedAt, collecting });
  const low = findEarliest(state.inherited, findEarliest(state.transactions, tx));
  const work = splitByStore(transfer);
  const writers = listWriters(work, rules);
  for (const { store, operations } of work) {
    node.send(
      store,
      { type: "Prepare", tx, low, operations, writers, id: transfer.id, ...termField(node) },
      { after: asksAfter },
    );
  }
  setTimer(node, tx, "votes");
  const stores = listStores(work);
  putTransaction(node, {
    tx,
    transfer,
    stores,
    writers,
    askers: clients,
    tries,
    asksAfter,
    outcome: null,
    decidedAt: 0,
    yes: [],
    done: [],
  });
};

const findEarliest = (
  all: Readonly<Record<string, { readonly tx: TransactionId }>>,
  tx: TransactionId,
): TransactionId => Object.values(all).reduce((least, one) => earliest(least, one.tx), tx);

const getTransaction = (node: CoordinatorNode, tx: TransactionId): Transaction | undefined =>
  node.state.transactions[toKey(tx)];

export const putTransaction = (
  { state }: Pick<CoordinatorNode, "state">,
  transaction: Transaction,
): void => {
  state.transactions[toKey(transaction.tx)] = transaction;
};

export const dropTransaction = (
  { state }: Pick<CoordinatorNode, "state">,
  tx: TransactionId,
): void => {
  delete state.transactions[toKey(tx)];
};

/** Counts a vote and decides if possible. Votes for decided transactions are ignored. */
export const onVote = (
  node: CoordinatorNode,
  from: NodeId,
  message: Extract<Message, { type: "Vote" }>,
): void => {
  const rules = getRules(node);
  const transaction = getTransaction(node, message.tx);
  if (transaction === undefined || transaction.outcome !== null) return;
  const { stores } = transaction;
  if (!stores.includes(from))
    return node.reject(from, `this store is not part of transaction ${toKey(message.tx)}`);
  if (message.vote === "no") {
    const outcome = { type: "aborted", reason: message.reason, store: from } as const;
    // A store that voted read-only can vote no when it gets a duplicate of the request.
    const refused = { ...transaction, done: [...new Set([...transaction.done, from])] };
    return decide(
      node,
      message.reason === "locked" ? scheduleRetry(node, refused) : refused,
      outcome,
    );
  }
  const list = message.vote === "yes" ? "yes" : "done";
  if (!rules.isNew(from, transaction[list])) return;
  const updated = { ...transaction, [list]: [...transaction[list], from] };
  if (!rules.everyoneVoted([...updated.yes, ...updated.done], stores))
    return putTransaction(node, updated);
  decide(node, updated, { type: "committed" });
};

/** Phase 2: logs the outcome, replies to the clients and sends the decision to the stores. */
const decide = (node: CoordinatorNode, transaction: Transaction, outcome: Outcome): void => {
  const rules = getRules(node);
  const { tx, transfer, askers: clients } = transaction;
  const hasRecord = outcome.type === "committed" || !getVariant(node).collects;
  const decidedAt = hasRecord ? node.append({ type: "decided", tx, transfer, outcome }) : 0;
  for (const client of clients) node.reply(client, outcome, { after: rules.toldAfter(decidedAt) });
  const decided = { ...transaction, outcome, decidedAt, askers: [] };
  sendDecision(node, decided);
  if (!hasRecord) rememberOutcome(node, toRemembered({ transfer, outcome }, 0));
  putTransaction(node, decided);
  endIfDone(node, decided);
};

/** A commit goes only to the writers; an abort goes to all stores of the transaction. */
const storesToNotify = ({ stores, writers }: Transaction, { type }: Outcome): readonly NodeId[] =>
  type === "committed" ? writers : stores;

const toDecision = ({ type }: Outcome) => (type === "committed" ? "commit" : "abort");

export const needsAcknowledgement = (node: CoordinatorNode, outcome: Outcome): boolean =>
  getVariant(node).acknowledged.includes(toDecision(outcome));

/** Returns the log position that must be durable before the decision is sent. */
const decisionSendLsn = (
  node: CoordinatorNode,
  { decidedAt }: Transaction,
  outcome: Outcome,
): Lsn =>
  getRules(node).sentAfter(decidedAt, getVariant(node).forced.includes(toDecision(outcome)));

/** Sends the decision to every store that needs it and has not acknowledged it. */
export const sendDecision = (node: CoordinatorNode, transaction: Transaction): void => {
  const { tx, outcome, done } = transaction;
  if (outcome === null) return;
  for (const store of storesToNotify(transaction, outcome).filter((one) => !done.includes(one))) {
    node.send(
      store,
      { type: "Decision", tx, decision: toDecision(outcome), ...termField(node) },
      { after: decisionSendLsn(node, transaction, outcome) },
    );
  }
  if (needsAcknowledgement(node, outcome)) setTimer(node, tx, "again");
};

/** Forgets a presumed outcome at once, and any other once all stores have acknowledged it. */
export const endIfDone = (node: CoordinatorNode, transaction: Transaction): void => {
  const { tx, outcome, done, decidedAt } = transaction;
  if (outcome === null || decidedAt > node.durable) return;
  if (needsAcknowledgement(node, outcome)) {
    if (!getRules(node).mayEnd(done, storesToNotify(transaction, outcome))) return;
    node.append({ type: "end", tx, outcome });
  } else dropTransaction(node, tx);
  cancelTimer(node, tx);
};

export const onAck = (node: CoordinatorNode, from: NodeId, tx: TransactionId): void => {
  const inherited = node.state.inherited[toKey(tx)];
  if (inherited !== undefined) return onInheritedAck(node, from, inherited);
  const transaction = getTransaction(node, tx);
  if (transaction === undefined || transaction.outcome === null || transaction.done.includes(from))
    return;
  if (!storesToNotify(transaction, transaction.outcome).includes(from)) {
    return node.reject(from, `this store is not part of transaction ${toKey(tx)}`);
  }
  const updated = { ...transaction, done: [...transaction.done, from] };
  putTransaction(node, updated);
  endIfDone(node, updated);
};

/** Answers a store that is in doubt. If nothing is decided yet, it gets the decision later. */
export const onInquiry = (node: CoordinatorNode, from: NodeId, tx: TransactionId): void => {
  const inherited = node.state.inherited[toKey(tx)];
  if (inherited !== undefined) return sendInheritedDecision(node, inherited, [from]);
  const rules = getRules(node);
  const transaction = getTransaction(node, tx);
  if (transaction === undefined) {
    const decision = rules.presumes(getVariant(node));
    const mayHaveCommitted =
      decision === "abort" && recallCommit(node.state.commits, tx) !== "not committed";
    return node.send(
      from,
      {
        type: "Decision",
        tx,
        decision,
        ...termField(node),
        ...(mayHaveCommitted && { mayHaveCommitted }),
      },
      { after: node.state.inheritedAt ?? 0 },
    );
  }
  const decision = rules.answers(transaction.outcome);
  if (decision === null) return;
  const after =
    transaction.outcome === null ? 0 : decisionSendLsn(node, transaction, transaction.outcome);
  node.send(from, { type: "Decision", tx, decision, ...termField(node) }, { after });
};

/** Aborts if votes are missing, or resends the decision if acknowledgements are missing. */
export const onTimeout = (node: CoordinatorNode, tx: TransactionId): void => {
  const { self, durable } = node;
  const rules = getRules(node);
  const transaction = getTransaction(node, tx);
  if (transaction === undefined) return;
  const { stores, outcome, asksAfter, decidedAt } = transaction;
  // Messages that are still waiting for the log have not been sent, so they need no retry.
  if (outcome !== null)
    return decidedAt > durable ? setTimer(node, tx, "again") : sendDecision(node, transaction);
  if (asksAfter > durable) return setTimer(node, tx, "votes");
  const voted = [...transaction.yes, ...transaction.done];
  const missing = stores.find((store) => !voted.includes(store));
  decide(node, transaction, rules.silence(missing ?? self));
};
