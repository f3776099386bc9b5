// How nodes join and leave: one at a time, so that any majority before meets any after (section 4.1 of Ongaro's thesis). Whoever joins
// has no vote until it has caught up.

import type { ClusterCommand, ClusterResult } from "../../kit/log/cluster-commands.ts";
import { indexBefore, lastIndex } from "../../kit/log/log.ts";
import { findResult, requestKey } from "../../kit/log/sessions.ts";
import type { Tagged } from "../../kit/schema.ts";
import { latestConfiguration, listVoters, type Member } from "./configuration.ts";
import { replicate, trackFollower } from "./replication.ts";
import { sendResult } from "./results.ts";
import type { AcceptedRequest, RaftNode, RaftState } from "./state.ts";

type MembershipChange = Extract<
  ClusterCommand,
  { readonly type: "add-member" | "remove-member" | "replace-member" }
>;

/** A client wants the members to change. */
export const requestMembershipChange = (node: RaftNode, asked: AcceptedRequest): void => {
  const { state } = node;
  // Where several groups share their nodes, nobody could connect a new one.
  if (node.config.addresses === undefined)
    return sendClusterResult(node, asked, { type: "refused", why: "the members are fixed here" });
  const name = requestKey(asked.request);
  state.changes = [...state.changes.filter(({ request }) => requestKey(request) !== name), asked];
  advanceMembership(node);
};

/**
 * Whether the members may change: what was said of them before is committed, as is an entry of this leader's term. Without the latter
 * two leaders could make changes whose majorities do not meet (Ongaro, "bug in single-server membership changes", raft-dev, 2015).
 */
export const canChangeMembers = ({ log, commitIndex, firstIndex }: RaftState): boolean =>
  commitIndex >= firstIndex && latestConfiguration(log).index <= commitIndex;

/** Goes on with changes of the members, as far as is possible now. */
export const advanceMembership = (node: RaftNode): void => {
  const { state } = node;
  const { members } = latestConfiguration(state.log);
  if (state.changes.length === 0 && members.every(isFullMember)) return;
  if (state.role !== "leader" || !canChangeMembers(state)) return;
  const ready = members.find(
    (member) => !isFullMember(member) && (member.votes || hasCaughtUp(node, member)),
  );
  if (ready)
    return appendConfiguration(
      node,
      ready.votes
        ? removeReplacedMember(members, ready)
        : updateMember(members, { ...ready, votes: true }),
    );
  state.changes = state.changes.filter(
    (asked) => !canChangeMembers(state) || !advanceChange(node, asked),
  );
};

const isFullMember = ({ votes, replaces }: Member): boolean => votes && replaces === undefined;

/** It has the entry by which it joined, and lacks less than a message holds. */
const hasCaughtUp = ({ state, config }: RaftNode, { id }: Member): boolean => {
  const { matchIndex } = state.peers[id];
  return (
    matchIndex >= latestConfiguration(state.log).index &&
    matchIndex >= indexBefore(state.log, lastIndex(state.log), config.batch)
  );
};

/** Answers a change that is done, and begins one that is not. Whether its client has an answer now. */
const advanceChange = (node: RaftNode, asked: AcceptedRequest): boolean => {
  const { state } = node;
  const command = asked.command as MembershipChange;
  const { members } = latestConfiguration(state.log);
  const joining = members.find(
    ({ id }) => id === (command.type === "replace-member" ? command.by : command.id),
  );
  const hasBegun = findResult(state.answered, asked.request) !== undefined;
  const next = hasBegun
    ? undefined
    : computeMembers(membersWithAddresses(node), command, lastIndex(state.log) + 1);
  if (typeof next === "object") {
    appendConfiguration(node, next, asked);
    return false;
  }
  // It has not caught up, or another has still to leave.
  if (next === undefined && command.type !== "remove-member" && joining && !isFullMember(joining))
    return false;
  sendClusterResult(
    node,
    asked,
    next === undefined ? describeMembers(node) : { type: "refused", why: next },
  );
  return true;
};

/** The members after a change, which is entry `since`; nothing if they are the same, and a text if it must not be. */
const computeMembers = (
  members: readonly Member[],
  command: MembershipChange,
  since: number,
): readonly Member[] | string | undefined => {
  const member = members.find(({ id }) => id === command.id);
  if (command.type === "remove-member") {
    const others = members.filter((one) => one !== member);
    if (member?.votes && !others.some((one) => one.votes))
      return `${command.id} is the only member with a vote`;
    return member && others;
  }
  if (command.type === "replace-member") {
    const { id, by, address } = command;
    if (id === by) return `${id} cannot replace itself: remove it, and add it again`;
    if (member) return addMember(members, { id: by, address, votes: false, replaces: id, since });
    return members.some((one) => one.id === by)
      ? undefined
      : `${id} is no member; those are ${formatNames(members)}`;
  }
  return member?.address === command.address
    ? undefined
    : addMember(members, { id: command.id, address: command.address, votes: false, since });
};

const formatNames = (members: readonly Member[]): string => members.map(({ id }) => id).join(", ");

/** Whoever is a member already keeps its vote. */
const addMember = (members: readonly Member[], member: Member): readonly Member[] | string => {
  const { id, address } = member;
  const there = members.find((one) => one.address === address && one.id !== id);
  if (there) return `${there.id} has the address ${address}; each node needs its own`;
  const before = members.find((one) => one.id === id);
  return before
    ? updateMember(members, { ...before, ...member, votes: before.votes, since: before.since })
    : [...members, member];
};

const updateMember = (members: readonly Member[], by: Member): Member[] =>
  members.map((one) => (one.id === by.id ? by : one));

const removeReplacedMember = (
  members: readonly Member[],
  { replaces, ...member }: Member,
): readonly Member[] => updateMember(members, member).filter(({ id }) => id !== replaces);

const appendConfiguration = (
  node: RaftNode,
  members: readonly Member[],
  asked?: AcceptedRequest,
): void => {
  const { log, currentTerm: term } = node.state;
  const entry = {
    term,
    members: members.map((member) => ({ ...member })),
    ...(asked && { request: asked.request }),
  };
  node.append({ type: "Entries", prevLogIndex: lastIndex(log), entries: [entry] });
  for (const { id } of members) trackFollower(node, id);
  replicate(node, false);
};

/** The members, with the addresses that only the operator has said. */
const membersWithAddresses = ({ state, config }: RaftNode): readonly Member[] => {
  const { addresses = {} } = config;
  return latestConfiguration(state.log).members.map((member) => ({
    ...member,
    address: member.address ?? addresses[member.id] ?? null,
  }));
};

export const describeMembers = (node: RaftNode): ClusterResult => {
  const members = membersWithAddresses(node).map(({ id, address, votes }) => ({
    id,
    address,
    votes,
  }));
  return { type: "members", leader: node.self, members };
};

/** Whether this leader is no member any more, and everyone who has to know does. */
export const hasLeft = ({ state, self }: RaftNode): boolean =>
  state.role === "leader" &&
  canChangeMembers(state) &&
  !listVoters(latestConfiguration(state.log)).includes(self);

export const sendClusterResult = (
  node: RaftNode,
  { via, request }: AcceptedRequest,
  result: ClusterResult,
): void => sendResult(node, via, request, result as Tagged);
