// Stops a node rather than let a leader overwrite what the node knows to be committed. A leader of
// its own cluster never tries to (§5.4.3), but an operator's slip can connect it to another cluster.
//
// This is a last defence. Entries of two clusters look alike if their terms and indexes match, and a
// restarted node with fellow voters knows only that its snapshot is committed.
import { allMembers, isMajority } from "../../kit/log/configuration.ts";
import { lastIndex, termAt } from "../../kit/log/log.ts";
import { assert, type RaftNode } from "./state.ts";

const NEVER_REPLACED =
  "a committed entry is never replaced. The leader may belong to another cluster of the same name. " +
  "Keep this folder, and check the data folder and the list of peers of every node";

/** A restart resets `commitIndex`. But what a node has stored as the only voter is committed. */
const findKnownCommit = ({ state: { log, commitIndex }, self }: RaftNode): number => {
  const firstShared = log.configurations.find(
    (configuration) => !isMajority(configuration, [self]),
  );
  return Math.max(commitIndex, firstShared ? firstShared.index - 1 : lastIndex(log));
};

/** Call this before the entries from `index` on are replaced. */
export const assertUncommitted = (node: RaftNode, index: number): void => {
  if (index <= lastIndex(node.state.log)) assert(index > findKnownCommit(node), NEVER_REPLACED);
};

/** Call this before a snapshot is installed. Terms never fall along a log, so it must continue ours. */
export const assertContinuesLog = (node: RaftNode, index: number, lastTerm: number): void => {
  const { log } = node.state;
  const committed = findKnownCommit(node);
  const continues =
    index <= committed ? lastTerm === termAt(log, index) : lastTerm >= termAt(log, committed);
  assert(continues, NEVER_REPLACED);
};

/** A node that has always been the only member can have no other leader, whatever the terms are. */
export const assertMayFollow = ({ state: { log }, self, config }: RaftNode): void => {
  // The first change of members records their addresses. Without any, it leaves no trace.
  if (config.addresses?.[self] === undefined) return;
  const wasAlwaysAlone = allMembers(log).every(
    ({ id, address }) => id === self && address === null,
  );
  assert(!wasAlwaysAlone || lastIndex(log) === 0, NEVER_REPLACED);
};
