// Declares limits of size or age that are too large for a simulated run to reach. The simulator
// lowers them in some runs (simulator/tiny-limits.ts), so that the code at the limit runs too.

/** A constant that a conformance plan's runs may lower. Create one with `defineLimit`. */
export interface Limit {
  /** Identifies the limit. With a run's seed, it decides whether that run lowers the limit. */
  readonly name: string;
  /** The value in a real node. */
  readonly usual: number;
  /** The smallest value with which the code must still work. */
  readonly tiny: number;
  /** The value that applies now. Read it at each use, and not when the module loads. */
  readonly value: number;
}

let resolveLimit = (limit: Limit): number => limit.usual;

/**
 * Declares a limit that is no option: `defineLimit("queue.batch", 1_000, { tiny: 1 })`. Its `value`
 * is at or just above `tiny` in about half of the runs that have a profile, and `usual` elsewhere.
 * @throws RangeError if `tiny` is above `usual`.
 */
export const defineLimit = (
  name: string,
  usual: number,
  { tiny }: { readonly tiny: number },
): Limit => {
  if (!(tiny <= usual))
    throw new RangeError(`The limit ${name} needs a tiny value of at most ${usual}, not ${tiny}.`);
  return new DeclaredLimit(name, usual, tiny);
};

class DeclaredLimit implements Limit {
  readonly name: string;
  readonly usual: number;
  readonly tiny: number;

  constructor(name: string, usual: number, tiny: number) {
    this.name = name;
    this.usual = usual;
    this.tiny = tiny;
  }

  get value(): number {
    return resolveLimit(this);
  }
}

/** Lets the simulator decide the value of each limit. */
export const setLimitResolver = (resolve: (limit: Limit) => number): void => {
  resolveLimit = resolve;
};
