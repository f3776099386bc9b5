// Parses and formats console blocks, in which each `$ command` is followed by its output.
import { normalised } from "../golden.ts";

export interface Exchange {
  readonly command: string;
  readonly output: string;
}

const isCommand = (line: string) => line.startsWith("$ ");

export const parseTranscript = (text: string): Exchange[] => {
  const lines = text.split("\n");
  const starts = lines.flatMap((line, i) => (isCommand(line) ? [i] : []));
  return starts.map((start, i) => ({
    command: lines[start].slice(2),
    output: lines
      .slice(start + 1, starts[i + 1])
      .join("\n")
      .trimEnd(),
  }));
};

export const formatTranscript = (all: readonly Exchange[]): string =>
  all
    .map(({ command, output }) => `$ ${command}\n${output.trimEnd()}${output.trim() ? "\n" : ""}`)
    .join("");

/** Compares two transcripts, ignoring timings. */
export const isSame = (one: string, other: string): boolean =>
  normalised(one) === normalised(other);

export interface CommandResult {
  readonly status: number | null;
  readonly output: string;
}

/** On a busy machine, a search, a random run or an application's start prints lines of progress. */
const PROGRESS =
  /^(starting \S.* {2}|.*, busy for \d+ s {2}|\d\S*( [kM])? (states|schedules), .*, \d+ s( .*)? {2}|[\w-]+: run \d+ of ).*\n/gm;

export const removeProgress = (output: string): string => output.replace(PROGRESS, "").trimEnd();
