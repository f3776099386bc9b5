// Small instances of the spec in which long runs of Multi-Paxos are followed, and mutants that its properties catch.
import { type Id, type InstanceOptions, ids, instancesOf, mutant } from "../../language/index.ts";
import { multiPaxosOnDisk } from "./multi-paxos-on-disk.ts";

export { multiPaxosOnDisk };

const instance = instancesOf(import.meta.url);

/** A state in which no leader can act is not a bug, because a real cluster would start another ballot. */
const bounds = () => ({ deadlockAllowed: "the ballots have run out" });

export const twoNodes = instance(
  multiPaxosOnDisk,
  { nodes: 2, ballots: 2, slots: 1, values: 2, restarts: true },
  { name: "two-nodes", symmetry: true, bounds, expect: { states: 2_259, generated: 16_382, depth: 20 } },
);
/** A single leader, and a node that catches up from a snapshot. */
export const steady = instance(
  multiPaxosOnDisk,
  { nodes: 3, ballots: 1, slots: 1, values: 1, restarts: true, snapshots: true },
  { name: "steady", symmetry: true, bounds, expect: { states: 2_016, generated: 31_449, depth: 17 } },
);
/** A second leader may take over at any time, and nodes acknowledge slots that they have compacted. */
export const snapshots = instance(
  multiPaxosOnDisk,
  { nodes: 3, ballots: 2, slots: 1, values: 2, snapshots: true },
  {
    name: "snapshots",
    default: false,
    symmetry: true,
    bounds,
    expect: { states: 1_290_161, generated: 12_704_791, depth: 25 },
  },
);
export const restarts = instance(
  multiPaxosOnDisk,
  { nodes: 3, ballots: 2, slots: 1, values: 2, restarts: true },
  { name: "restarts", default: false, symmetry: true, bounds, expect: { states: 785_160, generated: 9_221_919, depth: 26 } },
);
/** With two nodes, both vote for everything that is chosen, so neither skips a slot. */
export const twoSlots = instance(
  multiPaxosOnDisk,
  { nodes: 2, ballots: 2, slots: 2, values: 2, restarts: true, snapshots: true },
  {
    name: "two-slots",
    default: false,
    symmetry: true,
    bounds,
    outOfReach: ["caughtUp"],
    expect: { states: 1_214_245, generated: 19_016_236, depth: 31 },
  },
);

// Instances that refine the replicated log. Those with three nodes start from a prepared state, to stay small.

export const refined = instance(
  multiPaxosOnDisk,
  { nodes: 2, ballots: 2, slots: 1, values: 2, restarts: true, refines: true },
  { name: "refined", symmetry: true, bounds, expect: { states: 2_259, generated: 16_382, depth: 20 } },
);

/** Clients submit two commands. */
export const requests = instance(
  multiPaxosOnDisk,
  { nodes: 2, ballots: 2, slots: 2, values: 2, refines: true, requests: true },
  { name: "requests", symmetry: true, bounds, expect: { states: 29_577, generated: 167_228, depth: 31 } },
);

const [n1, n2, n3] = ids("node", 3).values;

/** A ballot whose first phase has ended. */
interface PastBallot {
  readonly leader: Id<"node">;
  readonly quorum: readonly Id<"node">[];
  readonly proposals: readonly number[];
}

/** Builds the state after the given ballots, before any node has voted. */
const stateAfter = (...past: readonly PastBallot[]) => ({
  node: (n: Id<"node">) => ({
    promised: past.findLastIndex(({ quorum }) => quorum.includes(n)) + 1,
    votes: [],
    snapshot: 0,
    saved: 0,
    leading: past.findLastIndex(({ leader }) => leader === n) + 1,
    executed: [],
  }),
  ballot: (b: number) => {
    const { quorum = [], proposals = [] } = past[b - 1] ?? {};
    return { preparedAfter: 0, promisers: quorum, reports: [], quorum, start: 0, proposals, accepted: [], chosen: 0 };
  },
  log: [],
});

/** Two ballots have proposed different values, so the leader of the third can be told of conflicting votes. */
export const threeBallots = instance(
  multiPaxosOnDisk,
  { nodes: 3, ballots: 3, slots: 1, values: 2, refines: true },
  {
    name: "three-ballots",
    init: stateAfter({ leader: n1, quorum: [n1, n2], proposals: [0] }, { leader: n2, quorum: [n1, n2], proposals: [1] }),
    allow: {
      candidate: (_before, _after, { name, args }) => name !== "prepare" || args.n === n1,
      noLatePromises: (_before, _after, { name, args }) => name !== "promise" || args.b === 3,
    },
    bounds,
    expect: { states: 13_128, generated: 69_336, depth: 18 },
  },
);

const thirdTakesOver: NonNullable<InstanceOptions<ReturnType<typeof multiPaxosOnDisk>>["allow"]> = {
  candidate: (_before, _after, { name, args }) => name !== "prepare" || args.n === n3,
  quorums: (_before, _after, { args }) => !("b" in args) || args.n !== (args.b === 1 ? n3 : n1),
};

