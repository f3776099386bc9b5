/**
 * The quorum register (ABD): N replicas store one value without a leader, and clients read and write it as if it had one copy.
 *
 * Each copy carries a version, and a replica keeps the newest copy that it has received. Every operation takes two rounds:
 *
 * 1. Query: the client asks R replicas for their copies, and keeps the newest.
 * 2. Store: the client sends a copy to the replicas, and waits until W have acknowledged it. A writer sends its value under a
 *    higher version than it has found. A reader writes back the copy that it has found, and then returns its value.
 *
 * If W + R > N, every query reaches a replica that took part in every completed store. So an operation never misses what an
 * earlier one wrote or returned, and the register is linearizable.
 *
 * quorum-register-shortcuts.ts leaves out a round of writes or reads. quorum-register-faults.ts adds late messages and crashes.
 *
 * Source:     Gifford, "Weighted Voting for Replicated Data", SOSP 1979, with one vote each; Attiya, Bar-Noy and Dolev,
 *             "Sharing Memory Robustly in Message-Passing Systems", JACM 42(1), 1995 (ABD): one writer, and the write-back;
 *             Lynch and Shvartsman, "Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts", FTCS 1997:
 *             several writers, who read the version first.
 * Simplified: A request, its handling and its response are one step, since a response describes the replica when it was sent,
 *             however late it arrives. A copy arrives during its operation or never, unless the instance sets `late`. Each
 *             client follows a given list of operations. It does not crash, but may stop at any point.
 * Verified:   For every W and R with up to five replicas, and for majorities of seven, reads see acknowledged writes exactly if
 *             W + R > N: test/golden/quorum-table.txt. No independent counts for this model are known.
 */

import { refinesRegister } from "../../consensus/linearizable-register.ts";
import { expectOneOf } from "../../expect-one-of.ts";
import { linearizable, monotonicReads, readYourWrites, sequentiallyConsistent } from "../../histories/consistency.ts";
import { planOf } from "../../histories/plan.ts";
import { register } from "../../histories/register.ts";
import { registerHistory } from "../../histories/register-history.ts";
import type { GuardState, Id, Read, Write } from "../../language/index.ts";
import { ghost, ids, mapOf, oneOf, optional, record, setOf, spec, variants } from "../../language/index.ts";
import { versioned } from "./version.ts";

export interface PlainQuorumRegister {
  /** N: the number of replicas. */
  readonly replicas: number;
  /** W: the number of replicas that must store a copy. */
  readonly write: number;
  /** R: the number of replicas that must answer a query. */
  readonly read: number;
  /** The sequence of operations of each client. */
  readonly clients: readonly (readonly ("read" | "write")[])[];
}

type Op = Id<"operation">;

/** Defines the clients' operations, and the copies that they write. The variants use these too. */
export const operationsOf = (clients: PlainQuorumRegister["clients"]) => {
  for (const kind of clients.flat()) expectOneOf("clients", kind, ["read", "write"]);
  const plan = planOf(clients);
  const { Client, Operation, kindOf } = plan;
  const isWrite = (op: Op) => kindOf(op) === "write";
  const Reads = { of: Operation, from: () => Operation.values.filter((op) => !isWrite(op)) };
  const Writes = { of: Operation, from: () => Operation.values.filter(isWrite) };
  /** A write stores its own id as the value, so each read identifies the write that it saw. The initial value is null. */
  const Value = optional(Operation);
  // A copy is { counter, writer, value }. The higher counter is newer, and the writer's id breaks a tie.
  const { copy, nothing, isNewer } = versioned(Value, Client, Operation.count(isWrite), null);
  return { ...plan, isWrite, Reads, Writes, Value, copy, nothing, isNewer };
};

