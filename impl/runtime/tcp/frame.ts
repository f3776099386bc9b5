// One frame: u32be length | u32be crc32c | u8 version | u8 type | payload. Length and checksum cover what follows both of them.
import { crc32c, toDataView } from "../crc32c.ts";
import type { HeaderWriter } from "../pack.ts";
import { Malformed } from "./malformed.ts";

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
