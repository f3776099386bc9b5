/**
 * The termination protocol, for a store that is in doubt: it has voted yes and has no decision.
 *
 * The store first sends inquiries to the coordinator and to the other stores, any of which may know
 * the decision. After enough unanswered inquiries it takes over coordination, if all other writers
 * agree. Each of them reports its status. One that has no record of the transaction aborts it
 * first, so that the old coordinator can no longer get its vote.
 */

import { EARLY } from "../../kit/protocol.ts";
import type { NodeId } from "../../runtime/core.ts";
import { getRules, type ParticipantNode, setTimer } from "./node.ts";
import { abortUnprepared, getEntry, logDecision } from "./participant.ts";
import type { ParticipantStatus } from "./schema.ts";
import type { ParticipantEntry, TerminationProgress } from "./state.ts";
import { type TransactionId, type TransactionKey, toKey } from "./transaction-id.ts";
import type { Decision } from "./variants.ts";

const NO_PROGRESS: TerminationProgress = { asked: 0, agreed: [] };

const getProgress = (node: ParticipantNode, key: TransactionKey): TerminationProgress =>
  node.state.doubts[key] ?? NO_PROGRESS;

const putProgress = (
  node: ParticipantNode,
  key: TransactionKey,
  progress: TerminationProgress,
): void => {
  node.state.doubts[key] = progress;
};

/** Counts one more inquiry. Returns true once enough have gone unanswered to take over. */
export const countInquiry = (node: ParticipantNode, key: TransactionKey): boolean => {
  const { takesOverAfter } = node.config;
  if (takesOverAfter === null) return false;
  const progress = getProgress(node, key);
  if (progress.asked >= takesOverAfter) return true;
  putProgress(node, key, { ...progress, asked: progress.asked + 1 });
  return false;
};

/** Asks all other writers, even those that have agreed: they may know the decision by now. */
export const requestTakeOver = (
  node: ParticipantNode,
  entry: ParticipantEntry,
  others: readonly NodeId[],
): void => {
  for (const store of others) node.send(store, { type: "TakeOver", tx: entry.tx }, EARLY);
  decideIfAgreed(node, entry, getProgress(node, toKey(entry.tx)).agreed, others);
};

export const onTakeOver = (node: ParticipantNode, from: NodeId, tx: TransactionId): void => {
  const rules = getRules(node);
  const entry = getEntry(node, tx);
  const agree = (state: ParticipantStatus, at: number) => {
    node.send(from, { type: "Agreement", tx, state }, { after: rules.agreesAfter(at) });
  };
  if (entry !== undefined) return agree(entry.state, entry.at);
  // Stay silent about a stale transaction, whose outcome this store may have forgotten.
  if (rules.mayRefuse(rules.isStale(tx, node.state.low)))
    agree("aborted", rules.isFenced() ? abortUnprepared(node, tx) : 0);
};

/** Records an agreement. A delayed `prepared` never overwrites a reported outcome. */
export const onAgreement = (
  node: ParticipantNode,
  from: NodeId,
  tx: TransactionId,
  state: ParticipantStatus,
): void => {
  const entry = getEntry(node, tx);
  if (entry?.state !== "prepared") return;
  const others = entry.writers.filter((store) => store !== node.self);
  if (!others.includes(from))
    return node.reject(from, `this store is not part of transaction ${toKey(tx)}`);
  const key = toKey(tx);
  const { asked, agreed } = getProgress(node, key);
  const known = agreed.find(({ store }) => store === from);
  if (known !== undefined && (known.state !== "prepared" || known.state === state)) return;
  const updated = [...agreed.filter(({ store }) => store !== from), { store: from, state }];
  if (!decideIfAgreed(node, entry, updated, others))
    putProgress(node, key, { asked, agreed: updated });
};

/** Decides if the agreements allow it, and tells the stores in doubt. Returns whether it did. */
const decideIfAgreed = (
  node: ParticipantNode,
  entry: ParticipantEntry,
  agreed: TerminationProgress["agreed"],
  others: readonly NodeId[],
): boolean => {
  const states = agreed.map(({ state }) => state);
  const decision = getRules(node).takesOver(states, others.length);
  if (decision === null) return false;
  const at = logDecision(node, entry, decision);
  for (const { store, state } of agreed) {
    if (state === "prepared")
      node.send(store, { type: "Answer", tx: entry.tx, decision }, { after: at });
  }
  return true;
};

export const onInDoubtTimeout = (node: ParticipantNode, tx: TransactionId): void => {
  const { durable, self, config } = node;
  const rules = getRules(node);
  const entry = getEntry(node, tx);
  if (entry?.state !== "prepared") return;
  const action = rules.inDoubtTooLong();
  if (action !== "asks") return void logDecision(node, entry, action);
  setTimer(node, tx, "inDoubt");
  if (entry.at > durable) return;
  node.send(config.coordinator, { type: "Inquiry", tx }, EARLY);
  const others = entry.writers.filter((store) => store !== self);
  if (others.length > 0 && countInquiry(node, toKey(tx)))
    return requestTakeOver(node, entry, others);
  if (config.cooperative)
    for (const store of others) node.send(store, { type: "Inquiry", tx }, EARLY);
};

/** Only writers are asked, so a store without a record of the transaction has not voted yet. */
export const onStoreInquiry = (node: ParticipantNode, from: NodeId, tx: TransactionId): void => {
  const rules = getRules(node);
  const entry = getEntry(node, tx);
  if (entry !== undefined) {
    const decision = rules.tells(entry);
    if (decision !== null) node.send(from, { type: "Answer", tx, decision }, { after: entry.at });
  } else if (rules.mayRefuse(rules.isStale(tx, node.state.low))) {
    const at = abortUnprepared(node, tx);
    node.send(from, { type: "Answer", tx, decision: "abort" }, { after: at });
  }
};

export const onAnswer = (node: ParticipantNode, tx: TransactionId, decision: Decision): void => {
  const entry = getEntry(node, tx);
  if (entry?.state === "prepared") logDecision(node, entry, decision);
};
