// How many states a search still has to expand, as far as its queue tells. Those that wait are sure to come. Depths mostly have more
// and more states, and then fewer and fewer: while the queue still grows, at least as many are to come beyond those that wait as
// were expanded. (So it was whenever any of the catalogue's larger instances was asked, but for one moment with 2 % less.)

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
  get steadyMs(): number {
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

/** The queue grows when so many more wait, for each state expanded since the search was a fifth smaller. */
const MIN_GROWTH = 0.1;
const LOOKBACK_RATIO = 0.8;

interface QueueSample {
  readonly expanded: number;
  readonly waiting: number;
}

export class QueueForecast {
  #now: QueueSample = { expanded: 0, waiting: 0 };
  /** Two earlier moments, a fifth apart at least. */
  #before = [this.#now, this.#now] as const;

  record(expanded: number, waiting: number): void {
    this.#now = { expanded, waiting };
    if (expanded * LOOKBACK_RATIO > this.#before[1].expanded)
      this.#before = [this.#before[1], this.#now];
  }

  get isGrowing(): boolean {
    const [before] = this.#before;
    return this.#now.waiting - before.waiting > MIN_GROWTH * (this.#now.expanded - before.expanded);
  }

  /** States still to be expanded: so many, and probably more. */
  get remaining(): number {
    const { expanded, waiting } = this.#now;
    return waiting + (this.isGrowing ? expanded : 0);
  }
}
