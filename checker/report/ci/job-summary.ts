// What GitHub Actions shows on the page of a job: a table of the targets, and each counterexample with its diagram.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import type { Result } from "../../result.ts";
import { formatSequenceDiagram, MAX_MERMAID_LENGTH } from "../formats/mermaid.ts";
import { formatSummaryLine, isAsExpected } from "../last-line.ts";
import type { CiFinding } from "./findings.ts";
import type { ReportedResult } from "./junit.ts";

/** A step of a job has room for one MiB. */
const MAX_SUMMARY_BYTES = 1_000_000;
const MAX_FINDINGS = 10;

export interface SummaryEntry extends ReportedResult {
  readonly instance: Instance<AnySpec>;
}

export const formatJobSummary = (reported: readonly SummaryEntry[]): string => {
  const results = reported.map(({ result }) => result);
  const found = reported.flatMap((one) => one.findings.map((finding) => ({ ...one, finding })));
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
  // Whole parts alone, or a diagram would end in the middle.
  let text = head.join("\n");
  for (const part of parts) if (Buffer.byteLength(text + part) <= MAX_SUMMARY_BYTES) text += part;
  return Buffer.byteLength(text) <= MAX_SUMMARY_BYTES ? text : `${head[0]}\n`;
};

const formatTableRow = (result: Result): string => {
  const { target, mutant, verdict, expected, states } = result;
  const isGood = isAsExpected(result);
  const name = mutant === undefined ? target : `${target}, with the mistake “${mutant}”`;
  const said = verdict === expected ? verdict : `${verdict}, not ${expected}`;
  return `| ${isGood ? "✓" : "✗"} | ${escapeMarkdown(name)} | ${said} | ${states.toLocaleString("en")} |`;
};

const formatDetails = (
  { target, rule, message, traceLines: run, at }: CiFinding,
  { violations }: Result,
  instance: Instance<AnySpec>,
): string => {
  const trace = violations.find(({ property }) => property === rule);
  const diagram = trace === undefined ? "" : formatSequenceDiagram(trace, instance);
  return [
    `<details><summary>${escapeMarkdown(`${target}: ${message}`)}</summary>`,
    "",
    ...(at === undefined ? [] : [`${escapeMarkdown(`${at.file}:${at.line}`)}`, ""]),
    ...(diagram === "" || diagram.length > MAX_MERMAID_LENGTH
      ? []
      : ["```mermaid", diagram.trimEnd(), "```", ""]),
    ...(run.length === 0 ? [] : [`<pre>${run.map(escapeHtml).join("\n")}</pre>`, ""]),
    "</details>",
    "",
    "",
  ].join("\n");
};

const escapeHtml = (text: string): string =>
  text.replace(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** Signs that mean something in Markdown or HTML, as numbers, which mean nothing. */
const escapeMarkdown = (text: string): string =>
  text.replace(/[&<>|`*_~[\]\\$@#:]/g, (sign) => `&#${sign.charCodeAt(0)};`).replace(/\s+/g, " ");
