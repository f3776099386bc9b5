// An empty store takes the place of one that lost its disk. The lost one may have voted yes, so the new one must not refuse any
// transaction of that time: another store would abort what the coordinator has committed. It asks the coordinator which transaction
// comes next, and votes in no earlier one. It acknowledges their decisions, and is in doubt of those that its resource manager holds.
//
// Spec: specs/commit/two-phase-commit-replacement.ts.
import type { NodeId } from "../../runtime/core.ts";
import { raiseFence } from "./coordinator-replacement.ts";
import {
  type CoordinatorNode,
  cancelTimer,
  type ParticipantNode,
  setTimer,
  termField,
} from "./node.ts";
import { startParticipant } from "./participant.ts";
import { storeCheckpoint } from "./records.ts";
import type { CommitRecord, Message } from "./schema.ts";
import { type TransactionId, toKey } from "./transaction-id.ts";

/** `held` is what the resource manager has prepared. */
export const createStoreReplacementRecord = (
  joining: number,
  held: readonly TransactionId[] = [],
): CommitRecord => ({
  type: "participantCheckpoint",
  accounts: [],
  transactions: held.map((tx) => ({ tx, state: "prepared", redo: [], writers: [] })),
  low: { start: 0, number: 0 },
  joining,
});

/** The question is an inquiry about no transaction: starts count from 1. The number tells it from that of an earlier replacement. */
const joinRequestId = ({ state }: ParticipantNode): TransactionId => ({
  start: 0,
  number: state.joining ?? 0,
});

export const isControlId = ({ start }: TransactionId): boolean => start === 0;

export const requestNextId = (node: ParticipantNode): void => {
  const tx = joinRequestId(node);
  node.send(node.config.coordinator, { type: "Inquiry", tx });
  setTimer(node, tx, "inDoubt");
};

/** The answer waits for the log, or a restart could use the numbers before `next` again. */
export const sendNextId = (node: CoordinatorNode, to: NodeId, tx: TransactionId): void => {
  const { start, startedAt, begun } = node.state;
  const next = startedAt === null ? { start: start + 1, number: 1 } : { start, number: begun + 1 };
  node.send(to, { type: "Decision", tx, decision: "abort", next, ...termField(node) });
};

/** A coordinator of an earlier release answers without `next`. */
export const onNextId = (
  node: ParticipantNode,
  { tx, next, term }: Extract<Message, { type: "Decision" }>,
): void => {
  if (
    node.state.joining === undefined ||
    next === undefined ||
    toKey(tx) !== toKey(joinRequestId(node))
  )
    return;
  raiseFence(node, term);
  const { joining, ...known } = storeCheckpoint(node.state);
  node.append({ ...known, low: next });
  cancelTimer(node, tx);
  startParticipant(node);
};
