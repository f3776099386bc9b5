/**
 * A replicated register: a write waits until W replicas have stored it, and a read waits until R replicas have responded. If
 * every read quorum intersects every write quorum, a read sees the latest write that was acknowledged before it began.
 *
 * Each copy carries a version, made of a counter and the writer's id, and a replica keeps the newest copy that it has received.
 * A single writer counts its own writes. With several writers, each first queries R replicas and uses the highest counter plus
 * one. A read returns the newest copy among the responses. If it first writes that copy back to W replicas, no later read
 * returns an older one, and the register is linearizable.
 *
 * Source:     Gifford, "Weighted Voting for Replicated Data", SOSP 1979, with one vote each; Attiya, Bar-Noy and Dolev,
 *             "Sharing Memory Robustly in Message-Passing Systems", JACM 42(1), 1995 (ABD): one writer, and the write-back;
 *             Lynch and Shvartsman, "Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts", FTCS 1997:
 *             several writers, who read the version first.
 * Simplified: A request, its handling and its response are one step. This loses no behavior: a response describes the replica
 *             when it was sent, however late it arrives; an unanswered query changes nothing; and a copy stored without a
 *             timely acknowledgment is a late copy (`late`). Without `late`, a copy arrives during its operation or never.
 *             Clients do not crash, but nothing forces them to continue, so any may stop at any point, and may start over where
 *             that is allowed (`forgets`).
 * Verified:   For every W and R with up to five replicas, and for majorities of seven: test/golden/quorum-table.txt. Both
 *             engines agree on the counts of the small instances. No independent counts for this model are known.
 */
import { linearizable, monotonicReads, readYourWrites, sequentiallyConsistent } from "../histories/consistency.ts";
import {
  crashes,
  eventuallyAlways,
  forEach,
  type Id,
  infinitelyOften,
  type Read,
  spec,
  subsets,
  subsetsOfSize,
  when,
} from "../language/index.ts";
import { type QuorumRegister, registerState } from "./quorum-register-state.ts";

