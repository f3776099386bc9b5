// Small instances of Paxos with and without crashes, and mutants that its properties catch.
import { ids, instancesOf, majorities, mutant, type Proof, type Read, range, restarts } from "../../language/index.ts";
import { paxos, type paxosWithLearners } from "./paxos-learners.ts";

export { paxos };

const instance = instancesOf(import.meta.url);

/** Why Paxos is safe for any number of acceptors, values and ballots. `validity` and `votesAreKept` serve as lemmas too. */
const proof: Proof<ReturnType<typeof paxos>> = {
  lemmas: ({ state }, { ballots, values }) => {
    const Acceptor = state.acceptor.keys;
    const Ballot = range(0, ballots - 1);
    const Value = ids("value", values);
    const Quorum = majorities(Acceptor);
    type State = Read<typeof state>;
    const isVote = (s: State, acc: (typeof Acceptor.values)[number], bal: number, val: (typeof Value.values)[number] | null) =>
      val === null ? bal === -1 : s.messages.has({ type: "2b", acc, bal, val });
    const promises = (s: State) => s.messages.where({ type: "1b" });
    const proposals = (s: State) => s.messages.where({ type: "2a" });
    return {
      oneProposal: (s) => proposals(s).every((a) => proposals(s).every((b) => a.bal !== b.bal || a.val === b.val)),
      latestVoteWasCast: (s) =>
        Acceptor.every((acc) => {
          const { maxBal, maxVBal, maxVal } = s.acceptor[acc];
          return maxVBal <= maxBal && isVote(s, acc, maxVBal, maxVal);
        }),
      promiseIsRemembered: (s) => promises(s).every((m) => m.mbal < m.bal && m.bal <= s.acceptor[m.acc].maxBal),
      reportedVoteWasCast: (s) => promises(s).every((m) => isVote(s, m.acc, m.mbal, m.mval)),
      noVoteIsHidden: (s) =>
        promises(s).every((m) =>
          s.messages.where({ type: "2b", acc: m.acc }).every(({ bal }) => bal <= m.mbal || bal >= m.bal),
        ),
      // No other value can be chosen in a ballot below a proposal.
      proposalIsSafe: (s) =>
        proposals(s).every((m) =>
          Ballot.every((bal) =>
            Value.every(
              (val) =>
                bal >= m.bal ||
                val === m.val ||
                Quorum.every((quorum) => quorum.some((acc) => s.acceptor[acc].maxBal > bal && !isVote(s, acc, bal, val))),
            ),
          ),
        ),
    };
  },
};

/** The counts match TLC's for MCPaxos.cfg (tlaplus/Examples, Paxos/manifest.json). */
export const oneAcceptor = instance(
  paxos,
  { acceptors: 1, values: 1, ballots: 2 },
  { outOfReach: ["minorityOverruled"], expect: { states: 25, generated: 82, depth: 9 } },
);

// `generated` differs from TLC's count (23,563 with two ballots). TLC takes Phase2a once for each quorum that has promised and
// each member that reports the value. Here, neither is a parameter of the action.

/** States and depth match TLC's for MCPaxosTiny.cfg (tlaplus/Examples, PaxosHowToWinATuringAward/manifest.json). */
export const twoBallots = instance(
  paxos,
  { acceptors: 3, values: 2, ballots: 2 },
  { proof, expect: { states: 3_921, generated: 22_995, depth: 17 } },
);
/** The state count matches that of a TLC run on the same module. */
export const threeBallots = instance(
  paxos,
  { acceptors: 3, values: 2, ballots: 3 },
  { expect: { states: 185_369, generated: 1_316_584, depth: 25 } },
);
/** A long run for benchmarks. No other tool has confirmed these counts. */
export const fourBallots = instance(
  paxos,
  { acceptors: 3, values: 2, ballots: 4 },
  { default: false, expect: { states: 8_220_065, generated: 67_903_141, depth: 33 } },
);

/** Restarts add no states, because all of an acceptor's state is on disk. */
export const crashes = instance(
  paxos,
  { acceptors: 3, values: 2, ballots: 2, crashes: true },
  { expect: { states: 3_921, generated: 34_758, depth: 17 } },
);

