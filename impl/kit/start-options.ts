// The names of the options of `start`, and the warnings about how a program has called it.
import { formatNodeEvent } from "../runtime/server/node-event.ts";
import { type Logger, logEvent } from "./logger.ts";

/** The keys of `CommonStartOptions`. */
export const COMMON_OPTION_NAMES: readonly string[] = [
  "data",
  "id",
  "peers",
  "listen",
  "cluster",
  "initialise",
  "replace",
  "join",
  "timeoutMs",
  "tls",
  "insecure",
  "log",
  "logger",
];

/** The keys of `StartOptions`. */
export const START_OPTION_NAMES: readonly string[] = [
  ...COMMON_OPTION_NAMES,
  "config",
  "metrics",
  "onApplied",
  "maxSessions",
  "evictSessions",
];

/** Keeps only the options of `start`, for a caller that has others too. */
export const pickStartOptions = <T extends object>(options: T): T =>
  Object.fromEntries(START_OPTION_NAMES.map((name) => [name, options[name as keyof T]])) as T;

interface WarningTarget {
  readonly id?: string;
  readonly log?: (line: string) => void;
  readonly logger?: Logger;
}

/** Reports mistakes in the program. Unlike other warnings, they go to stderr without a logger. */
export const warnOfMistakes = (
  { id = "a", log, logger }: WarningTarget,
  warnings: readonly string[],
): void => {
  for (const text of warnings) {
    const event = { kind: "machine", level: "warning", text } as const;
    const line = formatNodeEvent(event) ?? text;
    log?.(line);
    if (logger) logEvent(logger, id, event);
    else if (!log) process.stderr.write(`quorate: node ${id} ${line}\n`);
  }
};
