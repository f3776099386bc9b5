// Clients of Redis store bytes, and a log is plain JSON. Bytes that are UTF-8 are kept as text, and all others as base64 after a mark.
import { isUtf8 } from "node:buffer";

/** U+FFFF stands for no character, so that no text begins with it. */
const BASE64_MARK = "\uffff";

/** A log cannot hold this name. */
const RESERVED = "__proto__";

const encodeBase64 = (bytes: Buffer): string => BASE64_MARK + bytes.toString("base64");

/** Of so few bytes it is soon known that they are ASCII, as most are. */
const MAX_FAST_PATH_BYTES = 256;
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are ASCII, too.
const ASCII = /^[\x00-\x7f]*$/;

/** The text that stands for these bytes. No two values have the same. */
export const bytesToText = (bytes: Buffer, start = 0, end: number = bytes.length): string => {
  if (end - start > MAX_FAST_PATH_BYTES) return encodeAnyBytes(bytes.subarray(start, end));
  const text = bytes.toString("latin1", start, end);
  return ASCII.test(text) && text !== RESERVED ? text : encodeAnyBytes(bytes.subarray(start, end));
};

const encodeAnyBytes = (bytes: Buffer): string => {
  if (!isUtf8(bytes)) return encodeBase64(bytes);
  const text = bytes.toString();
  return text.startsWith(BASE64_MARK) || text === RESERVED ? encodeBase64(bytes) : text;
};

/** Whether it stands for itself, and not for bytes that are no text. */
export const isText = (text: string): boolean => !text.startsWith(BASE64_MARK);

export const textToBytes = (text: string): Buffer =>
  isText(text) ? Buffer.from(text) : Buffer.from(text.slice(BASE64_MARK.length), "base64");

export const countBytes = (text: string): number =>
  isText(text) ? Buffer.byteLength(text) : textToBytes(text).length;

/** Under which name a key is kept, if it was given as text. */
export const toStoredKey = (key: string): string =>
  key === RESERVED ? encodeBase64(Buffer.from(key)) : key;
