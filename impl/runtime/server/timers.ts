import { MAX_TIMEOUT_MS } from "../deadlines.ts";

/** A node's timers by name, in real time. */
export interface Timers<Name extends string> {
  /** Fires once after a time drawn from the interval, in milliseconds; a timer that is set already starts anew. */
  set(name: Name, milliseconds: readonly [least: number, most: number]): void;
  cancel(name: Name): void;
  cancelAll(): void;
  /** Fires those of 0 ms now, which else fire at the end of this turn of the event loop. */
  endTurn(): void;
}

interface ArmedTimer {
  /** When it is to fire, and when it is looked at next. */
  due: number;
  looked: number;
  timeout?: NodeJS.Timeout;
  immediate?: NodeJS.Immediate;
}

/**
 * A timer fires after everything that sockets have delivered by then: a process that stood still for a while would otherwise take its
 * leader for dead, though the leader's messages are there. One that is put off again and again costs no timeout of Node each time.
 */
export const createTimers = <Name extends string>(
  fire: (name: Name) => void,
  random: () => number = Math.random,
): Timers<Name> => {
  const all = new Map<Name, ArmedTimer>();
  const soon = new Set<Name>();
  const endTurn = (): void => {
    for (const name of [...soon]) if (soon.delete(name)) fire(name);
  };

  const cancel = (name: Name): void => {
    soon.delete(name);
    const running = all.get(name);
    clearTimeout(running?.timeout);
    clearImmediate(running?.immediate);
    all.delete(name);
  };

  const lookLater = (name: Name, running: ArmedTimer): void => {
    running.looked = running.due;
    running.timeout = setTimeout(() => {
      running.immediate = setImmediate(() => look(name, running));
    }, running.due - performance.now());
  };

  const look = (name: Name, running: ArmedTimer): void => {
    // Node's timeouts have whole milliseconds.
    if (running.due - performance.now() >= 1) return lookLater(name, running);
    all.delete(name);
    fire(name);
  };

  return {
    set: (name, [least, most]) => {
      if (most === 0) {
        if (soon.size === 0) setImmediate(endTurn);
        cancel(name);
        soon.add(name);
        return;
      }
      const due = performance.now() + Math.min(least + random() * (most - least), MAX_TIMEOUT_MS);
      const before = all.get(name);
      if (before !== undefined && before.looked <= due) {
        before.due = due;
        return;
      }
      cancel(name);
      const running: ArmedTimer = { due, looked: due };
      all.set(name, running);
      lookLater(name, running);
    },
    cancel,
    endTurn,
    cancelAll: () => {
      soon.clear();
      for (const name of [...all.keys()]) cancel(name);
    },
  };
};
