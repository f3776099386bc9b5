// Small instances of Multi-Paxos, and mutants that its properties catch.
import { ids, instancesOf, majorities, mutant } from "../../language/index.ts";
import { multiPaxos } from "./multi-paxos.ts";
import type { multiPaxosNodes } from "./multi-paxos-nodes.ts";

export { multiPaxos };

const instance = instancesOf(import.meta.url);

/** A single leader that is never replaced. */
export const steady = instance(
  multiPaxos,
  { acceptors: 3, replicas: 2, commands: 2, slots: 2, ballots: 1 },
  { name: "steady", outOfReach: ["gapFilled"], expect: { states: 2_089, generated: 17_774, depth: 16 } },
);
/** With one slot, the protocol reduces to single-decree Paxos. */
export const oneSlot = instance(
  multiPaxos,
  { acceptors: 3, replicas: 1, commands: 2, slots: 1, ballots: 2 },
  { name: "one-slot", outOfReach: ["gapFilled"], expect: { states: 6_353, generated: 39_183, depth: 18 } },
);
/** A second leader may take over at any time. */
export const twoLeaders = instance(
  multiPaxos,
  { acceptors: 3, replicas: 1, commands: 2, slots: 2, ballots: 2 },
  { name: "two-leaders", symmetry: true, expect: { states: 40_817, generated: 363_360, depth: 27 } },
);
export const twoReplicas = instance(
  multiPaxos,
  { acceptors: 3, replicas: 2, commands: 2, slots: 2, ballots: 2 },
  { name: "two-replicas", default: false, symmetry: true, expect: { states: 71_334, generated: 708_887, depth: 28 } },
);

/** The smallest instance in which a second leader finds a gap. */
export const oneAcceptor = instance(
  multiPaxos,
  { acceptors: 1, replicas: 1, commands: 2, slots: 2, ballots: 2, strict: true },
  { name: "one-acceptor", expect: { states: 325, generated: 1_566, depth: 15 } },
);
/** With three acceptors, one can vote in a ballot for which it has made no promise. */
export const oneSlotStrict = instance(
  multiPaxos,
  { acceptors: 3, replicas: 1, commands: 1, slots: 1, ballots: 2, strict: true },
  { name: "one-slot-strict", outOfReach: ["gapFilled"], expect: { states: 2_737, generated: 16_710, depth: 18 } },
);

/** A command replaces one acceptor with the other, which then decides the next slot. */
export const replacement = instance(
  multiPaxos,
  { acceptors: 2, replicas: 1, commands: 3, slots: 2, ballots: 2, replacedAfter: 1 },
  { name: "replacement", outOfReach: ["gapFilled"], expect: { states: 27_185, generated: 195_944, depth: 21 } },
);
/** Like `replacement`, but with a single leader. */
export const replacementStrict = instance(
  multiPaxos,
  { acceptors: 2, replicas: 1, commands: 2, slots: 2, ballots: 1, replacedAfter: 1, strict: true },
  { name: "replacement-strict", outOfReach: ["gapFilled"], expect: { states: 89, generated: 453, depth: 12 } },
);
/** A leader may propose in two slots at a time. */
export const replacementAhead = instance(
  multiPaxos,
  { acceptors: 2, replicas: 1, commands: 3, slots: 3, ballots: 2, replacedAfter: 2 },
  { name: "replacement-ahead", default: false, expect: { states: 519_089, generated: 4_653_654, depth: 28 } },
);

const [a1, a2, a3] = ids("acceptor", 3).values;

/**
 * The leader of a third ballot can be told of two different votes. To stay small, the first acceptor takes no part in the second
 * ballot, and the third acceptor in the others.
 */
export const threeBallots = instance(
  multiPaxos,
  { acceptors: 3, replicas: 1, commands: 2, slots: 1, ballots: 3 },
  {
    name: "three-ballots",
    allow: {
      quorums: (_before, _after, { name, args }) =>
        (name !== "phase1b" && name !== "phase2b") || args.acc !== (args.m.bal === 1 ? a1 : a3),
    },
    outOfReach: ["gapFilled"],
    expect: { states: 2_149, generated: 18_496, depth: 20 },
  },
);

// Instances that refine the replicated log, and check progress.

