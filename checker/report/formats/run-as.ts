import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { buildModel } from "../../model/definition/model-of.ts";
import type { Trace } from "../../result.ts";
import { sequenceDiagram } from "../sequence-diagram.ts";
import { dotOf } from "./dot.ts";
import { itfOf } from "./itf.ts";
import { shivizOf } from "./shiviz.ts";
import { tlaOf } from "./tla.ts";
import { told } from "./told.ts";

/** What a run can be written as, beside the text for people. */
export type RunFormat = "json" | "mermaid" | "dot" | "itf" | "shiviz" | "tla";

/** A run as a document for another tool. */
export const runAs = (format: RunFormat, trace: Trace, instance: Instance<AnySpec>): string => {
  const model = () =>
    buildModel(instance, trace.property === undefined ? undefined : [trace.property], false);
  switch (format) {
    case "json":
      return `${JSON.stringify(told(trace, model()), null, 1)}\n`;
    case "mermaid":
      return sequenceDiagram(trace, instance);
    case "dot":
      return dotOf(trace, instance);
    case "itf":
      return itfOf(trace, model());
    case "shiviz":
      return shivizOf(trace, model());
    case "tla":
      return tlaOf(trace, model());
  }
};
