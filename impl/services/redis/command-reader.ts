// Parses a client's byte stream into commands. It accepts RESP arrays, and inline commands as a
// person types them.
import { bytesToText, isText } from "../../storage/key-value/binary-text.ts";
import { ARGUMENT_OVERHEAD_BYTES, PROTOCOL_LIMITS } from "./limits.ts";

/** A protocol error. The start of the next command is unknown, so the connection must close. */
export class NoCommand extends Error {
  override readonly name = "NoCommand";
  constructor(message: string) {
    super(`ERR Protocol error: ${message}`);
  }
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

const SPACE = /[ \t\n\v\f\r]*/y;
const UNQUOTED = /[^ \t\n\r"']*/y;
/** A quote may open in the middle of a word, but the word must end where it closes. */
const QUOTED = /(?:"((?:\\.|[^"\\])*)"|'((?:\\'|\\(?!')|[^'\\])*)')(?=[ \t\n\v\f\r]|$)/sy;

/**
 * Splits an inline command into words, by the rules of Redis. The line is Latin-1, with one
 * character for each byte, so only ASCII white space may separate words: JavaScript's `\s` and
 * `trim` also match the byte A0, which is part of many UTF-8 letters.
 */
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

/** A command's name and arguments, encoded by `binary-text.ts`. */
export type CommandArgs = readonly string[];

export interface Command {
  readonly words: CommandArgs;
  /** The bytes that the command adds to a request to the store. */
  readonly cost: number;
}

/** A command that was skipped because it is too long. `refused` is the error to send. */
export interface OversizedCommand {
  readonly refused: string;
}

const [STAR, DOLLAR, RETURN, NEWLINE, MINUS, ZERO] = [0x2a, 0x24, 0x0d, 0x0a, 0x2d, 0x30];

export class CommandReader {
  readonly #maxBytes: number;
  #bytes: Buffer = Buffer.alloc(0);
  #offset = 0;
  /** The arguments read so far of the current command. */
  #args: string[] = [];
  #argsLeft = 0;
  #cost = 0;
  /** The length of the next argument, once its header has been read. */
  #nextLength: number | undefined;
  /** The bytes left to skip of an oversized argument. */
  #bytesToSkip = 0;

  constructor(max: number) {
    this.#maxBytes = max;
  }

  /** The bytes that have arrived of an unfinished command, counting all of a skipped argument. */
  get unfinishedBytes(): number {
    return this.#cost + this.#bytes.length - this.#offset;
  }

  /**
   * Yields the commands that these bytes complete. On a protocol error, it throws `NoCommand` after
   * yielding the earlier commands.
   */
  *read(bytes: Buffer): Generator<Command | OversizedCommand> {
    this.#bytes =
      this.#offset === this.#bytes.length
        ? bytes
        : Buffer.concat([this.#bytes.subarray(this.#offset), bytes]);
    this.#offset = 0;
    for (;;) {
      if (!(this.#argsLeft === 0 ? this.#readHeader() : this.#readArgument())) break;
      if (this.#argsLeft > 0 || this.#args.length + this.#cost === 0) continue;
      const [words, cost] = [this.#args, this.#cost];
      [this.#args, this.#cost] = [[], 0];
      yield cost <= this.#maxBytes
        ? { words, cost }
        : { refused: `ERR the command has ${cost} bytes; the limit is ${this.#maxBytes}` };
    }
    // Otherwise each idle client would keep the bytes of its last command.
    if (this.#offset > 0)
      [this.#bytes, this.#offset] = [Buffer.from(this.#bytes.subarray(this.#offset)), 0];
  }

  /** Reads an array header or a whole inline command. Returns false if it needs more bytes. */
  #readHeader(): boolean {
    const [start, end] = [this.#offset, this.#readLine()];
    if (end === undefined) return false;
    if (this.#bytes[start] !== STAR) {
      this.#args = splitInlineCommand(this.#bytes.toString("latin1", start, end)).map((word) =>
        bytesToText(Buffer.from(word, "latin1")),
      );
      this.#cost = this.#args.reduce((sum, word) => sum + measureArgument(word), 0);
      return true;
    }
    this.#argsLeft = Math.max(
      0,
      parseLength(this.#bytes, start + 1, end, PROTOCOL_LIMITS.words, "invalid multibulk length"),
    );
    return true;
  }

  /** Reads or skips one argument. Returns false if it needs more bytes. */
  #readArgument(): boolean {
    if (this.#bytesToSkip > 0) {
      const available = Math.min(this.#bytesToSkip, this.#bytes.length - this.#offset);
      this.#offset += available;
      this.#bytesToSkip -= available;
      if (this.#bytesToSkip > 0) return false;
      this.#argsLeft--;
      return true;
    }
    if (this.#nextLength === undefined) {
      const [start, end] = [this.#offset, this.#readLine()];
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
      if (this.#cost + length > this.#maxBytes) {
        this.#cost += length;
        this.#bytesToSkip = length + 2;
        return true;
      }
      this.#nextLength = length;
    }
    const end = this.#offset + this.#nextLength;
    if (end + 2 > this.#bytes.length) return false;
    const word = bytesToText(this.#bytes, this.#offset, end);
    this.#cost += ARGUMENT_OVERHEAD_BYTES + (isText(word) ? this.#nextLength : word.length);
    this.#offset = end + 2;
    this.#nextLength = undefined;
    this.#args.push(word);
    this.#argsLeft--;
    return true;
  }

  /** Consumes a line and returns the offset of its end, or undefined if it is incomplete. */
  #readLine(): number | undefined {
    const end = this.#bytes.indexOf(NEWLINE, this.#offset);
    if ((end === -1 ? this.#bytes.length : end) - this.#offset > PROTOCOL_LIMITS.lineBytes)
      throw new NoCommand("too big inline request");
    if (end === -1) return undefined;
    const hasReturn = end > this.#offset && this.#bytes[end - 1] === RETURN;
    this.#offset = end + 1;
    return hasReturn ? end - 1 : end;
  }
}

const measureArgument = (word: string): number => ARGUMENT_OVERHEAD_BYTES + Buffer.byteLength(word);

/** Parses the decimal number in a header. It throws `message` if that is invalid or too large. */
const parseLength = (
  bytes: Buffer,
  start: number,
  end: number,
  max: number,
  message: string,
): number => {
  const isNegative = bytes[start] === MINUS;
  let number = 0;
  let at = isNegative ? start + 1 : start;
  if (at === end) throw new NoCommand(message);
  for (; at < end; at++) {
    const digit = bytes[at] - ZERO;
    number = number * 10 + digit;
    if (!(digit >= 0 && digit <= 9 && number <= max)) throw new NoCommand(message);
  }
  return isNegative ? -number : number;
};
