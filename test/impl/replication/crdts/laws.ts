// The laws of state-based CRDTs, as fast-check properties. Replicas make updates and merge states
// that may arrive late, twice, out of order or never.
import fc from "fast-check";

/** An update. `after` has the numbers of the updates that its replica had seen. */
export interface RecordedUpdate<U> {
  readonly number: number;
  readonly by: string;
  readonly operation: U;
  readonly after: ReadonlySet<number>;
}

export interface DataType<S, U> {
  readonly empty: S;
  readonly update: (state: S, replica: string, operation: U) => S;
  readonly merge: (left: S, other: S) => S;
  readonly updates: fc.Arbitrary<U>;
  /** Whether the state has the right value after these updates. */
  readonly reflectsUpdates: (state: S, seen: readonly RecordedUpdate<U>[]) => boolean;
}

interface Copy<S> {
  readonly state: S;
  readonly seen: ReadonlySet<number>;
}

/** Runs the steps, and returns all updates and every state that a replica had. */
const simulateReplicas = <S, U>(type: DataType<S, U>, steps: readonly Step<U>[]) => {
  const history: RecordedUpdate<U>[] = [];
  const sent: Copy<S>[] = [{ state: type.empty, seen: new Set() }];
  const replicas = new Map<string, Copy<S>>();
  for (const { at, operation, mergeIndex } of steps) {
    const { state, seen } = replicas.get(at) ?? sent[0];
    const other = sent[mergeIndex % sent.length];
    const copy =
      operation === undefined
        ? { state: type.merge(state, other.state), seen: new Set([...seen, ...other.seen]) }
        : { state: type.update(state, at, operation), seen: new Set([...seen, history.length]) };
    if (operation !== undefined)
      history.push({ number: history.length, by: at, operation, after: seen });
    replicas.set(at, copy);
    sent.push(copy);
  }
  return { history, sent };
};

interface Step<U> {
  readonly at: string;
  /** Undefined where the replica merges a state that was sent. */
  readonly operation: U | undefined;
  readonly mergeIndex: number;
}

const arbitrarySteps = <U>(updates: fc.Arbitrary<U>) =>
  fc.array(
    // A replica may be named like a property of Object.prototype.
    fc.record({
      at: fc.constantFrom("a", "b", "constructor"),
      operation: fc.option(updates, { nil: undefined }),
      mergeIndex: fc.nat(30),
    }),
    { maxLength: 12 },
  );

const isSame = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/** Returns the properties that every state-based CRDT must have, by name. */
export const laws = <S, U>(type: DataType<S, U>) => {
  const { merge, reflectsUpdates } = type;
  const steps = arbitrarySteps(type.updates);
  const indexes = fc.tuple(fc.nat(), fc.nat(), fc.nat());
  const forAnyThreeStates = (law: (a: S, b: S, c: S) => boolean) =>
    fc.property(steps, indexes, (steps, indexes) => {
      const { sent } = simulateReplicas(type, steps);
      const [a, b, c] = indexes.map((index) => sent[index % sent.length].state);
      return law(a, b, c);
    });
  return {
    "merging is commutative": forAnyThreeStates((a, b) => isSame(merge(a, b), merge(b, a))),
    "merging is associative": forAnyThreeStates((a, b, c) =>
      isSame(merge(merge(a, b), c), merge(a, merge(b, c))),
    ),
    "merging is idempotent": forAnyThreeStates(
      (a, b) => isSame(merge(a, a), a) && isSame(merge(merge(a, b), b), merge(a, b)),
    ),
    "states are plain JSON": forAnyThreeStates((a) => isSame(JSON.parse(JSON.stringify(a)), a)),
    "a state reflects the updates that it has seen": fc.property(steps, (steps) => {
      const { history, sent } = simulateReplicas(type, steps);
      return sent.every(({ state, seen }) =>
        reflectsUpdates(
          state,
          history.filter(({ number }) => seen.has(number)),
        ),
      );
    }),
    "the same updates give the same state, in any order": fc.property(
      steps,
      fc.infiniteStream(fc.nat()),
      (steps, draws) => {
        const { sent } = simulateReplicas(type, steps);
        const inOrder = sent.map(({ state }) => state).reduce(merge);
        const shuffled = sent
          .map(({ state }) => ({ state, index: draws.next().value as number }))
          .sort((a, b) => a.index - b.index);
        const withDuplicates = [...shuffled, ...shuffled.slice(0, 3)].map(({ state }) => state);
        return isSame(withDuplicates.reduce(merge), inOrder);
      },
    ),
  };
};

/** Returns the names of the laws that a type violates. */
export const listBrokenLaws = <S, U>(type: DataType<S, U>): string[] =>
  Object.entries(laws(type)).flatMap(([name, law]) =>
    fc.check(law as fc.IProperty<unknown>, { seed: 1 }).failed ? [name] : [],
  );
