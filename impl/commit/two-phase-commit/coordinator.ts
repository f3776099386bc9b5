// The coordinator of transactions: it asks for votes, decides, tells, and forgets when nobody needs to be told any more.

import type { Lsn, NodeId, Request } from "../../runtime/core.ts";
import {
  advanceReplacement,
  onInheritedAck,
  releasePresumed,
  sendInheritedDecision,
} from "./coordinator-replacement.ts";
import { rememberOutcome, toRemembered } from "./deduplication.ts";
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

// What a transfer is to each store.

export interface StoreWork {
  readonly store: NodeId;
  readonly operations: readonly Operation[];
}

/** By store, in the order in which the transfer names them. */
export const splitByStore = ({
  from,
  to,
  amount,
  also = [],
  provided = [],
  work = [],
}: Transfer): readonly StoreWork[] => {
  const all: readonly (readonly [NodeId, Operation])[] = [
    ...[{ ...to, amount }, ...also].flatMap((paid): readonly (readonly [NodeId, Operation])[] => [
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

/** The stores to which it makes a difference whether it commits. */
export const listWriters = (
  work: readonly StoreWork[],
  { hasOnlyRead }: Pick<CommitRules, "hasOnlyRead">,
): readonly NodeId[] => listStores(work.filter(({ operations }) => !hasOnlyRead(operations)));

// Transfers that have met a lock. Stores do not wait for locks, so that there is no deadlock: the transaction aborts, and the transfer
// is tried again a little later as another one. Its client hears of the last alone.

/** The longest time between two tries is so many times the shortest. */
const MAX_BACKOFF_FACTOR = 16;

/** The transaction without its clients, if these wait for another try. */
export const scheduleRetry = (node: CoordinatorNode, transaction: Transaction): Transaction => {
  const { config } = node;
  const { tx, transfer, askers, tries } = transaction;
  if (tries >= config.lockedTries) return transaction;
  const key = toKey(tx);
  putRetry(node, key, { transfer, askers, tries: tries + 1 });
  const [least, most] = config.milliseconds.locked;
  const times = Math.min(2 ** tries, MAX_BACKOFF_FACTOR);
  node.expireIn({ type: "locked", key }, [least * times, most * times]);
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

/** What waited is to be tried again now. */
export const takeRetry = (node: CoordinatorNode, key: TransactionKey): PendingRetry | undefined => {
  const waiting = node.state.waiting[key];
  delete node.state.waiting[key];
  return waiting;
};

/** What was not decided when it stopped is aborted; what has to be acknowledged is told again, and the rest is forgotten. */
export const startCoordinator = (node: CoordinatorNode): void => {
  for (const known of Object.values(node.state.transactions)) {
    const { transfer } = known;
    const outcome: Outcome = known.outcome ?? { type: "aborted", reason: "restarted", store: null };
    if (known.outcome === null) rememberOutcome(node, toRemembered({ transfer, outcome }, 0));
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

/** A transfer that makes sense and is not known. */
export const beginTransfer = (
  node: CoordinatorNode,
  { session, seq }: Request<TwoPhaseCommit>,
  transfer: Transfer,
): void => beginAttempt(node, transfer, [{ session, seq }], 0);

export const beginAttempt = (
  node: CoordinatorNode,
  transfer: Transfer,
  askers: Transaction["askers"],
  tries: number,
): void => {
  const rules = getRules(node);
  const { state } = node;
  // Nothing leaves under the name of this start before the log has it, so that no later start can take the same name.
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
    askers,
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

/** Votes that nobody waits for any more are ignored. */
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
    return node.reject(from, `transaction ${toKey(message.tx)} is none of this store`);
  if (message.vote === "no") {
    const outcome = { type: "aborted", reason: message.reason, store: from } as const;
    const refused = { ...transaction, done: [...transaction.done, from] };
    return decide(
      node,
      message.reason === "locked" ? scheduleRetry(node, refused) : refused,
      outcome,
    );
  }
  const list = message.vote === "yes" ? "yes" : "done";
  if (!rules.isNew(from, transaction[list])) return;
  const heard = { ...transaction, [list]: [...transaction[list], from] };
  if (!rules.everyoneVoted([...heard.yes, ...heard.done], stores))
    return putTransaction(node, heard);
  decide(node, heard, { type: "committed" });
};

const decide = (node: CoordinatorNode, transaction: Transaction, outcome: Outcome): void => {
  const rules = getRules(node);
  const { tx, transfer, askers } = transaction;
  const hasRecord = outcome.type === "committed" || !getVariant(node).collects;
  const decidedAt = hasRecord ? node.append({ type: "decided", tx, transfer, outcome }) : 0;
  for (const asker of askers) node.reply(asker, outcome, { after: rules.toldAfter(decidedAt) });
  const decided = { ...transaction, outcome, decidedAt, askers: [] };
  sendDecision(node, decided);
  if (!hasRecord) rememberOutcome(node, toRemembered({ transfer, outcome }, 0));
  putTransaction(node, decided);
  endIfDone(node, decided);
};

/** Whom a decision concerns: a commit those who change something, an abort everybody. */
const storesToNotify = ({ stores, writers }: Transaction, { type }: Outcome): readonly NodeId[] =>
  type === "committed" ? writers : stores;

const toDecision = ({ type }: Outcome) => (type === "committed" ? "commit" : "abort");

export const needsAcknowledgement = (node: CoordinatorNode, outcome: Outcome): boolean =>
  getVariant(node).acknowledged.includes(toDecision(outcome));

const decisionSendLsn = (
  node: CoordinatorNode,
  { decidedAt }: Transaction,
  outcome: Outcome,
): Lsn =>
  getRules(node).sentAfter(decidedAt, getVariant(node).forced.includes(toDecision(outcome)));

/** Tells a decision to all that have not acknowledged it. */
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

/** What is presumed is forgotten at once; the rest when all have acknowledged it. */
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
    return node.reject(from, `transaction ${toKey(tx)} is none of this store`);
  }
  const heard = { ...transaction, done: [...transaction.done, from] };
  putTransaction(node, heard);
  endIfDone(node, heard);
};

/** A store is in doubt. What is not decided it hears when it is. */
export const onInquiry = (node: CoordinatorNode, from: NodeId, tx: TransactionId): void => {
  const inherited = node.state.inherited[toKey(tx)];
  if (inherited !== undefined) return sendInheritedDecision(node, inherited, [from]);
  const rules = getRules(node);
  const transaction = getTransaction(node, tx);
  if (transaction === undefined) {
    return node.send(
      from,
      { type: "Decision", tx, decision: rules.presumes(getVariant(node)), ...termField(node) },
      { after: node.state.inheritedAt ?? 0 },
    );
  }
  const decision = rules.answers(transaction.outcome);
  if (decision === null) return;
  const after =
    transaction.outcome === null ? 0 : decisionSendLsn(node, transaction, transaction.outcome);
  node.send(from, { type: "Decision", tx, decision, ...termField(node) }, { after });
};

/** The time for votes is up; or, when it is decided, for acknowledgements. */
export const onTimeout = (node: CoordinatorNode, tx: TransactionId): void => {
  const { self, durable } = node;
  const rules = getRules(node);
  const transaction = getTransaction(node, tx);
  if (transaction === undefined) return;
  const { stores, outcome, asksAfter, decidedAt } = transaction;
  // What still waits for the disk need not be said twice.
  if (outcome !== null)
    return decidedAt > durable ? setTimer(node, tx, "again") : sendDecision(node, transaction);
  if (asksAfter > durable) return setTimer(node, tx, "votes");
  const heard = [...transaction.yes, ...transaction.done];
  const missing = stores.find((store) => !heard.includes(store));
  decide(node, transaction, rules.silence(missing ?? self));
};
