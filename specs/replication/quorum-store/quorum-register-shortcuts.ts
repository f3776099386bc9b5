/**
 * The quorum register with operations of one round.
 *
 * The protocol is the one in quorum-register.ts, with two shortcuts. A single writer knows the newest version, so it can skip
 * its query. A reader can skip its write-back. It then still sees every acknowledged write, but the register is no longer
 * linearizable: one read may return a write in progress, and a later read the older value.
 *
 * Source:     Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems", JACM 42(1), 1995, for the single
 *             writer; Gifford, "Weighted Voting for Replicated Data", SOSP 1979, for reads of one round.
 * Simplified: As in quorum-register.ts.
 */
import { spec, when } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { operationsOf, type PlainQuorumRegister, plainQuorumRegister } from "./quorum-register.ts";

export interface QuorumRegisterShortcuts extends PlainQuorumRegister {
  /** A writer first reads the current version, which is required when there are several writers. */
  readonly readFirst?: boolean;
  /** A reader writes the value back to W replicas before returning it. */
  readonly writeBack?: boolean;
  /** Also checks that the protocol refines linearizable-register.ts. */
  readonly refines?: boolean;
}

export const quorumRegisterShortcuts = (constants: QuorumRegisterShortcuts) => {
  const { readFirst = false, writeBack = false, refines = false } = constants;
  const plain = plainQuorumRegister(constants);
  const { clientAsks, clientWritesBack, clientWritesNext, clientIsAcknowledged } = plain.actions;
  const { Operation, Reads, Writes, before, isWrite, nothing } = operationsOf(constants.clients);

  const withShortcuts = spec({
    name: "quorum-register",

    state: plain.state,

    init: initOf(plain),

    actions: {
      ...plain.actions,

      // A write without a query.

      clientAsks: { ...clientAsks, params: { op: readFirst ? Operation : Reads } },

      clientWritesNext: { ...clientWritesNext, when: readFirst },

      /** The single writer starts a write, using its own count of writes as the version. */
      clientWrites: {
        ...clientAsks,
        when: !readFirst,
        params: { op: Writes },
        effect: (s, { op }) => {
          clientAsks.effect(s, { op });
          s.operation[op].copy = { ...nothing, counter: before(op).filter(isWrite).length };
          clientWritesNext.effect(s, { op });
        },
      },

      // A read without a write-back.

      clientWritesBack: { ...clientWritesBack, when: writeBack },

      /** A reader returns the newest of R copies at once. */
      clientReturns: {
        ...clientWritesBack,
        when: !writeBack,
        effect: (s, { op }) => clientIsAcknowledged.effect(s, { op }),
      },
    },

    // These need the write-back.
    invariants: {
      /** Each operation appears to take effect at a single point between its call and its return. */
      linearizable: when(writeBack, plain.invariants!.linearizable),
      /** All operations fit into one sequence that keeps each client's order. */
      sequentiallyConsistent: when(writeBack, plain.invariants!.sequentiallyConsistent),
      /** A client never reads an older value after a newer one. */
      monotonicReads: when(writeBack, plain.invariants!.monotonicReads),
    },

    witnesses: {
      /** Two writers choose the same counter. */
      tied: when(readFirst, ({ history: { written } }) =>
        Operation.some((op) =>
          Operation.some((other) => op !== other && written[op].counter > 0 && written[op].counter === written[other].counter),
        ),
      ),
    },

    refines: { linearizableRegister: when(refines, plain.refines!.linearizableRegister) },

    terminal: plain.terminal!,
  });

  return variantOf(plain, withShortcuts);
};
