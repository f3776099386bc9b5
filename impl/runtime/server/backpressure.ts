// Slows senders down to the speed of the disk. Without this, inputs could arrive faster than their
// records are written, and fill the memory.
import { getUsableHeapBytes } from "../heap.ts";
import type { Transport } from "../tcp/transport.ts";

/** Pauses reading when the backlog exceeds a limit, and resumes at half of the limit. */
export interface Backpressure {
  /** Reports an input of `bytes` bytes, after which `pending` records are not on disk. */
  took(bytes: number, pending: number): void;
  /** Reports a finished sync, after which `pending` records are not on disk. */
  synced(pending: number): void;
  /** Pauses reading permanently, for shutdown. */
  hold(): void;
}

const MAX_PENDING_RECORDS = 16_384;
const MAX_PENDING_BYTES = 64 * 2 ** 20;
const MAX_HEAP_RATIO = 1 / 8;

// biome-ignore lint/suspicious/noExplicitAny: it does not matter what the transport carries.
type PausableInput = Pick<Transport<any>, "pause" | "resume">;

export const createBackpressure = (
  input: PausableInput,
  maxRecords: number = MAX_PENDING_RECORDS,
  maxBytes: number = Math.min(MAX_PENDING_BYTES, MAX_HEAP_RATIO * getUsableHeapBytes()),
): Backpressure => {
  // The bytes of the inputs that the current sync covers, and of those that arrived after it began.
  let [syncingBytes, queuedBytes] = [0, 0];
  let [paused, isHeld] = [false, false];

  const update = (pending: number): void => {
    if (pending === 0) [syncingBytes, queuedBytes] = [0, 0];
    const load = Math.max(pending / maxRecords, (syncingBytes + queuedBytes) / maxBytes);
    if (isHeld || (paused ? load > 0.5 : load <= 1)) return;
    paused = !paused;
    if (paused) input.pause();
    else input.resume();
  };

  return {
    took: (bytes, pending) => {
      queuedBytes += bytes;
      update(pending);
    },
    synced: (pending) => {
      [syncingBytes, queuedBytes] = [queuedBytes, 0];
      update(pending);
    },
    hold: () => {
      isHeld = true;
      input.pause();
    },
  };
};
