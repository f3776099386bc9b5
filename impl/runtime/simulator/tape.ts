// The source of all randomness in a simulation. A tape records each decision, so that a run can be
// replayed or shrunk.

/**
 * Creates a seeded generator of unsigned 32-bit integers. It is sfc32 (Doty-Humphrey, PractRand),
 * with its state filled by splitmix32.
 */
export const createRandom = (seed: number): (() => number) => {
  let seedState = seed | 0;
  const splitmix = () => {
    seedState = (seedState + 0x9e3779b9) | 0;
    let x = seedState ^ (seedState >>> 16);
    x = Math.imul(x, 0x21f0aaad);
    x = Math.imul(x ^ (x >>> 15), 0x735a2d97);
    return x ^ (x >>> 15);
  };
  let a = splitmix();
  // Mix in the high bits, so that seeds which differ only above 32 bits give different runs.
  seedState ^= Math.floor(seed / 0x1_0000_0000);
  let [b, c, counter] = [splitmix(), splitmix(), 1];
  return () => {
    const sum = (((a + b) | 0) + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + sum) | 0;
    return sum >>> 0;
  };
};

/** Makes random decisions. 0 is always the simplest outcome: no fault, least delay, first item. */
export interface Chooser {
  /** Returns an integer from 0 to n - 1, uniformly. */
  choose(n: number): number;
  /** Returns an index into `weights`, with a probability proportional to its weight. */
  pick(weights: readonly number[]): number;
  /** Returns true with the given probability. */
  chance(probability: number): boolean;
  /** Returns `min` plus a random whole number, without exceeding `max`. */
  between(min: number, max: number): number;
}

/** Returns one of the options, uniformly. List the simplest one first. */
export const drawOneOf = <const T>(draw: Chooser, options: readonly T[]): T =>
  options[draw.choose(options.length)];

/** A seed for a new run, or a recorded tape to replay. */
export type TapeSource = { readonly seed: number } | { readonly tape: readonly number[] };

/**
 * Records decisions rather than raw random numbers, so a replay does not depend on the weights.
 * Past the end of a recorded tape, every decision is 0. An entry that is too large for its decision
 * wraps around.
 */
export class Tape implements Chooser {
  /** Every decision so far, in order. */
  readonly entries: number[] = [];
  private readonly recorded: readonly number[] | undefined;
  private readonly random: () => number;

  constructor(source: TapeSource) {
    this.recorded = "tape" in source ? source.tape : undefined;
    this.random = "seed" in source ? createRandom(source.seed) : () => 0;
  }

  choose(n: number): number {
    if (!(n >= 1))
      throw new RangeError(`Cannot choose among ${n} possibilities; at least one is needed.`);
    if (n === 1) return 0;
    if (this.recorded !== undefined) return this.replay(n);
    return this.record(Math.floor((this.random() / 0x1_0000_0000) * n));
  }

  pick(weights: readonly number[]): number {
    if (this.recorded !== undefined) return this.replay(weights.length);
    let total = 0;
    for (const weight of weights) total += weight;
    let rest = (this.random() / 0x1_0000_0000) * total;
    for (let i = 0; i < weights.length; i++) {
      rest -= weights[i];
      if (rest < 0) return this.record(i);
    }
    return this.record(0);
  }

  chance(probability: number): boolean {
    if (this.recorded !== undefined) return this.replay(2) === 1;
    return this.record(this.random() < probability * 0x1_0000_0000 ? 1 : 0) === 1;
  }

  between(min: number, max: number): number {
    return min + this.choose(Math.max(1, Math.floor(max - min) + 1));
  }

  private replay(n: number): number {
    const entry = this.recorded?.[this.entries.length] ?? 0;
    return this.record(entry < n ? entry : entry % n);
  }

  private record(decision: number): number {
    this.entries.push(decision);
    return decision;
  }
}
