import { createReportContext } from "../report/around.ts";
import { chooseColors } from "../report/paint.ts";
import type { ReportContext } from "../report/surroundings.ts";
import type { Trace } from "../result.ts";
import type { AnyInstance } from "./exports.ts";
import { formatTraceFileName, saveTrace } from "./save-trace.ts";

export interface SavedTraces {
  /** How to see each run again, or why it could not be saved. */
  readonly commands: ReadonlyMap<Trace, string>;
  readonly files: readonly string[];
}

/** Saves runs, each under a name of its own. */
export const saveTraces = (violations: readonly Trace[], cwd: string): SavedTraces => {
  const names = violations.map(formatTraceFileName);
  // Properties that differ in signs alone would be saved one over the other.
  const named = (i: number) => {
    const before = names.slice(0, i).filter((name) => name === names[i]).length;
    return before === 0 ? names[i] : `${names[i]}.${before + 1}`;
  };
  const commands = new Map(violations.map((trace, i) => [trace, saveTrace(trace, cwd, named(i))]));
  const files = [...commands.values()].flatMap(
    (command) => /^quorate replay (.+)$/.exec(command)?.[1] ?? [],
  );
  return { commands, files };
};

/** What a report on stdout is given beside what it reports, so that it can say how to see its runs again. */
export const createStdoutContext = (
  { commands }: SavedTraces,
  instance: AnyInstance,
  cwd: string,
): ReportContext => ({
  ...createReportContext(instance, cwd, chooseColors(process.stdout, process.env)),
  getReplayCommand: (trace) => commands.get(trace),
});
