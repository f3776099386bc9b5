// Every node executes what is chosen, slot by slot, and answers its own clients.

import { dictionary } from "../../kit/fields.ts";
import { answerIfKnown, type LogNode, logForwarder } from "../../kit/log/forwarding.ts";
import { restorePrototypes } from "../../kit/log/prototypes.ts";
import { applyOnce, requestKey } from "../../kit/log/sessions.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { type Ballot, isSame } from "../ballot.ts";
import type { MultiPaxosNode, MultiPaxosState } from "./schema.ts";

/** Slots between two records of what is chosen. After a restart of all nodes, the new leader proposes the later ones again. */
const MAX_UNRECORDED_SLOTS = 256;

/** Its leader says that all slots up to `upTo` are chosen. What this node has accepted in the same ballot is what was chosen. */
export const executeChosen = (
  node: MultiPaxosNode,
  machine: AnyStateMachine,
  ballot: Ballot,
  upTo: number,
): void => {
  const { state, config } = node;
  while (state.executed < upTo) {
    const vote = state.votes[state.executed + 1];
    if (vote === undefined || !isSame(vote.ballot, ballot)) break;
    state.executed++;
    const { request, command } = vote.entry;
    if (request === undefined || command === undefined) continue;
    applyOnce(state, machine, request, command);
    // Looking up a name costs as much as executing, and mostly only the leader knows any.
    if (state.role !== "leader" && !state.asksAgain) continue;
    const name = requestKey(request);
    delete state.proposed[name];
    answerIfKnown(node, name);
  }
  if (
    state.executed - (state.learned ?? 0) >=
    Math.min(MAX_UNRECORDED_SLOTS, Math.max(1, config.keep))
  )
    node.append({ type: "Learned", upTo: state.executed });
  if (state.executed - state.base <= 2 * config.keep) return;
  while (state.base < state.executed - config.keep) delete state.votes[++state.base];
};

/** Executes only when the log is replayed. A log may begin amid the votes, if a snapshot follows. */
export const applyLearned = (
  state: MultiPaxosState,
  machine: AnyStateMachine,
  upTo: number,
): void => {
  state.learned = upTo;
  while (state.executed < upTo && state.executed + 1 in state.votes) {
    const { request, command } = state.votes[++state.executed].entry;
    if (request !== undefined && command !== undefined) applyOnce(state, machine, request, command);
  }
};

/** What the state machine is now stands for all slots that it has executed. */
export const createSnapshot = ({ executed, machine, answered }: MultiPaxosState) => ({
  executed,
  machine,
  answered,
});

/** One that was read from the log, or came from another node. */
interface Snapshot {
  readonly executed: number;
  readonly machine?: unknown;
  readonly answered?: unknown;
}

export const installSnapshot = (
  state: MultiPaxosState,
  { initial }: AnyStateMachine,
  { executed, machine, answered }: Snapshot,
): void => {
  Object.assign(state, {
    executed,
    machine: restorePrototypes(initial(), machine),
    answered: restorePrototypes(dictionary(), answered),
  });
  dropVotesUpTo(state, executed);
};

const dropVotesUpTo = (state: MultiPaxosState, slot: number): void => {
  for (const one of Object.keys(state.votes))
    if (Number(one) <= slot) delete state.votes[Number(one)];
  state.base = slot;
};

// Earlier releases exported these from here.
export { answerIfKnown };
export const resendRequests: (node: LogNode) => void = logForwarder.resendAll;
