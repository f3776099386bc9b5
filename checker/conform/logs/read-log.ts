// Logs as they are read: a line at a time, in batches.
import { SpecError } from "../../../specs/language/spec-error.ts";
import { jsonOf, linesOf } from "../../history/read-lines.ts";
import { type LogEvent, type Logged, logEvent } from "./log-event.ts";

/** Turns a line of another format into events; none for what says nothing of the spec. */
export type Translate = (value: unknown, place: string) => readonly LogEvent[];

const ours: Translate = (value, place) => [logEvent(value, place)];

export async function* readLog(
  file: string,
  cwd: string,
  translate: Translate = ours,
): AsyncGenerator<readonly Logged[]> {
  const name = file === "-" ? "stdin" : file;
  let isEmpty = true;
  for await (const lines of linesOf(file, cwd)) {
    const events: Logged[] = [];
    for (const line of lines) {
      // Logs that were concatenated may have a byte order mark at the start of any line.
      const text = line.text.replace(/^\uFEFF/, "");
      const { number } = line;
      if (text.trim() === "") continue;
      isEmpty = false;
      for (const event of translate(jsonOf({ ...line, text }, name), `${name}:${number}`))
        events.push({ event, file: name, line: number, text });
    }
    yield events;
  }
  if (isEmpty) throw new SpecError(`${name} is empty`);
}
