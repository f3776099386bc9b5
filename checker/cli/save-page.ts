import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { SpecError } from "../../specs/language/spec-error.ts";
import type { Found } from "../report/page/results-page.ts";
import { runPage } from "../report/page/run-page.ts";
import { sourcesOfSpec } from "../report/page/sources.ts";
import type { Trace } from "../result.ts";
import type { AnyInstance } from "./exports.ts";

/** Writes a run as a page that opens from disk, and says so on stderr. `again` is the command that replays it. */
export const savePage = (
  file: string,
  trace: Trace,
  instance: AnyInstance,
  cwd: string,
  again: string,
): void => {
  write(file, runPage(trace, instance, sourcesOfSpec(instance, cwd), again), cwd);
  process.stderr.write(`${trace.target}: the run is drawn in ${file}\n`);
};

/** The same of results that have no run to show. What draws graphs is loaded only here. */
export const saveResults = async (
  file: string,
  found: readonly Found[],
  cwd: string,
): Promise<void> => {
  const { resultsPage } = await import("../report/page/results-page.ts");
  write(file, resultsPage(found, cwd), cwd);
  process.stderr.write(`the results are drawn in ${file}\n`);
};

const write = (file: string, page: string, cwd: string): void => {
  try {
    writeFileSync(resolve(cwd, file), page);
  } catch (error) {
    throw new SpecError(
      `--html: cannot write ${file}: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
};
