import { InvalidArgumentError } from "commander";

const REPORTERS = ["github", "junit", "sarif"] as const;
export type ReporterName = (typeof REPORTERS)[number];

export const parseReporter = (text: string): ReporterName => {
  const found = REPORTERS.find((name) => name === text);
  if (found !== undefined) return found;
  throw new InvalidArgumentError(`Allowed choices are ${REPORTERS.join(", ")}.`);
};

/** Whether the report is a document, which has stdout for itself. */
export const isDocumentReporter = (name: ReporterName | undefined): boolean =>
  name === "junit" || name === "sarif";
