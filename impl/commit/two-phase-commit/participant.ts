// A store in a transaction: it prepares or refuses, and carries out what is decided.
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

/** What was prepared and not decided is in doubt, and its accounts are locked. */
export const startParticipant = (node: ParticipantNode): void => {
  // Once, and not with each record: it looks at all that is known.
  forgetEnded(node.state);
  for (const { tx, state, redo } of Object.values(node.state.transactions)) {
    if (state !== "prepared") continue;
    if (getRules(node).keepsLocks()) lockAccounts(node, redo, toKey(tx));
    setTimer(node, tx, "inDoubt");
  }
};

export const onPrepare = (
  node: ParticipantNode,
  from: NodeId,
  { tx, low, operations, writers, id }: MessageOfType<"Prepare">,
  rules = getRules(node),
): void => {
  forgetBefore(node, low);
  // The lost store may have refused what its resource manager had prepared.
  if (isBefore(tx, votesKnownSince(node.state))) return;
  const entry = getEntry(node, tx);
  if (rules.isKnown(entry)) return repeatVote(node, from, entry);
  const known = node.state.low;
  if (rules.isStale(tx, known)) return;
  const found = evaluateOperations(node, tx, operations, rules);
  if (typeof found === "string") {
    const at = abortUnprepared(node, tx);
    return node.send(
      from,
      { type: "Vote", tx, vote: "no", reason: found },
      { after: rules.votesAfter("no", at) },
    );
  }
  if (rules.hasOnlyRead(operations))
    return node.send(from, { type: "Vote", tx, vote: "readOnly" }, { after: found.at });
  const at = node.append({
    type: "prepared",
    tx,
    low: known,
    redo: found.redo,
    writers,
    ...(id !== undefined && { id }),
  });
  if (rules.keepsLocks()) lockAccounts(node, found.redo, toKey(tx));
  setTimer(node, tx, "inDoubt");
  node.send(from, { type: "Vote", tx, vote: "yes" }, { after: rules.votesAfter("yes", at) });
};

/** Who has refused says so again, though not why. What else has been decided is decided without this vote. */
const repeatVote = (
  node: ParticipantNode,
  to: NodeId,
  entry: ParticipantEntry | undefined,
): void => {
  if (entry === undefined) return;
  const { tx, state, redo, at } = entry;
  const { votesAfter } = getRules(node);
  if (state === "prepared")
    node.send(to, { type: "Vote", tx, vote: "yes" }, { after: votesAfter("yes", at) });
  else if (redo.length === 0)
    node.send(
      to,
      { type: "Vote", tx, vote: "no", reason: "refused" },
      { after: votesAfter("no", at) },
    );
};

/** What the operations make of the accounts, and where the log says what they rest on; or why they cannot be done. */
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

/** Whoever is not prepared needs no reason to abort. */
export const abortUnprepared = (node: ParticipantNode, tx: TransactionId): Lsn =>
  node.append({ type: "carriedOut", tx, decision: "abort" });

export const onDecision = (
  node: ParticipantNode,
  from: NodeId,
  { tx, decision }: MessageOfType<"Decision">,
): void => {
  const rules = getRules(node);
  const entry = getEntry(node, tx);
  if (entry === undefined) {
    if (rules.isStale(tx, node.state.low)) return acknowledge(node, from, tx, decision, 0);
    if (decision === "abort")
      return acknowledge(node, from, tx, decision, abortUnprepared(node, tx));
    return node.reject(
      from,
      `transaction ${toKey(tx)} cannot have been committed: this store has not voted for it`,
    );
  }
  if (rules.isUndecided(entry))
    return acknowledge(node, from, tx, decision, logDecision(node, entry, decision));
  // What is presumed for an inquiry that comes late can be wrong, and does no harm here.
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

/** The balances become what was written down when it was prepared. */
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

/** The coordinator has ended them. What is in doubt nevertheless can still learn from it what it presumes. */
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
