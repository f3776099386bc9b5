const SLOT_BITS = 20;
const MAX_VISITS = 0xffff;

/** How often runs came by a state, by its hash: states that share a slot count as one, which of a million is seldom. */
export class VisitCounts {
  readonly #counts = new Uint16Array(1 << SLOT_BITS);

  get(hash: number): number {
    return this.#counts[hash & (this.#counts.length - 1)];
  }

  /** Adds the states of a run that has ended. */
  add(hashes: readonly number[]): void {
    const last = this.#counts.length - 1;
    for (const hash of hashes)
      if (this.#counts[hash & last] < MAX_VISITS) this.#counts[hash & last]++;
  }
}