/** Checks liveness under fairness. */
export const live = instance(
  paxos,
  { acceptors: 3, values: 2, ballots: 2, live: true },
  { name: "3-2-2-live", expect: { states: 3_921, generated: 22_995, depth: 17 } },
);

export const slowAnswers = mutant(live, "promises need not arrive", {
  fairness: { phase2a: "weak", phase2b: "weak" },
  breaks: "lastDecides",
  after: 1,
});
export const slowProposal = mutant(live, "who has a quorum's promises need not propose", {
  fairness: { phase1b: "weak", phase2b: "weak" },
  breaks: "lastDecides",
  after: 4,
});
export const slowVotes = mutant(live, "votes need not be cast", {
  fairness: { phase1b: "weak", phase2a: "weak" },
  breaks: "lastDecides",
  after: 5,
});

const { acceptor } = crashes.spec.state;
const [first] = acceptor.keys.values;
const Quorum = majorities(acceptor.keys);

/** Only one acceptor crashes. That exposes the same bugs as three would, with far fewer states. */
export const oneCrashes = instance(
  paxos,
  { acceptors: 3, values: 2, ballots: 2, crashes: true },
  {
    name: "3-2-2-one-crashes",
    allow: { onlyFirstCrashes: (_before, _after, { name, args }) => name !== "restart" || args.process === first },
    expect: { states: 3_921, generated: 34_758, depth: 17 },
  },
);

export const forgetsPromise = mutant(oneCrashes, "promise forgotten on restart", {
  actions: { restart: restarts(oneCrashes.spec.state.acceptor, { maxBal: -1 }) },
  breaks: "agreement",
  after: 13,
  also: ["votesAreKept", "promisesAreKept", "voting"],
});

export const forgetsVote = mutant(oneCrashes, "vote forgotten on restart", {
  actions: { restart: restarts(oneCrashes.spec.state.acceptor, { maxVBal: -1, maxVal: null }) },
  breaks: "votesAreKept",
  after: 6,
  also: ["agreement", "voting"],
});

export const breaksItsWord = mutant(twoBallots, "a vote in a lesser ballot than was promised", {
  actions: { phase2b: { guard: () => true } },
  breaks: "promisesAreKept",
  after: 7,
  also: ["agreement", "votesAreKept", "voting"],
});

export const lowersPromise = mutant(twoBallots, "an acceptor lowers its promise for a late request", {
  actions: { phase1b: { guard: (s, { acc, m }) => s.messages.where({ type: "1b", bal: m.bal, acc }).length === 0 } },
  breaks: "promisesAreKept",
  after: 7,
  also: ["agreement", "votesAreKept", "voting"],
});

export const hidesVote = mutant(twoBallots, "a promise that does not report the vote", {
  actions: {
    phase1b: {
      effect: (s, { acc, m }) => {
        s.acceptor[acc].maxBal = m.bal;
        s.messages.add({ type: "1b", bal: m.bal, acc, mbal: -1, mval: null });
      },
    },
  },
  breaks: "voting",
  after: 10,
  also: ["agreement"],
});

export const ownValue = mutant(twoBallots, "own value proposed over a reported one", {
  actions: {
    phase2a: {
      guard: {
        valueSafe: (s, { bal }) =>
          Quorum.some((quorum) => quorum.every((acc) => s.messages.where({ type: "1b", bal, acc }).length > 0)),
      },
    },
  },
  breaks: "agreement",
  after: 12,
  also: ["voting"],
});

export const anyReported = mutant(threeBallots, "any reported value proposed, not the latest", {
  actions: {
    phase2a: {
      guard: {
        valueSafe: (s, { bal, val }) =>
          Quorum.some((quorum) => {
            const promises = quorum.flatMap((acc) => s.messages.where({ type: "1b", bal, acc }));
            const votes = promises.filter((m) => m.mval !== null);
            return promises.length === quorum.length && (votes.length === 0 || votes.some((m) => m.mval === val));
          }),
      },
    },
  },
  breaks: "agreement",
  after: 17,
  also: ["voting"],
});

