/**
 * Raft in a partial partition: no leader is stable, although a majority of the servers can reach each other.
 *
 * In 2020 a faulty switch cut some links of an etcd cluster at Cloudflare, and the cluster could not keep a stable leader. Raft
 * is meant to stay available while a majority is connected, but not every server needs to be in that majority. A server outside
 * it receives no heartbeats, so it times out and starts a new term. Its neighbours adopt that term, and the leader learns it
 * from them and steps down. The same happens after every election. With PreVote, a server first asks whether a majority would
 * vote for it. Servers that are in contact with a leader reject the request, so the term does not change.
 *
 * PreVote alone has a flaw of its own. A leader that is cut off from all but one server of the majority cannot commit, but its
 * heartbeats make that server reject every request, so nobody replaces it. With CheckQuorum as well, a leader that does not
 * hear from a majority steps down.
 *
 * Source:     Howard and Abraham, "Raft does not Guarantee Liveness in the face of Network Faults", 2020,
 *             https://decentralizedthoughts.github.io/2020-12-12-raft-liveness-full-omission/ (both examples are theirs);
 *             Lianza and Snook, "A Byzantine failure in the real world", 2020,
 *             https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/
 * Simplified: Terms are not numbered. It is enough to know which servers are in a later term than the leader. The term of a
 *             new leader is later than all others. Logs are equal. The links do not change. Timeouts are exact, and
 *             votes never split. Only these two partitions are checked.
 */
import { eventuallyAlways, type GuardState, type Id, ids, optional, setOf, spec, when } from "../language/index.ts";

export interface PartialPartition {
  /** Servers use PreVote. */
  readonly fixed: boolean;
  /** The number of servers outside the connected majority. The majority has one server more than this. */
  readonly outside?: number;
  /** The second partition: of the servers outside, all but the first are down. Its instances start with that one as leader. */
  readonly leaderCutOff?: boolean;
  /** A leader that cannot reach a majority steps down. */
  readonly checkQuorum?: boolean;
}

export const partialPartition = ({ fixed, outside = 2, leaderCutOff = false, checkQuorum = false }: PartialPartition) => {
  const Server = ids("server", 2 * outside + 1);
  type S = Id<"server">;

  /** With five servers, 1, 2 and 3 reach each other. Server 4 reaches only 2, and server 5 reaches only 3. */
  const reaches = (i: S, j: S) => {
    const [a, b] = [Server.values.indexOf(i), Server.values.indexOf(j)];
    if (leaderCutOff && Math.max(a, b) > outside + 1) return a === b;
    return a === b || Math.max(a, b) <= outside || Math.abs(a - b) === outside;
  };
  const isMajority = (holds: (j: S) => boolean) => Server.count(holds) * 2 > Server.size;

  const state = {
    leader: optional(Server),
    /** The servers in a later term than the leader. */
    later: setOf(Server),
  };
  type Visible = GuardState<typeof state>;
  const hearsLeader = (s: Visible, i: S) => s.leader !== null && reaches(i, s.leader);
  const hasWorkingLeader = (s: Visible) => isMajority((j) => hearsLeader(s, j));

  return spec({
    name: "partial-partition",

    state,

    init: { leader: null, later: [] },

    actions: {
      timeOut: {
        role: "timeout",
        params: { i: Server },
        by: "i",
        guard: {
          silent: (s, { i }) => !hearsLeader(s, i) && !s.later.has(i),
          preVote: (s, { i }) => !fixed || isMajority((j) => reaches(i, j) && !hearsLeader(s, j)),
        },
        effect: (s, { i }) => {
          s.later.add(i);
        },
      },

      /** A server adopts the later term of another server. If it is the leader, it steps down. */
      adoptTerm: {
        params: { i: Server, from: Server },
        by: "i",
        guard: { later: (s, { i, from }) => s.later.has(from) && !s.later.has(i) && reaches(i, from) },
        effect: (s, { i }) => {
          s.later.add(i);
          if (s.leader === i) s.leader = null;
        },
      },

      elect: {
        params: { i: Server },
        by: "i",
        guard: {
          candidate: (s, { i }) => s.leader === null && s.later.has(i),
          majority: (_s, { i }) => isMajority((j) => reaches(i, j)),
        },
        effect: (s, { i }) => {
          s.leader = i;
          s.later.clear();
        },
      },

      stepDown: {
        when: checkQuorum,
        guard: { isolated: (s) => s.leader !== null && !hasWorkingLeader(s) },
        effect: (s) => {
          s.leader = null;
        },
      },
    },

    /** A stable leader needs no more elections. */
    terminal: (s) => s.leader !== null,

    invariants: {
      /** A leader can reach a majority. */
      leaderReachesMajority: when(!leaderCutOff, (s) => s.leader === null || hasWorkingLeader(s)),
    },

    fairness: { timeOut: "weak", elect: "weak", ...(checkQuorum && { stepDown: "weak" }) },

    liveness: {
      /** Eventually, there is a leader for good. */
      someLeaderStays: eventuallyAlways((s) => s.leader !== null),

      /** Eventually, there is always a leader that reaches a majority, and so can commit. */
      workingLeaderStays: when(
        leaderCutOff,
        eventuallyAlways((s) => hasWorkingLeader(s)),
      ),
    },

    witnesses: {
      elected: (s) => s.leader !== null,
    },
  });
};
