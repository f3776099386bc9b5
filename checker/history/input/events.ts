// Events put together to operations: an invocation, and what came back to the same process.
import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Json } from "../../result.ts";
import { type HistoryEvent, type Operation, type Outcome, toCanonicalText } from "../operation.ts";
import { normalizeValue, readBigInteger } from "../values.ts";

// One line of a history in our own format, looked at closely: a misspelt field would be a value that nobody checks.

/** An event that has been validated. Its key and value are normalized. */
export interface RecordedEvent extends Omit<HistoryEvent, "start" | "end"> {
  readonly start?: number | bigint;
  readonly end?: number | bigint | null;
}

const FIELDS = [
  "process",
  "type",
  "f",
  "key",
  "value",
  "start",
  "end",
  "time",
  "index",
  "error",
  "extra",
];
const TYPES = ["invoke", "ok", "fail", "info"];

/** @throws SpecError that says what is wrong with it. */
export const parseHistoryEvent = (given: unknown, place: string): RecordedEvent => {
  const wrong = (message: string) => new SpecError(`${place}: ${message}`);
  if (typeof given !== "object" || given === null || Array.isArray(given))
    throw wrong(
      `expected an object such as {"process":1,"type":"invoke","f":"read"}, and found ${formatShort(given)}`,
    );
  for (const name in given) {
    if (!FIELDS.includes(name))
      throw wrong(
        `unknown field "${name}"; ${suggestion(name, FIELDS, "fields")} Whatever else you log can go into extra.`,
      );
  }
  const event = given as Record<string, unknown>;
  const process = readBigInteger(event.process)?.toString() ?? event.process;
  if (typeof process !== "string" && typeof process !== "number")
    throw wrong(
      `process is ${describeValue(event.process)}. It names the client, by a text or a number.`,
    );
  if (typeof event.f !== "string")
    throw wrong(`f is ${describeValue(event.f)}. It says what was done, such as "read".`);
  if (event.type === undefined && event.start === undefined)
    throw wrong(
      "type is missing. It is one of invoke, ok, fail, info; a whole operation has a start and an end instead.",
    );
  if (event.type !== undefined && !TYPES.includes(event.type as string))
    throw wrong(`type is ${describeValue(event.type)}. It is one of ${TYPES.join(", ")}.`);
  const recorded = { process, type: event.type, f: event.f } as Record<string, unknown>;
  if (event.key !== undefined) recorded.key = normalizeValue(event.key, place);
  if (event.value !== undefined) recorded.value = normalizeValue(event.value, place);
  if (event.start !== undefined) {
    recorded.start = readTime(event.start);
    if (recorded.start === undefined)
      throw wrong(`start is ${describeValue(event.start)}, not a number`);
  }
  if (event.end !== undefined && event.end !== null) {
    recorded.end = readTime(event.end);
    if (recorded.end === undefined)
      throw wrong(`end is ${describeValue(event.end)}, and neither a number nor null`);
  }
  return recorded as unknown as RecordedEvent;
};

const readTime = (time: unknown): number | bigint | undefined =>
  typeof time === "bigint" || (typeof time === "number" && !Number.isNaN(time))
    ? time
    : readBigInteger(time);

const describeValue = (value: unknown): string =>
  value === undefined ? "missing" : formatShort(value);

const formatShort = (value: unknown): string => {
  const text =
    typeof value === "object" || typeof value === "string" ? JSON.stringify(value) : String(value);
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
};

interface MutableOperation {
  id: number;
  readonly process: string;
  readonly f: string;
  key?: Json;
  value: Json;
  input?: Json;
  outcome: Outcome;
  start: number;
  end: number;
  readonly lines: number[];
}

/** Takes events in the order in which they happened, or whole operations in any order. */
export class OperationCollector {
  private readonly all: MutableOperation[] = [];
  private readonly pending = new Map<string, MutableOperation>();
  private readonly locate: (line: number) => string;
  /** The times of whole operations. Nanoseconds since 1970 are too large for a number. */
  private readonly moments: {
    readonly open: MutableOperation;
    readonly at: number | bigint;
    readonly isEnd: boolean;
  }[] = [];
  private events = 0;
  private areWhole: boolean | undefined;

