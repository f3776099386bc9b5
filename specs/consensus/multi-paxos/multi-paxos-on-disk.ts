/**
 * Multi-Paxos as impl/consensus/multi-paxos/ runs it: every node is an acceptor, a replica and a possible leader, keeps part
 * of its state on disk, restarts, and catches up from snapshots.
 *
 * A promise or a vote happens when it reaches the disk, because the node tells nobody before. Leading and executing happen in
 * memory, and never wait for the node's own disk. The disk may therefore lag by any number of writes, and a crash may lose them.
 * There is no network: `ballot` holds all that has been said in each ballot, and a node may act on it at any time, or never.
 *
 * Source:     As for multi-paxos.ts.
 * Simplified: The membership is fixed, and no disk is lost. Any node may take any unused ballot. A no-op is a value like any
 *            other. A snapshot is a prefix of the executed log. With `requests`, each request reaches one leader once. A
 *            retry could be chosen in a second slot, and the replicas' table of clients that would skip it is not modelled.
 */
import type { Id, Read } from "../../language/index.ts";
import { ids, listOf, mapOf, range, record, setOf, spec, subsets, when } from "../../language/index.ts";
import { latestVotes } from "../../quorums.ts";
import { isSubmitted } from "../log-clients.ts";
import { refinesLog, serveRequests } from "../log-refinement.ts";

export interface MultiPaxosOnDisk {
  readonly nodes: number;
  readonly ballots: number;
  readonly slots: number;
  readonly values: number;
  /** Nodes save their progress and restart. */
  readonly restarts?: boolean;
  /** Nodes catch up from snapshots. */
  readonly snapshots?: boolean;
  /** Also checks that the protocol refines replicated-log.ts. */
  readonly refines?: boolean;
  /** Clients submit the `values` commands, and the refinement includes their requests. It turns `refines` on. */
  readonly requests?: boolean;
}

