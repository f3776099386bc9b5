// One log, whose lines are in the order in which things happened: followed in constant memory.

import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { type Coverage, DEFAULT_SAMPLES, measureCoverage } from "../coverage.ts";
import type { Divergence } from "../divergence.ts";
import { RunFollower } from "../run-follower.ts";
import { EMPTY_VIEW, Tracker } from "../tracker.ts";
import { EventDecoder } from "./event-decoder.ts";
import type { LogEntry } from "./read-log.ts";

const DEFAULT_WINDOW = 50;

export const followLog = async (
  instance: Instance<AnySpec>,
  batches: AsyncIterable<readonly LogEntry[]>,
  { window = DEFAULT_WINDOW, ...options }: LogOptions,
): Promise<LogResult> => {
  const tracker = new Tracker(instance, options);
  const follower = new RunFollower(tracker, window);
  const observer = new EventDecoder(tracker);
  /** The last lines: a step that was looked at again may turn out to be the wrong one. */
  let recent: LogEntry[] = [];
  let omitted = 0;
  let first: LogEntry | undefined;

  const take = (logged: LogEntry): boolean => {
    if (!first) {
      first = logged;
      follower.begin(logged.event.start ? observer.start(logged) : EMPTY_VIEW);
      if (logged.event.start && logged.event.does === undefined)
        return follower.outcome.verdict === "conforms";
    }
    recent.push(logged);
    if (recent.length > 4 * window) {
      omitted += 2 * window;
      recent = recent.slice(2 * window);
    }
    return follower.follow(observer.step(logged)).verdict === "conforms";
  };

  reading: for await (const batch of batches)
    for (const logged of batch) if (!take(logged)) break reading;
  const { outcome, tally } = follower;
  const common = {
    schema: 1 as const,
    target: tracker.model.target,
    ...measureCoverage(tracker, follower, DEFAULT_SAMPLES),
  };
  if (outcome.verdict === "conforms") {
    const isEmpty = tally.isVacuous;
    return {
      ...common,
      verdict: isEmpty ? "inconclusive" : "conforms",
      steps: follower.steps,
      ...(isEmpty
        ? {
            because:
              "no action of the spec was ever matched to an observation, so nothing was checked",
          }
        : {}),
    };
  }
  const { divergence } = outcome;
  const steps = divergence.omitted + divergence.run.length;
  const at = recent[steps - omitted] ?? first;
  return {
    ...common,
    verdict: outcome.verdict,
    steps,
    divergence,
    ...(at ? { at: toLogLine(at) } : {}),
  };
};

export const toLogLine = ({ file, line, text }: LogEntry) => ({ file, line, text });

// What holding logs against a spec came to: data, and no wording.

/** A line that the spec could not follow. */
export interface LogLine {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

export interface LogResult extends Coverage {
  readonly schema: 1;
  readonly target: string;
  /** `inconclusive` where the search was given up, where nothing was matched, or where part of the log was not looked at. */
  readonly verdict: "conforms" | "diverges" | "inconclusive";
  /** Events that the spec could follow. */
  readonly steps: number;
  readonly because?: string;
  readonly at?: LogLine;
  /** Of several logs: where each of the others stood, since its next event could not happen yet either. */
  readonly waiting?: readonly LogLine[];
  readonly divergence?: Divergence;
}

export interface LogOptions {
  /** Actions that nobody logs. */
  readonly hidden?: readonly string[];
  readonly maxHidden?: number;
  readonly candidates?: number;
  readonly window?: number;
  readonly eager?: boolean;
}
