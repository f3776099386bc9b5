// Phase 2: acceptors vote, and the leader counts. Requests that arrive together share their messages, but each has its own slot.
import { deepCopy, freezeDeeply } from "../../kit/copied.ts";
import { requestKey } from "../../kit/log/answers.ts";
import { limitToMessageSize } from "../../kit/log/batch.ts";
import type { PendingRequest } from "../../kit/log/forwarding.ts";
import { SOON } from "../../kit/protocol.ts";
import { type Ballot, isSame } from "../ballot.ts";
import { propose } from "./leading.ts";
import { type Entry, isMajority, type MultiPaxosNode } from "./words.ts";

/** The leader is asked. It proposes once it has read all that has arrived. */
export const addToBatch = (node: MultiPaxosNode, { request, command }: PendingRequest): void => {
  const { state } = node;
  const name = requestKey(request);
  if (
    state.role !== "leader" ||
    state.answered[request.session]?.[request.seq] !== undefined ||
    name in state.proposed
  )
    return;
  state.proposed[name] = true;
  if (state.gathered === undefined) node.expireIn({ type: "gathered" }, SOON);
  (state.gathered ??= []).push({ request, command });
};

export const proposeBatch = (node: MultiPaxosNode): void => {
  const { state, config } = node;
  let left = state.gathered ?? [];
  delete state.gathered;
  // The next leader is asked again.
  if (state.role !== "leader") return;
  while (left.length > 0) {
    const entries = limitToMessageSize(left);
    left = left.slice(entries.length);
    if (entries.length === 1) {
      propose(node, entries[0]);
      continue;
    }
    const message = freezeDeeply({
      type: "AcceptAll",
      ballot: deepCopy(state.promised),
      slot: state.next,
      entries: deepCopy(entries),
    } as const);
    for (const entry of entries) state.proposals[state.next++] = { entry, accepted: [] };
    for (const id of config.nodes) node.send(id, message, { early: true });
  }
};

export const acceptEntry = (
  node: MultiPaxosNode,
  ballot: Ballot,
  slot: number,
  entry: Entry,
): void => {
  const { votes, base } = node.state;
  const before = votes[slot];
  if (slot > base && (before === undefined || !isSame(before.ballot, ballot)))
    node.append(freezeDeeply({ type: "Accepted", ballot, slot, entry }));
};

/** A node has voted in `count` slots, from `first` on. */
export const countVotes = (
  node: MultiPaxosNode,
  ballot: Ballot,
  first: number,
  count: number,
  from: string,
): void => {
  const { state } = node;
  if (state.role !== "leader" || !isSame(ballot, state.promised)) return;
  const { proposals, chosen, next } = state;
  for (let slot = Math.max(first, chosen + 1); slot < Math.min(first + count, next); slot++) {
    const { accepted } = proposals[slot];
    if (!accepted.includes(from)) accepted.push(from);
  }
  while (isMajority(node, proposals[state.chosen + 1]?.accepted.length ?? 0))
    delete proposals[++state.chosen];
  if (state.chosen === chosen) return;
  state.stuck = 0;
  node.expireIn({ type: "chosen" }, SOON);
};
