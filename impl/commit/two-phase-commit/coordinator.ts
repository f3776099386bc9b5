// The coordinator of transactions: it asks for votes, decides, tells, and forgets when nobody needs to be told any more.

import type { Lsn, NodeId, Request } from "../../runtime/core.ts";
import { tryLater } from "./locked.ts";
import type { Message, Outcome, Transfer } from "./messages.ts";
import { type CoordinatorNode, cancelTimer, rulesOf, setTimer, termOf, variantOf } from "./node.ts";
import type { TwoPhaseCommit } from "./protocol.ts";
import { remember, remembered } from "./remembered.ts";
import type { Transaction } from "./state.ts";
import { onInheritedAck, pursue, releasePresumed, tellInherited } from "./successor.ts";
import { earliest, keyOf, type TransactionId } from "./transaction-id.ts";
import { storesOf, workOf, writersOf } from "./work.ts";

/** What was not decided when it stopped is aborted; what has to be acknowledged is told again, and the rest is forgotten. */
export const startCoordinator = (node: CoordinatorNode): void => {
  for (const known of Object.values(node.state.transactions)) {
    const { transfer } = known;
    const outcome: Outcome = known.outcome ?? { type: "aborted", reason: "restarted", store: null };
    if (known.outcome === null) remember(node, remembered({ transfer, outcome }, 0));
    const work = workOf(transfer);
    const transaction = {
      ...known,
      outcome,
      stores: storesOf(work),
      writers: writersOf(work, rulesOf(node)),
    };
    hold(node, transaction);
    if (isAcknowledged(node, outcome)) tell(node, transaction);
    endIfDone(node, transaction);
  }
  pursue(node);
  releasePresumed(node);
};

/** A transfer that makes sense and is not known. */
export const begin = (
  node: CoordinatorNode,
  { session, seq }: Request<TwoPhaseCommit>,
  transfer: Transfer,
): void => attempt(node, transfer, [{ session, seq }], 0);

