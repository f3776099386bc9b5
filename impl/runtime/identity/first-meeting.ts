// Decides whether two nodes that know no disk in common may meet, if their logs record the members.
// A node that accepts another learns its disks, and trusts it from then on. So each side checks
// both hellos, and neither accepts a node that would refuse it.
//
// Nodes that met while their logs were empty are not compared again, and can still mix two logs.
//
// Spec: test/impl/runtime/identity/first-meeting.ts.
import type { NodeId } from "../core.ts";
import { findAddedAt, type NodeHello } from "./hello.ts";
import {
  createRefusal,
  foreignRefusal,
  quote,
  type Refusal,
  unknownNodeRefusal,
} from "./refusal.ts";

/** Whether some majority of one list has no node in common with some majority of the other. */
export const haveDisjointMajorities = (
  first: readonly NodeId[],
  second: readonly NodeId[],
): boolean => countMajority(first) + countMajority(second) <= new Set([...first, ...second]).size;

const countMajority = (nodes: readonly NodeId[]): number => Math.floor(nodes.length / 2) + 1;

/** Refuses the meeting if one node's cluster has added the other, which has a log of its own. */
export const checkAddition = (adder: NodeHello, added: NodeHello): Refusal | undefined => {
  if (!added.hasEntries || areOfOneRestore(adder, added)) return undefined;
  if ((findAddedAt(adder, added.node) ?? 0) <= (added.member?.since ?? 0)) return undefined;
  return foreignRefusal(
    `node ${quote(added.node)} was added to the cluster of ${quote(adder.node)}, but has the log of another cluster; ` +
      "undo that with remove-member, and add only a node that was started with --join on an empty folder",
  );
};

/** The nodes meet if each one's log lists the other, and the logs cannot have begun separately. */
export const checkFirstMeeting = (other: NodeHello, self: NodeHello): Refusal | undefined => {
  if (areOfOneRestore(other, self)) return undefined;
  const refusal = checkAddition(self, other) ?? checkFounders(other, self);
  if (refusal) return refusal;
  if (!expects(self, other)) return unknownNodeRefusal(other.node);
  if (!expects(other, self))
    return createRefusal("late", `node ${quote(self.node)} has not been added yet`);
  return undefined;
};

/** Restored nodes have entries before they have met anyone. */
const areOfOneRestore = (first: NodeHello, second: NodeHello): boolean =>
  typeof first.origin === "string" && first.origin === second.origin;

/**
 * Two followers of one cluster may each have met only a different leader. So having entries proves
 * nothing, unless the founders could have formed two majorities.
 */
const checkFounders = (other: NodeHello, self: NodeHello): Refusal | undefined => {
  if (!other.hasEntries || !self.hasEntries) return undefined;
  const [theirs, ours] = [listFounders(other), listFounders(self)];
  if (!theirs || !ours || !haveDisjointMajorities(theirs, ours)) return undefined;
  return foreignRefusal(
    `nodes ${quote(other.node)} and ${quote(self.node)} have logs that began separately, because they first started with different lists of peers`,
  );
};

const listFounders = ({ members }: NodeHello): NodeId[] | undefined =>
  members?.filter(([, since]) => since === 0).map(([node]) => node);

/** A node expects the members in its log. Its `peers` count only if it may have missed a change. */
const expects = (host: NodeHello, { node, member }: NodeHello): boolean => {
  if (host.members === undefined || findAddedAt(host, node) !== undefined) return true;
  return member !== undefined && (member.since > 0 || !host.hasEntries);
};
