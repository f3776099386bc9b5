// Writes answers to the clients of one port, and bounds the memory of those that are not read.
import type { Socket } from "node:net";
import type { OutputChunks } from "./answer.ts";

/** Longer text is copied out of the JavaScript heap, in case its client is slow to read it. */
const MAX_TEXT_LENGTH = 2 ** 14;

export class AnswerSender {
  readonly #maxUnsentBytes: number;
  /** The unsent bytes of each client whose socket is full, with the longest wait first. */
  readonly #blocked = new Map<Socket, number>();
  #unsentBytes = 0;

  constructor(maxUnsentBytes: number) {
    this.#maxUnsentBytes = maxUnsentBytes;
  }

  /** If the socket is full afterwards, returns a promise that resolves once it has drained or closed. */
  send(socket: Socket, chunks: OutputChunks): Promise<void> | undefined {
    if (socket.destroyed) return undefined;
    let isFull = false;
    socket.cork();
    for (const chunk of chunks) {
      const isLongText = typeof chunk === "string" && chunk.length > MAX_TEXT_LENGTH;
      isFull = !socket.write(isLongText ? Buffer.from(chunk) : chunk) || isFull;
    }
    socket.uncork();
    return isFull ? this.#waitForDrain(socket) : undefined;
  }

  #waitForDrain(socket: Socket): Promise<void> {
    this.#unsentBytes += socket.writableLength;
    for (const [other] of this.#blocked) {
      if (this.#unsentBytes <= this.#maxUnsentBytes) break;
      this.#forget(other);
      other.destroy();
    }
    this.#blocked.set(socket, socket.writableLength);
    return new Promise((resolve) => {
      const done = (): void => {
        socket.off("drain", done).off("close", done);
        this.#forget(socket);
        resolve();
      };
      socket.on("drain", done).on("close", done);
    });
  }

  #forget(socket: Socket): void {
    this.#unsentBytes -= this.#blocked.get(socket) ?? 0;
    this.#blocked.delete(socket);
  }
}
