// A `counter(3)` stands for any whole number, but a search stores it in a few bits, and so lists only a few values. The random
// runs that end a check go much higher, and so do their traces. While they run, the counters are *raised*: they accept and
// list every value up to `MAX_RAISED_COUNTER`.

export const MAX_RAISED_COUNTER = 100;

interface CounterState {
  areRaised: boolean;
  /** A map has one entry for each listed key, so the counters that are keys cannot be raised. */
  readonly keys: WeakSet<object>;
}

// The state is stored under a registered symbol, because a spec may be loaded with another copy of this module.
const registry = globalThis as unknown as Record<symbol, CounterState | undefined>;
const counters = (registry[Symbol.for("quorate.counters")] ??= { areRaised: false, keys: new WeakSet() });

const RAISED_VALUES: readonly number[] = Array.from({ length: MAX_RAISED_COUNTER + 1 }, (_, value) => value);

/** Runs a function with the counters raised. It must not start a search, and must not be async. */
export const withRaisedCounters = <T>(run: () => T): T => {
  const outer = counters.areRaised;
  counters.areRaised = true;
  try {
    return run();
  } finally {
    counters.areRaised = outer;
  }
};

export const areCountersRaised = (): boolean => counters.areRaised;

/** Records that a map has this domain as its keys. It may be anything, since types are validated later. */
export const markAsKeys = <T>(domain: T): T => {
  if (isCounter(domain)) counters.keys.add(domain);
  return domain;
};

const isCounter = (type: unknown): type is { readonly greatest: number } => (type as { bound?: number })?.bound !== undefined;

/** Whether the type is a counter that gains values while the counters are raised. */
export const canBeRaised = (type: unknown): boolean =>
  isCounter(type) && type.greatest < MAX_RAISED_COUNTER && !counters.keys.has(type);

/** Returns the values that the quantifiers of a counter go through. */
export const listCounterValues = (counter: { readonly values: readonly number[] }): readonly number[] =>
  counters.areRaised && canBeRaised(counter) ? RAISED_VALUES : counter.values;
