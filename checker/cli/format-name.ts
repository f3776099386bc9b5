import { InvalidArgumentError } from "commander";
import type { TraceFormat } from "../report/formats/run-as.ts";

const FORMATS: readonly FormatName[] = ["text", "json", "mermaid", "dot", "itf", "shiviz", "tla"];
export type FormatName = "text" | TraceFormat;

export const parseFormat = (text: string): FormatName => {
  const found = FORMATS.find((name) => name === text);
  if (found !== undefined) return found;
  throw new InvalidArgumentError(`Allowed choices are ${FORMATS.join(", ")}.`);
};
