/**
 * The variant of paxos.ts that a port follows, which the constant `learners` selects. It adds learners, and two freedoms that
 * the paper leaves to an acceptor: it may answer any prepare request, and may vote without raising its promise. It may then
 * vote below an earlier vote of its own, which `voting` forbids, so this variant does not refine that spec.
 *
 * Source:     Lamport, "Paxos Made Simple", 2001, section 2.
 * Simplified: A learner sees every vote that was sent, and never forgets what it has learned.
 */
import type { Domain, Id, Read, Write } from "../../language/index.ts";
import { ids, mapOf, optional, record, setOf, spec, typed } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { type Paxos, plainPaxos } from "./paxos.ts";

export interface PaxosWithLearners extends Paxos {
  readonly learners: number;
}

const MAJORITIES = "Quorums other than majorities of fixed acceptors are not supported.";

export const paxosWithLearners = (constants: PaxosWithLearners) => {
  const plain = plainPaxos(constants);
  const { phase1b, phase2a, phase2b } = plain.actions;
  const Acceptor = plain.state.acceptor.keys;
  const { bal: Ballot, val: Value } = phase2a.params as { bal: Domain<number>; val: Domain<Id<"value">> };
  const Learner = ids("learner", constants.learners);

  const state = { ...plain.state, learner: mapOf(Learner, record({ learned: optional(Value) })) };
  type State = Read<typeof state>;
  type Proposal = { readonly bal: number; readonly val: Id<"value"> };
  type Vote = { readonly acc: Id<"acceptor">; readonly m: Proposal };

  const isMajority = (count: number) => 2 * count > constants.acceptors;
  const isChosen = (s: State, { bal, val }: Proposal) =>
    isMajority(Acceptor.count((acc) => s.messages.has({ type: "2b", bal, acc, val })));
  const chosen = (s: State) => s.messages.where({ type: "2a" }).flatMap((m) => (isChosen(s, m) ? [m.val] : []));

  /**
   * Whether the promises of some majority report no vote, or their highest vote is for the value. An acceptor may have answered
   * twice with different votes, and the leader may have received either answer.
   */
  const fitsPromises = (s: State, { bal, val }: Proposal) => {
    const promises = s.messages.where({ type: "1b", bal });
    const isHighestOfMajority = (mbal: number) =>
      isMajority(Acceptor.count((acc) => promises.some((m) => m.acc === acc && m.mbal <= mbal)));
    return promises.some(({ mbal, mval }) => (mval === null || mval === val) && isHighestOfMajority(mbal));
  };

  /** Says which part of `valueSafe` a proposal breaks. It is one condition, so that a mutant can replace the whole rule. */
  const explainUnsafe = (s: State, { bal, val }: Proposal) => {
    const promises = s.messages.where({ type: "1b", bal });
    const promisers = Acceptor.filter((acc) => promises.some((m) => m.acc === acc));
    if (promisers.length === 0)
      return `No acceptor has promised ballot ${bal}. Skipping phase 1 is not supported, even in the first ballot.`;
    if (!isMajority(promisers.length)) {
      const names = promisers.map(Acceptor.nameOf).join(" and ");
      return `Only ${names} promised ballot ${bal}. A duplicate, or a promise of another ballot, does not count.\n${MAJORITIES}`;
    }
    const { acc, mbal, mval } = promises.reduce((highest, m) => (m.mbal > highest.mbal ? m : highest));
    const highest = `${Acceptor.nameOf(acc)} reported ${Value.nameOf(mval!)} from ballot ${mbal}`;
    return promises.some((m) => m.mval === val)
      ? `The vote for ${Value.nameOf(val)} is not the highest that was reported: ${highest}.`
      : `The proposer may not choose its own value: ${highest}.`;
  };

  const recordVote = (s: Write<typeof state>, { acc, m: { bal, val } }: Vote) => {
    s.messages.add({ type: "2b", bal, acc, val });
    if (bal < s.acceptor[acc].maxVBal) return;
    s.acceptor[acc].maxVBal = bal;
    s.acceptor[acc].maxVal = val;
  };

  const withLearners = spec({
    name: "paxos",

    state,

    symmetric: [...(plain.symmetric ?? []), Learner],

    init: { ...initOf(plain), learner: { learned: null } },

    actions: {
      ...plain.actions,

      phase1b: {
        ...phase1b,
        // After a vote in the ballot, its leader has proposed and needs no more reports. Such an answer is repeatable.
        guard: (s, { acc, m }) => m.bal > s.acceptor[acc].maxBal || m.bal !== s.acceptor[acc].maxVBal,
        effect: (s, { acc, m }) => {
          const { maxBal, maxVBal, maxVal } = s.acceptor[acc];
          s.acceptor[acc].maxBal = Math.max(maxBal, m.bal);
          s.messages.add({ type: "1b", bal: m.bal, acc, mbal: maxVBal, mval: maxVal });
        },
      },

      phase2a: {
        ...phase2a,
        guard: {
          nothingProposed: (s, { bal }) => s.messages.where({ type: "2a", bal }).length === 0,
          valueSafe: (s, proposal) => fitsPromises(s, proposal),
        },
      },

      phase2b: {
        ...phase2b,
        effect: (s, { acc, m }) => {
          recordVote(s, { acc, m });
          s.acceptor[acc].maxBal = m.bal;
        },
      },

      /** With `learners`: an acceptor votes and leaves its promise as it is. It remembers only its highest vote. */
      phase2bWithoutPromise: { ...phase2b, effect: recordVote },

      /** With `learners`: a learner has counted the votes of a majority in one ballot. */
      learn: {
        params: { l: Learner, bal: Ballot, val: Value },
        by: "l",
        guard: { chosen: isChosen },
        effect: (s, { l, val }) => {
          s.learner[l].learned = val;
        },
      },

      /** With `learners`: a learner is told the value by one that has learned it. */
      learnFrom: {
        params: { l: Learner, from: Learner, val: Value },
        by: "l",
        guard: { known: (s, { from, val }) => s.learner[from].learned === val },
        effect: (s, { l, val }) => {
          s.learner[l].learned = val;
        },
      },
    },

    derived: { chosen: typed(setOf(Value), chosen) },

    invariants: {
      /** At most one value is chosen. */
      agreement: (s) => new Set(chosen(s)).size <= 1,

      /** A learner learns only a value that has been chosen. */
      learnedIsChosen: (s) => Learner.values.every((l) => [null, ...chosen(s)].includes(s.learner[l].learned)),
    },

    fairness: { ...plain.fairness },

    witnesses: {
      /** Every learner has learned a value. */
      learned: (s) => Learner.every((l) => s.learner[l].learned !== null),

      /** An acceptor has voted in a higher ballot than it has promised. */
      votedAbovePromise: (s) => Acceptor.some((acc) => s.acceptor[acc].maxVBal > s.acceptor[acc].maxBal),

      /** An acceptor has promised a ballot, voted in it, and then answered the prepare request of a lower one. */
      answeredLate: (s) =>
        s.messages
          .where({ type: "1b" })
          .some(({ acc, bal, mbal }) => mbal > bal && s.messages.has({ type: "1b", bal: mbal, acc, mbal: -1, mval: null })),
    },

    repeatable: { phase1b: (s, { acc, m }) => s.acceptor[acc].maxVBal === m.bal },

    reasons: {
      phase2a: {
        nothingProposed: "This ballot already has another value. The fast ballots of Fast Paxos are not supported.",
        valueSafe: explainUnsafe,
      },
      learn: { chosen: `No majority has voted for this value in this one ballot.\n${MAJORITIES}` },
    },
  });

  const { voting: _, ...refines } = plain.refines ?? {};
  return variantOf({ ...plain, refines }, withLearners);
};

export function paxos(constants: PaxosWithLearners): ReturnType<typeof paxosWithLearners>;
export function paxos(constants: Paxos): ReturnType<typeof plainPaxos>;
export function paxos(constants: Paxos | PaxosWithLearners) {
  return "learners" in constants ? paxosWithLearners(constants) : plainPaxos(constants);
}

paxos.followDefaults = {
  learners: 1,
  values: 1_000,
  ballots: Number.MAX_SAFE_INTEGER,
  maxMessages: 1_000_000_000,
  crashes: true,
};
paxos.followOptions = { invariants: "end" } as const;
