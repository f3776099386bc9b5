// Finds commands in the bytes that a client sends: lists of words, or lines as a person types them.
import { bytesToText, isText } from "../binary-text.ts";
import { ARGUMENT_OVERHEAD_BYTES, PROTOCOL_LIMITS } from "./limits.ts";

/** What a client sends is no command, so that nobody knows where the next one begins. */
export class NoCommand extends Error {
  override readonly name = "NoCommand";
  constructor(why: string) {
    super(`ERR Protocol error: ${why}`);
  }
}

// Splits an inline command into words, by the rules of Redis. The line is Latin-1, with one character for each byte, so only
// ASCII white space may separate words: JavaScript's `\s` and `trim` also match the byte A0, which is part of many UTF-8 letters.

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

const SPACE = /[ \t\n\v\f\r]*/y;
const UNQUOTED = /[^ \t\n\r"']*/y;
/** A quote may open in the middle of a word, but the word must end where it closes. */
const QUOTED = /(?:"((?:\\.|[^"\\])*)"|'((?:\\'|\\(?!')|[^'\\])*)')(?=[ \t\n\v\f\r]|$)/sy;

export const splitInlineCommand = (line: string): string[] => {
  const words: string[] = [];
  const matchAt = (pattern: RegExp, index: number): RegExpExecArray | null => {
    pattern.lastIndex = index;
    return pattern.exec(line);
  };
  const skipSpace = (index: number): number => index + matchAt(SPACE, index)![0].length;
  for (let index = skipSpace(0); index < line.length; index = skipSpace(index)) {
    let [word] = matchAt(UNQUOTED, index)!;
    index += word.length;
    if (line[index] === '"' || line[index] === "'") {
      const quoted = matchAt(QUOTED, index);
      if (quoted === null) throw new NoCommand("unbalanced quotes in request");
      const [whole, double, single] = quoted;
      word += single?.replaceAll("\\'", "'") ?? decodeEscapes(double);
      index += whole.length;
    }
    words.push(word);
  }
  return words;
};

const decodeEscapes = (text: string): string =>
  text.replace(/\\(?:x([0-9a-fA-F]{2})|(.))/gs, (_, code: string | undefined, letter: string) =>
    code === undefined
      ? (ESCAPES[letter] ?? letter)
      : String.fromCharCode(Number.parseInt(code, 16)),
  );

/** The words of a command, as `texts.ts` writes bytes. */
export type CommandArgs = readonly string[];

export interface Command {
  readonly words: CommandArgs;
  /** What it adds to the length of a request. */
  readonly cost: number;
}

/** One that was read past, since it is too long. */
export interface OversizedCommand {
  readonly refused: string;
}

const [STAR, DOLLAR, RETURN, NEWLINE, MINUS, ZERO] = [0x2a, 0x24, 0x0d, 0x0a, 0x2d, 0x30];

export class CommandReader {
  readonly #most: number;
  #bytes: Buffer = Buffer.alloc(0);
  #at = 0;
  /** Of the command that is being read: its words so far, how many are to come, and what they cost. */
  #words: string[] = [];
  #left = 0;
  #cost = 0;
  /** The length of the next word, once it is known. */
  #wanted: number | undefined;
  /** Bytes to read past. */
  #skipped = 0;

  constructor(most: number) {
    this.#most = most;
  }

  /** The commands that these bytes complete. Throws `NoCommand` after those before the mistake. */
  *read(bytes: Buffer): Generator<Command | OversizedCommand> {
    this.#bytes =
      this.#at === this.#bytes.length
        ? bytes
        : Buffer.concat([this.#bytes.subarray(this.#at), bytes]);
    this.#at = 0;
    for (;;) {
      if (!(this.#left === 0 ? this.#begin() : this.#word())) return;
      if (this.#left > 0 || this.#words.length + this.#cost === 0) continue;
      const [words, cost] = [this.#words, this.#cost];
      [this.#words, this.#cost] = [[], 0];
      yield cost <= this.#most
        ? { words, cost }
        : { refused: `ERR the command has ${cost} bytes; the most is ${this.#most}` };
    }
  }

  /** The beginning of a command. False if there are too few bytes. */
  #begin(): boolean {
    const [start, end] = [this.#at, this.#line()];
    if (end === undefined) return false;
    if (this.#bytes[start] !== STAR) {
      this.#words = splitInlineCommand(this.#bytes.toString("latin1", start, end)).map((word) =>
        bytesToText(Buffer.from(word, "latin1")),
      );
      this.#cost = this.#words.reduce((sum, word) => sum + measureArgument(word), 0);
      return true;
    }
    this.#left = Math.max(
      0,
      parseLength(this.#bytes, start + 1, end, PROTOCOL_LIMITS.words, "invalid multibulk length"),
    );
    return true;
  }

  #word(): boolean {
    if (this.#skipped > 0) {
      const there = Math.min(this.#skipped, this.#bytes.length - this.#at);
      this.#at += there;
      this.#skipped -= there;
      if (this.#skipped > 0) return false;
      this.#left--;
      return true;
    }
    if (this.#wanted === undefined) {
      const [start, end] = [this.#at, this.#line()];
      if (end === undefined) return false;
      if (this.#bytes[start] !== DOLLAR)
        throw new NoCommand(
          `expected '$', got '${this.#bytes.toString("latin1", start, start + 1)}'`,
        );
      const length = parseLength(
        this.#bytes,
        start + 1,
        end,
        PROTOCOL_LIMITS.wordBytes,
        "invalid bulk length",
      );
      if (length < 0) throw new NoCommand("invalid bulk length");
      if (this.#cost + length > this.#most) {
        this.#cost += length;
        this.#skipped = length + 2;
        return true;
      }
      this.#wanted = length;
    }
    const end = this.#at + this.#wanted;
    if (end + 2 > this.#bytes.length) return false;
    const word = bytesToText(this.#bytes, this.#at, end);
    this.#cost += ARGUMENT_OVERHEAD_BYTES + (isText(word) ? this.#wanted : word.length);
    this.#at = end + 2;
    this.#wanted = undefined;
    this.#words.push(word);
    this.#left--;
    return true;
  }

  /** Goes on to the next line, and gives the end of this one. */
  #line(): number | undefined {
    const end = this.#bytes.indexOf(NEWLINE, this.#at);
    if ((end === -1 ? this.#bytes.length : end) - this.#at > PROTOCOL_LIMITS.lineBytes)
      throw new NoCommand("too big inline request");
    if (end === -1) return undefined;
    const hasReturn = end > this.#at && this.#bytes[end - 1] === RETURN;
    this.#at = end + 1;
    return hasReturn ? end - 1 : end;
  }
}

const measureArgument = (word: string): number => ARGUMENT_OVERHEAD_BYTES + Buffer.byteLength(word);

/** The number that is written there. */
const parseLength = (
  bytes: Buffer,
  start: number,
  end: number,
  most: number,
  why: string,
): number => {
  const isNegative = bytes[start] === MINUS;
  let number = 0;
  let at = isNegative ? start + 1 : start;
  if (at === end) throw new NoCommand(why);
  for (; at < end; at++) {
    const digit = bytes[at] - ZERO;
    number = number * 10 + digit;
    if (!(digit >= 0 && digit <= 9 && number <= most)) throw new NoCommand(why);
  }
  return isNegative ? -number : number;
};
