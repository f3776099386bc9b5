// What a store does that is in doubt: it has voted yes and not heard what was decided. It asks the coordinator, and the other
// stores, of which any that has decided can tell it.

import { EARLY } from "../../kit/protocol.ts";
import type { NodeId } from "../../runtime/core.ts";
import { getRules, type ParticipantNode, setTimer } from "./node.ts";
import { abortUnprepared, getEntry, logDecision } from "./participant.ts";
import type { ParticipantStatus } from "./schema.ts";
import type { ParticipantEntry, TerminationProgress } from "./state.ts";
import { type TransactionId, type TransactionKey, toKey } from "./transaction-id.ts";
import type { Decision } from "./variants.ts";

// Transfer of coordination: a store that is in doubt, and has asked often enough in vain, decides in the coordinator's place, if
// all the other stores of the transaction let it. Each says where it stands, and one that has no record refuses first, so that the
// old coordinator cannot have its vote any more.

const NO_PROGRESS: TerminationProgress = { asked: 0, agreed: [] };

const getProgress = (node: ParticipantNode, key: TransactionKey): TerminationProgress =>
  node.state.doubts[key] ?? NO_PROGRESS;

const putProgress = (
  node: ParticipantNode,
  key: TransactionKey,
  doubt: TerminationProgress,
): void => {
  node.state.doubts[key] = doubt;
};

/** Whether the store has asked often enough before. */
export const countInquiry = (node: ParticipantNode, key: TransactionKey): boolean => {
  const { takesOverAfter } = node.config;
  if (takesOverAfter === null) return false;
  const doubt = getProgress(node, key);
  if (doubt.asked >= takesOverAfter) return true;
  putProgress(node, key, { ...doubt, asked: doubt.asked + 1 });
  return false;
};

/** Those who have agreed are asked again, since they may have been told. */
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
  // What was decided long ago the coordinator has ended, and this store has forgotten.
  if (rules.mayRefuse(rules.isStale(tx, node.state.low)))
    agree("aborted", rules.isFenced() ? abortUnprepared(node, tx) : 0);
};

/** What it said before it was told is out of date, should it come late. */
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
    return node.reject(from, `transaction ${toKey(tx)} is none of this store`);
  const key = toKey(tx);
  const { asked, agreed } = getProgress(node, key);
  const known = agreed.find(({ store }) => store === from);
  if (known !== undefined && (known.state !== "prepared" || known.state === state)) return;
  const now = [...agreed.filter(({ store }) => store !== from), { store: from, state }];
  if (!decideIfAgreed(node, entry, now, others)) putProgress(node, key, { asked, agreed: now });
};

/** Who is in doubt, too, is told. */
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
  const does = rules.inDoubtTooLong();
  if (does !== "asks") return void logDecision(node, entry, does);
  setTimer(node, tx, "inDoubt");
  if (entry.at > durable) return;
  node.send(config.coordinator, { type: "Inquiry", tx }, EARLY);
  const others = entry.writers.filter((store) => store !== self);
  if (others.length > 0 && countInquiry(node, toKey(tx)))
    return requestTakeOver(node, entry, others);
  if (config.cooperative)
    for (const store of others) node.send(store, { type: "Inquiry", tx }, EARLY);
};

/** Only those are asked that have something to change, so that one without a record of the transaction has not voted yet. */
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
