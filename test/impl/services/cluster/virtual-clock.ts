// Replaces the timers, the clocks and `Math.random`, so that a seed decides a whole run and waiting
// costs nothing. Vitest's fake timers take too long over the millions of timers in these runs.
import { Scheduler } from "../../../../impl/runtime/simulator/scheduler.ts";
import { seededRandom } from "../../../support/seeded-random.ts";

const realSetImmediate = setImmediate;
const START_DATE_MS = Date.UTC(2030, 0);
/** Heartbeats never end, so a run that waits forever needs a limit. */
const MAX_RUN_MS = 1_800_000;

let scheduler = new Scheduler();

export const schedule = (delayMs: number, run: () => void): void => scheduler.after(delayMs, run);

export const sleep = (delayMs: number): Promise<void> =>
  new Promise((resolve) => schedule(delayMs, resolve));

/** Repeats `check` until it passes, and throws its last error after the timeout. */
export const eventually = async (check: () => unknown, timeoutMs = 30_000): Promise<void> => {
  for (const deadline = scheduler.now + timeoutMs; ; await sleep(250)) {
    try {
      return void (await check());
    } catch (error) {
      if (scheduler.now > deadline) throw error;
    }
  }
};

const startTimer = (run: () => void, delayMs: number, repeats = false) => {
  const timer = { isActive: true, unref: () => timer };
  const fire = () => {
    if (!timer.isActive) return;
    if (repeats) schedule(delayMs, fire);
    run();
  };
  schedule(delayMs, fire);
  return timer;
};

const clearTimer = (timer?: { isActive: boolean }) => {
  if (timer) timer.isActive = false;
};

/** Returns a function that undoes the replacement. Unlike a spy, this records no calls. */
const replace = (target: object, replacements: object) => {
  const originals = Object.keys(replacements).map((name) => [name, Reflect.get(target, name)]);
  Object.assign(target, replacements);
  return () => Object.assign(target, Object.fromEntries(originals));
};

/** Runs `body`, and drops all timers that are left when it ends. */
export const runInVirtualTime = async (seed: number, body: () => Promise<void>): Promise<void> => {
  scheduler = new Scheduler();
  const random = seededRandom(seed);
  const undos = [
    replace(globalThis, {
      setTimeout: (run: () => void, delayMs = 1) => startTimer(run, Math.max(1, delayMs)),
      setInterval: (run: () => void, delayMs: number) => startTimer(run, delayMs, true),
      setImmediate: (run: () => void) => startTimer(run, 0),
      clearTimeout: clearTimer,
      clearInterval: clearTimer,
      clearImmediate: clearTimer,
    }),
    replace(performance, { now: () => scheduler.now }),
    replace(Date, { now: () => START_DATE_MS + Math.floor(scheduler.now) }),
    replace(Math, { random: () => random(2 ** 30) / 2 ** 30 }),
  ];
  let isRunning = true;
  // Each task has a real turn of the event loop, so that its promises settle before time moves on.
  const advance = async () => {
    do await new Promise(realSetImmediate);
    while (isRunning && scheduler.advance(MAX_RUN_MS));
    throw new Error(`The run is stuck after ${Math.round(scheduler.now)} ms of virtual time.`);
  };
  try {
    await Promise.race([body(), advance()]);
  } finally {
    isRunning = false;
    for (const undo of undos) undo();
  }
};