/** A second leader takes over, and the third acceptor may stop at any time. */
export const refined = instance(
  multiPaxos,
  { acceptors: 3, replicas: 1, commands: 2, slots: 1, ballots: 2, refines: true, live: true },
  { name: "refined", outOfReach: ["gapFilled"], expect: { states: 6_353, generated: 39_183, depth: 18 } },
);
/** With an even number of acceptors, half of them is not a majority. */
export const twoAcceptors = instance(
  multiPaxos,
  { acceptors: 2, replicas: 2, commands: 2, slots: 2, ballots: 2, refines: true, live: true },
  { name: "two-acceptors", expect: { states: 3_465, generated: 25_255, depth: 22 } },
);

/**
 * A third leader can be told of one command in two slots. To stay small, each ballot has two acceptors and ends when the next
 * starts, and the first two ballots get at most one vote each by then. The acceptors of the third may also answer late messages,
 * because a scenario that forbids a fair step shows nothing about progress.
 */
export const repeatedCommand = instance(
  multiPaxos,
  { acceptors: 3, replicas: 1, commands: 2, slots: 2, ballots: 3, refines: true, live: true },
  {
    name: "repeated-command",
    allow: {
      turns: ({ messages }, _after, { name, args }) => {
        const started = messages.where({ type: "1a" }).length;
        if (name === "phase1a") return args.bal === started;
        if (name === "phase2a") return args.bal === started - 1 && (args.bal !== 1 || args.slot === 1);
        if (name !== "phase1b" && name !== "phase2b") return started === 3;
        if (started === 3) return args.acc !== a3;
        return args.m.bal === started - 1 && args.acc !== (args.m.bal === 1 ? a1 : a3);
      },
      earlyVotes: ({ messages }, _after, { name, args }) =>
        name !== "phase2b" ||
        messages.has({ type: "1a", bal: 2 }) ||
        (args.m.bal === 0 ? args.acc === a1 && args.m.slot === 2 : args.acc === a2 && args.m.slot === 1),
    },
    outOfReach: ["steady"],
    expect: { states: 24_507, generated: 298_318, depth: 26 },
  },
);

const [replacing] = ids("command", 3).values;
const Quorum = majorities(steady.spec.state.acceptor.keys);

export const ownCommand = mutant(oneSlot, "a new leader proposes its own command where the acceptors report another", {
  actions: {
    phase2a: {
      guard: {
        safe: (s, { bal, cmd }) =>
          cmd !== null && Quorum.some((quorum) => quorum.every((acc) => s.messages.where({ type: "1b", bal, acc }).length > 0)),
      },
    },
  },
  breaks: "logAgreement",
  after: 12,
});

export const noPhase1 = mutant(oneSlot, "a new leader skips phase 1, too", {
  actions: { phase2a: { guard: { safe: (_, { cmd }) => cmd !== null } } },
  breaks: "logAgreement",
  after: 6,
});

const [, , added] = steady.spec.state.acceptor.keys.values;

export const newAcceptors = mutant(oneSlot, "a new leader asks a new set of acceptors, of which the old leader knows nothing", {
  actions: {
    phase2a: {
      guard: {
        safe: (s, { bal, cmd }) =>
          cmd !== null && s.messages.where({ type: "1b", bal, acc: added }).some((m) => m.mbal < 0 || m.cmd === cmd),
      },
    },
  },
  breaks: "logAgreement",
  after: 10,
});

export const proposesAhead = mutant(replacement, "a leader proposes in a slot before it knows who decides about it", {
  actions: { phase2a: { guard: { membersKnown: () => true } } },
  breaks: "logAgreement",
  after: 12,
  also: ["membersFollowLog"],
});

export const neverReplaced = mutant(replacement, "the acceptors are never replaced", {
  actions: {
    phase2a: {
      guard: {
        once: (s, { bal, cmd }) =>
          cmd !== replacing && (cmd === null || s.messages.where({ type: "2a", bal, cmd }).length === 0),
      },
    },
  },
  breaks: "replaced",
});

export const overtakes = mutant(steady, "a replica executes what is chosen, whatever comes before", {
  actions: {
    execute: {
      guard: {
        chosen: (s, { r, cmd }) =>
          !s.replica[r].log.includes(cmd) &&
          Quorum.some((quorum) => quorum.every((acc) => s.messages.where({ type: "2b", acc, cmd }).length > 0)),
      },
    },
  },
  breaks: "prefixAgreement",
  after: 11,
  also: ["executedIsChosen"],
});

