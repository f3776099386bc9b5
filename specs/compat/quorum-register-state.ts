// The state and helpers of the quorum register, as earlier releases exported them.

import { planOf } from "../histories/plan.ts";
import { register } from "../histories/register.ts";
import { registerHistory } from "../histories/register-history.ts";
import {
  boolean,
  ghost,
  type Id,
  ids,
  mapOf,
  oneOf,
  optional,
  type Read,
  record,
  sentMessages,
  setOf,
  variants,
  type Write,
} from "../language/index.ts";
import type { QuorumRegister } from "../replication/quorum-store/quorum-register-faults.ts";
import { versioned } from "../replication/quorum-store/version.ts";

export type { QuorumRegister };

export const registerState = (constants: QuorumRegister) => {
  const { Client, Operation, clientOf, kindOf, before } = planOf(constants.clients);
  type Op = Id<"operation">;
  const isWrite = (op: Op) => kindOf(op) === "write";
  const Reads = { of: Operation, from: () => Operation.values.filter((op) => !isWrite(op)) };
  const Writes = { of: Operation, from: () => Operation.values.filter(isWrite) };

  const Replica = ids("replica", constants.replicas);
  /** A write stores its own id as the value, so each read identifies the write that it saw. */
  const Value = optional(Operation);
  const { copy, nothing, isNewer } = versioned(Value, Client, Writes.from().length, null);
  type Copy = typeof nothing;

  /** The history that the clients observe. */
  const observed = registerHistory({ of: Operation, by: Client, value: Value });

  const state = {
    replica: mapOf(
      Replica,
      record({
        up: boolean,
        /** The stored copy. It is on disk before it is acknowledged, so it survives a crash. */
        copy: variants(copy),
      }),
    ),
    operation: mapOf(
      Operation,
      record({
        phase: oneOf("waiting", "asking", "storing", "done"),
        /** The replicas that have answered in this phase. */
        answered: setOf(Replica),
        /** The newest copy among the responses, or the copy being stored. */
        copy: variants(copy),
      }),
    ),
    /** Copies in flight, which may arrive at any time. They stay in this set, but need never be received. */
    messages: sentMessages(copy),
    history: ghost({
      observed: observed.type,
      /** The value and version of each write. */
      written: mapOf(Operation, variants(copy)),
    }),
  };
  type State = Read<typeof state>;
  type Draft = Write<typeof state>;
  type Condition = (s: Omit<State, "history">, args: { readonly op: Op }) => boolean;

  const isNext: Condition = (s, { op }) =>
    s.operation[op].phase === "waiting" && before(op).every((other) => s.operation[other].phase === "done");
  const isAsking: Condition = (s, { op }) => s.operation[op].phase === "asking";
  const isStoring: Condition = (s, { op }) => s.operation[op].phase === "storing";
  const readQuorum: Condition = (s, { op }) => s.operation[op].answered.size >= constants.read;
  const writeQuorum: Condition = (s, { op }) => s.operation[op].answered.size >= constants.write;

  const invoke = (s: Draft, op: Op): void => {
    observed.invoke(s.history.observed, op, clientOf(op), isWrite(op) ? { type: "Write", value: op } : { type: "Read" });
  };

  /** Completes the operation, and clears its working state so that leftovers do not multiply the states. */
  const respond = (s: Draft, op: Op): void => {
    const { value } = s.operation[op].copy;
    observed.respond(s.history.observed, op, isWrite(op) ? { type: "Written" } : { type: "Value", value });
    s.operation[op].phase = "done";
    s.operation[op].answered.clear();
    s.operation[op].copy = nothing;
  };

  /** Starts the phase in which the client has replicas store a copy. */
  const store = (s: Draft, op: Op, copy: Copy): void => {
    s.operation[op].phase = "storing";
    s.operation[op].answered.clear();
    s.operation[op].copy = copy;
    if (constants.late) s.messages.add(copy);
  };

  const storeOwn = (s: Draft, op: Op, counter: number): void => {
    const own: Copy = { type: "Copy", counter, writer: clientOf(op), value: op };
    s.history.written[op] = own;
    store(s, op, own);
  };

  /** Returns whether fewer replicas are up than the operation's current phase needs. */
  const isStuck = (s: State, op: Op) => {
    const up = constants.replicas - down(s);
    return (isAsking(s, { op }) && up < constants.read) || (isStoring(s, { op }) && up < constants.write);
  };

  const down = (s: State) => Replica.count((r) => !s.replica[r].up);
  const isDone = (s: State, op: Op) => s.operation[op].phase === "done";
  const written = (s: State, value: Op | null) => (value === null ? nothing : s.history.written[value]);
  /** Returns the result of a read, or undefined for a write or a read that has not returned. */
  const returned = (s: State, op: Op) => {
    const { result } = s.history.observed[op];
    return result.type === "Value" ? result.value : undefined;
  };

  return {
    state,
    Replica,
    Operation,
    Reads,
    Writes,
    isWrite,
    earlierWrites: (op: Op) => before(op).filter(isWrite).length,
    nothing,
    isNewer,
    isNext,
    isAsking,
    isStoring,
    readQuorum,
    writeQuorum,
    invoke,
    respond,
    store,
    storeOwn,
    isDone,
    isStuck,
    down,
    written,
    returned,
    neverInvoked: observed.empty,
    operations: (s: State) => observed.operations(s.history.observed),
    object: register<Op | null>(null),
    /** Orders writes by version, for the session guarantees. */
    byVersion: (s: State) => ({
      isUpdate: ({ id }: { id: Op }) => isWrite(id),
      precedes: (one: { id: Op }, other: { id: Op }) => isNewer(written(s, other.id), written(s, one.id)),
    }),
  };
};
