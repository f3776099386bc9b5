// What every node does with the history of its leader. The leader is one of them.
import { dictionary } from "../../kit/fields.ts";
import { answerIfKnown, logForwarder } from "../../kit/log/forwarding.ts";
import { restorePrototypes } from "../../kit/log/prototypes.ts";
import { applyOnce, requestKey } from "../../kit/log/sessions.ts";
import type { Tagged } from "../../kit/schema.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { type Ballot, isBefore, isSame } from "../ballot.ts";
import {
  dropUpTo,
  epochAt,
  epochEnds,
  lastZxid,
  type Transaction,
  transactionsAfter,
  type Zxid,
} from "./history.ts";
import type { ZabNode, ZabState } from "./schema.ts";

/** Whether this comes from the leader that the node has promised to follow. */
export const acceptEpoch = (node: ZabNode, epoch: Ballot, from: string): boolean => {
  const { state, config } = node;
  const { acceptedEpoch } = state;
  if (isBefore(epoch, acceptedEpoch)) node.send(from, { type: "Conflict", acceptedEpoch });
  if (!isSame(epoch, acceptedEpoch)) return false;
  if (state.phase === "election") state.phase = "discovery";
  if (from !== node.self) node.expireIn({ type: "election" }, config.election);
  return true;
};

/** Tells the leader what this node has. */
export const sendAckEpoch = (node: ZabNode, epoch: Ballot, to: string): void => {
  const { currentEpoch, history } = node.state;
  node.send(to, { type: "AckEpoch", epoch, currentEpoch, ends: epochEnds(history) });
};

interface SyncHeader {
  readonly epoch: Ballot;
  readonly start: number;
}

/** A part of the leader's history replaces what this node has in its place. */
export const onNewLeader = (
  node: ZabNode,
  {
    after,
    transactions,
    ...part
  }: SyncHeader & { readonly after: number; readonly transactions: Transaction[] },
  from: string,
): void => {
  const { state } = node;
  const { at } = lastZxid(state.history);
  const isNew = !isSame(state.currentEpoch, part.epoch);
  // It was overtaken by an earlier part, which comes twice.
  if (isNew && after > at) return sendAckEpoch(node, part.epoch, from);
  if (isNew && (after < at || transactions.length > 0))
    node.append({ type: "History", after, transactions });
  finishSynchronisation(node, part, from);
};

export interface Snapshot {
  readonly last: Zxid;
  readonly machine: unknown;
  readonly answered: unknown;
}

export const onSnapshot = (
  node: ZabNode,
  { snapshot, ...part }: SyncHeader & { readonly snapshot: Snapshot },
  from: string,
): void => {
  const { state } = node;
  // What it has acknowledged to this leader, it keeps.
  const has = isSame(state.currentEpoch, part.epoch) ? lastZxid(state.history).at : state.delivered;
  if (snapshot.last.at > has) node.append({ type: "Delivered", snapshot, transactions: [] });
  finishSynchronisation(node, part, from);
};

/** The epoch is written after the history: it says how recent that is. */
const finishSynchronisation = (node: ZabNode, { epoch, start }: SyncHeader, from: string): void => {
  const { state } = node;
  const { at } = lastZxid(state.history);
  const isNew = !isSame(state.currentEpoch, epoch);
  if (isNew && at < start) return sendAckEpoch(node, epoch, from);
  if (isNew) node.append({ type: "CurrentEpoch", epoch });
  node.send(from, { type: "AckLeader", epoch, upTo: at });
};

/** The leader takes requests from here on. */
export const enterBroadcast = (node: ZabNode, leader: string): void => {
  const { state } = node;
  if (state.phase === "broadcast") return;
  state.phase = "broadcast";
  state.leader = leader;
  logForwarder.resendAll(node);
};

/** Gives what is committed to the state machine. Says whether there was anything. */
export const deliver = (node: ZabNode, machine: AnyStateMachine, upTo: number): boolean => {
  const { state, config } = node;
  const { history } = state;
  const committed = transactionsAfter(
    history,
    state.delivered,
    Math.max(0, upTo - state.delivered),
  );
  for (const { request, command } of committed) {
    state.delivered++;
    applyOnce(state, machine, request, command);
    delete state.proposed[requestKey(request)];
    answerIfKnown(node, requestKey(request));
  }
  if (state.delivered - history.base.at > 2 * config.keep)
    dropUpTo(history, state.delivered - config.keep);
  return committed.length > 0;
};

export const createSnapshot = ({ history, delivered, machine, answered }: ZabState): Snapshot => ({
  last: { epoch: epochAt(history, delivered), at: delivered },
  machine,
  answered,
});

export const installSnapshot = (
  state: ZabState,
  machine: AnyStateMachine,
  { last, ...held }: Snapshot,
  transactions: Transaction[],
): void => {
  state.history = { base: last, transactions };
  state.delivered = last.at;
  state.machine = restorePrototypes(machine.initial(), held.machine);
  state.answered = restorePrototypes(dictionary(), held.answered) as Record<
    string,
    Record<number, Tagged>
  >;
};
