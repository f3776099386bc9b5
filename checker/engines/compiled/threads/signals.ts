// How threads that share a board wait for one another. Only what is read here is read atomically: it orders all else.
import { CONTROL, type ControlBlock, PHASES, type Phase } from "./board.ts";

/** Looks before a thread goes to sleep: some tens of microseconds, about what it takes to wake it. */
const SPIN_COUNT = 4_000;

/** Gives out a duty to the other threads. */
export const announcePhase = ({ control }: ControlBlock, duty: Phase): void => {
  control[CONTROL.duty] = PHASES.indexOf(duty);
  Atomics.store(control, CONTROL.done, 0);
  Atomics.add(control, CONTROL.turn, 1);
  Atomics.notify(control, CONTROL.turn);
};

/** Waits for the duty of the turn after this one, or until that time. */
export const waitForNextPhase = (
  { control }: ControlBlock,
  turn: number,
  until = Number.POSITIVE_INFINITY,
): Phase | undefined => {
  for (let look = 0; look < SPIN_COUNT; look++)
    if (Atomics.load(control, CONTROL.turn) !== turn) return PHASES[control[CONTROL.duty]];
  while (Atomics.load(control, CONTROL.turn) === turn)
    if (Atomics.wait(control, CONTROL.turn, turn, until - performance.now()) === "timed-out")
      return undefined;
  return PHASES[control[CONTROL.duty]];
};

/** Says that this thread is through with its duty. */
export const reportPhaseDone = ({ control }: ControlBlock): void => {
  Atomics.add(control, CONTROL.done, 1);
  Atomics.notify(control, CONTROL.done);
};

/** Waits until all are through, or until that time. */
export const waitForWorkers = (
  { control, dimensions: extent }: ControlBlock,
  until: number,
): boolean => {
  const others = extent.threads - 1;
  for (let look = 0; look < SPIN_COUNT; look++)
    if (Atomics.load(control, CONTROL.done) === others) return true;
  for (
    let done = Atomics.load(control, CONTROL.done);
    done < others;
    done = Atomics.load(control, CONTROL.done)
  ) {
    const left = until - performance.now();
    if (left <= 0) return false;
    Atomics.wait(control, CONTROL.done, done, left);
  }
  return true;
};
