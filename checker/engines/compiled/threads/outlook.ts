// How many states a search still has to expand, as far as its queue tells. Those that wait are sure to come. Depths mostly have more
// and more states, and then fewer and fewer: while the queue still grows, at least as many are to come beyond those that wait as
// were expanded. (So it was whenever any of the catalogue's larger instances was asked, but for one moment with 2 % less.)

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
