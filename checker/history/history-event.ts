// One line of a history in our own format, looked at closely: a misspelt field would be a value that nobody checks.
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import type { HistoryEvent } from "./operation.ts";
import { normalizeValue, readBigInteger } from "./values.ts";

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
