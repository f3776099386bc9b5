// Formats the Markdown summary of a GitHub Actions job: a table of the targets, and each
// counterexample with its sequence diagram.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";

import { formatSequenceDiagram, MAX_MERMAID_LENGTH } from "../formats/mermaid.ts";
import { formatSummaryLine, isAsExpected, type ResultSummary } from "../last-line.ts";
import type { CiFinding } from "./findings.ts";
import type { ReportedResult } from "./junit.ts";

/** GitHub allows 1 MiB per step. */
const MAX_SUMMARY_BYTES = 1_000_000;
const MAX_FINDINGS = 10;

export interface SummaryEntry extends ReportedResult {
  /** Absent for a scenario, which gets no diagram. */
  readonly instance?: Instance<AnySpec>;
}

export const formatJobSummary = (
  reported: readonly SummaryEntry[],
  warnings: readonly CiFinding[] = [],
): string => {
  const results = reported.map(({ result }) => result);
  const found = reported.flatMap((entry) =>
    entry.findings
      .filter(({ type }) => type !== "warning")
      .map((finding) => ({ ...entry, finding })),
  );
  const head = [
    `### quorate check: ${formatSummaryLine(results, results.length)}`,
    "",
    "| | target | verdict | states |",
    "|---|---|---|---|",
    ...results.map(formatTableRow),
    "",
  ];
  const parts = found
    .slice(0, MAX_FINDINGS)
    .map(({ finding, result, instance }) => formatDetails(finding, result, instance));
  if (found.length > MAX_FINDINGS)
    parts.push(`${found.length - MAX_FINDINGS} more are in the log.\n`);
  if (warnings.length > 0) parts.push("\n", ...warnings.map(formatWarning));
  // Add only whole sections, so that no diagram is cut off.
  let text = head.join("\n");
  for (const part of parts) if (Buffer.byteLength(text + part) <= MAX_SUMMARY_BYTES) text += part;
  return Buffer.byteLength(text) <= MAX_SUMMARY_BYTES ? text : `${head[0]}\n`;
};

const formatTableRow = (result: ResultSummary): string => {
  const { target, mutant, verdict, expected, states } = result;
  const isGood = isAsExpected(result);
  const name = mutant === undefined ? target : `${target} (mutant “${mutant}”)`;
  const verdictText = verdict === expected ? verdict : `${verdict}, expected ${expected}`;
  return `| ${isGood ? "✓" : "✗"} | ${escapeMarkdown(name)} | ${verdictText} | ${states.toLocaleString("en")} |`;
};

const formatWarning = ({ target, message, at }: CiFinding): string =>
  `- warning: ${escapeMarkdown(`${at === undefined ? target : `${at.file}:${at.line}`}: ${message}`)}\n`;

const formatDetails = (
  { target, rule, message, traceLines, at }: CiFinding,
  { violations }: ResultSummary,
  instance: Instance<AnySpec> | undefined,
): string => {
  const trace = violations.find(({ property }) => property === rule);
  const diagram = trace && instance ? formatSequenceDiagram(trace, instance) : "";
  return [
    `<details><summary>${escapeMarkdown(`${target}: ${message}`)}</summary>`,
    "",
    ...(at === undefined ? [] : [`${escapeMarkdown(`${at.file}:${at.line}`)}`, ""]),
    ...(diagram === "" || diagram.length > MAX_MERMAID_LENGTH
      ? []
      : ["```mermaid", diagram.trimEnd(), "```", ""]),
    ...(traceLines.length === 0 ? [] : [`<pre>${traceLines.map(escapeHtml).join("\n")}</pre>`, ""]),
    "</details>",
    "",
    "",
  ].join("\n");
};

const escapeHtml = (text: string): string =>
  text.replace(/[&<>]/g, (char) => `&#${char.charCodeAt(0)};`);

/** Replaces characters that are special in Markdown or HTML with numeric character references. */
const escapeMarkdown = (text: string): string =>
  text.replace(/[&<>|`*_~[\]\\$@#:]/g, (char) => `&#${char.charCodeAt(0)};`).replace(/\s+/g, " ");
