// Bounds the memory that clients fill with requests which have not been answered yet.
//
// Suppose that 700 clients each begin a write of 400 KB, at a node with a heap of 256 MiB. Reading
// them all would take 280 MB. Instead, a connection must *reserve* room for a large request before it
// is read, and the budget has room for 35 of these. The other connections are not read until their
// turn, so their bytes wait in the network.
//
// A connection reserves all that it needs at once. So it never waits while its request is half read,
// and a client that stalls can be given a deadline. Small requests need no reservation, so they get
// past a queue of large ones. Room goes in turn to the oldest waiter and to the newest. So nobody
// starves, and a newcomer need not wait until each of a crowd of stalled clients has had its deadline.
//
// All listeners of a process share its heap, and so one budget.
import { getUsableHeapBytes } from "../heap.ts";
import { DEFAULT_LIMITS } from "./limits.ts";

/** A request takes several times its size while it is decoded, logged and sent to the peers. */
const HEAP_RATIO = 1 / 16;

const MIN_SMALL_BYTES = 2 ** 12;
const MAX_SMALL_BYTES = 2 ** 16;

/** Room for one connection's input, which it may still be waiting for. */
export interface Reservation {
  readonly isGranted: boolean;
  /** Gives the room back, or leaves the queue. Further calls do nothing. */
  release(): void;
}

interface Waiter {
  readonly bytes: number;
  grant(): void;
}

/** The reservations of one listener. */
export interface InputQueue {
  /** The input that a connection may hold without a reservation. */
  readonly smallBytes: number;
  /** `onGranted` is called only if the reservation had to wait, and never from within `release`. */
  reserve(bytes: number, onGranted: () => void): Reservation;
  /** Whether a connection of any listener is waiting for room. */
  isContended(): boolean;
}

export class InputBudget {
  readonly #maxBytes: number;
  #reservedBytes = 0;
  /** For each listener that has waiters, the function that lets them in. */
  readonly #waitingQueues = new Set<() => void>();

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  createQueue(): InputQueue {
    /** Oldest first. */
    const waiters: Waiter[] = [];
    let isTurnOfNewest = false;
    let ownBytes = 0;
    // A listener can always have one reservation. Otherwise a request that is larger than the budget
    // would wait forever, and a Redis port could take all room from the node that must answer it.
    const hasRoom = (bytes: number): boolean =>
      ownBytes === 0 || this.#reservedBytes + bytes <= this.#maxBytes;
    const count = (bytes: number): void => {
      ownBytes += bytes;
      this.#reservedBytes += bytes;
    };
    const admitWaiters = (): void => {
      while (waiters.length > 0) {
        const index = isTurnOfNewest ? waiters.length - 1 : 0;
        if (!hasRoom(waiters[index].bytes)) return;
        isTurnOfNewest = !isTurnOfNewest;
        waiters.splice(index, 1)[0].grant();
      }
      this.#waitingQueues.delete(admitWaiters);
    };

    const reserve = (bytes: number, onGranted: () => void): Reservation => {
      let state: "waiting" | "granted" | "released" = "waiting";
      const take = (): void => {
        state = "granted";
        count(bytes);
      };
      const waiter: Waiter = {
        bytes,
        grant: () => {
          take();
          setImmediate(() => state === "granted" && onGranted());
        },
      };
      if (waiters.length === 0 && hasRoom(bytes)) take();
      else {
        waiters.push(waiter);
        this.#waitingQueues.add(admitWaiters);
      }
      return {
        get isGranted() {
          return state === "granted";
        },
        release: () => {
          if (state === "granted") count(-bytes);
          if (state === "waiting") waiters.splice(waiters.indexOf(waiter), 1);
          state = "released";
          for (const admit of this.#waitingQueues) admit();
        },
      };
    };

    // The small requests of all clients together take about as much as the budget.
    const share = Math.floor(this.#maxBytes / DEFAULT_LIMITS.clients);
    return {
      smallBytes: Math.min(Math.max(share, MIN_SMALL_BYTES), MAX_SMALL_BYTES),
      reserve,
      isContended: () => this.#waitingQueues.size > 0,
    };
  }
}

let processBudget: InputBudget | undefined;

/** Returns a new listener's access to the budget of this process. */
export const createInputQueue = (): InputQueue => {
  processBudget ??= new InputBudget(HEAP_RATIO * getUsableHeapBytes());
  return processBudget.createQueue();
};