export const attempt = (
  node: CoordinatorNode,
  transfer: Transfer,
  askers: Transaction["askers"],
  tries: number,
): void => {
  const rules = rulesOf(node);
  const { state } = node;
  // Nothing leaves under the name of this start before the log has it, so that no later start can take the same name.
  state.startedAt ??= node.append({ type: "started", start: rules.nextStart(state.start) });
  const { start, startedAt } = state;
  const number = ++state.begun;
  const tx: TransactionId = { start, number };
  const collecting = variantOf(node).collects
    ? node.append({ type: "collecting", tx, transfer })
    : null;
  const asksAfter = rules.asksAfter({ started: startedAt, collecting });
  const low = earliestOf(state.inherited, earliestOf(state.transactions, tx));
  const work = workOf(transfer);
  const writers = writersOf(work, rules);
  for (const { store, operations } of work) {
    node.send(
      store,
      { type: "Prepare", tx, low, operations, writers, id: transfer.id, ...termOf(node) },
      { after: asksAfter },
    );
  }
  setTimer(node, tx, "votes");
  const stores = storesOf(work);
  hold(node, {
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

const earliestOf = (
  all: Readonly<Record<string, { readonly tx: TransactionId }>>,
  tx: TransactionId,
): TransactionId => Object.values(all).reduce((least, one) => earliest(least, one.tx), tx);

const transactionOf = (node: CoordinatorNode, tx: TransactionId): Transaction | undefined =>
  node.state.transactions[keyOf(tx)];

export const hold = ({ state }: Pick<CoordinatorNode, "state">, transaction: Transaction): void => {
  state.transactions[keyOf(transaction.tx)] = transaction;
};

export const drop = ({ state }: Pick<CoordinatorNode, "state">, tx: TransactionId): void => {
  delete state.transactions[keyOf(tx)];
};

/** Votes that nobody waits for any more are ignored. */
export const onVote = (
  node: CoordinatorNode,
  from: NodeId,
  message: Extract<Message, { type: "Vote" }>,
): void => {
  const rules = rulesOf(node);
  const transaction = transactionOf(node, message.tx);
  if (transaction === undefined || transaction.outcome !== null) return;
  const { stores } = transaction;
  if (!stores.includes(from))
    return node.reject(from, `transaction ${keyOf(message.tx)} is none of this store`);
  if (message.vote === "no") {
    const outcome = { type: "aborted", reason: message.reason, store: from } as const;
    const refused = { ...transaction, done: [...transaction.done, from] };
    return decide(node, message.reason === "locked" ? tryLater(node, refused) : refused, outcome);
  }
  const list = message.vote === "yes" ? "yes" : "done";
  if (!rules.isNew(from, transaction[list])) return;
  const heard = { ...transaction, [list]: [...transaction[list], from] };
  if (!rules.everyoneVoted([...heard.yes, ...heard.done], stores)) return hold(node, heard);
  decide(node, heard, { type: "committed" });
};

const decide = (node: CoordinatorNode, transaction: Transaction, outcome: Outcome): void => {
  const rules = rulesOf(node);
  const { tx, transfer, askers } = transaction;
  const hasRecord = outcome.type === "committed" || !variantOf(node).collects;
  const decidedAt = hasRecord ? node.append({ type: "decided", tx, transfer, outcome }) : 0;
  for (const asker of askers) node.reply(asker, outcome, { after: rules.toldAfter(decidedAt) });
  const decided = { ...transaction, outcome, decidedAt, askers: [] };
  tell(node, decided);
  if (!hasRecord) remember(node, remembered({ transfer, outcome }, 0));
  hold(node, decided);
  endIfDone(node, decided);
};

/** Whom a decision concerns: a commit those who change something, an abort everybody. */
const concernedBy = ({ stores, writers }: Transaction, { type }: Outcome): readonly NodeId[] =>
  type === "committed" ? writers : stores;

const decisionOf = ({ type }: Outcome) => (type === "committed" ? "commit" : "abort");

export const isAcknowledged = (node: CoordinatorNode, outcome: Outcome): boolean =>
  variantOf(node).acknowledged.includes(decisionOf(outcome));

const sentAfter = (node: CoordinatorNode, { decidedAt }: Transaction, outcome: Outcome): Lsn =>
  rulesOf(node).sentAfter(decidedAt, variantOf(node).forced.includes(decisionOf(outcome)));

/** Tells a decision to all that have not acknowledged it. */
export const tell = (node: CoordinatorNode, transaction: Transaction): void => {
  const { tx, outcome, done } = transaction;
  if (outcome === null) return;
  for (const store of concernedBy(transaction, outcome).filter((one) => !done.includes(one))) {
    node.send(
      store,
      { type: "Decision", tx, decision: decisionOf(outcome), ...termOf(node) },
      { after: sentAfter(node, transaction, outcome) },
    );
  }
  if (isAcknowledged(node, outcome)) setTimer(node, tx, "again");
};

/** What is presumed is forgotten at once; the rest when all have acknowledged it. */
export const endIfDone = (node: CoordinatorNode, transaction: Transaction): void => {
  const { tx, outcome, done, decidedAt } = transaction;
  if (outcome === null || decidedAt > node.durable) return;
  if (isAcknowledged(node, outcome)) {
    if (!rulesOf(node).mayEnd(done, concernedBy(transaction, outcome))) return;
    node.append({ type: "end", tx, outcome });
  } else drop(node, tx);
  cancelTimer(node, tx);
};

export const onAck = (node: CoordinatorNode, from: NodeId, tx: TransactionId): void => {
  const inherited = node.state.inherited[keyOf(tx)];
  if (inherited !== undefined) return onInheritedAck(node, from, inherited);
  const transaction = transactionOf(node, tx);
  if (transaction === undefined || transaction.outcome === null || transaction.done.includes(from))
    return;
  if (!concernedBy(transaction, transaction.outcome).includes(from)) {
    return node.reject(from, `transaction ${keyOf(tx)} is none of this store`);
  }
  const heard = { ...transaction, done: [...transaction.done, from] };
  hold(node, heard);
  endIfDone(node, heard);
};

/** A store is in doubt. What is not decided it hears when it is. */
export const onInquiry = (node: CoordinatorNode, from: NodeId, tx: TransactionId): void => {
  const inherited = node.state.inherited[keyOf(tx)];
  if (inherited !== undefined) return tellInherited(node, inherited, [from]);
  const rules = rulesOf(node);
  const transaction = transactionOf(node, tx);
  if (transaction === undefined) {
    return node.send(
      from,
      { type: "Decision", tx, decision: rules.presumes(variantOf(node)), ...termOf(node) },
      { after: node.state.inheritedAt ?? 0 },
    );
  }
  const decision = rules.answers(transaction.outcome);
  if (decision === null) return;
  const after =
    transaction.outcome === null ? 0 : sentAfter(node, transaction, transaction.outcome);
  node.send(from, { type: "Decision", tx, decision, ...termOf(node) }, { after });
};

/** The time for votes is up; or, when it is decided, for acknowledgements. */
export const onTimeout = (node: CoordinatorNode, tx: TransactionId): void => {
  const { self, durable } = node;
  const rules = rulesOf(node);
  const transaction = transactionOf(node, tx);
  if (transaction === undefined) return;
  const { stores, outcome, asksAfter, decidedAt } = transaction;
  // What still waits for the disk need not be said twice.
  if (outcome !== null)
    return decidedAt > durable ? setTimer(node, tx, "again") : tell(node, transaction);
  if (asksAfter > durable) return setTimer(node, tx, "votes");
  const heard = [...transaction.yes, ...transaction.done];
  const missing = stores.find((store) => !heard.includes(store));
  decide(node, transaction, rules.silence(missing ?? self));
};
