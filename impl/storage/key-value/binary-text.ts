// Encodes bytes as strings, because Redis clients store bytes but the log holds plain JSON. Valid
// UTF-8 is stored as text, and anything else as a marker followed by base64.
import { isUtf8 } from "node:buffer";

/** U+FFFF is a noncharacter, so ordinary text does not begin with it. */
export const BASE64_MARK = "\uffff";

/** The log cannot hold this string as a key, so it is encoded like binary data. */
export const RESERVED = "__proto__";

const encodeBase64 = (bytes: Buffer): string => BASE64_MARK + bytes.toString("base64");

/** Most values are short and ASCII, and up to this size that is quick to check. */
const MAX_FAST_PATH_BYTES = 256;
// biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are ASCII too.
const ASCII = /^[\x00-\x7f]*$/;

/** Encodes bytes as a string. Different bytes always give different strings. */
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

/** Whether the string is plain text, and not encoded bytes. */
export const isText = (text: string): boolean => !text.startsWith(BASE64_MARK);

export const textToBytes = (text: string): Buffer =>
  isText(text) ? Buffer.from(text) : Buffer.from(text.slice(BASE64_MARK.length), "base64");

export const countBytes = (text: string): number =>
  isText(text) ? Buffer.byteLength(text) : textToBytes(text).length;

/** Returns the name under which a key that was given as text is stored. */
export const toStoredKey = (key: string): string =>
  key === RESERVED ? encodeBase64(Buffer.from(key)) : key;

const STORED_RESERVED = toStoredKey(RESERVED);

/** The inverse of `toStoredKey`. */
export const fromStoredKey = (name: string): string => (name === STORED_RESERVED ? RESERVED : name);
