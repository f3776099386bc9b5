// What a coordinator that replaces a lost one answers to operators, and to clients of the lost one.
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

// What a store does for a coordinator that replaces a lost one: it stops obeying the lost one, and reports all that it knows.

export const isFencedOff = ({ term = 0 }: Participant, message: Message): boolean => {
  if (message.type === "Fence") return message.tx.number < term;
  return (message.type === "Prepare" || message.type === "Decision") && (message.term ?? 0) < term;
};

export const raiseFence = (node: ParticipantNode, term = 0): void => {
  if (term <= (node.state.term ?? 0)) return;
  node.append({ type: "fenced", term });
  // What other stores have said is not in the report, so nothing may be decided by it.
  node.state.doubts = {};
};

export const onFence = (node: ParticipantNode, from: NodeId, question: TransactionId): void => {
  raiseFence(node, question.number);
  const { accounts, transactions } = node.state;
  const entries = Object.values(transactions).map(({ tx, id, state, writers, redo }) => ({
    ...{ tx, id: id ?? null, state, writers },
    changes: (state === "prepared" ? redo : []).map(({ account, balance }) => ({
      store: node.self,
      account,
      add: balance - (getValue(accounts, account)?.balance ?? 0),
    })),
  }));
  node.send(from, {
    type: "Report",
    tx: question,
    ended: endedBefore(node.state),
    since: votesKnownSince(node.state),
    entries,
  });
};

// What the reports of all stores prove about the transactions of a lost coordinator.

type Reports = Readonly<Record<NodeId, Report>>;
type ReportedEntry = Report["entries"][number] & { readonly store: NodeId };

/** Those that need a coordinator still, the earliest first. */
export const inferInherited = (
  reports: Reports,
  presumed: Decision,
): readonly InheritedTransaction[] => {
  const ended = Object.values(reports).reduce(
    (most, report) => latest(most, report.ended),
    BEFORE_ALL,
  );
  return groupByTransaction(reports).flatMap((known) => {
    const [{ tx }] = known;
    const some = (state: ReportedEntry["state"]): boolean =>
      known.some((one) => one.state === state);
    const hasEnded = isBefore(tx, ended);
    // Until a commit is acknowledged, a resource manager may have it still to do.
    if (!some("prepared") && (hasEnded || !some("committed"))) return [];
    const stores = known.map(({ store }) => store);
    const neverVoted = (store: NodeId): boolean =>
      !stores.includes(store) &&
      Object.hasOwn(reports, store) &&
      !isBefore(tx, reports[store].since);
    const proven = (): Decision | null => {
      if (some("committed")) return "commit";
      if (some("aborted")) return "abort";
      // Any other outcome would have been kept until all had acknowledged it.
      if (hasEnded) return presumed;
      return known.some(({ writers }) => writers.some(neverVoted)) ? "abort" : null;
    };
    const id = known.find((one) => one.id !== null)?.id ?? null;
    return [
      { tx, id, stores, changes: known.flatMap(({ changes }) => changes), decision: proven() },
    ];
  });
};

const groupByTransaction = (reports: Reports): readonly (readonly ReportedEntry[])[] => {
  const all = new Map<TransactionKey, readonly ReportedEntry[]>();
  for (const store of Object.keys(reports).sort())
    for (const entry of reports[store].entries)
      all.set(toKey(entry.tx), [...(all.get(toKey(entry.tx)) ?? []), { ...entry, store }]);
  return [...all.values()].sort(([one], [other]) => (isBefore(one.tx, other.tx) ? -1 : 1));
};

// An empty coordinator takes the place of one that lost its disk. It fences the lost one at all stores, and finishes each transaction
// whose outcome their reports prove. The others stay in doubt until an operator resolves them: a client may have been told either.
//
// Spec: specs/commit/two-phase-commit-replacement.ts.

export const createCoordinatorReplacementRecord = (term: number): CommitRecord => ({
  type: "succeeding",
  term,
});

/** As that of a new store, see joining.ts. It also names the timer. */
const fenceId = ({ state }: CoordinatorNode): TransactionId => ({
  start: 0,
  number: state.term ?? 0,
});

/** The stores whose reports are missing. */
export const missingReports = ({ config, reports }: Coordinator): readonly NodeId[] =>
  reports === undefined
    ? []
    : config.participants.filter((store) => !Object.hasOwn(reports, store));

/** Asks and tells whoever has not answered, and again later. */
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
  // The term is a time in milliseconds, so it is past all earlier starts unless a clock was wrong.
  const start = Object.values(state.reports)
    .flatMap(({ ended, entries }) => [ended, ...entries.map(({ tx }) => tx)])
    .reduce((most, tx) => Math.max(most, tx.start), state.term);
  node.append({
    type: "succeeded",
    start,
    inherited: inferInherited(state.reports, getVariant(node).presumes),
  });
  advanceReplacement(node);
};

export const sendInheritedDecision = (
  node: CoordinatorNode,
  { tx, decision }: InheritedTransaction,
  stores: readonly NodeId[],
): void => {
  if (decision !== null)
    for (const store of stores)
      node.send(store, { type: "Decision", tx, decision, ...termField(node) });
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

/** Nobody acknowledges the outcome that is presumed: it is forgotten once it is on disk. */
export const releasePresumed = (node: CoordinatorNode): void => {
  if ((node.state.inheritedAt ?? 0) > node.durable) return;
  for (const { tx, decision } of Object.values(node.state.inherited))
    if (decision !== null && !getVariant(node).acknowledged.includes(decision))
      node.append({ type: "released", tx });
};

/** Of the ids that it takes. No client knew it before the loss, so the lost coordinator has done none of them. */
export const requiredIdPrefix = ({ term }: Coordinator): string =>
  term === undefined ? "" : `r${term.toString(36)}-`;

/** Why a transfer cannot begin. An old id is never just `unavailable`, which would say that no money has moved. */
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