export const quorumRegister = (constants: QuorumRegister) => {
  const { readFirst = false, writeBack = false, readRepair = false, late = false, tolerated } = constants;
  const register = registerState(constants);
  const { state, Replica, Operation, Reads, Writes, nothing, isNewer } = register;
  const { isNext, isAsking, isStoring, readQuorum, writeQuorum, invoke, respond, store, storeOwn, earlierWrites } = register;
  const { isWrite, isDone, isStuck, down, written, returned, operations, object, byVersion } = register;
  type Op = Id<"operation">;
  const isAnyDone = (s: Read<typeof state>) => Operation.some((op) => isDone(s, op));

  return spec({
    name: "quorum-register",

    state,

    init: {
      params: { absent: tolerated === undefined ? subsetsOfSize(Replica, 0) : subsets(Replica) },
      state: ({ absent }) => ({
        replica: (r) => ({ up: !absent.includes(r), copy: nothing }),
        operation: { phase: "waiting", answered: [], copy: nothing },
        messages: [],
        history: { observed: register.neverInvoked, written: nothing },
      }),
    },

    actions: {
      // Query phase: a client queries R replicas. A reader needs the value, and one of several writers needs the version.

      clientAsks: {
        params: { op: readFirst ? Operation : Reads },
        guard: isNext,
        effect: (s, { op }) => {
          s.operation[op].phase = "asking";
          invoke(s, op);
        },
      },

      replicaAnswers: {
        params: { op: Operation, r: Replica },
        by: "r",
        guard: {
          asked: (s, { op, r }) => isAsking(s, { op }) && !s.operation[op].answered.has(r),
          awaited: (s, { op }) => !readQuorum(s, { op }),
          up: (s, { r }) => s.replica[r].up,
        },
        effect: (s, { op, r }) => {
          s.operation[op].answered.add(r);
          if (isNewer(s.replica[r].copy, s.operation[op].copy)) s.operation[op].copy = s.replica[r].copy;
        },
      },

      /**
       * A client loses the responses that it has received, and queries again. A writer does so only before it has chosen a
       * version, so each write has at most one.
       */
      clientAsksAgain: {
        when: constants.forgets ?? false,
        params: { op: readFirst ? Operation : Reads },
        guard: (s, { op }) => isAsking(s, { op }) || (!isWrite(op) && isStoring(s, { op })),
        effect: (s, { op }) => {
          s.operation[op].phase = "asking";
          s.operation[op].answered.clear();
          s.operation[op].copy = nothing;
        },
      },

      clientReturns: {
        when: !writeBack,
        params: { op: Reads },
        guard: { asking: isAsking, quorum: readQuorum },
        effect: (s, { op }) => {
          if (readRepair) s.messages.add(s.operation[op].copy);
          respond(s, op);
        },
      },

      // Store phase: a client sends a copy to W replicas. A writer sends its own, and a reader writes back the one it will
      // return.

      clientWritesBack: {
        when: writeBack,
        params: { op: Reads },
        guard: { asking: isAsking, quorum: readQuorum },
        effect: (s, { op }) => {
          store(s, op, s.operation[op].copy);
        },
      },

      /** The single writer starts a write, using its own count of writes as the version. */
      clientWrites: {
        when: !readFirst,
        params: { op: Writes },
        guard: isNext,
        effect: (s, { op }) => {
          invoke(s, op);
          storeOwn(s, op, earlierWrites(op) + 1);
        },
      },

      clientWritesNext: {
        when: readFirst,
        params: { op: Writes },
        guard: { asking: isAsking, quorum: readQuorum },
        effect: (s, { op }) => {
          storeOwn(s, op, s.operation[op].copy.counter + 1);
        },
      },

      replicaStores: {
        params: { op: Operation, r: Replica },
        by: "r",
        guard: {
          asked: (s, { op, r }) => isStoring(s, { op }) && !s.operation[op].answered.has(r),
          up: (s, { r }) => s.replica[r].up,
        },
        effect: (s, { op, r }) => {
          if (isNewer(s.operation[op].copy, s.replica[r].copy)) s.replica[r].copy = s.operation[op].copy;
          s.operation[op].answered.add(r);
        },
      },

      clientIsAcknowledged: {
        params: { op: Operation },
        guard: { storing: isStoring, quorum: writeQuorum },
        effect: (s, { op }) => {
          respond(s, op);
        },
      },

      // Late copies, crashes and recovery.

      /** A replica stores a copy that no client is waiting for any more. */
      replicaStoresLate: {
        when: late || readRepair,
        params: { r: Replica, m: state.messages.any("Copy") },
        by: "r",
        guard: {
          newer: (s, { r, m }) => isNewer(m, s.replica[r].copy),
          up: (s, { r }) => s.replica[r].up,
        },
        effect: (s, { r, m }) => {
          s.replica[r].copy = m;
        },
      },

      replicaRecovers: {
        when: constants.crashes ?? false,
        params: { r: Replica },
        by: "r",
        guard: (s, { r }) => !s.replica[r].up,
        effect: (s, { r }) => {
          s.replica[r].up = true;
        },
      },

      replicaCrashes: { ...crashes(state.replica, ({ up }) => up, { up: false }), when: constants.crashes ?? false },
    },

    invariants: {
      /** A read that starts after a write was acknowledged returns that write or a newer one. */
      readsSeeAcknowledged: (s) =>
        Operation.every((op) => {
          const value = returned(s, op);
          const isMissed = (other: Op) =>
            s.history.observed[op].after.has(other) && isNewer(written(s, other), written(s, value!));
          return value === undefined || !Operation.some(isMissed);
        }),

      /** For every acknowledged write, at least W replicas hold that write or a newer one. */
      acknowledgedIsKept: (s) =>
        Operation.every((op) => {
          const kept = Replica.count((r) => !isNewer(written(s, op), s.replica[r].copy));
          return !isDone(s, op) || kept >= constants.write;
        }),

      /** No two writes have the same version. */
      versionsDiffer: (s) =>
        Operation.every((op) =>
          Operation.every((other) => {
            const [one, two] = [written(s, op), written(s, other)];
            return op === other || one.counter === 0 || isNewer(one, two) || isNewer(two, one);
          }),
        ),

      /** A write that starts after another was acknowledged has a newer version. */
      laterWritesAreNewer: (s) =>
        Operation.every((op) => {
          const isUndone = (other: Op) =>
            s.history.observed[op].after.has(other) && !isNewer(written(s, op), written(s, other));
          return written(s, op).counter === 0 || !Operation.some((other) => isWrite(other) && isUndone(other));
        }),

      /** A client that has written does not read an older value afterwards. */
      readYourWrites: (s) => readYourWrites(operations(s), object, byVersion(s)),

      // These need write-back. Without it, one read may return a write in progress and a later read the older value.

      /** Each operation appears to take effect at a single point between its call and its return. */
      linearizable: when(writeBack, (s) => linearizable(operations(s), object)),

      /** All operations fit into one sequence that keeps each client's order. */
      sequentiallyConsistent: when(writeBack, (s) => sequentiallyConsistent(operations(s), object)),

      /** A client never reads an older value after a newer one. */
      monotonicReads: when(writeBack, (s) => monotonicReads(operations(s), object, byVersion(s))),

      /** No operation completes if more replicas are permanently down from the start than are tolerated. */
      toleratesNoMore: when(tolerated !== undefined, (s) => !isAnyDone(s) || down(s) <= tolerated!),
    },

    steps: {
      /** A replica's copy is never replaced by an older one. */
      copiesBecomeNewer: (before, after) => Replica.every((r) => !isNewer(before.replica[r].copy, after.replica[r].copy)),
    },

    // Clients need not start operations. A replica eventually responds, even if it crashes repeatedly, and a client that has a
    // quorum eventually proceeds.
    fairness: {
      replicaAnswers: constants.crashes ? { strong: ["op", "r"] } : { weak: ["op", "r"] },
      replicaStores: constants.crashes ? { strong: ["op", "r"] } : { weak: ["op", "r"] },
      clientReturns: { weak: ["op"] },
      clientWritesBack: { weak: ["op"] },
      clientWritesNext: { weak: ["op"] },
      clientIsAcknowledged: { weak: ["op"] },
      ...(constants.recovers ? { replicaRecovers: { weak: ["r"] } } : {}),
    },

    liveness: {
      /** Every operation that starts eventually completes, provided that a quorum is up. */
      returns: when(
        constants.live ?? false,
        eventuallyAlways((s) =>
          Operation.every((op) => s.operation[op].phase === "waiting" || isDone(s, op) || isStuck(s, op)),
        ),
      ),

      /** No replica stays down forever. */
      replicasRecover: when(
        constants.recovers ?? false,
        forEach(Replica, (r) => infinitelyOften((s) => s.replica[r].up)),
      ),
    },

    witnesses: {
      /** A replica is down, so `replicasRecover` does not hold merely because nothing crashes. */
      crashed: when(constants.recovers ?? false, (s) => down(s) > 0),

      /** A read returns a write that was acknowledged before the read began. */
      readAcknowledged: (s) =>
        Operation.some((op) => Operation.some((other) => returned(s, op) === other && s.history.observed[op].after.has(other))),

      /** A read returns a write that has not been acknowledged yet. */
      readEarly: (s) => Operation.some((op) => Operation.some((other) => returned(s, op) === other && !isDone(s, other))),

      /**
       * A replica holds a write that it has not acknowledged to the writer, because the copy arrived late or came from a
       * reader.
       */
      heldUnknown: when(late || readRepair, (s) =>
        Operation.some((op) => {
          const { phase, answered, copy } = s.operation[op];
          return (
            isWrite(op) &&
            phase === "storing" &&
            Replica.some((r) => !answered.has(r) && s.replica[r].copy.value === copy.value)
          );
        }),
      ),

      /** Two writers choose the same counter. */
      tied: when(readFirst, (s) =>
        Operation.some((op) =>
          Operation.some(
            (other) => op !== other && written(s, op).counter > 0 && written(s, op).counter === written(s, other).counter,
          ),
        ),
      ),

      /** An operation completes with exactly the tolerated number of replicas down. */
      toleratesAsMany: when(tolerated !== undefined, (s) => isAnyDone(s) && down(s) === tolerated),
    },

    /** All operations are done, or the remaining ones may need more replicas than are up. */
    terminal: (s) =>
      Operation.every((op) => isDone(s, op)) || constants.replicas - down(s) < Math.max(constants.read, constants.write),
  });
};
