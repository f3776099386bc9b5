import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { SpecError } from "../../specs/language/spec-error.ts";
import type { CheckedInstance } from "../report/page/results-page.ts";
import { renderTracePage } from "../report/page/run-page.ts";
import { createPageSources } from "../report/page/sources.ts";
import type { Trace } from "../result.ts";
import type { AnyInstance } from "./exports.ts";

/** Writes a run as a page that opens from disk, and says so on stderr. `again` is the command that replays it. */
export const saveTracePage = (
  file: string,
  trace: Trace,
  instance: AnyInstance,
  cwd: string,
  again: string,
): void => {
  writePage(file, renderTracePage(trace, instance, createPageSources(instance, cwd), again), cwd);
  process.stderr.write(`${trace.target}: the run is drawn in ${file}\n`);
};

/** The same of results that have no run to show. What draws graphs is loaded only here. */
export const saveResultsPage = async (
  file: string,
  found: readonly CheckedInstance[],
  cwd: string,
): Promise<void> => {
  const { renderResultsPage: resultsPage } = await import("../report/page/results-page.ts");
  writePage(file, resultsPage(found, cwd), cwd);
  process.stderr.write(`the results are drawn in ${file}\n`);
};

const writePage = (file: string, page: string, cwd: string): void => {
  try {
    writeFileSync(resolve(cwd, file), page);
  } catch (error) {
    throw new SpecError(
      `--html: cannot write ${file}: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
};
