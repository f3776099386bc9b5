// One frame: u32be length | u32be crc32c | u8 version | u8 type | payload. Length and checksum cover what follows both of them.
import { crc32c, viewOf } from "../crc32c.ts";
import type { Seal } from "../pack.ts";
import { Malformed } from "./malformed.ts";

/** Of the framing, not of a protocol's messages. */
export const FRAME_VERSION = 1;

const numbers = {
  hello: 1,
  refusal: 2,
  message: 3,
  request: 4,
  reply: 5,
  beat: 6,
  part: 7,
} as const;

export type FrameType = keyof typeof numbers;

const types = new Map<number, FrameType>(
  Object.entries(numbers).map(([type, number]) => [number, type as FrameType]),
);

export interface Frame {
  readonly type: FrameType;
  readonly payload: Uint8Array;
}

/** Bytes of length and checksum, which neither of them covers. */
export const PREFIX = 8;
/** Bytes of version and type. */
export const TAG = 2;

export const HEADER: number = PREFIX + TAG;

export const frameOf = (type: FrameType, payload: Uint8Array): Buffer => {
  const frame = Buffer.allocUnsafe(HEADER + payload.length);
  frame.set(payload, HEADER);
  return sealed(type, frame);
};

/** Fills in the header of a frame whose payload is in its place. */
export const sealOf = (type: FrameType): Seal => {
  const tag = (FRAME_VERSION << 8) | numbers[type];
  return (view, start, end) => {
    view.setUint32(start, end - start - PREFIX);
    view.setUint16(start + PREFIX, tag);
    view.setInt32(start + 4, crc32c(view, start + PREFIX, end));
  };
};

export const sealed = (type: FrameType, frame: Buffer): Buffer => {
  sealOf(type)(viewOf(frame), 0, frame.length);
  return frame;
};

/** The frame that these bytes are, from its length to its end. The payload is a view of them. */
export const frameIn = (
  bytes: Buffer,
  start = 0,
  end: number = bytes.length,
  view: DataView = viewOf(bytes),
): Frame => {
  const said = view.getInt32(start + 4);
  const payload = bytes.subarray(start + HEADER, end);
  const found = crc32c(view, start + PREFIX, end);
  if (said !== found)
    throw new Malformed(`a frame's checksum is ${hex(said)}, that of its bytes ${hex(found)}`);
  const number = bytes[start + PREFIX + 1];
  const type = types.get(number);
  if (!type)
    throw new Malformed(`a frame has type ${number}; there are ${[...types.keys()].join(", ")}`);
  return { type, payload };
};

const hex = (sum: number): string => (sum >>> 0).toString(16).padStart(8, "0");