export const multiPaxosOnDisk = (constants: MultiPaxosOnDisk) => {
  const {
    nodes,
    ballots,
    slots,
    values,
    restarts = false,
    snapshots = false,
    requests = false,
    refines = requests,
  } = constants;
  const Node = ids("node", nodes);
  const Ballot = range(1, ballots);
  const BallotOrNone = range(0, ballots);
  const Slot = range(1, slots);
  const Length = range(0, slots);
  const Value = range(0, values - 1);
  const Log = listOf(Value, { atMost: slots });
  /** One vote for each of some consecutive slots. Ballot 0 stands for no vote. */
  const Votes = listOf(record({ ballot: BallotOrNone, value: Value }), { atMost: slots });

  const NodeState = record({
    // On disk.
    promised: BallotOrNone,
    votes: Votes,
    /** The length of the node's last snapshot. Its votes in those slots count as discarded: see `reportVotes`. */
    snapshot: Length,
    /** How much of `executed` survives a restart. */
    saved: Length,

    // In memory.
    /** The last ballot that the node has begun since it started. */
    leading: BallotOrNone,
    executed: Log,
  });

  const BallotState = record({
    /** Phase 1 asks only about the slots after this one, because the candidate has executed the others. */
    preparedAfter: Length,
    promisers: setOf(Node),
    /** The votes that each node reported with its promise. */
    reports: mapOf(Node, Votes),
    /** The nodes whose promises the leader uses. It is empty until phase 1 ends. */
    quorum: subsets(Node),
    /** The number of slots that the leader had executed when phase 1 ended. `proposals` fills the slots after them. */
    start: Length,
    proposals: Log,
    /** The proposals that each node has acknowledged. */
    accepted: mapOf(Node, setOf(Slot, { atMost: slots })),
    /** The leader has announced that all slots up to this one are chosen. */
    chosen: Length,
  });

  const state = {
    node: mapOf(Node, NodeState),
    ballot: mapOf(Ballot, BallotState),
    /** The value that was first executed in each slot. Snapshots are taken from it. */
    log: Log,
  };
  type State = Read<typeof state>;
  type N = Id<"node">;
  type Proposal = { n: N; b: number; slot: number };

  const isMajority = (count: number) => count * 2 > nodes;
  const ownBallot = (s: State, n: N) => s.ballot[s.node[n].leading];
  const isLeader = (s: State, { n }: { n: N }) => s.node[n].leading > 0 && ownBallot(s, n).quorum.length > 0;
  const lastSlot = (s: State, b: number) => s.ballot[b].start + s.ballot[b].proposals.length;
  const isAccepted = (s: State, b: number, slot: number) => isMajority(Node.count((n) => s.ballot[b].accepted[n].has(slot)));

  /** To help a node that lags, a leader also proposes the slots that it had executed before it took over. */
  const proposalIn = (s: State, b: number, slot: number) => {
    const { start, proposals } = s.ballot[b];
    return slot <= start ? s.log[slot - 1] : proposals[slot - start - 1];
  };
  const chosenIn = (s: State, slot: number) => Ballot.filter((b) => isAccepted(s, b, slot)).map((b) => proposalIn(s, b, slot));
  const isChosen = (s: State, slot: number, value: number) =>
    Ballot.some((b) => isAccepted(s, b, slot) && proposalIn(s, b, slot) === value);

  /** A node's votes in the slots after `after`. It has none to report for the slots of its snapshot. */
  const reportVotes = (s: State, n: N, after: number) =>
    s.node[n].votes.slice(after).map((vote, i) => (after + i < s.node[n].snapshot ? { ballot: 0, value: 0 } : vote));

  const isNewer = (s: State, { n, b }: { n: N; b: number }) => b > s.node[n].promised;
  const isProposed = (s: State, { b, slot }: Proposal) => slot <= lastSlot(s, b);
  const keepsPromise = (s: State, { n, b }: Proposal) => b >= s.node[n].promised;

  const protocol = spec({
    name: "multi-paxos-on-disk",

    state,

    symmetric: [Node],

    init: {
      node: { promised: 0, votes: [], snapshot: 0, saved: 0, leading: 0, executed: [] },
      ballot: { preparedAfter: 0, promisers: [], reports: [], quorum: [], start: 0, proposals: [], accepted: [], chosen: 0 },
      log: [],
    },

    boundConditions: ["room"],

    actions: {
      // Phase 1.

      /** A node's own promise reaches its disk, and it asks for the others. It may have executed more in the meantime. */
      prepare: {
        params: { n: Node, b: Ballot, after: Length },
        by: "n",
        guard: {
          newer: isNewer,
          unused: (s, { b }) => s.ballot[b].promisers.size === 0,
          executed: (s, { n, after }) => after >= s.node[n].snapshot && after <= s.node[n].executed.length,
        },
        effect: (s, { n, b, after }) => {
          s.node[n].promised = b;
          s.node[n].leading = b;
          s.ballot[b].preparedAfter = after;
          s.ballot[b].promisers.add(n);
          s.ballot[b].reports[n] = reportVotes(s, n, after);
        },
      },

      promise: {
        params: { n: Node, b: Ballot },
        by: "n",
        guard: {
          prepared: (s, { b }) => s.ballot[b].promisers.size > 0,
          newer: isNewer,
          hasVotes: (s, { n, b }) => s.ballot[b].preparedAfter >= s.node[n].snapshot,
        },
        effect: (s, { n, b }) => {
          s.node[n].promised = b;
          s.ballot[b].promisers.add(n);
          s.ballot[b].reports[n] = reportVotes(s, n, s.ballot[b].preparedAfter);
        },
      },

      becomeLeader: {
        params: { n: Node, quorum: subsets(Node) },
        by: "n",
        guard: {
          candidate: (s, { n }) => s.node[n].leading > 0 && !isLeader(s, { n }),
          majority: (_, { quorum }) => isMajority(quorum.length),
          promised: (s, { n, quorum }) => quorum.every((other) => ownBallot(s, n).promisers.has(other)),
        },
        effect: (s, { n, quorum }) => {
          const { leading, executed } = s.node[n];
          s.ballot[leading].quorum = quorum;
          s.ballot[leading].start = executed.length;
          s.ballot[leading].chosen = executed.length;
        },
      },

      // Phase 2.

      propose: {
        params: { n: Node, value: Value },
        by: "n",
        guard: {
          leader: isLeader,
          room: (s, { n }) => lastSlot(s, s.node[n].leading) < slots,
          /** If the quorum reported votes in the slot, the latest one decides. */
          safe: (s, { n, value }) => {
            const { quorum, reports, preparedAfter } = ownBallot(s, n);
            const offset = lastSlot(s, s.node[n].leading) - preparedAfter;
            const votes = quorum.flatMap((other) => reports[other][offset] ?? []).filter((vote) => vote.ballot > 0);
            return latestVotes(votes, (vote) => vote.ballot).every((vote) => vote.value === value);
          },
        },
        effect: (s, { n, value }) => {
          s.ballot[s.node[n].leading].proposals.push(value);
        },
      },

      accept: {
        params: { n: Node, b: Ballot, slot: Slot },
        by: "n",
        guard: { proposed: isProposed, keepsPromise },
        effect: (s, { n, b, slot }) => {
          const { votes } = s.node[n];
          const missing = Length.values.slice(votes.length, slot);
          votes.push(...missing.map(() => ({ ballot: 0, value: 0 })));
          votes[slot - 1] = { ballot: b, value: proposalIn(s, b, slot) };
          s.node[n].promised = b;
          s.ballot[b].accepted[n].add(slot);
        },
      },

      /** A node acknowledges a proposal for a slot that it has compacted, and writes nothing. */
      acceptCompacted: {
        when: snapshots,
        params: { n: Node, b: Ballot, slot: Slot },
        by: "n",
        guard: {
          proposed: isProposed,
          keepsPromise,
          compacted: (s, { n, b, slot }) =>
            slot <= s.node[n].snapshot || s.node[n].executed[slot - 1] === proposalIn(s, b, slot),
        },
        effect: (s, { n, b, slot }) => s.ballot[b].accepted[n].add(slot),
      },

      choose: {
        params: { n: Node },
        by: "n",
        guard: {
          leader: isLeader,
          proposed: (s, { n }) => ownBallot(s, n).chosen < lastSlot(s, s.node[n].leading),
          accepted: (s, { n }) => isAccepted(s, s.node[n].leading, ownBallot(s, n).chosen + 1),
        },
        effect: (s, { n }) => {
          s.ballot[s.node[n].leading].chosen++;
        },
      },

      // The replicas.

      execute: {
        params: { n: Node, b: Ballot },
        by: "n",
        guard: { chosen: (s, { n, b }) => s.node[n].executed.length < s.ballot[b].chosen },
        effect: (s, { n, b }) => {
          const { executed } = s.node[n];
          const value = proposalIn(s, b, executed.length + 1);
          executed.push(value);
          if (executed.length > s.log.length) s.log.push(value);
        },
      },

      installSnapshot: {
        when: snapshots,
        params: { n: Node, upTo: Slot },
        by: "n",
        guard: {
          executedElsewhere: (s, { upTo }) => upTo <= s.log.length,
          ahead: (s, { n, upTo }) => upTo > s.node[n].executed.length,
        },
        effect: (s, { n, upTo }) => {
          const { executed } = s.node[n];
          executed.push(...s.log.slice(executed.length, upTo));
        },
      },

      saveSnapshot: {
        when: snapshots,
        params: { n: Node, upTo: Slot },
        by: "n",
        guard: { executed: (s, { n, upTo }) => upTo >= s.node[n].saved && upTo <= s.node[n].executed.length },
        effect: (s, { n, upTo }) => {
          s.node[n].snapshot = upTo;
          s.node[n].saved = upTo;
        },
      },

      saveProgress: {
        when: restarts,
        params: { n: Node, upTo: Length },
        by: "n",
        guard: { executed: (s, { n, upTo }) => upTo >= s.node[n].saved && upTo <= s.node[n].executed.length },
        effect: (s, { n, upTo }) => {
          s.node[n].saved = upTo;
        },
      },

      restart: {
        when: restarts,
        role: "fault",
        environment: true,
        params: { n: Node },
        effect: (s, { n }) => {
          s.node[n].leading = 0;
          s.node[n].executed.splice(s.node[n].saved);
        },
      },
    },

    invariants: {
      /** At most one value is chosen in each slot. */
      logAgreement: (s) => Slot.every((slot) => new Set(chosenIn(s, slot)).size <= 1),

      /** Whatever a node executes, or has executed before a restart, is chosen. */
      executedIsChosen: (s) =>
        [s.log, ...Node.values.map((n) => s.node[n].executed)].every((log) =>
          log.every((value, i) => isChosen(s, i + 1, value)),
        ),

      /** A node saves only what it has executed, and can always restart from its snapshot. */
      savedIsExecuted: when(refines, (s) =>
        Node.every((n) => s.node[n].snapshot <= s.node[n].saved && s.node[n].saved <= s.node[n].executed.length),
      ),
    },

    witnesses: {
      everyoneExecutes: (s) => Node.every((n) => s.node[n].executed.length === slots),

      /** A node has skipped a slot in which it never voted. */
      caughtUp: when(snapshots, (s) => Node.some((n) => s.node[n].snapshot > s.node[n].votes.length)),
    },

    refines: {
      replicatedLog: refinesLog(refines, Node, { entries: slots, commands: values }, (s) => ({
        log: s.log,
        applied: (n) => s.node[n].executed,
      })),
    },

    // A resent or duplicated message makes correct code take these steps again.
    repeatable: {
      prepare: (s, { n, b, after }) => s.node[n].leading === b && s.ballot[b].preparedAfter === after,
      promise: (s, { n, b }) => s.node[n].promised === b && s.ballot[b].promisers.has(n),
    },
  });

  /** Whether the leader's quorum has reported a vote in its next slot. */
  const hasReportedVote = (s: State, n: N) => {
    const { quorum, reports, preparedAfter } = ownBallot(s, n);
    const offset = lastSlot(s, s.node[n].leading) - preparedAfter;
    return quorum.some((other) => (reports[other][offset]?.ballot ?? 0) > 0);
  };
  return serveRequests(requests, protocol, {
    commands: values,
    guards: {
      // A leader repeats a reported vote without knowing where its value came from.
      propose: {
        submitted: (s, { n, value }) => hasReportedVote(s, n) || isSubmitted(s, value),
        notProposed: (s, { n, value }) => hasReportedVote(s, n) || Ballot.every((b) => !s.ballot[b].proposals.includes(value)),
      },
    },
    isCommitted: (s, command) => Node.some((n) => s.node[n].executed.includes(command)),
  });
};

multiPaxosOnDisk.followDefaults = { ballots: 200, slots: 1_000, values: 1_000, restarts: true, snapshots: true };
// The invariants follow from the guards, and are too slow to evaluate after every step of a long run.
multiPaxosOnDisk.followOptions = { invariants: "end" } as const;
