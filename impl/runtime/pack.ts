// Plain JSON as MessagePack, checked while it is written. Every message and record passes here, and a library would need a second pass
// for the checks: it writes a Map as an empty object, and half a surrogate pair as another character. Tests compare the bytes.
import { viewOf } from "./crc32c.ts";

/** A value that would come back as something else. */
export class NotPlain extends Error {
  /** From the whole to the value, as in `.locks[0]`. It is put together on the way back, since nearly all values are plain. */
  where = "";
}

/** Small, since one frame that waits in a queue keeps all of it alive. */
const ROOM = 2 ** 14;
const NO_TEXT = "no Unicode text: it holds one half of a surrogate pair";

/** Values are written one after the other, and each is handed out as a view. Nothing is overwritten. */
let room = Buffer.allocUnsafeSlow(ROOM);
/** Its getter is slow. */
let memory = room.buffer;
let view = viewOf(room);
let start = 0;
let at = 0;
let deepest = 0;

export type Seal = (view: DataView, start: number, end: number) => void;

/**
 * A field that is undefined is left out. The first `spare` bytes are left for the caller's header, which `seal` may fill in.
 * @throws NotPlain
 */
export const pack = (value: unknown, depth: number, spare = 0, seal?: Seal): Buffer => {
  at = start;
  deepest = depth;
  reserve(spare);
  at += spare;
  write(value, depth);
  seal?.(view, start, at);
  const bytes = Buffer.from(memory, start, at - start);
  start = at;
  // Small values must not keep the room of a large one alive.
  if (room.length > 4 * ROOM) move(0);
  return bytes;
};

const reserve = (bytes: number): void => {
  if (at + bytes > room.length) move(bytes);
};

const move = (bytes: number): void => {
  const next = Buffer.allocUnsafeSlow(Math.max(ROOM, 2 * (at - start) + bytes));
  at = room.copy(next, 0, start, at);
  start = 0;
  room = next;
  memory = next.buffer;
  view = viewOf(next);
};

/** Bytes of a number, or of a header. */
const HEAD = 9;

const write = (value: unknown, left: number): void => {
  if (typeof value === "string") {
    if (!writeText(value)) throw new NotPlain(`is ${NO_TEXT}`);
    return;
  }
  reserve(HEAD);
  if (typeof value === "number") writeNumber(value);
  else if (typeof value === "boolean") room[at++] = value ? 0xc3 : 0xc2;
  else if (typeof value !== "object") throw new NotPlain(`is of type ${typeof value}`);
  else if (value === null) room[at++] = 0xc0;
  else if (left === 0) throw new NotPlain(`is nested deeper than ${deepest}`);
  else if (Array.isArray(value)) writeList(value, left - 1);
  else writeObject(value as Record<string, unknown>, left - 1);
};

const writeHead = (code: number, value: number, bytes: 1 | 2 | 4): void => {
  room[at++] = code;
  for (let shift = 8 * bytes - 8; shift >= 0; shift -= 8) room[at++] = value >>> shift;
};

const writeNumber = (value: number): void => {
  if (!Number.isSafeInteger(value)) {
    if (!Number.isFinite(value)) throw new NotPlain(`is ${value}`);
    room[at] = 0xcb;
    at = room.writeDoubleBE(value, at + 1);
  } else if (value >= -0x20 && value < 0x80) room[at++] = value;
  else {
    const code = value < 0 ? 0xd0 : 0xcc;
    if (value >= -0x80 && value < 0x100) writeHead(code, value, 1);
    else if (value >= -0x8000 && value < 0x10000) writeHead(code + 1, value, 2);
    else if (value >= -(2 ** 31) && value < 2 ** 32) writeHead(code + 2, value, 4);
    else {
      writeHead(code + 3, Math.floor(value / 2 ** 32), 4);
      at = room.writeUInt32BE(value >>> 0, at);
    }
  }
};

/** Up to this length a loop is faster than a call into Node. */
const SHORT = 31;

/** False if it is not Unicode. */
const writeText = (text: string): boolean => {
  const { length } = text;
  if (length > SHORT) return (length < 0x100 && writeIfAscii(text)) || writeAnyText(text);
  reserve(1 + length);
  const bytes = room;
  const first = at + 1;
  for (let i = 0; i < length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 0x80) return writeAnyText(text);
    bytes[first + i] = code;
  }
  bytes[at] = 0xa0 + length;
  at = first + length;
  return true;
};

/** Saves the call that counts its bytes. There is room for any text of that length, so that none is cut. */
const writeIfAscii = (text: string): boolean => {
  const { length } = text;
  reserve(HEAD + 3 * length);
  if (room.write(text, at + 2) !== length) return false;
  writeHead(0xd9, length, 1);
  at += length;
  return true;
};

const writeAnyText = (text: string): boolean => {
  const length = Buffer.byteLength(text);
  const isAscii = length === text.length;
  // Node has this since 20.0; the standard that this library is compiled for does not name it yet.
  if (!isAscii && !(text as unknown as { isWellFormed(): boolean }).isWellFormed()) return false;
  reserve(HEAD + length);
  if (length <= SHORT) room[at++] = 0xa0 + length;
  else if (length < 0x100) writeHead(0xd9, length, 1);
  else if (length < 0x10000) writeHead(0xda, length, 2);
  else writeHead(0xdb, length, 4);
  at += room.write(text, at, length, isAscii ? "latin1" : "utf8");
  return true;
};

const writeCount = (count: number, few: number, many: number): void => {
  if (count < 0x10) room[at++] = few + count;
  else if (count < 0x10000) writeHead(many, count, 2);
  else writeHead(many + 1, count, 4);
};

const writeList = (list: readonly unknown[], left: number): void => {
  writeCount(list.length, 0x90, 0xdc);
  for (let index = 0; index < list.length; index++) {
    try {
      write(list[index], left);
    } catch (error) {
      throw within(`[${index}]`, error);
    }
  }
};

const writeObject = (object: Readonly<Record<string, unknown>>, left: number): void => {
  if (object.constructor !== Object && !isObject(object))
    throw new NotPlain(`is a ${object.constructor?.name ?? "object"}`);
  let count = 0;
  for (const key in object) if (object[key] !== undefined) count++;
  writeCount(count, 0x80, 0xde);
  for (const key in object) {
    const value = object[key];
    if (value === undefined) continue;
    if (key === "__proto__") throw new NotPlain("has a key __proto__");
    if (!writeText(key))
      throw new NotPlain(`has a key, ${JSON.stringify(key)}, that is ${NO_TEXT}`);
    try {
      write(value, left);
    } catch (error) {
      throw within(`.${key}`, error);
    }
  }
};

/** What comes from another realm is as plain. */
const isObject = (value: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};

const within = (step: string, error: unknown): unknown => {
  if (error instanceof NotPlain) error.where = step + error.where;
  return error;
};
