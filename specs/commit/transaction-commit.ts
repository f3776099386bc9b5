/**
 * Transaction Commit: the problem that every commit protocol solves, stated without an algorithm.
 *
 * A transaction has done its work at several resource managers (RMs). Each RM prepares to commit, and all RMs that decide reach
 * the same decision. An RM can commit once every RM has prepared, and can abort as long as none has committed.
 *
 * Source:     Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, section 2, and TCommit.tla of
 *            tlaplus/Examples. The two cases of its Decide action are separate actions here.
 * Simplified: An RM sees the current state of all others, which no message could provide. The protocols that refine this spec
 *            have to do without that.
 * Verified:   34 states with 3 RMs, matching TLC (tlaplus/Examples, manifest.json).
 */
import { type Id, ids, implies, mapOf, oneOf, type Read, record, spec } from "../language/index.ts";

export const transactionCommit = (constants: { resourceManagers: number }) => {
  const RM = ids("rm", constants.resourceManagers);

  const state = {
    rm: mapOf(RM, record({ state: oneOf("working", "prepared", "committed", "aborted") })),
  };

  const decided = (s: Read<typeof state>, rm: Id<"rm">) => s.rm[rm].state === "committed" || s.rm[rm].state === "aborted";

  return spec({
    name: "transaction-commit",

    state,

    symmetric: [RM],

    init: { rm: { state: "working" } },

    actions: {
      /** An RM finishes its work and becomes ready to either commit or abort. */
      prepare: {
        params: { rm: RM },
        by: "rm",
        guard: (s, { rm }) => s.rm[rm].state === "working",
        effect: (s, { rm }) => {
          s.rm[rm].state = "prepared";
        },
      },

      commit: {
        params: { rm: RM },
        by: "rm",
        guard: {
          prepared: (s, { rm }) => s.rm[rm].state === "prepared",
          canCommit: (s) => RM.every((other) => s.rm[other].state === "prepared" || s.rm[other].state === "committed"),
        },
        effect: (s, { rm }) => {
          s.rm[rm].state = "committed";
        },
      },

      abort: {
        params: { rm: RM },
        by: "rm",
        guard: {
          undecided: (s, { rm }) => s.rm[rm].state === "working" || s.rm[rm].state === "prepared",
          notCommitted: (s) => RM.every((other) => s.rm[other].state !== "committed"),
        },
        effect: (s, { rm }) => {
          s.rm[rm].state = "aborted";
        },
      },
    },

    invariants: {
      /** No two RMs reach conflicting decisions (TCConsistent). */
      consistent: (s) => !(RM.some((rm) => s.rm[rm].state === "aborted") && RM.some((rm) => s.rm[rm].state === "committed")),

      /** Commit is unanimous: if any RM has committed, none is still working. */
      commitIsUnanimous: implies(
        (s) => RM.some((rm) => s.rm[rm].state === "committed"),
        (s) => RM.every((rm) => s.rm[rm].state !== "working"),
      ),
    },

    steps: {
      /** An RM never changes its decision. */
      stable: (before, after) => RM.every((rm) => !decided(before, rm) || after.rm[rm].state === before.rm[rm].state),
    },

    witnesses: {
      everyoneCommits: (s) => RM.every((rm) => s.rm[rm].state === "committed"),
      everyoneAborts: (s) => RM.every((rm) => s.rm[rm].state === "aborted"),
    },

    terminal: (s) => RM.every((rm) => decided(s, rm)),

    repeatable: {
      prepare: (s, { rm }) => s.rm[rm].state === "prepared",
      commit: (s, { rm }) => s.rm[rm].state === "committed",
      abort: (s, { rm }) => s.rm[rm].state === "aborted",
    },

    /** An RM that is still working may never have heard of the transaction. */
    finished: (s) => RM.every((rm) => s.rm[rm].state !== "prepared"),
  });
};