export const plainQuorumRegister = ({ replicas, write, read, clients }: PlainQuorumRegister) => {
  const { Client, Operation, Reads, Writes, Value, clientOf, before, isWrite, copy, nothing, isNewer } = operationsOf(clients);
  const Replica = ids("replica", replicas);
  const Copy = variants(copy);
  const observed = registerHistory({ of: Operation, by: Client, value: Value });

  const state = {
    /** A replica's copy is on disk before the replica acknowledges it. */
    replica: mapOf(Replica, record({ copy: Copy })),
    operation: mapOf(
      Operation,
      record({
        phase: oneOf("waiting", "asking", "storing", "done"),
        /** The replicas that have answered in this round. */
        answered: setOf(Replica),
        /** The newest copy among the answers, or the copy being stored. */
        copy: Copy,
      }),
    ),
    history: ghost({
      /** The calls and results that the clients have seen. */
      observed: observed.type,
      /** The value and version of each write. */
      written: mapOf(Operation, Copy),
    }),
  };
  type State = Read<typeof state>;
  type Condition = (s: GuardState<typeof state>, args: { readonly op: Op }) => boolean;

  const asking: Condition = (s, { op }) => s.operation[op].phase === "asking";
  const storing: Condition = (s, { op }) => s.operation[op].phase === "storing";
  const hasReadQuorum: Condition = (s, { op }) => s.operation[op].answered.size >= read;
  const hasWriteQuorum: Condition = (s, { op }) => s.operation[op].answered.size >= write;

  const startStoring = (s: Write<typeof state>, op: Op) => {
    s.operation[op].phase = "storing";
    s.operation[op].answered.clear();
  };

  // These serve only the properties.
  const isDone = (s: State, op: Op) => s.operation[op].phase === "done";
  const startedAfter = (s: State, op: Op, earlier: Op) => s.history.observed[op].after.has(earlier);
  const written = (s: State, value: Op | null) => (value === null ? nothing : s.history.written[value]);
  /** Returns the result of a read, or undefined for a write or a read that has not returned. */
  const returned = (s: State, op: Op) => {
    const { result } = s.history.observed[op];
    return result.type === "Value" ? result.value : undefined;
  };
  const operations = (s: State) => observed.operations(s.history.observed);
  const singleCopy = register<Op | null>(null);
  const byVersion = (s: State) => ({
    isUpdate: ({ id }: { id: Op }) => isWrite(id),
    precedes: (one: { id: Op }, other: { id: Op }) => isNewer(written(s, other.id), written(s, one.id)),
  });

  return spec({
    name: "quorum-register",

    state,

    init: {
      replica: { copy: nothing },
      operation: { phase: "waiting", answered: [], copy: nothing },
      history: { observed: observed.empty, written: nothing },
    },

    actions: {
      // Round one: the client queries R replicas. A reader needs the value, and a writer needs the version.

      /** A client starts its next operation. */
      clientAsks: {
        params: { op: Operation },
        guard: (s, { op }) =>
          s.operation[op].phase === "waiting" && before(op).every((earlier) => s.operation[earlier].phase === "done"),
        effect: (s, { op }) => {
          s.operation[op].phase = "asking";
          observed.invoke(s.history.observed, op, clientOf(op), isWrite(op) ? { type: "Write", value: op } : { type: "Read" });
        },
      },

      /** A replica reports its copy, and the client keeps it if it is the newest so far. */
      replicaAnswers: {
        params: { op: Operation, r: Replica },
        by: "r",
        guard: {
          asked: (s, { op, r }) => asking(s, { op }) && !s.operation[op].answered.has(r),
          awaited: (s, { op }) => !hasReadQuorum(s, { op }),
        },
        effect: (s, { op, r }) => {
          s.operation[op].answered.add(r);
          if (isNewer(s.replica[r].copy, s.operation[op].copy)) s.operation[op].copy = s.replica[r].copy;
        },
      },

      // Round two: the client stores a copy on W replicas.

      /** A reader writes back the copy that it has found, so that no later read can return an older one. */
      clientWritesBack: {
        params: { op: Reads },
        guard: { asking, quorum: hasReadQuorum },
        effect: (s, { op }) => startStoring(s, op),
      },

      /** A writer gives its value the next version after the newest that it has found. */
      clientWritesNext: {
        params: { op: Writes },
        guard: { asking, quorum: hasReadQuorum },
        effect: (s, { op }) => {
          const counter = s.operation[op].copy.counter + 1;
          s.operation[op].copy = { type: "Copy", counter, writer: clientOf(op), value: op };
          s.history.written[op] = s.operation[op].copy;
          startStoring(s, op);
        },
      },

      /** A replica keeps the copy if it is newer than its own, and acknowledges it in either case. */
      replicaStores: {
        params: { op: Operation, r: Replica },
        by: "r",
        guard: { asked: (s, { op, r }) => storing(s, { op }) && !s.operation[op].answered.has(r) },
        effect: (s, { op, r }) => {
          if (isNewer(s.operation[op].copy, s.replica[r].copy)) s.replica[r].copy = s.operation[op].copy;
          s.operation[op].answered.add(r);
        },
      },

      /** The operation returns once W replicas have acknowledged its copy. */
      clientIsAcknowledged: {
        params: { op: Operation },
        guard: { storing, quorum: hasWriteQuorum },
        effect: (s, { op }) => {
          const { value } = s.operation[op].copy;
          observed.respond(s.history.observed, op, isWrite(op) ? { type: "Written" } : { type: "Value", value });
          // Leftovers of the operation would only multiply the states.
          s.operation[op].phase = "done";
          s.operation[op].answered.clear();
          s.operation[op].copy = nothing;
        },
      },
    },

    invariants: {
      /** A read that starts after a write was acknowledged returns that write or a newer one. */
      readsSeeAcknowledged: (s) =>
        Operation.every((op) => {
          const value = returned(s, op);
          if (value === undefined) return true;
          return !Operation.some((other) => startedAfter(s, op, other) && isNewer(written(s, other), written(s, value)));
        }),

      /** For every acknowledged write, at least W replicas hold that write or a newer one. */
      acknowledgedIsKept: (s) =>
        Operation.every((op) => !isDone(s, op) || Replica.count((r) => !isNewer(written(s, op), s.replica[r].copy)) >= write),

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
          const losesTo = (other: Op) => startedAfter(s, op, other) && !isNewer(written(s, op), written(s, other));
          return written(s, op).counter === 0 || !Operation.some((other) => isWrite(other) && losesTo(other));
        }),

      /** A client that has written does not read an older value afterwards. */
      readYourWrites: (s) => readYourWrites(operations(s), singleCopy, byVersion(s)),

      /** Each operation appears to take effect at a single point between its call and its return. */
      linearizable: (s) => linearizable(operations(s), singleCopy),

      /** All operations fit into one sequence that keeps each client's order. */
      sequentiallyConsistent: (s) => sequentiallyConsistent(operations(s), singleCopy),

      /** A client never reads an older value after a newer one. */
      monotonicReads: (s) => monotonicReads(operations(s), singleCopy, byVersion(s)),
    },

    steps: {
      /** A replica's copy is never replaced by an older one. */
      copiesBecomeNewer: (before, after) => Replica.every((r) => !isNewer(before.replica[r].copy, after.replica[r].copy)),
    },

    witnesses: {
      /** A read returns a write that was acknowledged before the read began. */
      readAcknowledged: (s) =>
        Operation.some((op) => Operation.some((other) => returned(s, op) === other && startedAfter(s, op, other))),

      /** A read returns a write that has not been acknowledged yet. */
      readEarly: (s) => Operation.some((op) => Operation.some((other) => returned(s, op) === other && !isDone(s, other))),
    },

    refines: {
      /** With the replicas hidden, the clients see a linearizable register. */
      linearizableRegister: refinesRegister(Operation, operations),
    },

    terminal: (s) => Operation.every((op) => isDone(s, op)),
  });
};
