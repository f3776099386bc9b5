/** The longest time that Node's timers know, in milliseconds; they take any longer one for none. */
export const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** Deadlines of many requests on one timer. Nearly all are met, and a timer of Node for each costs as much as sending it. */
export interface Deadlines {
  /** When a request that is made now and may take this long is late, by `performance.now`. */
  after(milliseconds: number): number;
  cancel(): void;
}

export interface HasDeadline {
  readonly deadline: number;
  late(): void;
}

/** `pending` gives the requests that are not settled. */
export const createDeadlines = (pending: () => Iterable<HasDeadline>): Deadlines => {
  let timer: NodeJS.Timeout | undefined;
  let due = Number.POSITIVE_INFINITY;

  const wakeAt = (time: number): void => {
    if (time >= due) return;
    clearTimeout(timer);
    due = time;
    timer = setTimeout(look, Math.ceil(time - performance.now()));
  };

  const look = (): void => {
    due = Number.POSITIVE_INFINITY;
    const now = performance.now();
    for (const request of pending()) {
      if (request.deadline <= now) request.late();
      else wakeAt(request.deadline);
    }
  };

  return {
    after: (milliseconds) => {
      const time = performance.now() + milliseconds;
      wakeAt(time);
      return time;
    },
    cancel: () => clearTimeout(timer),
  };
};
