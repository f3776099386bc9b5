import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { chooseColors } from "../../report/colors.ts";
import { createReportContext, type ReportContext } from "../../report/context.ts";
import type { Trace } from "../../result.ts";
import { toPortablePath } from "../paths.ts";
import type { AnyInstance } from "../targets/module-exports.ts";

/** Where counterexamples are kept, below the working directory. */
const TRACE_FOLDER = ".quorate";

/** Saves a trace and gives the command that replays it; where nothing can be written, another way to the same end. */
export const saveTrace = (trace: Trace, cwd: string, name = formatTraceFileName(trace)): string => {
  const file = `${TRACE_FOLDER}/${name}.trace.json`;
  try {
    mkdirSync(join(cwd, TRACE_FOLDER), { recursive: true });
    // The folder keeps itself out of the user's repository.
    if (!existsSync(join(cwd, TRACE_FOLDER, ".gitignore")))
      writeFileSync(join(cwd, TRACE_FOLDER, ".gitignore"), "*\n");
    writeFileSync(
      join(cwd, file),
      `${JSON.stringify({ ...trace, ...getRelativeModulePath(trace, join(cwd, TRACE_FOLDER)) })}\n`,
    );
    return `quorate replay ${file}`;
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return `the trace could not be saved (${why}); add --json > run.json to this check, then: quorate replay run.json`;
  }
};

const getRelativeModulePath = ({ module }: Trace, folder: string): Pick<Trace, "path"> =>
  module?.startsWith("file:") ? { path: toPortablePath(folder, fileURLToPath(module)) } : {};

/** Letters of every alphabet stay as they are; what a shell or a file system could take for something else does not. */
export const formatTraceFileName = ({ target, mutant, property, verdict }: Trace): string => {
  const parts = [target, mutant, property ?? verdict]
    .filter((part) => part !== undefined)
    .map((part) => part.replace(/[^\p{L}\p{M}\p{N}_]+/gu, "-").replace(/^-|-$/g, ""));
  const name = parts.join(".");
  return Buffer.byteLength(name) <= MAX_NAME_BYTES ? name : parts.map(truncateNamePart).join(".");
};

/** A file's name has at most 255 bytes on most systems, of which the extension and a number need some. */
const MAX_NAME_BYTES = 235;

const truncateNamePart = (part: string): string =>
  Buffer.from(part)
    .subarray(0, MAX_NAME_BYTES / 3 - 1)
    .toString()
    .replace(/\uFFFD$/, "");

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