/** One promise is enough to propose, while choosing still takes a majority, so the two quorums may not intersect. */
export const quorumsThatDoNotMeet = mutant(twoBallots, "quorums that do not meet", {
  actions: {
    phase2a: {
      guard: {
        valueSafe: (s, { bal, val }) => s.messages.where({ type: "1b", bal }).some((m) => m.mval === null || m.mval === val),
      },
    },
  },
  breaks: "agreement",
  after: 10,
  also: ["voting"],
});

/** Models a leader that restarts without having persisted its proposal. */
export const ballotReused = mutant(twoBallots, "ballot reused", {
  actions: { phase2a: { guard: { nothingProposed: () => true } } },
  breaks: "agreement",
  after: 9,
  also: ["voting"],
});

export const neverProposed = mutant(twoBallots, "a vote for what was never proposed", {
  actions: {
    phase2b: {
      effect: (s, { acc, m }) => {
        const val = acceptor.values.fields.maxVal.values.find((other) => other !== null && other !== m.val) ?? m.val;
        s.acceptor[acc].maxBal = m.bal;
        s.acceptor[acc].maxVBal = m.bal;
        s.acceptor[acc].maxVal = val;
        s.messages.add({ type: "2b", bal: m.bal, acc, val });
      },
    },
  },
  breaks: "validity",
  after: 5,
  also: ["agreement", "voting"],
});

export const asksAll = mutant(twoBallots, "a leader that waits for the promises of all", {
  actions: {
    phase2a: {
      guard: {
        valueSafe: (s, { bal, val }) =>
          acceptor.keys.every((acc) =>
            s.messages.where({ type: "1b", bal, acc }).some((m) => m.mval === null || m.mval === val),
          ),
      },
    },
  },
  breaks: "minorityOverruled",
});

export const patientLeaders = mutant(twoBallots, "a ballot is begun only when the one before has chosen", {
  actions: { phase1a: { guard: (s, { bal }) => bal === 0 || s.messages.where({ type: "2b", bal: bal - 1 }).length > 1 } },
  breaks: "duel",
  also: ["minorityOverruled"],
});

export const neverVotes = mutant(twoBallots, "nobody votes", {
  actions: { phase2b: { when: false } },
  breaks: "chosen",
  also: ["minorityOverruled"],
});

export const strict = instance(
  paxos,
  { acceptors: 3, values: 2, ballots: 2, strict: true },
  { expect: { states: 3_921, generated: 22_995, depth: 17 } },
);

export const givesUp = mutant(strict, "a leader gives up when a promise reports a vote", {
  actions: {
    phase2a: {
      guard: {
        valueSafe: (s, { bal }) =>
          Quorum.some((quorum) => quorum.every((acc) => s.messages.has({ type: "1b", bal, acc, mbal: -1, mval: null }))),
      },
    },
  },
  breaks: "chosenAgain",
});

export const withFiveAcceptors = instance(
  paxos,
  { acceptors: 5, values: 2, ballots: 3 },
  { default: false, engine: "symbolic", expect: { states: 407_216_225, generated: 4_003_651_636 } },
);

/** A value is chosen although one acceptor stops answering, at any time. */
export const oneStops = instance(
  paxos,
  { acceptors: 3, values: 2, ballots: 2, live: true, mayStop: 1 },
  { name: "one-stops", expect: { states: 3_921, generated: 22_995, depth: 17 } },
);
/** Without a majority, nothing need be chosen. */
export const twoStop = instance(
  paxos,
  { acceptors: 3, values: 2, ballots: 2, live: true, mayStop: 2 },
  { name: "two-stop", expect: { verdict: "violated", breaks: "lastDecides", states: 3_921, generated: 22_995, depth: 17 } },
);

export const waitsForStopped = mutant(oneStops, "a leader also waits for the promise of an acceptor that has stopped", {
  actions: {
    phase2a: {
      guard: {
        nothingProposed: (s, { bal }) =>
          s.messages.where({ type: "2a", bal }).length === 0 && s.messages.where({ type: "1b", bal, acc: first }).length > 0,
      },
    },
  },
  breaks: "lastDecides",
  after: 3,
});

/** With an even number of acceptors, half of them are not a majority. */
export const fourAcceptors = instance(
  paxos,
  { acceptors: 4, values: 2, ballots: 2 },
  { symmetry: true, expect: { states: 834, generated: 5_628, depth: 21 } },
);

