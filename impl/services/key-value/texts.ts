// Clients of Redis store bytes, and a log is plain JSON. Bytes that are UTF-8 are kept as text, and all others as base64 after a mark.
import { isUtf8 } from "node:buffer";

/** U+FFFF stands for no character, so that no text begins with it. */
const MARK = "\uffff";

/** A log cannot hold this name. */
const RESERVED = "__proto__";

const marked = (bytes: Buffer): string => MARK + bytes.toString("base64");

/** Of so few bytes it is soon known that they are ASCII, as most are. */
const FEW = 256;
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are ASCII, too.
const ASCII = /^[\x00-\x7f]*$/;

/** The text that stands for these bytes. No two values have the same. */
export const textOf = (bytes: Buffer, start = 0, end: number = bytes.length): string => {
  if (end - start > FEW) return textOfAny(bytes.subarray(start, end));
  const text = bytes.toString("latin1", start, end);
  return ASCII.test(text) && text !== RESERVED ? text : textOfAny(bytes.subarray(start, end));
};

const textOfAny = (bytes: Buffer): string => {
  if (!isUtf8(bytes)) return marked(bytes);
  const text = bytes.toString();
  return text.startsWith(MARK) || text === RESERVED ? marked(bytes) : text;
};

/** Whether it stands for itself, and not for bytes that are no text. */
export const isText = (text: string): boolean => !text.startsWith(MARK);

export const bytesOf = (text: string): Buffer =>
  isText(text) ? Buffer.from(text) : Buffer.from(text.slice(MARK.length), "base64");

export const lengthOf = (text: string): number =>
  isText(text) ? Buffer.byteLength(text) : bytesOf(text).length;

/** Under which name a key is kept, if it was given as text. */
export const nameOf = (key: string): string => (key === RESERVED ? marked(Buffer.from(key)) : key);
