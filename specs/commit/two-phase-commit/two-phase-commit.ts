/**
 * Two-Phase Commit: a transaction manager (TM) makes resource managers (RMs) either all commit or all abort.
 *
 * In phase one, each RM either prepares and tells the TM, or aborts unilaterally. In phase two, the TM decides. It can commit
 * once all RMs have prepared, and can abort at any time before it commits. The RMs follow its decision.
 *
 * Source:     Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, section 3. The actions and messages
 *            follow TwoPhase.tla of tlaplus/Examples.
 * Simplified: As in TwoPhase.tla, the TM sends no Prepare message, and an RM does not announce its abort. An RM may prepare and
 *            the TM may abort spontaneously, so neither message would add any behavior. Messages are never lost, but may never
 *            be received, which is equivalent for safety. There are no crashes, so this spec says nothing about what must be on
 *            disk, or how long a prepared RM may have to wait.
 * Verified:   288 states with 3 RMs (TLC, manifest.json of tlaplus/Examples; Stateright, examples/2pc.rs), 8,832 with 5
 *             (Stateright), 50,816 with 6 (the last comment of TwoPhase.tla).
 */
import { ids, implies, instance, mapOf, oneOf, record, refinement, sentMessages, setOf, spec } from "../../language/index.ts";
import { transactionCommit } from "../transaction-commit.ts";

export const twoPhaseCommit = (constants: { resourceManagers: number }) => {
  const RM = ids("rm", constants.resourceManagers);

  /** Prepared goes from an RM to the TM; Commit and Abort go from the TM to every RM. */
  const messages = sentMessages({
    Prepared: { rm: RM },
    Commit: {},
    Abort: {},
  });

  return spec({
    name: "two-phase-commit",

    state: {
      rm: mapOf(RM, record({ state: oneOf("working", "prepared", "committed", "aborted") })),
      tm: record({
        state: oneOf("init", "committed", "aborted"),
        /** The RMs from which the TM has received Prepared. */
        prepared: setOf(RM),
      }),
      messages,
    },

    symmetric: [RM],

    init: {
      rm: { state: "working" },
      tm: { state: "init", prepared: [] },
      messages: [],
    },

    actions: {
      // Phase one: each RM prepares or aborts.

      /** An RM tells the TM that it can commit. From then on, it may not decide unilaterally. */
      rmPrepare: {
        params: { rm: RM },
        by: "rm",
        guard: (s, { rm }) => s.rm[rm].state === "working",
        effect: (s, { rm }) => {
          s.rm[rm].state = "prepared";
          s.messages.add({ type: "Prepared", rm });
        },
      },

      rmChooseToAbort: {
        params: { rm: RM },
        by: "rm",
        guard: (s, { rm }) => s.rm[rm].state === "working",
        effect: (s, { rm }) => {
          s.rm[rm].state = "aborted";
        },
      },

      tmReceivePrepared: {
        params: { rm: RM },
        guard: {
          undecided: (s) => s.tm.state === "init",
          received: (s, { rm }) => s.messages.has({ type: "Prepared", rm }),
        },
        effect: (s, { rm }) => {
          s.tm.prepared.add(rm);
        },
      },

      // Phase two: the TM decides, and the RMs follow its decision.

      tmCommit: {
        guard: {
          undecided: (s) => s.tm.state === "init",
          everyonePrepared: (s) => RM.every((rm) => s.tm.prepared.has(rm)),
        },
        effect: (s) => {
          s.tm.state = "committed";
          s.messages.add({ type: "Commit" });
        },
      },

      /** The TM may abort spontaneously, for example after a timeout. */
      tmAbort: {
        guard: (s) => s.tm.state === "init",
        effect: (s) => {
          s.tm.state = "aborted";
          s.messages.add({ type: "Abort" });
        },
      },

      rmReceiveCommit: {
        params: { rm: RM },
        by: "rm",
        guard: (s) => s.messages.has({ type: "Commit" }),
        effect: (s, { rm }) => {
          s.rm[rm].state = "committed";
        },
      },

      rmReceiveAbort: {
        params: { rm: RM },
        by: "rm",
        guard: (s) => s.messages.has({ type: "Abort" }),
        effect: (s, { rm }) => {
          s.rm[rm].state = "aborted";
        },
      },
    },

    invariants: {
      /** Atomicity: no RM aborts if another commits. */
      consistent: (s) => !(RM.some((rm) => s.rm[rm].state === "aborted") && RM.some((rm) => s.rm[rm].state === "committed")),

      /** The TM commits only after every RM has prepared. */
      commitNeedsAll: implies(
        (s) => s.tm.state === "committed",
        (s) => RM.every((rm) => s.tm.prepared.has(rm)),
      ),
    },

    steps: {
      /** The TM never changes its decision. */
      decisionIsFinal: (before, after) => before.tm.state === "init" || after.tm.state === before.tm.state,
    },

    witnesses: {
      /** Every RM commits. */
      everyoneCommits: (s) => RM.every((rm) => s.rm[rm].state === "committed"),
      everyoneAborts: (s) => RM.every((rm) => s.rm[rm].state === "aborted"),
    },

    refines: {
      /** With the TM and the messages hidden, the RMs behave as Transaction Commit allows. */
      transactionCommit: refinement(instance(transactionCommit, constants), (s) => ({ rm: (rm) => s.rm[rm] })),
    },

    // Real code resends its votes and decisions, and receives them twice.
    repeatable: {
      rmPrepare: (s, { rm }) => s.rm[rm].state === "prepared",
      rmChooseToAbort: (s, { rm }) => s.rm[rm].state === "aborted",
      tmReceivePrepared: (s, { rm }) => s.tm.prepared.has(rm),
      tmCommit: (s) => s.tm.state === "committed",
      tmAbort: (s) => s.tm.state === "aborted",
    },

    /** No RM is left waiting for the decision. */
    finished: (s) => RM.every((rm) => s.rm[rm].state !== "prepared"),
  });
};
