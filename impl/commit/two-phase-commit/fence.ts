// What a store does for a coordinator that replaces a lost one: it stops obeying the lost one, and reports all that it knows.
import { getValue } from "../../runtime/buckets.ts";
import type { NodeId } from "../../runtime/core.ts";
import type { Message } from "./messages.ts";
import type { ParticipantNode } from "./node.ts";
import { endedBefore, votesKnownSince } from "./since.ts";
import type { Participant } from "./state.ts";
import type { TransactionId } from "./transaction-id.ts";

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
