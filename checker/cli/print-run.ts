import { exportTrace, type TraceFormat } from "../report/formats/run-as.ts";
import { MAX_MERMAID_LENGTH } from "../report/sequence-diagram.ts";
import type { Trace } from "../result.ts";
import type { AnyInstance } from "./exports.ts";

/** Prints a run for another tool, and nothing else on stdout. */
export const printTrace = (format: TraceFormat, trace: Trace, instance: AnyInstance): void => {
  const text = exportTrace(format, trace, instance);
  if (format === "mermaid" && text.length > MAX_MERMAID_LENGTH)
    process.stderr.write(
      `The diagram has ${text.length} characters. Mermaid draws at most ${MAX_MERMAID_LENGTH}, unless maxTextSize is raised; --html draws runs of any length.\n`,
    );
  process.stdout.write(text);
};
