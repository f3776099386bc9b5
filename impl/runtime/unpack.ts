// MessagePack back into values, checked while it is read. Only what JSON can say is let through: finite numbers, Unicode text, lists, and
// maps with text as keys. Libraries reserve what a header promises, so that a few bytes could ask for all memory; here nothing is reserved.
import { isUtf8 } from "node:buffer";

/** Its message goes on from a subject, such as "a payload". */
export class DecodeError extends Error {}

/** One whole value. @throws Unreadable */
export const unpack = (bytes: Uint8Array, depth: number): unknown => {
  const reader = new Reader(bytes, depth);
  const value = reader.value(depth);
  if (reader.left > 0) throw new DecodeError(`has ${reader.left} bytes after its value`);
  return value;
};

/** The values that stand one after the other. @throws Unreadable */
export const unpackAll = (bytes: Uint8Array, depth = 64): unknown[] => {
  const reader = new Reader(bytes, depth);
  const values: unknown[] = [];
  while (reader.left > 0) values.push(reader.value(depth));
  return values;
};

/** Names of fields, types and sessions come again and again: the last ASCII text of each hash is kept. */
const MAX_CACHED_LENGTH = 40;
const CACHE_SLOTS = 4_096;
const cachedStrings: string[] = Array.from({ length: CACHE_SLOTS }, () => "");
const cachedBytes = new Uint8Array(CACHE_SLOTS * MAX_CACHED_LENGTH);

class Reader {
  private readonly bytes: Buffer;
  private readonly depth: number;
  private at = 0;

  constructor(bytes: Uint8Array, depth: number) {
    this.bytes = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.depth = depth;
  }

  get left(): number {
    return this.bytes.length - this.at;
  }

  /** So many lists and maps may still nest in it. */
  value(levels: number): unknown {
    const head = this.bytes[this.skip(1)];
    if (head <= 0x7f) return head;
    if (head <= 0x8f) return this.map(head - 0x80, levels);
    if (head <= 0x9f) return this.list(head - 0x90, levels);
    if (head <= 0xbf) return this.text(head - 0xa0);
    if (head >= 0xe0) return head - 0x100;
    if (head >= 0xde) return this.map(this.natural(2 << (head - 0xde)), levels);
    if (head >= 0xdc) return this.list(this.natural(2 << (head - 0xdc)), levels);
    if (head >= 0xd9) return this.text(this.natural(1 << (head - 0xd9)));
    if (head >= 0xca && head <= 0xd3) return this.number(head);
    if (head === 0xc0) return null;
    if (head === 0xc2 || head === 0xc3) return head === 0xc3;
    throw new DecodeError(`holds what JSON cannot say (0x${head.toString(16)})`);
  }

  /** Gives where the next so many bytes start, and goes past them. */
  private skip(count: number): number {
    const { at } = this;
    if (count > this.bytes.length - at) throw truncatedError();
    this.at = at + count;
    return at;
  }

  private natural(size: number): number {
    let value = 0;
    for (let at = this.skip(size); at < this.at; at++) value = value * 0x100 + this.bytes[at];
    return value;
  }

  private number(head: number): number {
    const { bytes } = this;
    const size = 1 << (head & 3);
    if (head === 0xd3)
      return bytes.readInt32BE(this.skip(4)) * 2 ** 32 + bytes.readUInt32BE(this.skip(4));
    if (head === 0xcf)
      return bytes.readUInt32BE(this.skip(4)) * 2 ** 32 + bytes.readUInt32BE(this.skip(4));
    if (head >= 0xd0) return bytes.readIntBE(this.skip(size), size);
    if (head >= 0xcc) return this.natural(size);
    const value =
      head === 0xca ? bytes.readFloatBE(this.skip(4)) : bytes.readDoubleBE(this.skip(8));
    if (!Number.isFinite(value)) throw new DecodeError("holds a number that is not finite");
    return value;
  }

  private text(length: number): string {
    const { bytes } = this;
    const start = this.skip(length);
    if (length === 0 || length > MAX_CACHED_LENGTH) return decodeString(bytes, start, length);
    const slot =
      (((length * 31 + bytes[start]) * 31 + bytes[start + (length >> 1)]) * 31 +
        bytes[start + length - 1]) %
      CACHE_SLOTS;
    const place = slot * MAX_CACHED_LENGTH;
    let same = 0;
    while (same < length && cachedBytes[place + same] === bytes[start + same]) same++;
    if (same === length && cachedStrings[slot].length === length) return cachedStrings[slot];
    const text = decodeString(bytes, start, length);
    if (text.length !== length) return text;
    cachedStrings[slot] = text;
    for (let i = 0; i < length; i++) cachedBytes[place + i] = bytes[start + i];
    return text;
  }

  /** Each value has a byte at least. */
  private requireRoom(values: number, levels: number): void {
    if (values > this.left) throw truncatedError();
    if (values > 0 && levels === 0) throw new DecodeError(`nests deeper than ${this.depth}`);
  }

  private list(length: number, levels: number): unknown[] {
    this.requireRoom(length, levels);
    const list: unknown[] = [];
    for (let i = 0; i < length; i++) list.push(this.value(levels - 1));
    return list;
  }

  private map(length: number, levels: number): object {
    this.requireRoom(2 * length, levels);
    const map: Record<string, unknown> = {};
    for (let i = 0; i < length; i++) {
      const key = this.value(levels - 1);
      if (typeof key !== "string") throw new DecodeError("has a key that is no text");
      if (key === "__proto__") throw new DecodeError("has a key __proto__");
      map[key] = this.value(levels - 1);
    }
    return map;
  }
}

const truncatedError = (): DecodeError => new DecodeError("ends before its value does");

const decodeString = (bytes: Buffer, start: number, length: number): string => {
  const text = bytes.toString(undefined, start, start + length);
  // Node puts this character for what is not UTF-8, but it may also stand there by right.
  if (text.includes("\ufffd") && !isUtf8(bytes.subarray(start, start + length)))
    throw new DecodeError("holds a text that is not Unicode");
  return text;
};
