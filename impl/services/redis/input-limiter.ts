// Bounds the memory and the time that one client gets for its input.
//
// Before the password, a client gets a few kilobytes and a few seconds. Afterwards it may hold a
// little input at any time. For more it needs room in the budget of the process
// (runtime/tcp/input-budget.ts). A Redis command does not announce its size, so the client then
// reserves the most that it can come to hold, and keeps that until it holds little again.
import type { Socket } from "node:net";
import type { InputQueue, Reservation } from "../../runtime/tcp/input-budget.ts";
import { INPUT_TIMEOUT_MS, MIN_PROGRESS_BYTES, type RedisLimits } from "./limits.ts";

export interface LimitedClient {
  readonly socket: Socket;
  needsPassword(): boolean;
  disconnect(why: string): void;
}

export class InputLimiter {
  readonly #client: LimitedClient;
  readonly #queue: InputQueue;
  readonly #reservedBytes: number;
  #heldBytes = 0;
  #isMidCommand = false;
  #reservation: Reservation | undefined;
  #stopWaiting: (() => void) | undefined;
  #progressBytes = 0;
  #stallTimer: NodeJS.Timeout | undefined;
  #passwordTimer: NodeJS.Timeout | undefined;

  constructor(client: LimitedClient, queue: InputQueue, { commandBytes }: RedisLimits) {
    this.#client = client;
    this.#queue = queue;
    // An open transaction and the next command may each have the largest size.
    this.#reservedBytes = 2 * commandBytes;
    client.socket.once("close", () => this.#stopWaiting?.());
    this.#updatePasswordTimer();
  }

  /** Resolves once there is room for this many more bytes, or the client has gone. */
  admit(bytes: number): Promise<void> | undefined {
    this.#isMidCommand = false;
    this.#progressBytes += bytes;
    if (this.#progressBytes >= MIN_PROGRESS_BYTES) this.#stopStallTimer();
    const isSmall = this.#heldBytes + bytes <= this.#queue.smallBytes;
    if (isSmall || this.#reservation || this.#client.socket.destroyed) return undefined;
    return new Promise((resolve) => {
      this.#stopWaiting = resolve;
      this.#reservation = this.#queue.reserve(this.#reservedBytes, resolve);
      if (this.#reservation.isGranted) resolve();
    });
  }

  /**
   * Call this when the admitted bytes have been handled, with those that the client still holds in
   * an unfinished command and in its session.
   */
  noteHandled(unfinishedBytes: number, sessionBytes: number): void {
    this.#heldBytes = unfinishedBytes + sessionBytes;
    this.#isMidCommand = unfinishedBytes > 0;
    if (this.#heldBytes <= this.#queue.smallBytes) this.#release();
    else this.noteWaitingForClient();
    this.#updatePasswordTimer();
  }

  /** Starts the deadline of a client that has a reservation, and must now send or read. */
  noteWaitingForClient(): void {
    if (this.#reservation)
      this.#stallTimer ??= setTimeout(() => this.#checkStall(), INPUT_TIMEOUT_MS);
  }

  /** Stops the deadline while the store works, which is not the client's fault. */
  noteWaitingForStore(): void {
    this.#stopStallTimer();
  }

  close(): void {
    clearTimeout(this.#passwordTimer);
    this.#release();
  }

  /** A wrong password does not extend the deadline. RESET logs a client out, and starts it again. */
  #updatePasswordTimer(): void {
    const client = this.#client;
    if (client.needsPassword()) {
      this.#passwordTimer ??= setTimeout(() => {
        if (client.needsPassword()) client.disconnect(`no password within ${INPUT_TIMEOUT_MS} ms`);
      }, INPUT_TIMEOUT_MS);
    } else {
      clearTimeout(this.#passwordTimer);
      this.#passwordTimer = undefined;
    }
  }

  /** A client may rest in a large transaction, or read slowly, as long as nobody needs its room. */
  #checkStall(): void {
    if (this.#isMidCommand || this.#queue.isContended())
      this.#client.disconnect(`a large request made no progress for ${INPUT_TIMEOUT_MS} ms`);
    else this.#stallTimer?.refresh();
  }

  #stopStallTimer(): void {
    clearTimeout(this.#stallTimer);
    this.#stallTimer = undefined;
    this.#progressBytes = 0;
  }

  #release(): void {
    this.#stopStallTimer();
    this.#reservation?.release();
    this.#reservation = undefined;
  }
}