/** The first two nodes vote on two slots in any order. The third takes over with the second, and may find a gap. */
export const gaps = instance(
  multiPaxosOnDisk,
  { nodes: 3, ballots: 2, slots: 2, values: 2, refines: true },
  {
    name: "gaps",
    init: stateAfter({ leader: n1, quorum: [n1, n2], proposals: [1, 0] }),
    allow: thirdTakesOver,
    bounds,
    expect: { states: 2_909, generated: 31_276, depth: 24 },
  },
);

/** The third node takes over with the second, while both may catch up from snapshots. */
export const compaction = instance(
  multiPaxosOnDisk,
  { nodes: 3, ballots: 2, slots: 1, values: 2, snapshots: true, refines: true },
  {
    name: "compaction",
    allow: thirdTakesOver,
    bounds,
    init: stateAfter({ leader: n1, quorum: [n1, n2], proposals: [1] }),
    expect: { states: 895, generated: 9_876, depth: 17 },
  },
);

/** A single node is its own quorum. */
export const alone = instance(
  multiPaxosOnDisk,
  { nodes: 1, ballots: 2, slots: 2, values: 1, restarts: true, snapshots: true, refines: true },
  { name: "alone", bounds, outOfReach: ["caughtUp"], expect: { states: 4_041, generated: 29_233, depth: 22 } },
);

const always = () => true;

export const ignoresVotes = mutant(twoNodes, "a new leader ignores the reported votes", {
  actions: { propose: { guard: { safe: always } } },
  breaks: "logAgreement",
  after: 12,
});
export const breaksPromise = mutant(twoNodes, "an acceptor votes in spite of a later promise", {
  actions: { accept: { guard: { keepsPromise: always } } },
  breaks: "logAgreement",
  after: 12,
});
export const forgetsVotes = mutant(twoNodes, "a node forgets its votes in a restart", {
  actions: {
    restart: {
      effect: (s, { n }) => {
        s.node[n].votes = [];
      },
    },
  },
  breaks: "logAgreement",
  after: 14,
});
export const choosesAlone = mutant(steady, "a leader does not wait for a majority of votes", {
  actions: { choose: { guard: { accepted: always } } },
  breaks: "executedIsChosen",
  after: 6,
});
export const neverExecutes = mutant(twoNodes, "no node executes anything", {
  actions: { execute: { when: false } },
  breaks: "everyoneExecutes",
});
export const neverSaves = mutant(steady, "no node saves a snapshot", {
  actions: { saveSnapshot: { when: false } },
  breaks: "caughtUp",
});

export const earliestDecides = mutant(threeBallots, "the earliest reported vote decides", {
  actions: {
    propose: {
      guard: {
        safe: (s, { n, value }) => {
          const { quorum, reports } = s.ballot[s.node[n].leading];
          const [earliest] = quorum.flatMap((other) => [...reports[other]]).toSorted((one, other) => one.ballot - other.ballot);
          return earliest === undefined || earliest.value === value;
        },
      },
    },
  },
  breaks: "replicatedLog",
  after: 13,
  also: ["logAgreement"],
});

export const votesWithoutPromising = mutant(threeBallots, "a vote does not raise the promise", {
  actions: {
    accept: {
      effect: (s, args) => {
        const { promised } = s.node[args.n];
        threeBallots.spec.actions.accept.effect(s, args);
        s.node[args.n].promised = promised;
      },
    },
  },
  breaks: "replicatedLog",
  after: 13,
  also: ["logAgreement"],
});

export const acknowledgesWithoutVote = mutant(compaction, "a node acknowledges any proposal without storing its vote", {
  actions: { acceptCompacted: { guard: { compacted: always } } },
  breaks: "replicatedLog",
  after: 12,
  also: ["logAgreement"],
});

export const savesAhead = mutant(refined, "a node saves progress that it has not made", {
  actions: { saveProgress: { guard: { executed: always } } },
  breaks: "savedIsExecuted",
  after: 1,
});

export const inventsCommand = mutant(requests, "a leader proposes a command that nobody submitted", {
  actions: { propose: { guard: { submitted: always } } },
  breaks: "replicatedLog",
  after: 8,
});

export const proposesTwice = mutant(requests, "a leader proposes a command in a second slot", {
  actions: { propose: { guard: { notProposed: always } } },
  breaks: "replicatedLog",
  after: 14,
});

export const halfChooses = mutant(twoNodes, "the votes of half of the nodes choose a value", {
  actions: {
    choose: {
      guard: {
        accepted: (s, { n }) => {
          const { accepted, chosen } = s.ballot[s.node[n].leading];
          const Node = twoNodes.spec.state.node.keys;
          return Node.count((voter) => accepted[voter].has(chosen + 1)) * 2 >= Node.size;
        },
      },
    },
  },
  breaks: "executedIsChosen",
  after: 7,
});

export const promisesWithoutVotes = mutant(compaction, "a node promises although it has discarded its votes", {
  actions: { promise: { guard: { hasVotes: always } } },
  breaks: "logAgreement",
  after: 11,
  also: ["replicatedLog"],
});
