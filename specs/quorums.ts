// Helpers for protocols that use majority quorums.
import { type Domain, majorities } from "./language/index.ts";

export const quorumsOf = <P>(Process: Domain<P>) => {
  const Quorum = majorities(Process);
  return {
    Quorum,
    /** Returns whether the predicate holds for every member of some majority. */
    byQuorum: (holds: (member: P) => boolean) => Quorum.some((quorum) => quorum.every(holds)),
  };
};

/** Returns the votes with the highest ballot, which a new leader must respect. A negative ballot means no vote. */
export const latestVotes = <V>(votes: readonly V[], ballotOf: (vote: V) => number): readonly V[] => {
  const latest = Math.max(0, ...votes.map(ballotOf));
  return votes.filter((vote) => ballotOf(vote) === latest);
};
