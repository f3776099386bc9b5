// The counter, the register, the set and the sequence, for replicas that send operations: see `by-operations.ts`.

import { type LwwRegister, lwwRegister } from "./lww-register.ts";
import { type Sequence, sequence } from "./sequence.ts";
import { assertReplicaName, getOwn, type SortedRecord, toSortedRecord } from "./sorted-record.ts";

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

/** The sum is in decimal digits: one that was rounded would depend on the order of the operations. */
export type OpCounter = Replica<string, number>;
const applyCounterChange = (sum: string, { change }: Operation<number>): string =>
  String(BigInt(sum) + BigInt(change));

export const opCounter = {
  create: (name: string): OpCounter => createReplica(name, "0"),
  /** The amount may be negative. */
  add: (counter: OpCounter, amount = 1) => {
    if (!Number.isSafeInteger(amount))
      throw new RangeError(`the amount is ${amount}. Give a whole number.`);
    return applyLocal(counter, amount, applyCounterChange);
  },
  receive: (counter: OpCounter, operation: Operation<number>): OpCounter =>
    receiveRemote(counter, operation, applyCounterChange),
  value: ({ state }: OpCounter): number => Number(state),
} as const;

export type OpRegister<V> = Replica<LwwRegister<V>, LwwRegister<V>>;
const applyRegisterChange = <V>(state: LwwRegister<V>, { change }: Operation<LwwRegister<V>>) =>
  lwwRegister.merge(state, change);

export const opRegister = {
  create: <V>(name: string, value: V): OpRegister<V> =>
    createReplica(name, lwwRegister.create(value)),
  set: <V>(register: OpRegister<V>, value: V, now = 0) =>
    applyLocal(
      register,
      lwwRegister.set(register.state, register.name, value, now),
      applyRegisterChange,
    ),
  receive: <V>(register: OpRegister<V>, operation: Operation<LwwRegister<V>>): OpRegister<V> =>
    receiveRemote(register, operation, applyRegisterChange),
  value: <V>({ state }: OpRegister<V>): V => state.value,
} as const;

/** For each element, the last addition of each replica that was not removed. */
type Additions = SortedRecord<SortedRecord<number>>;
type SetChange = readonly [does: "add" | "remove", element: string];
export type OpSet = Replica<Additions, SetChange>;

const applySetChange = (state: Additions, operation: Operation<SetChange>): Additions => {
  const [does, element] = operation.change;
  if (typeof element !== "string")
    throw new TypeError(
      `an element is ${JSON.stringify(element)}. Give texts, such as the ids of things.`,
    );
  const before = getOwn(state, element) ?? {};
  // A removal takes away the additions that its replica had seen.
  const additions =
    does === "add"
      ? Object.entries({ ...before, [operation.by]: getSequenceNumber(operation) })
      : Object.entries(before).filter(
          ([by, number]) => number > (getOwn(operation.after, by) ?? 0),
        );
  const others = Object.entries(state).filter(([other]) => other !== element);
  return toSortedRecord(
    additions.length === 0 ? others : [...others, [element, toSortedRecord(additions)]],
  );
};

export const opSet = {
  create: (name: string): OpSet => createReplica(name, {}),
  add: (set: OpSet, element: string) =>
    applyLocal<Additions, SetChange>(set, ["add", element], applySetChange),
  remove: (set: OpSet, element: string) =>
    applyLocal<Additions, SetChange>(set, ["remove", element], applySetChange),
  receive: (set: OpSet, operation: Operation<SetChange>): OpSet =>
    receiveRemote(set, operation, applySetChange),
  has: ({ state }: OpSet, element: string): boolean => Object.hasOwn(state, element),
  value: ({ state }: OpSet): string[] => Object.keys(state),
} as const;

/** An operation holds the items that were inserted or removed. */
export type OpSequence<V> = Replica<Sequence<V>, Sequence<V>>;
const applySequenceChange = <V>(state: Sequence<V>, { change }: Operation<Sequence<V>>) =>
  sequence.merge(state, change);

const recordEdit = <V>(list: OpSequence<V>, edited: Sequence<V>) => {
  const before = new Set(list.state);
  return applyLocal<Sequence<V>, Sequence<V>>(
    list,
    edited.filter((item) => !before.has(item)),
    () => edited,
  );
};

export const opSequence = {
  create: <V = string>(name: string): OpSequence<V> => createReplica(name, []),
  insert: <V>(list: OpSequence<V>, index: number, values: Iterable<V>) =>
    recordEdit(list, sequence.insert(list.state, list.name, index, values)),
  remove: <V>(list: OpSequence<V>, index: number, count = 1) =>
    recordEdit(list, sequence.remove(list.state, index, count)),
  receive: <V>(list: OpSequence<V>, operation: Operation<Sequence<V>>): OpSequence<V> =>
    receiveRemote(list, operation, applySequenceChange),
  value: <V>({ state }: OpSequence<V>): V[] => sequence.value(state),
} as const;
