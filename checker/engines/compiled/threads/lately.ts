// How fast a search expands states by now. Slow moments are left out: while a search warms up, or runs new code, it is many times
// slower, and each thread has to do that for itself.

/** Long enough for slices that are slow by chance. */
const SAMPLE_MS = 250;
/** New code can take a second to become fast. */
const SAMPLES_KEPT = 4;

export class ThroughputMeter {
  #spent = 0;
  /** Milliseconds spent on more than warming up, and what was expanded meanwhile: by now, and when the last rate was taken. */
  #now = { steadyMs: 0, expanded: 0 };
  #last = this.#now;
  #rates: number[] = [];

  /** So many milliseconds more, after which so many were spent warming up in all, and so many states are expanded. */
  record(milliseconds: number, warmUp: number, expanded: number): void {
    this.#spent += milliseconds;
    this.#now = { steadyMs: this.#spent - warmUp, expanded };
    if (this.#now.steadyMs - this.#last.steadyMs < SAMPLE_MS) return;
    this.#rates = [...this.#rates.slice(1 - SAMPLES_KEPT), this.#since];
    this.#last = this.#now;
  }

  /** Milliseconds since the beginning. */
  get elapsedMs(): number {
    return this.#spent;
  }

  /** The same, without those spent warming up. */
  get fast(): number {
    return this.#now.steadyMs;
  }

  /** States in a millisecond: the most of late. */
  get rate(): number {
    return this.#rates.length > 0 ? Math.max(...this.#rates) : this.#since;
  }

  get #since(): number {
    const fast = this.#now.steadyMs - this.#last.steadyMs;
    return fast > 0 ? (this.#now.expanded - this.#last.expanded) / fast : 0;
  }
}
