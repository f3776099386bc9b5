import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { exportTrace, type TraceFormat } from "../../report/formats/export-trace.ts";
import { MAX_MERMAID_LENGTH } from "../../report/formats/mermaid.ts";
import type { CheckedInstance } from "../../report/page/results-page.ts";
import { createPageSources, renderTracePage } from "../../report/page/trace-page.ts";
import type { Trace } from "../../result.ts";
import type { AnyInstance } from "../targets/module-exports.ts";

/** Prints a run for another tool, and nothing else on stdout. */
export const printTrace = (format: TraceFormat, trace: Trace, instance: AnyInstance): void => {
  const text = exportTrace(format, trace, instance);
  if (format === "mermaid" && text.length > MAX_MERMAID_LENGTH)
    process.stderr.write(
      `The diagram has ${text.length} characters. Mermaid draws at most ${MAX_MERMAID_LENGTH}, unless maxTextSize is raised; --html draws runs of any length.\n`,
    );
  process.stdout.write(text);
};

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
  const { renderResultsPage: resultsPage } = await import("../../report/page/results-page.ts");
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
