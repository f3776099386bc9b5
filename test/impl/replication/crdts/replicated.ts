// Replicas of a data type that update, send their states and merge what arrives: late, repeated, out of order, or never.
import fc from "fast-check";

/** An update, and the numbers of those that had been seen where it was made. */
export interface Made<U> {
  readonly number: number;
  readonly by: string;
  readonly does: U;
  readonly after: ReadonlySet<number>;
}

export interface DataType<S, U> {
  readonly empty: S;
  readonly update: (state: S, replica: string, does: U) => S;
  readonly merge: (one: S, other: S) => S;
  readonly updates: fc.Arbitrary<U>;
  /** Whether the state shows what it has to after these updates. */
  readonly isRight: (state: S, seen: readonly Made<U>[]) => boolean;
}

interface Copy<S> {
  readonly state: S;
  readonly seen: ReadonlySet<number>;
}

/** Every state that was ever sent, and the updates. */
const run = <S, U>(type: DataType<S, U>, steps: readonly Step<U>[]) => {
  const made: Made<U>[] = [];
  const sent: Copy<S>[] = [{ state: type.empty, seen: new Set() }];
  const replicas = new Map<string, Copy<S>>();
  for (const { at, does, merges } of steps) {
    const { state, seen } = replicas.get(at) ?? sent[0];
    const other = sent[merges % sent.length];
    const copy =
      does === undefined
        ? { state: type.merge(state, other.state), seen: new Set([...seen, ...other.seen]) }
        : { state: type.update(state, at, does), seen: new Set([...seen, made.length]) };
    if (does !== undefined) made.push({ number: made.length, by: at, does, after: seen });
    replicas.set(at, copy);
    sent.push(copy);
  }
  return { made, sent };
};

interface Step<U> {
  readonly at: string;
  /** Undefined where the replica merges a state that was sent. */
  readonly does: U | undefined;
  readonly merges: number;
}

const stepsOf = <U>(updates: fc.Arbitrary<U>) =>
  fc.array(
    // Names that an object has from the start are names like any other.
    fc.record({
      at: fc.constantFrom("a", "b", "constructor"),
      does: fc.option(updates, { nil: undefined }),
      merges: fc.nat(30),
    }),
    { maxLength: 12 },
  );

const isSame = (one: unknown, other: unknown) => JSON.stringify(one) === JSON.stringify(other);

/** What has to hold for every type, by its name. */
export const laws = <S, U>(type: DataType<S, U>) => {
  const { merge, isRight } = type;
  const steps = stepsOf(type.updates);
  const places = fc.tuple(fc.nat(), fc.nat(), fc.nat());
  const ofThree = (law: (a: S, b: S, c: S) => boolean) =>
    fc.property(steps, places, (steps, places) => {
      const { sent } = run(type, steps);
      const [a, b, c] = places.map((place) => sent[place % sent.length].state);
      return law(a, b, c);
    });
  return {
    "merging is commutative": ofThree((a, b) => isSame(merge(a, b), merge(b, a))),
    "merging is associative": ofThree((a, b, c) =>
      isSame(merge(merge(a, b), c), merge(a, merge(b, c))),
    ),
    "merging is idempotent": ofThree(
      (a, b) => isSame(merge(a, a), a) && isSame(merge(merge(a, b), b), merge(a, b)),
    ),
    "states are plain JSON": ofThree((a) => isSame(JSON.parse(JSON.stringify(a)), a)),
    "a state shows what it has seen": fc.property(steps, (steps) => {
      const { made, sent } = run(type, steps);
      return sent.every(({ state, seen }) =>
        isRight(
          state,
          made.filter(({ number }) => seen.has(number)),
        ),
      );
    }),
    "the same updates give the same state, in any order": fc.property(
      steps,
      fc.infiniteStream(fc.nat()),
      (steps, draws) => {
        const { sent } = run(type, steps);
        const inOrder = sent.map(({ state }) => state).reduce(merge);
        const shuffled = sent
          .map(({ state }) => ({ state, place: draws.next().value as number }))
          .sort((a, b) => a.place - b.place);
        const again = [...shuffled, ...shuffled.slice(0, 3)].map(({ state }) => state);
        return isSame(again.reduce(merge), inOrder);
      },
    ),
  };
};

/** The laws that a wrong type breaks. */
export const broken = <S, U>(type: DataType<S, U>): string[] =>
  Object.entries(laws(type)).flatMap(([name, law]) =>
    fc.check(law as fc.IProperty<unknown>, { seed: 1 }).failed ? [name] : [],
  );
