/**
 * Replicas that send operations in place of their states. Operations must be executed once each, and after all that their replica had
 * executed. A replica sees to both, so messages can be repeated or out of order. But each must arrive at last.
 *
 * Replicas and operations are immutable and plain JSON. A replica that has lost its state must take a new name.
 *
 * Source: Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data Types",
 *         INRIA RR-7506, 2011, section 2.2.2.
 * Spec:   specs/replication/crdts/crdt-operations.ts
 */
import { assertReplicaName, getOwn, type SortedRecord, toSortedRecord } from "./by-name.ts";

export interface Operation<C> {
  readonly by: string;
  /** How many operations of each replica were executed before it. */
  readonly after: SortedRecord<number>;
  readonly change: C;
}

export interface Replica<S, C> {
  readonly name: string;
  readonly state: S;
  readonly executed: SortedRecord<number>;
  /** Operations that came before their causes. */
  readonly early: readonly Operation<C>[];
}

/** The replica after an update, and what to send to all others. */
export type Updated<S, C> = readonly [replica: Replica<S, C>, operation: Operation<C>];

/** What an operation does. Those that are concurrent must commute. */
type Effect<S, C> = (state: S, operation: Operation<C>) => S;

/** Its place among the operations of its replica, from 1. */
export const getSequenceNumber = ({ by, after }: Operation<unknown>): number =>
  (getOwn(after, by) ?? 0) + 1;

export const createReplica = <S, C>(name: string, state: S): Replica<S, C> => {
  assertReplicaName(name);
  return { name, state, executed: {}, early: [] };
};

const execute = <S, C>(
  { name, state, executed, early }: Replica<S, C>,
  operation: Operation<C>,
  effect: Effect<S, C>,
): Replica<S, C> => ({
  name,
  state: effect(state, operation),
  executed: toSortedRecord(
    Object.entries({ ...executed, [operation.by]: getSequenceNumber(operation) }),
  ),
  early: early.filter((one) => one !== operation),
});

export const applyLocal = <S, C>(
  replica: Replica<S, C>,
  change: C,
  effect: Effect<S, C>,
): Updated<S, C> => {
  const operation = { by: replica.name, after: replica.executed, change };
  return [execute(replica, operation, effect), operation];
};

const findDeliverable = <S, C>({ early, executed }: Replica<S, C>): Operation<C> | undefined =>
  early.find(({ after }) =>
    Object.entries(after).every(([name, count]) => count <= (getOwn(executed, name) ?? 0)),
  );

export const receiveRemote = <S, C>(
  replica: Replica<S, C>,
  operation: Operation<C>,
  effect: Effect<S, C>,
): Replica<S, C> => {
  const { by, after, change } = operation ?? {};
  if (typeof by !== "string" || typeof after !== "object" || after === null || change === undefined)
    throw new TypeError(
      "this is no operation. Give the second of the two values that an update returns.",
    );
  const number = getSequenceNumber(operation);
  if (
    number <= (getOwn(replica.executed, by) ?? 0) ||
    replica.early.some((one) => one.by === by && getSequenceNumber(one) === number)
  )
    return replica;
  let current: Replica<S, C> = { ...replica, early: [...replica.early, operation] };
  for (let next = findDeliverable(current); next !== undefined; next = findDeliverable(current))
    current = execute(current, next, effect);
  return current;
};
