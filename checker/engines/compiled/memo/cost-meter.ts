/** What is run as it is is timed once in so many times. */
const TIME_ONE_IN = 64;

/** How long the recipe of an action took, or a property: to be learnt, and to be run where it is not remembered. */
export class CostMeter {
  readonly of: string;
  milliseconds = 0;
  /** In how many ways it was learnt to behave. */
  learnt = 0;
  #runs = 0;

  constructor(of: string) {
    this.of = of;
  }

  get isRemembered(): boolean {
    return this.#runs === 0;
  }

  timeTracedRun<T>(run: () => T): T {
    this.learnt++;
    return this.#timed(run, 1);
  }

  timeDirectRun<T>(run: () => T): T {
    return ++this.#runs % TIME_ONE_IN === 0 ? this.#timed(run, TIME_ONE_IN) : run();
  }

  #timed<T>(run: () => T, times: number): T {
    const began = performance.now();
    try {
      return run();
    } finally {
      this.milliseconds += times * (performance.now() - began);
    }
  }
}