export const startsOver = mutant(steady, "a replica that catches up forgets what it had executed", {
  actions: {
    catchUp: {
      effect: (s, { r, from }) => {
        s.replica[r].log = s.replica[from].log.slice(s.replica[r].log.length);
      },
    },
  },
  breaks: "executedStays",
  after: 13,
  also: ["prefixAgreement", "executedIsChosen"],
});

export const neverExecutes = mutant(steady, "no replica executes anything", {
  actions: { execute: { when: false }, catchUp: { when: false } },
  breaks: "everyoneExecutes",
});

export const oneCommand = mutant(twoLeaders, "a leader proposes one command, and asks for promises again", {
  actions: {
    phase2a: { guard: { next: (s, { bal, slot }) => slot === bal + 1 && s.messages.where({ type: "2a", bal }).length === 0 } },
  },
  breaks: "steady",
  also: ["gapFilled"],
});

export const oneByOne = mutant(twoLeaders, "a leader proposes a command when the one before is chosen", {
  actions: {
    phase2a: {
      guard: {
        next: (s, { bal, slot }) =>
          s.messages.where({ type: "2a", bal }).length === slot - 1 &&
          (slot === 1 || s.messages.where({ type: "2b", bal, slot: slot - 1 }).length > 1),
      },
    },
  },
  breaks: "gapFilled",
});

export const executesProposal = mutant(oneSlotStrict, "a replica executes a command as soon as it is proposed", {
  actions: { execute: { guard: { chosen: (s, { cmd }) => s.messages.where({ type: "2a", cmd }).length > 0 } } },
  breaks: "executedIsChosen",
  after: 5,
});

export const voteIsNoPromise = mutant(oneSlotStrict, "an acceptor that has voted still votes in a lower ballot", {
  actions: {
    phase2b: {
      effect: (s, { acc, m }) => {
        s.acceptor[acc].vote[m.slot].bal = m.bal;
        s.acceptor[acc].vote[m.slot].cmd = m.cmd;
        s.messages.add({ type: "2b", bal: m.bal, acc, slot: m.slot, cmd: m.cmd });
      },
    },
  },
  breaks: "votesAreKept",
  after: 10,
});

export const keepsAcceptors = mutant(replacementStrict, "a leader counts the votes of acceptors that have been replaced", {
  actions: { phase2a: { effect: (s, { bal, slot, cmd }) => s.messages.add({ type: "2a", bal, slot, cmd, members: "first" }) } },
  breaks: "membersFollowLog",
  after: 6,
});

export const anyVoteDecides = mutant(threeBallots, "a new leader proposes any reported command, not that of the latest vote", {
  actions: {
    phase2a: {
      guard: {
        safe: (s, args) => {
          const { safe } = threeBallots.spec.actions.phase2a.guard as Record<string, (...given: unknown[]) => boolean>;
          const { bal, slot, cmd } = args;
          const reports = s.messages.where({ type: "1b", bal, slot });
          const hasQuorum = [null, ...reports.map((m) => m.cmd)].some((other) => safe(s, { ...args, cmd: other }));
          return safe(s, args) || (hasQuorum && reports.some((m) => m.mbal >= 0 && m.cmd === cmd));
        },
      },
    },
  },
  breaks: "logAgreement",
  after: 17,
});

export const replacesChosen = mutant(refined, "a new leader replaces a chosen command with its own", {
  actions: { phase2a: { guard: { safe: (_, { cmd }) => cmd !== null } } },
  breaks: "replicatedLog",
  after: 6,
  also: ["logAgreement"],
});

export const halfChooses = mutant(twoAcceptors, "the votes of half of the acceptors choose a command", {
  actions: {
    execute: {
      guard: {
        chosen: (s, { r, cmd }) => {
          const votes = s.messages.where({ type: "2b", slot: s.replica[r].log.length + 1, cmd });
          return votes.some(
            ({ bal }) => votes.filter((m) => m.bal === bal).length * 2 >= twoAcceptors.spec.state.acceptor.keys.size,
          );
        },
      },
    },
  },
  breaks: "executedIsChosen",
  after: 6,
  also: ["replicatedLog"],
});