  /** `place` names a line in errors. */
  constructor(place: (line: number) => string) {
    this.locate = place;
  }

  add(event: RecordedEvent, line: number): void {
    const isWhole = event.start !== undefined;
    this.areWhole ??= isWhole;
    if (this.areWhole !== isWhole)
      throw this.createError(
        line,
        "events and whole operations are mixed. Give every line a start, or every line a type.",
      );
    if (isWhole) this.addWhole(event, line);
    else if (event.type === "invoke") this.invoke(event, line);
    else this.complete(event, line);
  }

  /** All operations, in the order of their invocations. */
  operations(): Operation[] {
    if (this.areWhole) this.rankTimes();
    this.all.sort((one, other) => one.start - other.start);
    for (let id = 0; id < this.all.length; id++) this.all[id].id = id;
    return this.all;
  }

  isPending(process: string): boolean {
    return this.pending.has(process);
  }

  private invoke(event: RecordedEvent, line: number): void {
    const process = String(event.process);
    const before = this.pending.get(process);
    if (before)
      throw this.createError(
        line,
        `process ${process} invokes ${event.f} while its ${before.f} of line ${before.lines[0]} is pending. Clients that work at the same time need different names.`,
      );
    const open = createOperation(event, "info", this.events++, line);
    this.pending.set(process, open);
    this.all.push(open);
  }

  private complete(event: RecordedEvent, line: number): void {
    const process = String(event.process);
    const open = this.pending.get(process);
    if (!open)
      throw this.createError(
        line,
        `process ${process} has no pending operation that could be "${event.type}"`,
      );
    if (open.f !== event.f)
      throw this.createError(
        line,
        `process ${process} completes ${event.f}, but line ${open.lines[0]} invoked ${open.f}`,
      );
    if (event.key !== undefined && event.key !== null) {
      if (
        open.key !== undefined &&
        open.key !== null &&
        toCanonicalText(open.key) !== toCanonicalText(event.key)
      )
        throw this.createError(
          line,
          `the key is ${toCanonicalText(event.key)}, but line ${open.lines[0]} invoked it on ${toCanonicalText(open.key)}`,
        );
      open.key = event.key;
    }
    this.pending.delete(process);
    open.lines.push(line);
    open.outcome = event.type as Outcome;
    const at = this.events++;
    // What is not known to have happened by now can still happen.
    if (open.outcome !== "info") open.end = at;
    if (open.outcome !== "ok" || event.value === undefined) return;
    if (open.value !== event.value && toCanonicalText(open.value) !== toCanonicalText(event.value))
      open.input = open.value;
    open.value = event.value;
  }

  private addWhole(event: RecordedEvent, line: number): void {
    const { start = 0, type } = event;
    const end = event.end ?? undefined;
    if (end !== undefined && end < start)
      throw this.createError(line, `the end ${end} is before the start ${start}`);
    const outcome =
      type === undefined || type === "invoke" ? (end === undefined ? "info" : "ok") : type;
    if (outcome === "ok" && end === undefined)
      throw this.createError(line, "the operation is ok and has no end");
    const open = createOperation(event, outcome, 0, line);
    this.all.push(open);
    this.moments.push({ open, at: start, isEnd: false });
    if (outcome !== "info" && end !== undefined && end !== Infinity)
      this.moments.push({ open, at: end, isEnd: true });
  }

  /** Times become places. What begins at the very time at which another ends overlaps it. */
  private rankTimes(): void {
    this.moments.sort((a, b) =>
      a.at < b.at ? -1 : a.at > b.at ? 1 : Number(a.isEnd) - Number(b.isEnd),
    );
    this.moments.forEach(({ open, isEnd }, place) => {
      if (isEnd) open.end = place;
      else open.start = place;
    });
  }

  private createError(line: number, message: string): SpecError {
    return new SpecError(`${this.locate(line)}: ${message}`);
  }
}

const createOperation = (
  { process, f, key, value = null }: RecordedEvent,
  outcome: Outcome,
  start: number,
  line: number,
): MutableOperation => {
  const open: MutableOperation = {
    id: 0,
    process: String(process),
    f,
    value,
    outcome,
    start,
    end: Infinity,
    lines: [line],
  };
  if (key !== undefined) open.key = key;
  return open;
};
