// A store's side of two-phase commit: it votes on Prepare, locks accounts, and applies decisions.
import { getValue, setValueCopyOnWrite } from "../../runtime/buckets.ts";
import type { Lsn, NodeId } from "../../runtime/core.ts";
import { cancelTimer, getRules, getVariant, type ParticipantNode, setTimer } from "./node.ts";
import type { CommitRules } from "./rules.ts";
import type { AbortReason, Message, Operation, Redo } from "./schema.ts";
import type { Account, Participant, ParticipantEntry } from "./state.ts";
import { endedBefore, votesKnownSince } from "./state.ts";
import { isBefore, type TransactionId, type TransactionKey, toKey } from "./transaction-id.ts";
import type { Decision } from "./variants.ts";

type MessageOfType<T extends Message["type"]> = Extract<Message, { type: T }>;

/** Recovers after a restart: prepared transactions are in doubt, and lock their accounts again. */
export const startParticipant = (node: ParticipantNode): void => {
  // This scans all transactions, so it runs once here instead of for each replayed record.
  forgetEnded(node.state);
  for (const { tx, state, redo } of Object.values(node.state.transactions)) {
    if (state !== "prepared") continue;
    if (getRules(node).keepsLocks()) lockAccounts(node, redo, toKey(tx));
    setTimer(node, tx, "inDoubt");
  }
};

/** Phase 1: checks the operations, logs the result and votes. */
export const onPrepare = (
  node: ParticipantNode,
  from: NodeId,
  { tx, low, operations, writers, id }: MessageOfType<"Prepare">,
  rules = getRules(node),
): void => {
  forgetBefore(node, low);
  // The store that this one replaced may have voted no, even if its resource manager prepared.
  if (isBefore(tx, votesKnownSince(node.state))) return;
  const entry = getEntry(node, tx);
  if (rules.isKnown(entry)) return repeatVote(node, from, entry);
  const knownLow = node.state.low;
  if (rules.isStale(tx, knownLow)) return;
  const evaluation = evaluateOperations(node, tx, operations, rules);
  if (typeof evaluation === "string") {
    const at = abortUnprepared(node, tx);
    return node.send(
      from,
      { type: "Vote", tx, vote: "no", reason: evaluation },
      { after: rules.votesAfter("no", at) },
    );
  }
  if (rules.hasOnlyRead(operations))
    return node.send(from, { type: "Vote", tx, vote: "readOnly" }, { after: evaluation.at });
  const at = node.append({
    type: "prepared",
    tx,
    low: knownLow,
    redo: evaluation.redo,
    writers,
    ...(id !== undefined && { id }),
    ...(node.state.work !== undefined && { hasLogId: true }),
  });
  if (rules.keepsLocks()) lockAccounts(node, evaluation.redo, toKey(tx));
  setTimer(node, tx, "inDoubt");
  node.send(from, { type: "Vote", tx, vote: "yes" }, { after: rules.votesAfter("yes", at) });
};

/**
 * Answers a duplicate Prepare. A repeated "no" lacks the original reason. A transaction that was
 * prepared and is now decided needs no vote.
 */
const repeatVote = (
  node: ParticipantNode,
  to: NodeId,
  entry: ParticipantEntry | undefined,
): void => {
  if (entry === undefined) return;
  const { tx, state, redo, writers, at } = entry;
  const { votesAfter } = getRules(node);
  if (state === "prepared")
    node.send(to, { type: "Vote", tx, vote: "yes" }, { after: votesAfter("yes", at) });
  // Prepared work may change no account, but its record always names the writers.
  else if (redo.length === 0 && writers.length === 0)
    node.send(
      to,
      { type: "Vote", tx, vote: "no", reason: "refused" },
      { after: votesAfter("no", at) },
    );
};

/**
 * Returns the new balances and the log position of the data that they depend on, or the reason why
 * the operations cannot be done.
 */
const evaluateOperations = (
  node: ParticipantNode,
  tx: TransactionId,
  operations: readonly Operation[],
  rules: CommitRules,
): { readonly redo: readonly Redo[]; readonly at: Lsn } | AbortReason => {
  const accounts = node.state.accounts;
  const balances = new Map<string, number>();
  let at = 0;
  for (const operation of operations) {
    if ("work" in operation) {
      if (rules.takesWork(operation.work)) continue;
      return "refused";
    }
    const account = getValue(accounts, operation.account);
    if (account === undefined) return "unknown account";
    if (!rules.isFree(account.lock, toKey(tx))) return "locked";
    const before = balances.get(operation.account) ?? account.balance;
    const after = "add" in operation ? before + operation.add : before;
    if (!rules.isCovered(after) || ("atLeast" in operation && before < operation.atLeast))
      return "insufficient funds";
    if (!Number.isSafeInteger(after)) return "too much";
    balances.set(operation.account, after);
    at = Math.max(at, account.at);
  }
  return { redo: [...balances].map(([account, balance]) => ({ account, balance })), at };
};