export const waitsForAll = mutant(refined, "a replica waits for the votes of all acceptors", {
  actions: {
    execute: {
      guard: {
        chosen: (s, { cmd }) => [0, 1].some((bal) => s.messages.where({ type: "2b", bal, cmd }).length === 3),
      },
    },
  },
  breaks: "lastLeaderFillsLog",
  after: 6,
});

export const neverRepeats = mutant(repeatedCommand, "a leader refuses to propose a reported command in a second slot", {
  actions: {
    phase2a: { guard: { once: (s, { bal, cmd }) => cmd === null || s.messages.where({ type: "2a", bal, cmd }).length === 0 } },
  },
  breaks: "lastLeaderFillsLog",
  after: 18,
});

// The variant that ports follow.

const withNodes: typeof multiPaxosNodes = multiPaxos;

export const nodesOneBallot = instance(
  withNodes,
  { nodes: 2, commands: 2, slots: 2, ballots: 1 },
  { name: "nodes-one-ballot", outOfReach: ["votedAbovePromise"], expect: { states: 210, generated: 2_923, depth: 15 } },
);
export const threeNodes = instance(
  withNodes,
  { nodes: 3, commands: 2, slots: 1, ballots: 2 },
  { name: "three-nodes", symmetry: true, expect: { states: 6_408, generated: 123_929, depth: 19 } },
);
/** Both nodes must promise every ballot that proposes, so neither votes above its promise. */
export const twoNodes = instance(
  withNodes,
  { nodes: 2, commands: 2, slots: 2, ballots: 2, refines: true },
  {
    name: "two-nodes",
    symmetry: true,
    outOfReach: ["votedAbovePromise"],
    expect: { states: 7_782, generated: 130_773, depth: 23 },
  },
);

const [n1, n2, n3] = ids("node", 3).values;

/**
 * The leader of the second ballot can be told of votes in both the first and the third. To stay small, the first ballot has
 * already proposed, the second is promised by the same two nodes, the third by another pair, and nothing is learned.
 */
export const nodesThreeBallots = instance(
  withNodes,
  { nodes: 3, commands: 2, slots: 1, ballots: 3 },
  {
    name: "nodes-three-ballots",
    init: {
      node: (n) => ({ promised: n === n3 ? -1 : 0, votes: [], applied: 0 }),
      promises: [{ bal: 0, promisers: [n1, n2] }],
      proposals: [[{ bal: 0, cmd: 0, voters: [] }]],
      learned: [],
    },
    allow: {
      quorums: (_before, _after, { name, args }) => name !== "promise" || args.n !== (args.bal === 2 ? n1 : n3),
      noLearning: (_before, _after, { name }) => name !== "learn",
    },
    outOfReach: ["everyoneExecutes"],
    expect: { states: 2_172, generated: 42_819, depth: 16 },
  },
);

export const proposesFreely = mutant(threeNodes, "a leader proposes any command once it has its promises", {
  actions: { propose: { guard: { safe: () => true } } },
  breaks: "logAgreement",
  after: 10,
});

export const learnsFromHalf = mutant(nodesOneBallot, "a learner is content with the votes of half of the nodes", {
  actions: {
    learn: {
      guard: { chosen: (s, { slot, cmd }) => (s.proposals[slot - 1] ?? []).some((p) => p.cmd === cmd && p.voters.length > 0) },
    },
  },
  breaks: "learnedIsChosen",
  after: 5,
});

export const proposesInOrder = mutant(nodesOneBallot, "a leader proposes only in the order of the slots", {
  actions: {
    propose: {
      guard: {
        nothingProposed: (s, { bal, slot }) =>
          s.proposals.filter((inSlot) => inSlot.some((p) => p.bal === bal)).length === slot - 1,
      },
    },
  },
  breaks: "outOfOrder",
});

export const alwaysPromises = mutant(threeNodes, "every vote raises the promise", {
  actions: { acceptWithoutPromise: { when: false } },
  breaks: "votedAbovePromise",
});

export const givesUpEarly = mutant(nodesThreeBallots, "a leader never proposes after a higher ballot has", {
  actions: { propose: { guard: { nothingProposed: (s, { bal }) => s.proposals[0].every((other) => other.bal < bal) } } },
  breaks: "followsHigherVote",
});
