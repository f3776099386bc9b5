// The named timers of a running node, in real time.
import { MAX_TIMEOUT_MS } from "../deadlines.ts";

export interface Timers<Name extends string> {
  /** Fires once, after a delay drawn from the interval. A running timer is restarted. */
  set(name: Name, milliseconds: readonly [min: number, max: number]): void;
  cancel(name: Name): void;
  cancelAll(): void;
  /** Fires the 0 ms timers now, instead of at the end of this turn of the event loop. */
  endTurn(): void;
}

interface ArmedTimer {
  /** When the timer must fire. */
  due: number;
  /** When its Node.js timeout expires. That is earlier if the timer was postponed. */
  checkAt: number;
  timeout?: NodeJS.Timeout;
  immediate?: NodeJS.Immediate;
}

/**
 * A timer fires only after the input that sockets have delivered by then. Otherwise a process that
 * was paused would presume its leader dead, though the leader's messages are waiting. Postponing a
 * timer does not create a new Node.js timeout, so it is cheap to do often.
 */
export const createTimers = <Name extends string>(
  fire: (name: Name) => void,
  random: () => number = Math.random,
): Timers<Name> => {
  const armed = new Map<Name, ArmedTimer>();
  const zeroDelay = new Set<Name>();
  const endTurn = (): void => {
    for (const name of [...zeroDelay]) if (zeroDelay.delete(name)) fire(name);
  };

  const cancel = (name: Name): void => {
    zeroDelay.delete(name);
    const timer = armed.get(name);
    clearTimeout(timer?.timeout);
    clearImmediate(timer?.immediate);
    armed.delete(name);
  };

  const scheduleCheck = (name: Name, timer: ArmedTimer): void => {
    timer.checkAt = timer.due;
    // A longer wait, such as a trial of 30 days, takes several timeouts.
    const waitMs = Math.min(timer.due - performance.now(), MAX_TIMEOUT_MS);
    timer.timeout = setTimeout(() => {
      timer.immediate = setImmediate(() => fireIfDue(name, timer));
    }, waitMs);
  };

  const fireIfDue = (name: Name, timer: ArmedTimer): void => {
    // Node.js timeouts have a resolution of one millisecond.
    if (timer.due - performance.now() >= 1) return scheduleCheck(name, timer);
    armed.delete(name);
    fire(name);
  };

  return {
    set: (name, [minMs, maxMs]) => {
      if (maxMs === 0) {
        if (zeroDelay.size === 0) setImmediate(endTurn);
        cancel(name);
        zeroDelay.add(name);
        return;
      }
      const due = performance.now() + minMs + random() * (maxMs - minMs);
      const existing = armed.get(name);
      if (existing !== undefined && existing.checkAt <= due) {
        existing.due = due;
        return;
      }
      cancel(name);
      const timer: ArmedTimer = { due, checkAt: due };
      armed.set(name, timer);
      scheduleCheck(name, timer);
    },
    cancel,
    endTurn,
    cancelAll: () => {
      zeroDelay.clear();
      for (const name of [...armed.keys()]) cancel(name);
    },
  };
};
