/**
 * The bully election: the highest node that is up becomes the leader, even if another node leads already.
 *
 * A node that cannot reach its leader becomes a candidate in a new term, and asks the higher nodes first. If one answers,
 * that node becomes a candidate itself, and the lower one waits for it. A candidate that no higher node answers makes every
 * node it can reach follow it, and then leads. This is safe only if silence means a crash: in a partition each side elects a
 * leader. With `majority`, a leader needs followers in a majority of all nodes. A node follows one candidate per term, so no
 * term has two leaders.
 *
 * Source:     Garcia-Molina, "Elections in a Distributed Computing System", IEEE Transactions on Computers C-31(1), 1982.
 *             The paper numbers groups where this spec numbers terms.
 * Added:      The majority rule, which is taken from Paxos and Raft.
 * Simplified: A request and its reply are one step. Timeouts are exact, as the paper assumes: a node counts as failed
 *             exactly when it is down or cut off. Terms survive a crash. The number of faults is bounded, and so is the
 *             number of terms.
 */
import { partitionsOf } from "../../faults.ts";
import type { GuardState, Id, Read, Write } from "../../language/index.ts";
import { ghost, mapOf, oneOf, optional, orderedIds, range, record, setOf, spec, tuple } from "../../language/index.ts";
import { eventuallyAlways, when } from "../../language/property.ts";

export interface Bully {
  readonly algorithm: "bully";
  readonly nodes: number;
  /** The maximum number of crashes and partitions. */
  readonly faults: number;
  readonly partitions?: boolean;
  /** A leader needs a majority of all nodes. */
  readonly majority?: boolean;
}

