// Plain JSON as MessagePack, checked while it is written. Every message and record passes here, and a library would need a second pass
// for the checks: it writes a Map as an empty object, and half a surrogate pair as another character. Tests compare the bytes.
import { toDataView } from "./crc32c.ts";

/** A value that would come back as something else. */
export class EncodeError extends Error {
  /** From the whole to the value, as in `.locks[0]`. It is put together on the way back, since nearly all values are plain. */
  where = "";
}

/** Small, since one frame that waits in a queue keeps all of it alive. */
const CHUNK_BYTES = 2 ** 14;
const INVALID_UNICODE = "no Unicode text: it holds one half of a surrogate pair";

/** Values are written one after the other, and each is handed out as a view. Nothing is overwritten. */
let output = Buffer.allocUnsafeSlow(CHUNK_BYTES);
/** Its getter is slow. */
let outputMemory = output.buffer;
let outputView = toDataView(output);
let valueStart = 0;
let writeOffset = 0;
let maxDepth = 0;

export type HeaderWriter = (view: DataView, start: number, end: number) => void;

/**
 * A field that is undefined is left out. The first `spare` bytes are left for the caller's header, which `seal` may fill in.
 * @throws NotPlain
 */
export const pack = (value: unknown, depth: number, spare = 0, seal?: HeaderWriter): Buffer => {
  writeOffset = valueStart;
  maxDepth = depth;
  reserve(spare);
  writeOffset += spare;
  write(value, depth);
  seal?.(outputView, valueStart, writeOffset);
  const bytes = Buffer.from(outputMemory, valueStart, writeOffset - valueStart);
  valueStart = writeOffset;
  // Small values must not keep the room of a large one alive.
  if (output.length > 4 * CHUNK_BYTES) startChunk(0);
  return bytes;
};

const reserve = (bytes: number): void => {
  if (writeOffset + bytes > output.length) startChunk(bytes);
};

const startChunk = (bytes: number): void => {
  const next = Buffer.allocUnsafeSlow(
    Math.max(CHUNK_BYTES, 2 * (writeOffset - valueStart) + bytes),
  );
  writeOffset = output.copy(next, 0, valueStart, writeOffset);
  valueStart = 0;
  output = next;
  outputMemory = next.buffer;
  outputView = toDataView(next);
};

/** Bytes of a number, or of a header. */
const MAX_HEADER_BYTES = 9;

const write = (value: unknown, left: number): void => {
  if (typeof value === "string") {
    if (!writeText(value)) throw new EncodeError(`is ${INVALID_UNICODE}`);
    return;
  }
  reserve(MAX_HEADER_BYTES);
  if (typeof value === "number") writeNumber(value);
  else if (typeof value === "boolean") output[writeOffset++] = value ? 0xc3 : 0xc2;
  else if (typeof value !== "object") throw new EncodeError(`is of type ${typeof value}`);
  else if (value === null) output[writeOffset++] = 0xc0;
  else if (left === 0) throw new EncodeError(`is nested deeper than ${maxDepth}`);
  else if (Array.isArray(value)) writeList(value, left - 1);
  else writeObject(value as Record<string, unknown>, left - 1);
};

const writeHeader = (code: number, value: number, bytes: 1 | 2 | 4): void => {
  output[writeOffset++] = code;
  for (let shift = 8 * bytes - 8; shift >= 0; shift -= 8) output[writeOffset++] = value >>> shift;
};

const writeNumber = (value: number): void => {
  if (!Number.isSafeInteger(value)) {
    if (!Number.isFinite(value)) throw new EncodeError(`is ${value}`);
    output[writeOffset] = 0xcb;
    writeOffset = output.writeDoubleBE(value, writeOffset + 1);
  } else if (value >= -0x20 && value < 0x80) output[writeOffset++] = value;
  else {
    const code = value < 0 ? 0xd0 : 0xcc;
    if (value >= -0x80 && value < 0x100) writeHeader(code, value, 1);
    else if (value >= -0x8000 && value < 0x10000) writeHeader(code + 1, value, 2);
    else if (value >= -(2 ** 31) && value < 2 ** 32) writeHeader(code + 2, value, 4);
    else {
      writeHeader(code + 3, Math.floor(value / 2 ** 32), 4);
      writeOffset = output.writeUInt32BE(value >>> 0, writeOffset);
    }
  }
};

/** Up to this length a loop is faster than a call into Node. */
const MAX_FIXSTR_LENGTH = 31;

/** False if it is not Unicode. */
const writeText = (text: string): boolean => {
  const { length } = text;
  if (length > MAX_FIXSTR_LENGTH)
    return (length < 0x100 && writeIfAscii(text)) || writeAnyText(text);
  reserve(1 + length);
  const bytes = output;
  const first = writeOffset + 1;
  for (let i = 0; i < length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 0x80) return writeAnyText(text);
    bytes[first + i] = code;
  }
  bytes[writeOffset] = 0xa0 + length;
  writeOffset = first + length;
  return true;
};

/** Saves the call that counts its bytes. There is room for any text of that length, so that none is cut. */
const writeIfAscii = (text: string): boolean => {
  const { length } = text;
  reserve(MAX_HEADER_BYTES + 3 * length);
  if (output.write(text, writeOffset + 2) !== length) return false;
  writeHeader(0xd9, length, 1);
  writeOffset += length;
  return true;
};

const writeAnyText = (text: string): boolean => {
  const length = Buffer.byteLength(text);
  const isAscii = length === text.length;
  // Node has this since 20.0; the standard that this library is compiled for does not name it yet.
  if (!isAscii && !(text as unknown as { isWellFormed(): boolean }).isWellFormed()) return false;
  reserve(MAX_HEADER_BYTES + length);
  if (length <= MAX_FIXSTR_LENGTH) output[writeOffset++] = 0xa0 + length;
  else if (length < 0x100) writeHeader(0xd9, length, 1);
  else if (length < 0x10000) writeHeader(0xda, length, 2);
  else writeHeader(0xdb, length, 4);
  writeOffset += output.write(text, writeOffset, length, isAscii ? "latin1" : "utf8");
  return true;
};

const writeCount = (count: number, few: number, many: number): void => {
  if (count < 0x10) output[writeOffset++] = few + count;
  else if (count < 0x10000) writeHeader(many, count, 2);
  else writeHeader(many + 1, count, 4);
};

const writeList = (list: readonly unknown[], left: number): void => {
  writeCount(list.length, 0x90, 0xdc);
  for (let index = 0; index < list.length; index++) {
    try {
      write(list[index], left);
    } catch (error) {
      throw prependPath(`[${index}]`, error);
    }
  }
};

const writeObject = (object: Readonly<Record<string, unknown>>, left: number): void => {
  if (object.constructor !== Object && !isPlainObject(object))
    throw new EncodeError(`is a ${object.constructor?.name ?? "object"}`);
  let count = 0;
  for (const key in object) if (object[key] !== undefined) count++;
  writeCount(count, 0x80, 0xde);
  for (const key in object) {
    const value = object[key];
    if (value === undefined) continue;
    if (key === "__proto__") throw new EncodeError("has a key __proto__");
    if (!writeText(key))
      throw new EncodeError(`has a key, ${JSON.stringify(key)}, that is ${INVALID_UNICODE}`);
    try {
      write(value, left);
    } catch (error) {
      throw prependPath(`.${key}`, error);
    }
  }
};

/** What comes from another realm is as plain. */
const isPlainObject = (value: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};

const prependPath = (step: string, error: unknown): unknown => {
  if (error instanceof EncodeError) error.where = step + error.where;
  return error;
};
