// Logs as they are read: a line at a time, in batches.
import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { parseJsonLine, readLines } from "../../history/input/read-lines.ts";
import type { Json } from "../../result.ts";

// One line of a program's log: what the program says that it did, and as much as it likes of the state.

type JsonObject = { readonly [name: string]: Json };

/** An action of the spec, with as many of its arguments as are known. */
export type LoggedHint =
  | string
  | { readonly action: string; readonly args?: JsonObject }
  | { readonly inOrder: readonly LoggedHint[] };

export interface LogEvent {
  /** What it is to the spec: one of its actions, one of several, or "stutter" for nothing. Without it: any one action, or nothing. */
  readonly does?: LoggedHint | readonly LoggedHint[];
  /** Of the one action that is named. */
  readonly args?: JsonObject;
  /** Parts of the spec's state. */
  readonly before?: JsonObject;
  readonly after?: JsonObject;
  /** Who logged it, where the lines of several nodes are in one file. */
  readonly node?: string | number;
  /** On any clock: of two nodes' events, the earlier is tried first. It decides nothing. */
  readonly time?: number;
  /** What reports call it. */
  readonly event?: string;
  /** Of a first line: parts of the initial state. */
  readonly start?: JsonObject;
}

/** An event, and where it stands. */
export interface LogEntry {
  readonly event: LogEvent;
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

const FIELDS = ["does", "args", "before", "after", "node", "time", "event", "start", "extra"];
const OBJECT_FIELDS = ["args", "before", "after", "start"] as const;

/** @throws SpecError that says what is wrong with it. */
export const parseLogEvent = (given: unknown, place: string): LogEvent => {
  const wrong = (message: string) => new SpecError(`${place}: ${message}`);
  if (!isObject(given)) throw wrong(`expected an object such as {"does":"commit","after":{...}}`);
  for (const name in given)
    if (!FIELDS.includes(name))
      throw wrong(
        `unknown field "${name}"; ${suggestion(name, FIELDS, "fields")} Whatever else you log can go into extra.`,
      );
  for (const name of OBJECT_FIELDS)
    if (given[name] !== undefined && !isObject(given[name])) throw wrong(`${name} is no object`);
  const event = given as LogEvent;
  if (event.args !== undefined && typeof event.does !== "string")
    throw wrong(
      'args belong to one action. Name it in does, or give each of several its own: {"action":...,"args":{...}}.',
    );
  if (event.time !== undefined && typeof event.time !== "number") throw wrong("time is no number");
  return event;
};

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Turns a line of another format into events; none for what says nothing of the spec. */
export type LineTranslator = (value: unknown, place: string) => readonly LogEvent[];

const translateNativeLine: LineTranslator = (value, place) => [parseLogEvent(value, place)];

export async function* readLog(
  file: string,
  cwd: string,
  translate: LineTranslator = translateNativeLine,
): AsyncGenerator<readonly LogEntry[]> {
  const name = file === "-" ? "stdin" : file;
  let isEmpty = true;
  for await (const lines of readLines(file, cwd)) {
    const events: LogEntry[] = [];
    for (const line of lines) {
      // Logs that were concatenated may have a byte order mark at the start of any line.
      const text = line.text.replace(/^\uFEFF/, "");
      const { number } = line;
      if (text.trim() === "") continue;
      isEmpty = false;
      for (const event of translate(parseJsonLine({ ...line, text }, name), `${name}:${number}`))
        events.push({ event, file: name, line: number, text });
    }
    yield events;
  }
  if (isEmpty) throw new SpecError(`${name} is empty`);
}
