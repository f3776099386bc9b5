import type { Exchange } from "./exchange.ts";

/** Any two ids are exchanged, up to so many pairs, in so many states, then two in so many, and later two in one of so many. */
const MOST_EXCHANGES = 8;
const STATES_WITH_ALL = 3;
const STATES_WITH_ONE = 21;
const STATES_BETWEEN = 13;

/** Which ids are exchanged in the first state, the second, and so on: now these, now others. */
export class StateTurns {
  readonly #exchanges: readonly Exchange[];
  #states = 0;

  constructor(exchanges: readonly Exchange[]) {
    this.#exchanges = exchanges;
  }

  next(): readonly Exchange[] {
    const nth = this.#states++;
    if (nth < STATES_WITH_ALL) return this.#exchanges.slice(0, MOST_EXCHANGES);
    if (
      this.#exchanges.length === 0 ||
      (nth >= STATES_WITH_ALL + STATES_WITH_ONE && nth % STATES_BETWEEN !== 0)
    )
      return [];
    return [this.#exchanges[nth % this.#exchanges.length]];
  }
}
