// What GitHub Actions shows on the page of a job: a table of the targets, and each counterexample with its diagram.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import type { Result } from "../../result.ts";
import { asRecorded, summaryLine } from "../last-line.ts";
import { MOST_CHARACTERS, sequenceDiagram } from "../sequence-diagram.ts";
import type { Finding } from "./findings.ts";
import type { Reported } from "./junit.ts";

/** A step of a job has room for one MiB. */
const MOST_BYTES = 1_000_000;
const SHOWN = 10;

export interface Summarised extends Reported {
  readonly instance: Instance<AnySpec>;
}

export const jobSummary = (reported: readonly Summarised[]): string => {
  const results = reported.map(({ result }) => result);
  const found = reported.flatMap((one) => one.findings.map((finding) => ({ ...one, finding })));
  const head = [
    `### quorate check: ${summaryLine(results, results.length)}`,
    "",
    "| | target | verdict | states |",
    "|---|---|---|---|",
    ...results.map(rowOf),
    "",
  ];
  const parts = found
    .slice(0, SHOWN)
    .map(({ finding, result, instance }) => detailsOf(finding, result, instance));
  if (found.length > SHOWN) parts.push(`${found.length - SHOWN} more are in the log.\n`);
  // Whole parts alone, or a diagram would end in the middle.
  let text = head.join("\n");
  for (const part of parts) if (Buffer.byteLength(text + part) <= MOST_BYTES) text += part;
  return Buffer.byteLength(text) <= MOST_BYTES ? text : `${head[0]}\n`;
};

const rowOf = (result: Result): string => {
  const { target, mutant, verdict, expected, states } = result;
  const isGood = asRecorded(result);
  const name = mutant === undefined ? target : `${target}, with the mistake “${mutant}”`;
  const said = verdict === expected ? verdict : `${verdict}, not ${expected}`;
  return `| ${isGood ? "✓" : "✗"} | ${escaped(name)} | ${said} | ${states.toLocaleString("en")} |`;
};

const detailsOf = (
  { target, rule, message, run, at }: Finding,
  { violations }: Result,
  instance: Instance<AnySpec>,
): string => {
  const trace = violations.find(({ property }) => property === rule);
  const diagram = trace === undefined ? "" : sequenceDiagram(trace, instance);
  return [
    `<details><summary>${escaped(`${target}: ${message}`)}</summary>`,
    "",
    ...(at === undefined ? [] : [`${escaped(`${at.file}:${at.line}`)}`, ""]),
    ...(diagram === "" || diagram.length > MOST_CHARACTERS
      ? []
      : ["```mermaid", diagram.trimEnd(), "```", ""]),
    ...(run.length === 0 ? [] : [`<pre>${run.map(inHtml).join("\n")}</pre>`, ""]),
    "</details>",
    "",
    "",
  ].join("\n");
};

const inHtml = (text: string): string =>
  text.replace(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** Signs that mean something in Markdown or HTML, as numbers, which mean nothing. */
const escaped = (text: string): string =>
  text.replace(/[&<>|`*_~[\]\\$@#:]/g, (sign) => `&#${sign.charCodeAt(0)};`).replace(/\s+/g, " ");
