/**
 * Paxos Commit with crashes: all RMs still decide if any F of the 2F+1 acceptors fail, once one leader is left to finish.
 *
 * The protocol is the one in paxos-commit.ts. Its safety can be checked without crashes, since no process there has to take a
 * step. Here, every live acceptor and RM eventually acts, so a crash matters. With F = 0, the single acceptor is the TM of
 * two-phase commit, and its crash blocks the RMs.
 *
 * Leaders may crash at any point, except the leader of the last ballot, which nobody can interrupt either. It stands for the
 * single working leader that Paxos needs for progress. Real leaders can interrupt each other forever.
 *
 * Source:     Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, sections 4 and 5.
 * Simplified: A crashed acceptor stays down, since one that restarts with its disk intact is merely slow.
 */
import { outagesOf } from "../../faults.ts";
import { boolean, eventually, type Id, instance, mapOf, record, refinement, spec, when } from "../../language/index.ts";
import { initOf, variantOf, withFields } from "../../variant.ts";
import { given } from "../given.ts";
import { twoPhaseCommit } from "../two-phase-commit/two-phase-commit.ts";
import { type PlainPaxosCommit, plainPaxosCommit } from "./paxos-commit.ts";

export interface PaxosCommit extends PlainPaxosCommit {
  /** How many acceptors may crash. */
  readonly faults?: number;
  /** Checks that every RM eventually decides. */
  readonly live?: boolean;
  /** Every RM eventually votes. Otherwise an RM may stay silent forever. */
  readonly allVote?: boolean;
}

/**
 * Two-phase commit whose TM still records a vote that arrives after its decision. An acceptor does that, because it is never
 * told the decision.
 */
export const twoPhaseCommitWithLateVotes = (constants: { resourceManagers: number }): ReturnType<typeof twoPhaseCommit> => {
  const textbook = twoPhaseCommit(constants);
  const { tmReceivePrepared } = textbook.actions;
  const guard = { ...tmReceivePrepared.guard, undecided: () => true };
  return { ...textbook, actions: { ...textbook.actions, tmReceivePrepared: { ...tmReceivePrepared, guard } } };
};

export const paxosCommit = (constants: PaxosCommit) => {
  const { resourceManagers, faults = 0, live = false, allVote = false } = constants;
  const plain = plainPaxosCommit(constants);
  const { phase1b, phase2b } = plain.actions;
  const RM = plain.state.rm.keys;
  const Acceptor = plain.state.acceptor.keys;
  const { up, fewerDownThan, crash } = outagesOf("acceptor", "acc", Acceptor);
  const [only] = Acceptor.values;
  const isLastBallot = ({ bal }: { readonly bal: number }) => bal === constants.ballots - 1;

  const withCrashes = spec({
    name: "paxos-commit",

    state: { ...plain.state, acceptor: mapOf(Acceptor, record({ up: boolean, ...plain.state.acceptor.values.fields })) },

    symmetric: [RM, Acceptor],

    init: { ...initOf(plain), acceptor: withFields(initOf(plain).acceptor, { up: true }) },

    actions: {
      ...plain.actions,

      // An acceptor answers only while it is up.

      phase1b: { ...phase1b, guard: { up, ...phase1b.guard } },

      phase2b: { ...phase2b, guard: { up, ...phase2b.guard } },

      // The environment.

      acceptorCrashes: { ...crash, when: faults > 0, guard: { up, tolerated: fewerDownThan(faults) } },
    },

    // An RM need not vote, and a leader need not act unless its ballot is the last, since they may have crashed. All other
    // steps are eventually taken.
    fairness: {
      rmReceiveCommit: { weak: ["rm"] },
      rmReceiveAbort: { weak: ["rm"] },
      phase2b: { weak: ["acc", "m"] },
      decideCommit: "weak",
      decideAbort: "weak",
      ...given(allVote, () => ({ rmPrepare: { weak: ["rm"] } as const })),
      ...given(constants.ballots > 1, () => ({
        phase1a: { weak: ["bal", "rm"], where: isLastBallot } as const,
        phase1b: { weak: ["acc", "m"] } as const,
        phase2a: { weak: ["bal", "rm"], where: isLastBallot } as const,
      })),
    },

    liveness: {
      /** Every RM decides if the last ballot's leader stays up. F acceptors and other leaders may crash, and RMs not vote. */
      decides: when(
        live,
        eventually((s) => RM.every((rm) => s.rm[rm].state === "committed" || s.rm[rm].state === "aborted")),
      ),
    },

    refines: {
      /** With F = 0, the single acceptor and the leader together act as the TM of two-phase commit, which records late votes. */
      twoPhaseCommit: when(
        Acceptor.size === 1 && !live,
        refinement(instance(twoPhaseCommitWithLateVotes, { resourceManagers }), (s) => {
          const isPrepared = (rm: Id<"rm">) => s.acceptor[only].instance[rm].val === "prepared";
          const commits = s.messages.where({ type: "Commit" });
          const aborts = s.messages.where({ type: "Abort" });
          const votes = s.messages.where({ type: "phase2a", bal: 0, val: "prepared" });
          return {
            rm: (rm) => s.rm[rm],
            tm: {
              state: commits.length > 0 ? "committed" : aborts.length > 0 ? "aborted" : "init",
              prepared: RM.filter(isPrepared),
            },
            messages: [...commits, ...aborts, ...votes.map(({ ins }) => ({ type: "Prepared", rm: ins }) as const)],
          };
        }),
      ),
    },

    // Real code resends its votes, promises and proposals.
    repeatable: {
      rmPrepare: (s, { rm }) => s.rm[rm].state === "prepared",
      rmChooseToAbort: (s, { rm }) => s.messages.has({ type: "phase2a", ins: rm, bal: 0, val: "aborted" }),
      phase1b: (s, { acc, m }) => s.messages.where({ type: "phase1b", ins: m.ins, mbal: m.bal, acc }).length > 0,
      phase2a: (s, { bal, rm, val }) => s.messages.has({ type: "phase2a", ins: rm, bal, val }),
    },

    /** No RM is left waiting for the decision. */
    finished: (s) => RM.every((rm) => s.rm[rm].state !== "prepared"),
  });

  return variantOf(plain, withCrashes);
};

paxosCommit.followDefaults = { ballots: 200, maxMessages: 5_000 };
// The invariants follow from the guards, and are too slow to evaluate after every step of a long run.
paxosCommit.followOptions = { invariants: "end" } as const;
