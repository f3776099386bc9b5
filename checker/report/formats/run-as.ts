import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { buildModel } from "../../model/definition/build-model.ts";
import type { Trace } from "../../result.ts";
import { formatSequenceDiagram } from "../sequence-diagram.ts";
import { formatDot } from "./dot.ts";
import { formatItf } from "./itf.ts";
import { formatShiviz } from "./shiviz.ts";
import { formatTla } from "./tla.ts";
import { annotateTrace } from "./told.ts";

/** What a run can be written as, beside the text for people. */
export type TraceFormat = "json" | "mermaid" | "dot" | "itf" | "shiviz" | "tla";

/** A run as a document for another tool. */
export const exportTrace = (
  format: TraceFormat,
  trace: Trace,
  instance: Instance<AnySpec>,
): string => {
  const model = () =>
    buildModel(instance, trace.property === undefined ? undefined : [trace.property], false);
  switch (format) {
    case "json":
      return `${JSON.stringify(annotateTrace(trace, model()), null, 1)}\n`;
    case "mermaid":
      return formatSequenceDiagram(trace, instance);
    case "dot":
      return formatDot(trace, instance);
    case "itf":
      return formatItf(trace, model());
    case "shiviz":
      return formatShiviz(trace, model());
    case "tla":
      return formatTla(trace, model());
  }
};
