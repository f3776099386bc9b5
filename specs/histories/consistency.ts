/**
 * Consistency models for the history of an object. All four require a sequential order of operations in which the object's
 * sequential specification returns the results that the clients observed. They differ in which operations the order must
 * contain and in which ordering constraints it must respect.
 *
 * Source: Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects", ACM TOPLAS 12(3), 1990;
 *         Lamport, "How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs", 1979;
 *         Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994, as orders in Brzezinski,
 *         Sobaniec and Wawrzyniak, "Session Guarantees to Achieve PRAM Consistency of Replicated Shared Objects", 2004.
 */
import { explainMisfit } from "./explain-misfit.ts";
import { isBefore, type Operation } from "./history.ts";

/** The sequential specification of an object: the result of each call and the state that follows it. */
export interface Sequential<State, Call, Result> {
  readonly initial: State;
  readonly apply: (state: State, call: Call) => { readonly state: State; readonly result: Result };
}

type AnyOperation = Operation<unknown, unknown, unknown, object>;
type ObjectOf<O extends AnyOperation, State> = Sequential<State, O["call"], NonNullable<O["result"]>>;
type Order<O> = (one: O, other: O) => boolean;
type Fields = Readonly<Record<string, unknown>>;

/** Compares calls or results field by field, since they are plain values. */
const isSame = (one: object, other: object) =>
  Object.keys(one).every((field) => (one as Fields)[field] === (other as Fields)[field]);

/**
 * Finds an order of the operations that respects `precedes` and in which the object returns each observed result. A pending
 * operation may or may not have taken effect, and may return anything. All orders are tried, since a model has few.
 */
const orderOf = <O extends AnyOperation, State>(
  operations: readonly O[],
  object: ObjectOf<O, State>,
  precedes: Order<O>,
): readonly O[] | undefined => {
  const continued = (state: State, done: readonly O[]): readonly O[] | undefined => {
    const left = operations.filter((operation) => !done.includes(operation));
    const complete = left.filter(({ result }) => result !== undefined);
    if (complete.length === 0) return done;
    for (const next of left) {
      const order = complete.some((one) => precedes(one, next)) ? undefined : after(state, done, next);
      if (order) return order;
    }
    return undefined;
  };
  const after = (state: State, done: readonly O[], next: O): readonly O[] | undefined => {
    if (done.some((one) => precedes(next, one))) return undefined;
    const { state: left, result } = object.apply(state, next.call);
    return next.result === undefined || isSame(next.result, result) ? continued(left, [...done, next]) : undefined;
  };
  return continued(object.initial, []);
};

/** Returns whether a valid order exists. If not, the explanation names an operation whose removal would allow one. */
export const isExplained = <O extends AnyOperation, State>(
  operations: readonly O[],
  object: ObjectOf<O, State>,
  precedes: Order<O>,
): boolean => {
  const holds = orderOf(operations, object, precedes) !== undefined;
  if (!holds) explainMisfit(operations, (others) => orderOf(others, object, precedes));
  return holds;
};

const isEarlierOfSame = <O extends AnyOperation>(one: O, other: O) => one.client === other.client && isBefore(one, other);

/** Each operation takes effect atomically at some point between its invocation and its response. */
export const linearizable = <O extends AnyOperation, State>(operations: readonly O[], object: ObjectOf<O, State>): boolean =>
  isExplained(operations, object, isBefore);

/** One total order explains all results and respects each client's program order. Reads may be stale. */
export const sequentiallyConsistent = <O extends AnyOperation, State>(
  operations: readonly O[],
  object: ObjectOf<O, State>,
): boolean => isExplained(operations, object, isEarlierOfSame);

/** Tells the session guarantees which operations are updates, and in which order the updates take effect. */
export interface Updates<O> {
  readonly isUpdate: (operation: O) => boolean;
  /** The order of updates, for example by version. The result of an update must not depend on the object's state. */
  readonly precedes: Order<O>;
}

/** Checks for each client that all updates and its own reads have a valid order that respects the guarantee. */
const forEachSession = <O extends AnyOperation, State>(
  operations: readonly O[],
  object: ObjectOf<O, State>,
  { isUpdate, precedes }: Updates<O>,
  guarantee: Order<O>,
): boolean =>
  [...new Set(operations.map(({ client }) => client))].every((client) =>
    isExplained(
      operations.filter((operation) => isUpdate(operation) || (operation.client === client && operation.result !== undefined)),
      object,
      (one, other) =>
        isUpdate(one) && isUpdate(other) ? precedes(one, other) : isEarlierOfSame(one, other) && guarantee(one, other),
    ),
  );

/** A client's reads reflect all of its earlier writes. */
export const readYourWrites = <O extends AnyOperation, State>(
  operations: readonly O[],
  object: ObjectOf<O, State>,
  updates: Updates<O>,
): boolean => forEachSession(operations, object, updates, (one, other) => updates.isUpdate(one) && !updates.isUpdate(other));

/** A client's reads never return an older state than its earlier reads did. */
export const monotonicReads = <O extends AnyOperation, State>(
  operations: readonly O[],
  object: ObjectOf<O, State>,
  updates: Updates<O>,
): boolean => forEachSession(operations, object, updates, (one, other) => !updates.isUpdate(one) && !updates.isUpdate(other));
