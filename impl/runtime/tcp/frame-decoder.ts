import { toDataView } from "../crc32c.ts";
import { decodeFrame, FRAME_VERSION, type Frame, PREFIX_BYTES, TAG_BYTES } from "./frame.ts";
import { Malformed } from "./malformed.ts";

/** Cuts a stream of bytes into frames, however they were split or joined on their way. */
export interface FrameDecoder {
  push(chunk: Uint8Array): void;
  /**
   * The next whole frame, if it is there; its payload is good until the next `push`. Throws `Malformed` for what can never
   * become a frame, and is of no use after that.
   */
  next(): Frame | undefined;
  /** How long a payload may be from now on, in bytes. */
  allow(payloadBytes: number): void;
  /** Whether a frame has begun that has not ended. */
  readonly partial: boolean;
}

const MIN_BUFFER_BYTES = 1024;
const MAX_REUSED_BUFFER_BYTES = 2 ** 17;

/** Holds what was received, never what a length only promises: the bytes of one frame, and of what came with its end. */
export const createFrameDecoder = (payloadBytes: number): FrameDecoder => {
  let most = payloadBytes;
  let room: Buffer = Buffer.alloc(0);
  let view = toDataView(room);
  let [start, end] = [0, 0];
  const held = () => end - start;

  const push = (chunk: Uint8Array): void => {
    // Memory outside the heap is slow to get, so a small room is used again.
    if (held() === 0 && room.length <= MAX_REUSED_BUFFER_BYTES) [start, end] = [0, 0];
    if (end + chunk.length > room.length) {
      const needed = held() + chunk.length;
      // Doubling keeps the copies linear in the bytes, however small the chunks are.
      const wider = Buffer.allocUnsafe(Math.max(needed, 2 * held(), MIN_BUFFER_BYTES));
      room.copy(wider, 0, start, end);
      [room, start, end] = [wider, 0, held()];
      view = toDataView(room);
    }
    room.set(chunk, end);
    end += chunk.length;
  };

  const next = (): Frame | undefined => {
    if (held() < 4) return undefined;
    const length = view.getUint32(start);
    if (length < TAG_BYTES)
      throw new Malformed(`a frame has length ${length}; the least is ${TAG_BYTES}`);
    if (length - TAG_BYTES > most)
      throw new Malformed(
        `a frame has a payload of ${length - TAG_BYTES} bytes; here the most is ${most}`,
      );
    if (held() > PREFIX_BYTES) requireFrameVersion(view.getUint8(start + PREFIX_BYTES));
    if (held() < PREFIX_BYTES + length) return undefined;
    const first = start;
    start += PREFIX_BYTES + length;
    return decodeFrame(room, first, start, view);
  };

  return {
    push,
    next,
    allow: (bytes) => {
      most = bytes;
    },
    get partial() {
      return held() > 0;
    },
  };
};

const requireFrameVersion = (version: number): void => {
  if (version !== FRAME_VERSION)
    throw new Malformed(`a frame has version ${version}; this side knows ${FRAME_VERSION}`);
};
