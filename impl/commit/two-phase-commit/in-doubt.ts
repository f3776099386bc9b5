// What a store does that is in doubt: it has voted yes and not heard what was decided. It asks the coordinator, and the other
// stores, of which any that has decided can tell it.

import { EARLY } from "../../kit/protocol.ts";
import type { NodeId } from "../../runtime/core.ts";
import { getRules, type ParticipantNode, setTimer } from "./node.ts";
import { abortUnprepared, getEntry, logDecision } from "./participant.ts";
import { countInquiry, requestTakeOver } from "./take-over.ts";
import { type TransactionId, toKey } from "./transaction-id.ts";
import type { Decision } from "./variants.ts";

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
