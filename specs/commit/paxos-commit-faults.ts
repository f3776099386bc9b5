/**
 * Paxos Commit with acceptors that crash: any F of 2F+1 may, and all RMs still come to a decision.
 *
 * The protocol is that of paxos-commit.ts. Its safety needs no crashes to be checked, since nobody there has to take a step. Here
 * all who are up do their part at last, so a crash matters. With F = 0 the one acceptor is the TM of two-phase commit, and its
 * crash blocks the RMs.
 *
 * Source:     Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, sections 4 and 5.
 * Simplified: An acceptor that crashes stays down: one that comes back with its disk is only slow.
 */
import { outagesOf } from "../faults.ts";
import { boolean, eventually, type Id, instance, mapOf, record, refinement, spec, when } from "../language/index.ts";
import { initOf, variantOf, withFields } from "../variant.ts";
import { given } from "./given.ts";
import { type PlainPaxosCommit, plainPaxosCommit } from "./paxos-commit.ts";
import { twoPhaseCommit } from "./two-phase-commit.ts";

export interface PaxosCommit extends PlainPaxosCommit {
  /** How many acceptors may crash. */
  readonly faults?: number;
  /** Whether it is checked that everybody comes to a decision. */
  readonly live?: boolean;
  /** Whether every RM votes at last. Otherwise it may be silent for ever. */
  readonly allVote?: boolean;
}

export const paxosCommit = (constants: PaxosCommit) => {
  const { resourceManagers, faults = 0, live = false, allVote = false } = constants;
  const plain = plainPaxosCommit(constants);
  const { phase1b, phase2b } = plain.actions;
  const RM = plain.state.rm.keys;
  const Acceptor = plain.state.acceptor.keys;
  const { up, fewerDownThan, crash } = outagesOf("acceptor", "acc", Acceptor);
  const [only] = Acceptor.values;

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

    // An RM need not vote: it may have crashed. All others do their part at last, and somebody leads.
    fairness: {
      rmReceiveCommit: { weak: ["rm"] },
      rmReceiveAbort: { weak: ["rm"] },
      phase2b: { weak: ["acc", "m"] },
      decideCommit: "weak",
      decideAbort: "weak",
      ...given(allVote, () => ({ rmPrepare: { weak: ["rm"] } as const })),
      ...given(constants.ballots > 1, () => ({
        phase1a: { weak: ["bal", "rm"] } as const,
        phase1b: { weak: ["acc", "m"] } as const,
        phase2a: { weak: ["bal", "rm"] } as const,
      })),
    },

    liveness: {
      /** Whichever F acceptors crash, and whichever RMs are silent: everybody comes to a decision. */
      decides: when(
        live,
        eventually((s) => RM.every((rm) => s.rm[rm].state === "committed" || s.rm[rm].state === "aborted")),
      ),
    },

    refines: {
      /** With F = 0 the one acceptor and the leader are the TM of two-phase commit. */
      twoPhaseCommit: when(
        Acceptor.size === 1 && !live,
        refinement(instance(twoPhaseCommit, { resourceManagers }), (s) => {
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
  });

  return variantOf(plain, withCrashes);
};