/** Aborts a transaction that this store has not prepared, which it may always do on its own. */
export const abortUnprepared = (node: ParticipantNode, tx: TransactionId): Lsn =>
  node.append({ type: "carriedOut", tx, decision: "abort" });

/** Phase 2: applies the coordinator's decision and acknowledges it. */
export const onDecision = (
  node: ParticipantNode,
  from: NodeId,
  { tx, decision }: MessageOfType<"Decision">,
): void => {
  const rules = getRules(node);
  const entry = getEntry(node, tx);
  if (entry === undefined) {
    if (rules.isStale(tx, node.state.low)) {
      // The store may have forgotten the transaction before its decision was durable, so this
      // acknowledgement waits for the whole log.
      if (getVariant(node).acknowledged.includes(decision)) node.send(from, { type: "Ack", tx });
      return;
    }
    if (decision === "abort")
      return acknowledge(node, from, tx, decision, abortUnprepared(node, tx));
    return node.reject(
      from,
      `transaction ${toKey(tx)} cannot have been committed: this store has not voted for it`,
    );
  }
  if (rules.isUndecided(entry))
    return acknowledge(node, from, tx, decision, logDecision(node, entry, decision));
  // A late inquiry can be answered with a wrong presumed outcome. It is harmless, so ignore it.
  const isDone = entry.state === (decision === "commit" ? "committed" : "aborted");
  if (isDone) acknowledge(node, from, tx, decision, entry.at);
};

const acknowledge = (
  node: ParticipantNode,
  to: NodeId,
  tx: TransactionId,
  decision: Decision,
  at: Lsn,
): void => {
  if (!getVariant(node).acknowledged.includes(decision)) return;
  node.send(to, { type: "Ack", tx }, { after: getRules(node).acknowledgesAfter(at) });
};

/** Logs the decision of a prepared transaction. Appending the record calls `applyDecision`. */
export const logDecision = (
  node: ParticipantNode,
  entry: ParticipantEntry,
  decision: Decision,
): Lsn => {
  const at = node.append({ type: "carriedOut", tx: entry.tx, decision });
  delete node.state.doubts[toKey(entry.tx)];
  cancelTimer(node, entry.tx);
  return at;
};

/** Releases the transaction's locks and, on commit, installs the balances from its redo list. */
export const applyDecision = (
  node: Pick<ParticipantNode, "state">,
  entry: ParticipantEntry,
  decision: Decision,
): void => {
  putEntry(node, { ...entry, state: decision === "commit" ? "committed" : "aborted" });
  for (const { account, balance } of entry.redo) {
    const before = getValue(node.state.accounts, account);
    if (before === undefined) continue;
    const isHeld = before.lock === toKey(entry.tx);
    const after = decision === "commit" ? { ...before, balance, at: entry.at } : before;
    putAccount(node, account, isHeld ? { ...after, lock: null } : after);
  }
};

export const lockAccounts = (
  node: ParticipantNode,
  redo: readonly Redo[],
  key: TransactionKey,
): void => {
  for (const { account } of redo) {
    const before = getValue(node.state.accounts, account);
    if (before !== undefined) putAccount(node, account, { ...before, lock: key });
  }
};

export const putAccount = (
  { state }: Pick<ParticipantNode, "state">,
  name: string,
  account: Account,
): void => {
  state.accounts = setValueCopyOnWrite(state.accounts, name, account);
};

export const getEntry = (
  { state }: Pick<ParticipantNode, "state">,
  tx: TransactionId,
): ParticipantEntry | undefined => state.transactions[toKey(tx)];

export const putEntry = (
  { state }: Pick<ParticipantNode, "state">,
  entry: ParticipantEntry,
): void => {
  state.transactions[toKey(entry.tx)] = entry;
};

/**
 * Forgets the decided transactions before `low`, which the coordinator has ended. One that is still
 * in doubt stays, and can still get the presumed outcome from the coordinator.
 */
export const forgetBefore = ({ state }: ParticipantNode, low: TransactionId): void => {
  if (!isBefore(state.low, low)) return;
  state.low = low;
  forgetEnded(state);
};

const forgetEnded = (store: Participant): void => {
  const { transactions } = store;
  const low = endedBefore(store);
  for (const { tx, state } of Object.values(transactions))
    if (state !== "prepared" && isBefore(tx, low)) delete transactions[toKey(tx)];
};
