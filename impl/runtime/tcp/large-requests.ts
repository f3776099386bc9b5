// Keeps room in the budget (input-budget.ts) for each large request of one client, from its first
// bytes until its reply.
import type { InputQueue, Reservation } from "./input-budget.ts";

export class LargeRequests {
  readonly #queue: InputQueue;
  readonly #maxHoldMs: number;
  /** The room for the frame that is being read. */
  #incoming: Reservation | undefined;
  /** The functions that release the room of the unanswered requests, by their numbers. */
  readonly #unanswered = new Map<number, () => void>();

  /**
   * A request gives its room back after `maxHoldMs`, even without a reply. It may be waiting for
   * another request, as for a lock, which must then be able to get in.
   */
  constructor(queue: InputQueue, maxHoldMs: number) {
    this.#queue = queue;
    this.#maxHoldMs = maxHoldMs;
  }

  /** Whether the next frame may be read now. If not, `onRoom` is called once it may. */
  admit(payloadBytes: number, onRoom: () => void): boolean {
    if (payloadBytes <= this.#queue.smallBytes) return true;
    this.#incoming ??= this.#queue.reserve(payloadBytes, onRoom);
    return this.#incoming.isGranted;
  }

  /** Call this when a frame has been read. `seq` is its number, if it is a request. */
  noteRead(seq?: number): void {
    const reservation = this.#incoming;
    if (reservation === undefined) return;
    this.#incoming = undefined;
    if (seq === undefined) return reservation.release();
    // A repeated request gets only one reply.
    this.noteAnswered(seq);
    const timer = setTimeout(() => this.noteAnswered(seq), this.#maxHoldMs).unref();
    this.#unanswered.set(seq, () => {
      clearTimeout(timer);
      reservation.release();
    });
  }

  noteAnswered(seq: number): void {
    this.#unanswered.get(seq)?.();
    this.#unanswered.delete(seq);
  }

  releaseAll(): void {
    this.noteRead();
    for (const seq of this.#unanswered.keys()) this.noteAnswered(seq);
  }
}
