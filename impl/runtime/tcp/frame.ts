// The framing of the wire protocol. A frame is:
//
//
//   u32be length | u32be crc32c | u8 version | u8 type | payload
//
// The length and the checksum cover everything after the checksum. A message that is too long for
// one frame is sent as `part` frames, followed by a final `message` frame.
import { crc32c, toDataView } from "../crc32c.ts";
import type { HeaderWriter } from "../msgpack.ts";

/** Data on a connection is invalid. That connection is closed, and nothing else is affected. */
export class Malformed extends Error {
  override readonly name = "Malformed";
}

/** The version of the framing, which is independent of a protocol's version. */
export const FRAME_VERSION = 1;

const TYPE_CODES = {
  hello: 1,
  refusal: 2,
  message: 3,
  request: 4,
  reply: 5,
  beat: 6,
  part: 7,
} as const;

export type FrameType = keyof typeof TYPE_CODES;

const TYPES_BY_CODE = new Map<number, FrameType>(
  Object.entries(TYPE_CODES).map(([type, code]) => [code, type as FrameType]),
);

export interface Frame {
  readonly type: FrameType;
  readonly payload: Uint8Array;
}

/** The size of the length and checksum fields. */
export const PREFIX_BYTES = 8;
/** The size of the version and type fields. */
export const TAG_BYTES = 2;

export const HEADER_BYTES: number = PREFIX_BYTES + TAG_BYTES;

export const encodeFrame = (type: FrameType, payload: Uint8Array): Buffer => {
  const frame = Buffer.allocUnsafe(HEADER_BYTES + payload.length);
  frame.set(payload, HEADER_BYTES);
  return writeFrameHeader(type, frame);
};

/** Returns a function that writes the header in front of a payload that is already in place. */
export const createHeaderWriter = (type: FrameType): HeaderWriter => {
  const tag = (FRAME_VERSION << 8) | TYPE_CODES[type];
  return (view, start, end) => {
    view.setUint32(start, end - start - PREFIX_BYTES);
    view.setUint16(start + PREFIX_BYTES, tag);
    view.setInt32(start + 4, crc32c(view, start + PREFIX_BYTES, end));
  };
};

export const writeFrameHeader = (type: FrameType, frame: Buffer): Buffer => {
  createHeaderWriter(type)(toDataView(frame), 0, frame.length);
  return frame;
};

/** Decodes the one frame between `start` and `end`. Its payload is a view of `bytes`. */
export const decodeFrame = (
  bytes: Buffer,
  start = 0,
  end: number = bytes.length,
  view: DataView = toDataView(bytes),
): Frame => {
  const declared = view.getInt32(start + 4);
  const payload = bytes.subarray(start + HEADER_BYTES, end);
  const actual = crc32c(view, start + PREFIX_BYTES, end);
  if (declared !== actual)
    throw new Malformed(
      `a frame's checksum is ${formatHex(declared)}, that of its bytes ${formatHex(actual)}`,
    );
  const code = bytes[start + PREFIX_BYTES + 1];
  const type = TYPES_BY_CODE.get(code);
  if (!type)
    throw new Malformed(
      `a frame has type ${code}; there are ${[...TYPES_BY_CODE.keys()].join(", ")}`,
    );
  return { type, payload };
};

const formatHex = (sum: number): string => (sum >>> 0).toString(16).padStart(8, "0");

/** Splits a byte stream into frames, regardless of how the bytes were chunked. */
export interface FrameDecoder {
  push(chunk: Uint8Array): void;
  /**
   * Returns the next complete frame, if any. Its payload is valid until the next `push`. Throws
   * `Malformed` for invalid data, after which the decoder is unusable.
   */
  next(): Frame | undefined;
  /** Sets the maximum payload size for the following frames. */
  allow(payloadBytes: number): void;
  /** Whether an incomplete frame is buffered. */
  readonly partial: boolean;
  /** The payload size that the next frame declares, or 0 if that is unknown or not allowed. */
  readonly nextPayloadBytes: number;
}

const MIN_BUFFER_BYTES = 1024;
const MAX_REUSED_BUFFER_BYTES = 2 ** 17;

