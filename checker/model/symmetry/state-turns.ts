import type { IdSwap } from "./exchange.ts";

/** Any two ids are exchanged, up to so many pairs, in so many states, then two in so many, and later two in one of so many. */
const MAX_SWAPS_PER_STATE = 8;
const STATES_WITH_ALL_SWAPS = 3;
const STATES_WITH_ONE_SWAP = 21;
const SAMPLE_INTERVAL = 13;

/** Which ids are exchanged in the first state, the second, and so on: now these, now others. */
export class SwapSchedule {
  readonly #exchanges: readonly IdSwap[];
  #states = 0;

  constructor(exchanges: readonly IdSwap[]) {
    this.#exchanges = exchanges;
  }

  next(): readonly IdSwap[] {
    const nth = this.#states++;
    if (nth < STATES_WITH_ALL_SWAPS) return this.#exchanges.slice(0, MAX_SWAPS_PER_STATE);
    if (
      this.#exchanges.length === 0 ||
      (nth >= STATES_WITH_ALL_SWAPS + STATES_WITH_ONE_SWAP && nth % SAMPLE_INTERVAL !== 0)
    )
      return [];
    return [this.#exchanges[nth % this.#exchanges.length]];
  }
}
