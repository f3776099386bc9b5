// Gives the versions of a run numbers in the same order, for specs in which a version is a number.

/** Each counter has this many numbers, for the writers that chose it. */
const NUMBERS_PER_COUNTER = 256;
/**
 * A plan allows a key 1,000 operations, and each can raise its counter by one. A client's clock can
 * raise it as far again, because it also advances with the requests for other keys.
 */
const MAX_COUNTER = 2_000;

/** The highest version that an instance needs. A run that exceeds it is inconclusive. */
export const MAX_VERSION = NUMBERS_PER_COUNTER * (MAX_COUNTER + 1);

/**
 * Numbers versions that are ordered by a counter first. A later version may fall between two
 * earlier ones with the same counter, so each gets the middle of the gap that it falls into.
 */
export class VersionNumbers<V> {
  private readonly getCounter: (version: V) => number;
  private readonly compare: (one: V, other: V) => number;
  private readonly byCounter = new Map<number, { version: V; number: number }[]>();

  constructor(getCounter: (version: V) => number, compare: (one: V, other: V) => number) {
    this.getCounter = getCounter;
    this.compare = compare;
  }

  /** Returns 0 for the counter 0, which means that nothing was written. */
  get(version: V): number {
    const counter = this.getCounter(version);
    if (counter === 0) return 0;
    const ties = this.byCounter.get(counter) ?? [];
    let below = counter * NUMBERS_PER_COUNTER - 1;
    let above = (counter + 1) * NUMBERS_PER_COUNTER;
    for (const tie of ties) {
      const order = this.compare(version, tie.version);
      if (order === 0) return tie.number;
      if (order > 0) below = Math.max(below, tie.number);
      else above = Math.min(above, tie.number);
    }
    const number = above - below > 1 ? Math.floor((below + above) / 2) : MAX_VERSION + 1;
    this.byCounter.set(counter, [...ties, { version, number }]);
    return number;
  }

  /** Returns the version that has this number, for reports. */
  find(number: number): V | null {
    const ties = this.byCounter.get(Math.floor(number / NUMBERS_PER_COUNTER));
    return ties?.find((tie) => tie.number === number)?.version ?? null;
  }
}
