/**
 * Replaces a coordinator that lost its disk with an empty one.
 *
 * The new coordinator fences off the old one at every store, and each store reports the
 * transactions that it knows. The new coordinator inherits them, and finishes each one whose
 * outcome the reports prove. The rest stay in doubt until an operator resolves them, because a
 * client may have been told either outcome.
 *
 * Spec: specs/commit/two-phase-commit/two-phase-commit-replacement.ts.
 */
import { getValue } from "../../runtime/buckets.ts";
import type { NodeId } from "../../runtime/core.ts";
import {
  type CoordinatorNode,
  getVariant,
  type ParticipantNode,
  setTimer,
  termField,
} from "./node.ts";
import type {
  Command,
  CommitRecord,
  InheritedTransaction,
  Message,
  Report,
  Result,
} from "./schema.ts";
import {
  BEFORE_ALL,
  type Coordinator,
  endedBefore,
  type Participant,
  votesKnownSince,
} from "./state.ts";
import {
  isBefore,
  latest,
  type TransactionId,
  type TransactionKey,
  toKey,
} from "./transaction-id.ts";
import type { Decision } from "./variants.ts";

// The store's side: fencing and reporting.

/** Whether a message comes from a coordinator that has been replaced. */
export const isFencedOff = ({ term = 0 }: Participant, message: Message): boolean => {
  if (message.type === "Fence") return message.tx.number < term;
  return (message.type === "Prepare" || message.type === "Decision") && (message.term ?? 0) < term;
};

/** Makes the store ignore coordinators of earlier terms from now on. */
export const raiseFence = (node: ParticipantNode, term = 0): void => {
  if (term <= (node.state.term ?? 0)) return;
  node.append({ type: "fenced", term });
  // The report omits what other stores have agreed to, so it must not lead to a decision later.
  node.state.doubts = {};
};

export const onFence = (node: ParticipantNode, from: NodeId, controlId: TransactionId): void => {
  raiseFence(node, controlId.number);
  const { accounts, transactions } = node.state;
  const entries = Object.values(transactions).map(({ tx, id, state, writers, redo }) => ({
    tx,
    id: id ?? null,
    state,
    writers,
    changes: (state === "prepared" ? redo : []).map(({ account, balance }) => ({
      store: node.self,
      account,
      add: balance - (getValue(accounts, account)?.balance ?? 0),
    })),
  }));
  node.send(from, {
    type: "Report",
    tx: controlId,
    ended: endedBefore(node.state),
    since: votesKnownSince(node.state),
    entries,
  });
};

// Inferring outcomes from the reports.

type Reports = Readonly<Record<NodeId, Report>>;
type ReportedEntry = Report["entries"][number] & { readonly store: NodeId };

/** Lists the transactions that still need a coordinator, earliest first, with proven outcomes. */
export const inferInherited = (
  reports: Reports,
  presumed: Decision,
): readonly InheritedTransaction[] => {
  const ended = Object.values(reports).reduce(
    (max, report) => latest(max, report.ended),
    BEFORE_ALL,
  );
  return groupByTransaction(reports).flatMap((entries) => {
    const [{ tx }] = entries;
    const some = (state: ReportedEntry["state"]): boolean =>
      entries.some((one) => one.state === state);
    const hasEnded = isBefore(tx, ended);
    // Keep a commit until it is acknowledged, since a resource manager may not have applied it yet.
    if (!some("prepared") && (hasEnded || !some("committed"))) return [];
    const stores = entries.map(({ store }) => store);
    const neverVoted = (store: NodeId): boolean =>
      !stores.includes(store) &&
      Object.hasOwn(reports, store) &&
      !isBefore(tx, reports[store].since);
    const proven = (): Decision | null => {
      if (some("committed")) return "commit";
      if (some("aborted")) return "abort";
      // The old coordinator would have kept any other outcome until all stores acknowledged it.
      if (hasEnded) return presumed;
      return entries.some(({ writers }) => writers.some(neverVoted)) ? "abort" : null;
    };
    const id = entries.find((one) => one.id !== null)?.id ?? null;
    const changes = entries.flatMap((entry) => entry.changes);
    const decision = proven();
    // A replacement store names no writers. It may hold work whose commit was lost.
    const mayHaveCommitted =
      decision === "abort" &&
      !some("aborted") &&
      hasEnded &&
      entries.every(({ writers }) => writers.length === 0);
    return [{ tx, id, stores, changes, decision, ...(mayHaveCommitted && { mayHaveCommitted }) }];
  });
};

const groupByTransaction = (reports: Reports): readonly (readonly ReportedEntry[])[] => {
  const all = new Map<TransactionKey, readonly ReportedEntry[]>();
  for (const store of Object.keys(reports).sort())
    for (const entry of reports[store].entries)
      all.set(toKey(entry.tx), [...(all.get(toKey(entry.tx)) ?? []), { ...entry, store }]);
  return [...all.values()].sort(([one], [other]) => (isBefore(one.tx, other.tx) ? -1 : 1));
};

// The new coordinator's side.

/** Creates the first log record of a replacement coordinator. */
export const createCoordinatorReplacementRecord = (term: number): CommitRecord => ({
  type: "succeeding",
  term,
});

/** The control id (see store-replacement.ts) of Fence messages. It also names their timer. */
const fenceId = ({ state }: CoordinatorNode): TransactionId => ({
  start: 0,
  number: state.term ?? 0,
});

