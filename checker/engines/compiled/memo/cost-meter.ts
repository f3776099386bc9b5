// Measures the time spent in each action and property, for `--profile`.

/** Direct runs are too frequent to time them all, so only one in this many is timed. */
const TIME_ONE_IN = 64;

/** The time that one action or property took in traced runs and in direct (unmemoized) runs. */
export class CostMeter {
  /** The name of the action or property. */
  readonly of: string;
  milliseconds = 0;
  /** The number of traced runs. Each adds a path to a decision tree. */
  learnt = 0;
  #directRuns = 0;

  constructor(of: string) {
    this.of = of;
  }

  /** Whether it never had to be run directly. */
  get isRemembered(): boolean {
    return this.#directRuns === 0;
  }

  timeTracedRun<T>(run: () => T): T {
    this.learnt++;
    return this.#timed(run, 1);
  }

  timeDirectRun<T>(run: () => T): T {
    return ++this.#directRuns % TIME_ONE_IN === 0 ? this.#timed(run, TIME_ONE_IN) : run();
  }

  #timed<T>(run: () => T, weight: number): T {
    const startMs = performance.now();
    try {
      return run();
    } finally {
      this.milliseconds += weight * (performance.now() - startMs);
    }
  }
}