export const bullyElection = ({ nodes, faults, partitions = false, majority = false }: Bully) => {
  const Node = orderedIds("node", nodes);
  const Term = range(0, 2 * nodes * (faults + 1));
  const network = partitionsOf(Node, faults);
  type N = Id<"node">;

  const state = {
    node: mapOf(
      Node,
      record({
        role: oneOf("down", "follower", "candidate", "leader"),
        term: Term,
        /** The leader or candidate that this node follows. */
        follows: optional(Node),
        /** The nodes that follow this node in its current term. */
        followers: setOf(Node),
      }),
    ),
    ...network.state,
    history: ghost({ leaders: setOf(tuple(Term, Node)) }),
  };
  type State = Read<typeof state>;
  type Visible = GuardState<typeof state>;

  const isUp = (s: Visible, n: N) => s.node[n].role !== "down";
  const reaches = (s: Visible, n: N, other: N) => isUp(s, n) && isUp(s, other) && network.connects(s, n, other);
  const reachesHigher = (s: Visible, n: N) => Node.some((other) => Node.precedes(n, other) && reaches(s, n, other));

  /** All nodes that n can reach follow one leader among them. A minority may have none. */
  const isLed = (s: State, n: N) => {
    const reached = Node.filter((other) => reaches(s, n, other));
    const isFollowed = (leader: N) => reached.every((one) => one === leader || s.node[one].follows === leader);
    return (
      (majority && reached.length * 2 <= nodes) ||
      reached.some((leader) => s.node[leader].role === "leader" && isFollowed(leader))
    );
  };

  /** The highest of the nodes that n can reach is a leader. A minority may have none. */
  const isLedByHighest = (s: State, n: N) => {
    const reached = Node.filter((other) => reaches(s, n, other));
    return (majority && reached.length * 2 <= nodes) || s.node[reached[reached.length - 1]].role === "leader";
  };

  const becomeCandidate = (s: Write<typeof state>, n: N) => {
    s.node[n].role = "candidate";
    s.node[n].term++;
    s.node[n].follows = null;
    s.node[n].followers.assign([n]);
  };

  return spec({
    name: "leader-election",

    state,

    init: { node: { role: "follower", term: 0, follows: null, followers: [] }, ...network.init, history: { leaders: [] } },

    actions: {
      /** A follower cannot reach its leader, or a leader finds a node that does not follow it. */
      stand: {
        params: { n: Node },
        by: "n",
        guard: (s, { n }) => {
          const { role, follows } = s.node[n];
          return role === "leader"
            ? Node.some((other) => other !== n && reaches(s, n, other) && s.node[other].follows !== n)
            : role === "follower" && (follows === null || !reaches(s, n, follows));
        },
        effect: (s, { n }) => becomeCandidate(s, n),
      },

      /** A candidate asks a higher node, which answers and becomes a candidate itself. */
      giveWay: {
        params: { n: Node, higher: Node },
        by: "n",
        guard: (s, { n, higher }) => s.node[n].role === "candidate" && Node.precedes(n, higher) && reaches(s, n, higher),
        effect: (s, { n, higher }) => {
          s.node[n].role = "follower";
          s.node[n].follows = higher;
          s.node[n].followers.clear();
          if (s.node[higher].role !== "candidate") becomeCandidate(s, higher);
        },
      },

      /** A node follows a candidate if the term is new to it. Otherwise the candidate starts again in a later term. */
      recruit: {
        params: { n: Node, other: Node },
        by: "n",
        guard: {
          candidate: (s, { n }) => s.node[n].role === "candidate",
          highest: (s, { n }) => !reachesHigher(s, n),
          reached: (s, { n, other }) => reaches(s, n, other) && !s.node[n].followers.has(other),
        },
        effect: (s, { n, other }) => {
          if (s.node[other].term >= s.node[n].term) {
            s.node[n].term = s.node[other].term + 1;
            s.node[n].followers.assign([n]);
            return;
          }
          s.node[other].role = "follower";
          s.node[other].term = s.node[n].term;
          s.node[other].follows = n;
          s.node[other].followers.clear();
          s.node[n].followers.add(other);
        },
      },

      lead: {
        params: { n: Node },
        by: "n",
        guard: {
          candidate: (s, { n }) => s.node[n].role === "candidate",
          highest: (s, { n }) => !reachesHigher(s, n),
          followed: (s, { n }) => Node.every((other) => !reaches(s, n, other) || s.node[n].followers.has(other)),
          majority: (s, { n }) => !majority || s.node[n].followers.size * 2 > nodes,
        },
        effect: (s, { n }) => {
          s.node[n].role = "leader";
          s.history.leaders.add([s.node[n].term, n]);
        },
      },

      // The environment.

      crash: {
        role: "fault",
        environment: true,
        params: { n: Node },
        guard: (s, { n }) => s.faultsLeft > 0 && isUp(s, n),
        withoutBound: (s, { n }) => isUp(s, n),
        effect: (s, { n }) => {
          s.node[n].role = "down";
          s.node[n].follows = null;
          s.node[n].followers.clear();
          s.faultsLeft--;
        },
      },

      restart: {
        role: "recovery",
        environment: true,
        params: { n: Node },
        guard: (s, { n }) => !isUp(s, n),
        effect: (s, { n }) => {
          s.node[n].role = "follower";
        },
      },

      partition: { ...network.partition, when: partitions },

      heal: { ...network.heal, when: partitions },
    },

    terminal: (s) => Node.every((n) => !isUp(s, n) || isLed(s, n)),

    invariants: {
      /** No two nodes lead in the same term. */
      oneLeaderATerm: (s) =>
        s.history.leaders.every(([term, n]) => s.history.leaders.every(([other, m]) => term !== other || n === m)),

      /** There is at most one leader, because a new leader first makes the old one follow it. A partition prevents that. */
      oneLeaderAtATime: when(!partitions, (s) => Node.count((n) => s.node[n].role === "leader") <= 1),
    },

    // The number of faults is bounded. After the last one, nodes act when they can.
    fairness: { stand: "weak", recruit: "weak", lead: "weak" },

    liveness: {
      /** Eventually, nodes that can reach each other follow one leader. With `majority`, a minority may have none. */
      someoneLeads: eventuallyAlways((s) => Node.every((n) => !isUp(s, n) || isLed(s, n))),

      /** Eventually, nodes that can reach each other are led by the highest of them. With `majority`, a minority is exempt. */
      highestLeads: eventuallyAlways((s) => Node.every((n) => !isUp(s, n) || (isLed(s, n) && isLedByHighest(s, n)))),
    },

    witnesses: {
      /** A node restarts and takes over from a lower one. */
      takenOver: (s) =>
        s.history.leaders.some(([term, n]) => s.history.leaders.some(([later, m]) => term < later && Node.precedes(n, m))),
    },
  });
};