/** Lists the stores that have not reported yet. */
export const missingReports = ({ config, reports }: Coordinator): readonly NodeId[] =>
  reports === undefined
    ? []
    : config.participants.filter((store) => !Object.hasOwn(reports, store));

/** Sends outstanding fences and inherited decisions, and schedules their retry. */
export const advanceReplacement = (node: CoordinatorNode): void => {
  const { state, config } = node;
  for (const store of missingReports(state)) node.send(store, { type: "Fence", tx: fenceId(node) });
  const decided = Object.values(state.inherited).filter(({ decision }) => decision !== null);
  for (const one of decided.slice(0, config.limits.transactions))
    sendInheritedDecision(node, one, one.stores);
  if (state.reports !== undefined || decided.length > 0) setTimer(node, fenceId(node), "again");
};

export const onReport = (node: CoordinatorNode, from: NodeId, report: Report): void => {
  const { state } = node;
  if (state.reports === undefined || report.tx.number !== state.term) return;
  state.reports = { ...state.reports, [from]: report };
  if (missingReports(state).length > 0) return;
  // The term is a time in milliseconds, so it exceeds all earlier starts unless a clock was wrong.
  const start = Object.values(state.reports)
    .flatMap(({ ended, entries }) => [ended, ...entries.map(({ tx }) => tx)])
    .reduce((max, tx) => Math.max(max, tx.start), state.term);
  node.append({
    type: "succeeded",
    start,
    inherited: inferInherited(state.reports, getVariant(node).presumes),
  });
  advanceReplacement(node);
};

export const sendInheritedDecision = (
  node: CoordinatorNode,
  { tx, decision, mayHaveCommitted }: InheritedTransaction,
  stores: readonly NodeId[],
): void => {
  if (decision !== null)
    for (const store of stores)
      node.send(store, {
        type: "Decision",
        tx,
        decision,
        ...termField(node),
        ...(mayHaveCommitted && { mayHaveCommitted }),
      });
};

export const onInheritedAck = (
  node: CoordinatorNode,
  from: NodeId,
  one: InheritedTransaction,
): void => {
  if (one.decision === null) return;
  const stores = one.stores.filter((store) => store !== from);
  if (stores.length === 0) node.append({ type: "released", tx: one.tx });
  else node.state.inherited[toKey(one.tx)] = { ...one, stores };
};

/** Stores do not acknowledge the presumed outcome, so it is released once it is durable. */
export const releasePresumed = (node: CoordinatorNode): void => {
  if ((node.state.inheritedAt ?? 0) > node.durable) return;
  for (const { tx, decision } of Object.values(node.state.inherited))
    if (decision !== null && !getVariant(node).acknowledged.includes(decision))
      node.append({ type: "released", tx });
};

// Replies to clients and operators.

/**
 * Returns the prefix that new transfer ids must have. No client knew it before the replacement, so
 * the old coordinator cannot have executed such a transfer.
 */
export const requiredIdPrefix = ({ term }: Coordinator): string =>
  term === undefined ? "" : `r${term.toString(36)}-`;

/**
 * Returns the reply for a transfer that cannot begin, if any. An old id never gets `unavailable`,
 * because that would tell the client that no money has moved.
 */
export const checkCanBegin = (state: Coordinator, id: string): Result | undefined => {
  const prefix = requiredIdPrefix(state);
  if (id.startsWith(prefix)) return checkReady(state);
  const why =
    `${JSON.stringify(id)} may have been done before the coordinator was replaced: look at the accounts, and at ` +
    `quorate in-doubt list. Give a new transfer an id that begins with ${prefix}`;
  return { type: "refused", why, outcome: "unknown", prefix };
};

const checkReady = (state: Coordinator): Result | undefined =>
  state.reports && {
    type: "unavailable",
    why: `this coordinator replaces a lost one, and waits for ${missingReports(state).join(", ")}`,
  };

export const listUndecided = ({ inherited }: Coordinator) =>
  Object.values(inherited).filter(({ decision }) => decision === null);

export const describeInDoubt = (state: Coordinator): Result =>
  checkReady(state) ?? {
    type: "inDoubt",
    prefix: requiredIdPrefix(state),
    transactions: listUndecided(state).map(({ tx, id, stores, changes }) => ({
      transaction: toKey(tx),
      id,
      stores,
      changes,
    })),
  };

/** Applies an operator's decision to an in-doubt transaction. The decision is final. */
export const resolveInDoubt = (
  node: CoordinatorNode,
  { transaction, decision }: Extract<Command, { type: "resolve" }>,
): Result => {
  const { state } = node;
  const before = state.resolved?.find(({ tx }) => toKey(tx) === transaction);
  if (before?.decision === decision) return { type: "resolved" };
  if (before)
    return {
      type: "refused",
      why: `${transaction} was resolved to ${before.decision}, and that is final`,
    };
  const found = listUndecided(state).find(({ tx }) => toKey(tx) === transaction);
  if (found === undefined) {
    const why = `${JSON.stringify(transaction)} is not in doubt; quorate in-doubt list names the transactions that are`;
    return checkReady(state) ?? { type: "refused", why };
  }
  node.append({ type: "resolved", tx: found.tx, decision });
  advanceReplacement(node);
  return { type: "resolved" };
};
