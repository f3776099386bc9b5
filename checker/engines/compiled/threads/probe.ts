import type { Stepper } from "../search/stepper.ts";
import type { EventMonitor } from "./event-monitor.ts";
import type { WarmUpBudget } from "./worker-pool.ts";

/** What became of a state that was expanded for practice; something unusual is a number of its own. */
const EVENT_DIGEST = -1;

/** Expands states of the search, of which it has told already: a number for each that says what came of it. */
export const probeStates = (
  stepper: Stepper,
  watch: EventMonitor,
  states: readonly number[],
): number[] => {
  stepper.setListener(watch.listener);
  const mishaps = watch.errors.length;
  const numbers = states.map((state) => {
    let number = EVENT_DIGEST;
    const isUnusual = watch.detect(() => {
      number = stepper.probe(state);
    }, state);
    return isUnusual ? EVENT_DIGEST : number;
  });
  watch.errors.length = mishaps;
  return numbers;
};

const STATES_BETWEEN_CLOCKS = 64;
/** Multiples of it, without their whole part, spread evenly however many there are (Knuth, TAOCP 3, section 6.4). */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

/**
 * Expands some of the first states, evenly spread: it learns what recipes do, makes code of that, and good code of that. What goes
 * wrong is kept, since it went well when the search expanded the state.
 */
export const warmUpStepper = (
  stepper: Stepper,
  watch: EventMonitor,
  states: number,
  { minMs: least, maxMs: most }: WarmUpBudget,
): void => {
  const began = performance.now();
  stepper.setListener(watch.listener);
  let milliseconds = 0;
  let isWarmingUp = true;
  for (
    let tried = 0;
    tried < states && milliseconds < (isWarmingUp ? most : least);
    tried += STATES_BETWEEN_CLOCKS
  ) {
    const { warmUpMs: warmUp } = stepper;
    for (let i = tried; i < Math.min(tried + STATES_BETWEEN_CLOCKS, states); i++) {
      const state = Math.floor(((i * GOLDEN_RATIO) % 1) * states);
      watch.detect(() => stepper.probe(state), state);
    }
    const spent = performance.now() - began;
    isWarmingUp = stepper.warmUpMs - warmUp > (spent - milliseconds) / 2;
    milliseconds = spent;
  }
};
