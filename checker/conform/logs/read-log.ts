// Logs as they are read: a line at a time, in batches.
import { SpecError } from "../../../specs/language/spec-error.ts";
import { parseJsonLine, readLines } from "../../history/read-lines.ts";
import { type LogEntry, type LogEvent, parseLogEvent } from "./log-event.ts";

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
