// Formats the Markdown summary of a GitHub Actions job: a table of the targets, and each
// failure with its explanation and sequence diagram.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";

import { formatSequenceDiagram, MAX_MERMAID_LENGTH } from "../formats/mermaid.ts";
import { isAsExpected, type ResultSummary } from "../last-line.ts";
import { type FindingGroup, formatGroupMessage, groupFindings } from "./finding-groups.ts";
import type { CiFinding } from "./findings.ts";
import type { ReportedResult } from "./junit.ts";
import { shortenFinding } from "./shorten-finding.ts";

/** GitHub allows 1 MiB per step. */
const MAX_SUMMARY_BYTES = 1_000_000;
const MAX_FINDINGS = 10;
const MAX_FINDING_LENGTH = 30_000;

export interface SummaryEntry extends ReportedResult {
  /** Absent for a scenario, which gets no diagram. */
  readonly instance?: Instance<AnySpec>;
}

export const formatJobSummary = (
  reported: readonly SummaryEntry[],
  warnings: readonly CiFinding[] = [],
): string => {
  const results = reported.map(({ result }) => result);
  const found = groupFindings(
    reported.flatMap(({ findings }) => findings).filter(({ type }) => type !== "warning"),
  );
  const head = [
    `### quorate check: ${results.filter(isAsExpected).length} of ${results.length} passed`,
    "",
    "| | target | verdict | states |",
    "|---|---|---|---|",
    ...results.map(formatTableRow),
    "",
    "",
  ];
  const parts = found
    .slice(0, MAX_FINDINGS)
    .map((group) =>
      formatDetails(group, reported.find(({ findings }) => findings.includes(group.finding))!),
    );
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

const formatDetails = (group: FindingGroup, { result, instance }: SummaryEntry): string => {
  const { target, rule, at } = group.finding;
  const lines = shortenFinding(group.finding, MAX_FINDING_LENGTH);
  const trace = result.violations.find(({ property }) => property === rule);
  const diagram = trace && instance ? formatSequenceDiagram(trace, instance) : "";
  return [
    `<details open><summary>${escapeMarkdown(`${target}: ${formatGroupMessage(group)}`)}</summary>`,
    "",
    ...(at === undefined ? [] : [`${escapeMarkdown(`${at.file}:${at.line}`)}`, ""]),
    ...(lines.length === 0 ? [] : [`<pre>${lines.map(escapeHtml).join("\n")}</pre>`, ""]),
    ...(diagram === "" || diagram.length > MAX_MERMAID_LENGTH
      ? []
      : ["```mermaid", diagram.trimEnd(), "```", ""]),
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
