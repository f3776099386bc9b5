// Calls the function that stands in for an outside service, such as a payment provider.
//
// Whatever goes wrong here is a lost message, which the check has tried: the function throws or
// takes too long, the queue is full, or the node stops. The sender's own retry repairs it.

/** The most calls of one service that run at the same time. */
export const MAX_CONCURRENT_CALLS = 64;
/** The most messages that wait for a call. The queue of a peer has the same size. */
export const MAX_WAITING_MESSAGES = 8_192;
/** A call that takes longer is aborted, so that calls which hang cannot block the service. */
export const MAX_CALL_MS = 60_000;

export interface OutsideCallOptions {
  /** Calls the service with a message, which is JSON text. */
  call(message: string, signal: AbortSignal): unknown;
  onFailure(message: string, why: string): void;
}

export class OutsideCalls {
  readonly #options: OutsideCallOptions;
  /** It is a set, so that retries do not pile up behind a slow service. */
  readonly #waiting = new Set<string>();
  readonly #running = new Map<AbortController, NodeJS.Timeout>();
  #failureCount = 0;
  #isClosed = false;

  constructor(options: OutsideCallOptions) {
    this.#options = options;
  }

  get counts(): { running: number; waiting: number; failed: number } {
    return { running: this.#running.size, waiting: this.#waiting.size, failed: this.#failureCount };
  }

  add(message: string): void {
    if (this.#waiting.size < MAX_WAITING_MESSAGES) this.#waiting.add(message);
    else if (!this.#waiting.has(message))
      this.#fail(message, `${MAX_WAITING_MESSAGES} messages are already waiting`);
    this.#startCalls();
  }

  close(): void {
    this.#isClosed = true;
    for (const controller of this.#running.keys()) {
      this.#finish(controller);
      controller.abort(new Error("the node has stopped"));
    }
  }

  #startCalls(): void {
    for (const message of this.#waiting) {
      if (this.#isClosed || this.#running.size >= MAX_CONCURRENT_CALLS) return;
      this.#waiting.delete(message);
      this.#startCall(message);
    }
  }

  #startCall(message: string): void {
    const controller = new AbortController();
    const fail = (error: unknown): void => {
      if (this.#finish(controller))
        this.#fail(message, error instanceof Error ? error.message : String(error));
    };
    const giveUp = (): void => {
      const error = new Error(`the call took more than ${MAX_CALL_MS / 1_000} seconds`);
      fail(error);
      controller.abort(error);
    };
    this.#running.set(controller, setTimeout(giveUp, MAX_CALL_MS));
    // The node is in the middle of a step, so the function must not run and answer right now.
    Promise.resolve()
      .then(() => this.#isClosed || this.#options.call(message, controller.signal))
      .then(() => this.#finish(controller), fail);
  }

  /** Gives the call's place to the next message. Returns false if that has happened already. */
  #finish(controller: AbortController): boolean {
    clearTimeout(this.#running.get(controller));
    const wasRunning = this.#running.delete(controller);
    this.#startCalls();
    return wasRunning;
  }

  #fail(message: string, why: string): void {
    this.#failureCount++;
    this.#options.onFailure(message, why);
  }
}
