// Parses Jepsen's operations: EDN maps (history.edn), columns (history.txt and jepsen.log), and
// exported JSON.
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Json } from "../../result.ts";
import { type Outcome, toCanonicalText } from "../operation.ts";
import { abbreviate } from "../printable.ts";
import { showValue } from "../values.ts";
import { EdnError, EdnReader } from "./edn.ts";
import type { RecordedEvent } from "./events.ts";
import type { Line } from "./read-lines.ts";

export interface JepsenOperation {
  readonly [field: string]: Json | undefined;
}

const TYPES: readonly unknown[] = ["invoke", "ok", "fail", "info"];

/** Returns undefined for a record that is commented out. */
export const parseEdnOperation = (
  { number, text }: Line,
  file: string,
): JepsenOperation | undefined => {
  const expected = `${file}:${number}: expected an operation such as {:process 0, :type :invoke, :f :read}`;
  const value = readEdn(text, expected);
  if (value === undefined || (typeof value === "object" && value !== null && !Array.isArray(value)))
    return value as JepsenOperation | undefined;
  throw new SpecError(`${expected}: ${abbreviate(text)}`);
};

const readEdn = (text: string, expected: string): Json | undefined => {
  try {
    return new EdnReader(text).next();
  } catch (error) {
    if (error instanceof EdnError)
      throw new SpecError(`${expected}, but ${error.message}: ${abbreviate(text)}`);
    throw error;
  }
};

const COLUMNS = String.raw`\s+:(invoke|ok|fail|info)\s+:?(\S+)(.*)$`;
const BARE_LINE = new RegExp(String.raw`^\s*(?!:type\s)([^\s{[(]+)${COLUMNS}`, "s");
/**
 * After the name of Jepsen's own logger any process may follow; after that of another logger, only
 * a number.
 */
const LOGGED_LINE = new RegExp(
  String.raw`(?:\bjepsen\.(?:util|print):?\s+(?:-\s+)?|\s(?=\d+\s))(\S+)${COLUMNS}`,
  "s",
);

/** Whether a line is a row of history.txt, with nothing in front of it. */
export const isBareLine = (text: string): boolean => BARE_LINE.test(text);

/**
 * Reads the columns process, type, f and value. An error may follow them. Returns undefined for any
 * other line.
 */
export const parseTextOperation = (
  { number, text }: Line,
  file: string,
): JepsenOperation | undefined => {
  const match = BARE_LINE.exec(text) ?? LOGGED_LINE.exec(text);
  if (!match) return undefined;
  const [, name, type, f, rest] = match;
  const process = /^-?\d{1,15}$/.test(name) ? Number(name) : name.replace(/^:/, "");
  if (process === "nemesis" || type === "fail" || type === "info") return { process, type, f };
  const expected = `${file}:${number}: expected a value in EDN after :${f}`;
  const value = readEdn(rest, expected);
  if (value === undefined) throw new SpecError(`${expected}. The line may be cut off.`);
  return { process, type, f, value };
};

/**
 * Whether a JSON record comes from Jepsen, which numbers its operations and adds any fields that a
 * test likes.
 */
export const isExportedOperation = (record: unknown): record is JepsenOperation =>
  typeof record === "object" &&
  record !== null &&
  ["index", "time", "type"].every((name) => name in record) &&
  !("start" in record);

export const toEvent = (
  { process, type, f, key, value }: JepsenOperation,
  location: string,
): RecordedEvent => {
  if (!TYPES.includes(type))
    throw new SpecError(
      `${location}: :type is ${type === undefined ? "missing" : toCanonicalText(type)}. Use one of :invoke, :ok, :fail, :info.`,
    );
  // Elle's examples omit :f, and those with a single client omit :process.
  const name = f ?? (Array.isArray(value) || type !== "invoke" ? "txn" : undefined);
  if (typeof name !== "string")
    throw new SpecError(`${location}: :f is missing. It must name the operation, such as :read.`);
  return {
    process: typeof process === "string" ? process : showValue(process ?? 0),
    type: type as "invoke" | Outcome,
    f: name,
    ...(key === undefined ? {} : { key }),
    ...(value === undefined ? {} : { value }),
  };
};
