// One frame: u32be length | u32be crc32c | u8 version | u8 type | payload. Length and checksum cover what follows both of them.
import { crc32c, toDataView } from "../crc32c.ts";
import type { HeaderWriter } from "../msgpack.ts";

/** What came over a wire is not what it must be. The connection that it came by is closed; nothing else is touched. */
export class Malformed extends Error {
  override readonly name = "Malformed";
}

/** Of the framing, not of a protocol's messages. */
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
  Object.entries(TYPE_CODES).map(([type, number]) => [number, type as FrameType]),
);

export interface Frame {
  readonly type: FrameType;
  readonly payload: Uint8Array;
}

/** Bytes of length and checksum, which neither of them covers. */
export const PREFIX_BYTES = 8;
/** Bytes of version and type. */
export const TAG_BYTES = 2;

export const HEADER_BYTES: number = PREFIX_BYTES + TAG_BYTES;

export const encodeFrame = (type: FrameType, payload: Uint8Array): Buffer => {
  const frame = Buffer.allocUnsafe(HEADER_BYTES + payload.length);
  frame.set(payload, HEADER_BYTES);
  return writeFrameHeader(type, frame);
};

/** Fills in the header of a frame whose payload is in its place. */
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

/** The frame that these bytes are, from its length to its end. The payload is a view of them. */
export const decodeFrame = (
  bytes: Buffer,
  start = 0,
  end: number = bytes.length,
  view: DataView = toDataView(bytes),
): Frame => {
  const said = view.getInt32(start + 4);
  const payload = bytes.subarray(start + HEADER_BYTES, end);
  const found = crc32c(view, start + PREFIX_BYTES, end);
  if (said !== found)
    throw new Malformed(
      `a frame's checksum is ${formatHex(said)}, that of its bytes ${formatHex(found)}`,
    );
  const number = bytes[start + PREFIX_BYTES + 1];
  const type = TYPES_BY_CODE.get(number);
  if (!type)
    throw new Malformed(
      `a frame has type ${number}; there are ${[...TYPES_BY_CODE.keys()].join(", ")}`,
    );
  return { type, payload };
};

const formatHex = (sum: number): string => (sum >>> 0).toString(16).padStart(8, "0");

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

// A message that is too long for a frame goes as frames of type `part`, and a last one of type `message`.

/** The frames in one buffer: they are queued, sent or lost together. */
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

/** What one connection has received of a message. */
export class MultipartAssembler {
  readonly #most: number;
  #room = Buffer.alloc(0);
  #bytes = 0;

  constructor(mostBytes: number) {
    this.#most = mostBytes;
  }

  add(part: Uint8Array): void {
    const bytes = this.#bytes + part.length;
    if (bytes > this.#most)
      throw new Malformed(`a message has ${bytes} bytes or more; here the most is ${this.#most}`);
    if (bytes > this.#room.length)
      this.#room = Buffer.concat([this.#room], Math.min(2 * bytes, this.#most));
    this.#room.set(part, this.#bytes);
    this.#bytes = bytes;
  }

  /** The whole payload, of which this is the end. */
  end(last: Uint8Array): Uint8Array {
    if (this.#bytes === 0) return last;
    this.add(last);
    const whole = this.#room.subarray(0, this.#bytes);
    [this.#room, this.#bytes] = [Buffer.alloc(0), 0];
    return whole;
  }
}
