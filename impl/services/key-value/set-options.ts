// What may follow the value of a SET, or the key of a GETEX.
import { type ExpiryTime, parseWideTime, type TimeParser } from "./expiry-time.ts";
import { CallError, syntaxError } from "./reply.ts";

export interface SetOptions {
  /** NX: only a new key; XX: only one that exists; IFEQ: only one that has this value. */
  readonly only?: "NX" | "XX" | "IFEQ";
  readonly expected?: string;
  readonly isGet?: true;
  readonly keepsTime?: true;
  readonly isPersistent?: true;
  readonly expires?: ExpiryTime;
}

/** Whether the time is given in seconds, and since when it counts. */
const TIME_OPTIONS = {
  EX: [1000, "now"],
  PX: [1, "now"],
  EXAT: [1000, "1970"],
  PXAT: [1, "1970"],
} as const;

const isTimeOption = (word: string): word is keyof typeof TIME_OPTIONS =>
  Object.hasOwn(TIME_OPTIONS, word);

export const parseSetOptions = (
  words: readonly string[],
  now: number,
  command: string,
  parseTime: TimeParser = parseWideTime,
): SetOptions => {
  let options: SetOptions = {};
  /** Only one kind of word may say something about the time. The last one counts. */
  let timing: string | undefined;
  let given = "";
  const more = (some: SetOptions): void => {
    options = { ...options, ...some };
  };
  for (let at = 0; at < words.length; at++) {
    const word = words[at].toUpperCase();
    const isTiming =
      word === "KEEPTTL" || (word === "PERSIST" && command === "getex") || isTimeOption(word);
    if (isTiming && (timing ?? word) !== word) throw syntaxError();
    if (isTiming) timing = word;
    if (isTimeOption(word) && at + 1 < words.length) given = words[++at];
    else if (isTiming && !isTimeOption(word))
      more(word === "KEEPTTL" ? { keepsTime: true } : { isPersistent: true });
    else if (word === "GET") more({ isGet: true });
    else if (word === "IFEQ" && options.only === undefined && at + 1 < words.length)
      more({ only: word, expected: words[++at] });
    else if ((word === "NX" || word === "XX") && (options.only ?? word) === word)
      more({ only: word });
    else throw syntaxError();
  }
  if (timing === undefined || !isTimeOption(timing)) return options;
  const [unit, since] = TIME_OPTIONS[timing];
  const expires = parseTime(given, unit, since === "now" ? now : 0, command);
  if (Number(given) <= 0) throw new CallError(`ERR invalid expire time in '${command}' command`);
  return { ...options, expires };
};