/** The buffer grows with the bytes received, never with the length that a header declares. */
export const createFrameDecoder = (payloadBytes: number): FrameDecoder => {
  let maxPayloadBytes = payloadBytes;
  let buffer: Buffer = Buffer.alloc(0);
  let view = toDataView(buffer);
  let [start, end] = [0, 0];
  const bufferedBytes = () => end - start;

  const push = (chunk: Uint8Array): void => {
    // Off-heap memory is slow to allocate, so a small buffer is reused.
    if (bufferedBytes() === 0 && buffer.length <= MAX_REUSED_BUFFER_BYTES) [start, end] = [0, 0];
    if (end + chunk.length > buffer.length) {
      const needed = bufferedBytes() + chunk.length;
      // Doubling keeps the total copying linear, however small the chunks are.
      const larger = Buffer.allocUnsafe(Math.max(needed, 2 * bufferedBytes(), MIN_BUFFER_BYTES));
      buffer.copy(larger, 0, start, end);
      [buffer, start, end] = [larger, 0, bufferedBytes()];
      view = toDataView(buffer);
    }
    buffer.set(chunk, end);
    end += chunk.length;
  };

  const next = (): Frame | undefined => {
    if (bufferedBytes() < 4) return undefined;
    const length = view.getUint32(start);
    if (length < TAG_BYTES)
      throw new Malformed(`a frame has length ${length}; the minimum is ${TAG_BYTES}`);
    if (length - TAG_BYTES > maxPayloadBytes)
      throw new Malformed(
        `a frame has a payload of ${length - TAG_BYTES} bytes; here the most is ${maxPayloadBytes}`,
      );
    if (bufferedBytes() > PREFIX_BYTES) requireFrameVersion(view.getUint8(start + PREFIX_BYTES));
    if (bufferedBytes() < PREFIX_BYTES + length) return undefined;
    const first = start;
    start += PREFIX_BYTES + length;
    const frame = decodeFrame(buffer, first, start, view);
    // Otherwise each idle client would keep the buffer of its last large request.
    if (bufferedBytes() === 0 && buffer.length > MAX_REUSED_BUFFER_BYTES) {
      [buffer, start, end] = [Buffer.alloc(0), 0, 0];
      view = toDataView(buffer);
    }
    return frame;
  };

  return {
    push,
    next,
    allow: (bytes) => {
      maxPayloadBytes = bytes;
    },
    get partial() {
      return bufferedBytes() > 0;
    },
    get nextPayloadBytes() {
      const bytes = bufferedBytes() < 4 ? 0 : view.getUint32(start) - TAG_BYTES;
      return bytes > maxPayloadBytes ? 0 : Math.max(0, bytes);
    },
  };
};

const requireFrameVersion = (version: number): void => {
  if (version !== FRAME_VERSION)
    throw new Malformed(
      `a frame has version ${version}; this side supports version ${FRAME_VERSION}`,
    );
};

/**
 * Returns all frames of a long message in one buffer, so that they are queued or dropped together.
 */
export const encodeMultipart = (payload: Uint8Array, frameBytes: number): Buffer => {
  const frames: Buffer[] = [];
  for (let at = 0; at < payload.length; at += frameBytes)
    frames.push(
      encodeFrame(
        at + frameBytes < payload.length ? "part" : "message",
        payload.subarray(at, at + frameBytes),
      ),
    );
  return Buffer.concat(frames);
};

/** Collects the `part` frames of one connection into a message. */
export class MultipartAssembler {
  readonly #maxBytes: number;
  #buffer = Buffer.alloc(0);
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  add(part: Uint8Array): void {
    const bytes = this.#bytes + part.length;
    if (bytes > this.#maxBytes)
      throw new Malformed(
        `a message has ${bytes} bytes or more; here the most is ${this.#maxBytes}`,
      );
    if (bytes > this.#buffer.length)
      this.#buffer = Buffer.concat([this.#buffer], Math.min(2 * bytes, this.#maxBytes));
    this.#buffer.set(part, this.#bytes);
    this.#bytes = bytes;
  }

  /** Adds the final frame, and returns the whole payload. */
  end(last: Uint8Array): Uint8Array {
    if (this.#bytes === 0) return last;
    this.add(last);
    const whole = this.#buffer.subarray(0, this.#bytes);
    [this.#buffer, this.#bytes] = [Buffer.alloc(0), 0];
    return whole;
  }
}
