// Raft's cores, with elections and replication as single steps. All other messages are lost.
import { expect } from "vitest";
import { lastIndex } from "../../../impl/kit/log/log.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import { timedCluster } from "../kit/timed-cluster.ts";

/** This is long enough for a few heartbeats, and no election timer expires by itself. */
const STEP_MS = 200;
const CONFIG = { addresses: {}, batch: 1, election: [60_000, 60_000] };

export const scriptedRaft = (protocol: Untyped, names: string[], founders: string[] = names) => {
  const cluster = timedCluster<Untyped, Untyped>(protocol, names, { ...CONFIG, nodes: founders });
  const countEntries = (name: string): number => lastIndex(cluster.stateOf(name).log);
  const runGroup = (group: string[], arrives: (message: Untyped) => boolean): void =>
    cluster.run(
      STEP_MS,
      ({ from, to, message }) =>
        group.includes(from) && group.includes(to) && (from === to || arrives(message)),
    );

  return {
    ...cluster,
    countEntries,

    /** Lets a node campaign twice, since its first attempt may only tell it the current term. */
    elect: (candidate: string, quorum: string[]): void => {
      // A voter grants no pre-vote until its own timer has expired.
      for (const voter of quorum) cluster.fire(voter, { type: "election" });
      cluster.settle(() => false);
      for (let attempt = 0; attempt < 2; attempt++) {
        cluster.fire(candidate, { type: "election" });
        runGroup(quorum, ({ type }) => type.includes("Vote"));
      }
    },

    /** Copies the first `length` entries of the leader's log. */
    replicate: (leader: string, follower: string, length: number): void => {
      runGroup([leader, follower], ({ type, prevLogIndex, entries }) =>
        type === "AppendEntriesRequest"
          ? prevLogIndex + entries.length <= length || prevLogIndex > countEntries(follower)
          : type === "AppendEntriesResponse",
      );
      expect(countEntries(follower)).toBe(length);
    },

    /** Lets a leader append a command, and returns the list to which its reply is added. */
    submit: (leader: string, command: Untyped): readonly Untyped[] => {
      const replies = cluster.request(leader, command);
      runGroup([leader], () => false);
      return replies;
    },
  };
};
