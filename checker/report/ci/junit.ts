// Formats results as a JUnit XML report.
import type { ResultSummary } from "../last-line.ts";
import { type CiFinding, listFindingLines } from "./findings.ts";

export interface ReportedResult {
  readonly result: ResultSummary;
  readonly findings: readonly CiFinding[];
}

interface TestCase {
  readonly name: string;
  readonly seconds: number;
  readonly outcome: "passed" | "failure" | "error" | "skipped";
  readonly body: string;
}

/**
 * Each target is a test suite, with one case per property, one for the overall result, and one per
 * warning.
 */
export const formatJunitReport = (reported: readonly ReportedResult[]): string => {
  const suites = reported.map(({ result, findings }) => ({
    name: formatSuiteName(result),
    seconds: result.seconds,
    cases: buildTestCases(result, findings),
  }));
  const all = suites.flatMap(({ cases }) => cases);
  const seconds = reported.reduce((sum, { result }) => sum + result.seconds, 0);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="quorate" ${formatCounts(all)} time="${seconds.toFixed(3)}">`,
    ...suites.flatMap(({ name, seconds, cases }) => [
      `  <testsuite name="${escapeXml(name)}" ${formatCounts(cases)} skipped="${countOutcome(cases, "skipped")}" time="${seconds.toFixed(3)}">`,
      ...cases.map(
        (testCase) =>
          `    <testcase classname="${escapeXml(name)}" name="${escapeXml(testCase.name)}" time="${testCase.seconds.toFixed(3)}"${testCase.body === "" ? "/>" : `>${testCase.body}</testcase>`}`,
      ),
      "  </testsuite>",
    ]),
    "</testsuites>",
    "",
  ].join("\n");
};

const formatSuiteName = ({ target, mutant }: ResultSummary): string =>
  mutant === undefined ? target : `${target} "${mutant}"`;

const buildTestCases = (
  result: ResultSummary,
  findings: readonly CiFinding[],
): readonly TestCase[] => [
  ...Object.entries(result.properties).map(([name, { verdict }]): TestCase => {
    const found = findings.find(({ rule, isProperty }) => isProperty && rule === name);
    if (found !== undefined) return { name, seconds: 0, ...describeFailure(found) };
    if (verdict !== "incomplete") return { name, seconds: 0, outcome: "passed", body: "" };
    return {
      name,
      seconds: 0,
      outcome: "skipped",
      body: '<skipped message="not decided, because the search ended early"/>',
    };
  }),
  buildOverallCase(result, findings),
  ...findings.filter(({ type }) => type === "warning").map(buildWarningCase),
];

/** JUnit has no warnings. Services show the name and the output of a case that passes. */
const buildWarningCase = (warning: CiFinding): TestCase => {
  const { at, message, isFatal } = warning;
  const name = `(warning) ${at === undefined ? "" : `${at.file}:${at.line}: `}${message}`;
  return isFatal
    ? { name, seconds: 0, ...describeFailure(warning) }
    : {
        name,
        seconds: 0,
        outcome: "passed",
        body: `<system-out>${escapeXml(message)}</system-out>`,
      };
};

const buildOverallCase = ({ seconds }: ResultSummary, findings: readonly CiFinding[]): TestCase => {
  const found = findings.find(({ isProperty, type }) => !isProperty && type !== "warning");
  const name = "(result)";
  return found === undefined
    ? { name, seconds, outcome: "passed", body: "" }
    : { name, seconds, ...describeFailure(found) };
};

const describeFailure = (finding: CiFinding): Pick<TestCase, "outcome" | "body"> => {
  const { type, message } = finding;
  const outcome = type === "error" || type === "incomplete" ? "error" : "failure";
  return {
    outcome,
    body: `<${outcome} message="${escapeXml(message).replaceAll("\n", "&#10;")}" type="${type}">${escapeXml([message, ...listFindingLines(finding)].join("\n"))}</${outcome}>`,
  };
};

const countOutcome = (cases: readonly TestCase[], outcome: TestCase["outcome"]): number =>
  cases.filter((testCase) => testCase.outcome === outcome).length;
const formatCounts = (cases: readonly TestCase[]): string =>
  `tests="${cases.length}" failures="${countOutcome(cases, "failure")}" errors="${countOutcome(cases, "error")}"`;

/** Characters that XML 1.0 cannot contain, even when escaped. */
const FORBIDDEN = /[^\t\n\r\u{20}-\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/gu;
const escapeXml = (text: string): string =>
  text.replace(FORBIDDEN, "\u{FFFD}").replace(/[&<>"'\r]/g, (char) => `&#${char.charCodeAt(0)};`);