/** Half of the acceptors still overlap every majority of voters, so agreement holds. But `voting` asks for a majority. */
export const asksHalf = mutant(fourAcceptors, "a leader takes the promises of half of the acceptors for a majority", {
  actions: {
    phase2a: {
      guard: {
        valueSafe: (s, { bal, val }) => {
          const promises = s.messages.where({ type: "1b", bal }).filter((m) => m.mval === null || m.mval === val);
          return 2 * promises.length >= fourAcceptors.spec.state.acceptor.keys.size;
        },
      },
    },
  },
  breaks: "voting",
  after: 5,
});

// The variant that ports follow.

const withLearners: typeof paxosWithLearners = paxos;

export const learners = instance(
  withLearners,
  { acceptors: 3, values: 2, ballots: 2, learners: 2, crashes: true },
  { name: "learners", symmetry: true, expect: { states: 8_031, generated: 158_348, depth: 22 } },
);
/** Both acceptors must promise every ballot that proposes, so two of the witnesses cannot be reached. */
export const learnersEven = instance(
  withLearners,
  { acceptors: 2, values: 2, ballots: 2, learners: 1 },
  {
    name: "learners-even",
    outOfReach: ["minorityOverruled", "votedAbovePromise"],
    expect: { states: 353, generated: 3_207, depth: 16 },
  },
);

const third = acceptor.keys.values[2];

/**
 * The leader of the second ballot can be told of votes in both the first and the third. To stay small, one pair of acceptors
 * promises and votes in the first two ballots, another in the third, and nothing is learned.
 */
export const learnersThreeBallots = instance(
  withLearners,
  { acceptors: 3, values: 2, ballots: 3, learners: 1 },
  {
    name: "learners-three-ballots",
    allow: {
      quorums: (_before, _after, { args }) => !("acc" in args) || args.acc !== (args.m.bal === 2 ? first : third),
      noLearning: (_before, _after, { name }) => name !== "learn",
    },
    outOfReach: ["learned", "votedAbovePromise"],
    expect: { states: 5_001, generated: 88_348, depth: 23 },
  },
);

export const proposesFreely = mutant(learnersEven, "a leader proposes any value once it has its promises", {
  actions: {
    phase2a: {
      guard: { valueSafe: (s, { bal }) => new Set(s.messages.where({ type: "1b", bal }).map(({ acc }) => acc)).size > 1 },
    },
  },
  breaks: "agreement",
  after: 12,
});

export const mixesBallots = mutant(learners, "a learner counts the votes of different ballots together", {
  actions: {
    learn: {
      guard: { chosen: (s, { val }) => new Set(s.messages.where({ type: "2b", val }).map(({ acc }) => acc)).size > 1 },
    },
  },
  breaks: "learnedIsChosen",
  after: 11,
});

export const learnsFromHalf = mutant(learnersEven, "a learner is content with the votes of half of the acceptors", {
  actions: { learn: { guard: { chosen: (s, { bal, val }) => s.messages.where({ type: "2b", bal, val }).length > 0 } } },
  breaks: "learnedIsChosen",
  after: 6,
});

export const overwritesVote = mutant(learners, "a vote that does not raise the promise replaces a higher vote", {
  actions: {
    phase2bWithoutPromise: {
      effect: (s, { acc, m }) => {
        s.acceptor[acc].maxVBal = m.bal;
        s.acceptor[acc].maxVal = m.val;
        s.messages.add({ type: "2b", bal: m.bal, acc, val: m.val });
      },
    },
  },
  breaks: "votesAreKept",
  after: 10,
});

export const neverLearns = mutant(learnersEven, "no learner counts votes", {
  actions: { learn: { when: false } },
  breaks: "learned",
});

export const alwaysPromises = mutant(learners, "every vote raises the promise", {
  actions: { phase2bWithoutPromise: { when: false } },
  breaks: "votedAbovePromise",
});

export const ignoresLatePrepare = mutant(learnersEven, "an acceptor ignores a prepare request below its promise", {
  actions: { phase1b: { guard: (s, { acc, m }) => m.bal > s.acceptor[acc].maxBal } },
  breaks: "answeredLate",
});
