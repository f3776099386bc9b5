// Transfer of coordination: a store that is in doubt, and has asked often enough in vain, decides in the coordinator's place, if
// all the other stores of the transaction let it. Each says where it stands, and one that has no record refuses first, so that the
// old coordinator cannot have its vote any more.

import { EARLY } from "../../kit/protocol.ts";
import type { NodeId } from "../../runtime/core.ts";
import type { Standing } from "./messages.ts";
import { type ParticipantNode, rulesOf } from "./node.ts";
import { carryOut, entryOf, refuse } from "./participant.ts";
import type { Doubt, Entry } from "./state.ts";
import { keyOf, type TransactionId, type TransactionKey } from "./transaction-id.ts";

const NO_DOUBT: Doubt = { asked: 0, agreed: [] };

const doubtOf = (node: ParticipantNode, key: TransactionKey): Doubt =>
  node.state.doubts[key] ?? NO_DOUBT;

const keepDoubt = (node: ParticipantNode, key: TransactionKey, doubt: Doubt): void => {
  node.state.doubts[key] = doubt;
};

/** Whether the store has asked often enough before. */
export const isPatienceOver = (node: ParticipantNode, key: TransactionKey): boolean => {
  const { takesOverAfter } = node.config;
  if (takesOverAfter === null) return false;
  const doubt = doubtOf(node, key);
  if (doubt.asked >= takesOverAfter) return true;
  keepDoubt(node, key, { ...doubt, asked: doubt.asked + 1 });
  return false;
};

/** Those who have agreed are asked again, since they may have been told. */
export const takeOver = (node: ParticipantNode, entry: Entry, others: readonly NodeId[]): void => {
  for (const store of others) node.send(store, { type: "TakeOver", tx: entry.tx }, EARLY);
  decideIfAgreed(node, entry, doubtOf(node, keyOf(entry.tx)).agreed, others);
};

export const onTakeOver = (node: ParticipantNode, from: NodeId, tx: TransactionId): void => {
  const rules = rulesOf(node);
  const entry = entryOf(node, tx);
  const agree = (state: Standing, at: number) => {
    node.send(from, { type: "Agreement", tx, state }, { after: rules.agreesAfter(at) });
  };
  if (entry !== undefined) return agree(entry.state, entry.at);
  // What was decided long ago the coordinator has ended, and this store has forgotten.
  if (rules.mayRefuse(rules.isStale(tx, node.state.low)))
    agree("aborted", rules.isFenced() ? refuse(node, tx) : 0);
};

/** What it said before it was told is out of date, should it come late. */
export const onAgreement = (
  node: ParticipantNode,
  from: NodeId,
  tx: TransactionId,
  state: Standing,
): void => {
  const entry = entryOf(node, tx);
  if (entry?.state !== "prepared") return;
  const others = entry.writers.filter((store) => store !== node.self);
  if (!others.includes(from))
    return node.reject(from, `transaction ${keyOf(tx)} is none of this store`);
  const key = keyOf(tx);
  const { asked, agreed } = doubtOf(node, key);
  const known = agreed.find(({ store }) => store === from);
  if (known !== undefined && (known.state !== "prepared" || known.state === state)) return;
  const now = [...agreed.filter(({ store }) => store !== from), { store: from, state }];
  if (!decideIfAgreed(node, entry, now, others)) keepDoubt(node, key, { asked, agreed: now });
};

/** Who is in doubt, too, is told. */
const decideIfAgreed = (
  node: ParticipantNode,
  entry: Entry,
  agreed: Doubt["agreed"],
  others: readonly NodeId[],
): boolean => {
  const states = agreed.map(({ state }) => state);
  const decision = rulesOf(node).takesOver(states, others.length);
  if (decision === null) return false;
  const at = carryOut(node, entry, decision);
  for (const { store, state } of agreed) {
    if (state === "prepared")
      node.send(store, { type: "Answer", tx: entry.tx, decision }, { after: at });
  }
  return true;
};
