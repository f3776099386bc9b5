import type { Result } from "../../result.ts";
import type { Finding } from "./findings.ts";

export interface Reported {
  readonly result: Result;
  readonly findings: readonly Finding[];
}

interface Case {
  readonly name: string;
  readonly seconds: number;
  readonly outcome: "passed" | "failure" | "error" | "skipped";
  readonly body: string;
}

/** A JUnit report: a suite for each target, with a case for each property and one for the result as a whole. */
export const junitReport = (reported: readonly Reported[]): string => {
  const suites = reported.map(({ result, findings }) => ({
    result,
    cases: casesOf(result, findings),
  }));
  const all = suites.flatMap(({ cases }) => cases);
  const seconds = reported.reduce((sum, { result }) => sum + result.seconds, 0);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="quorate" ${counts(all)} time="${seconds.toFixed(3)}">`,
    ...suites.flatMap(({ result, cases }) => [
      `  <testsuite name="${xml(nameOf(result))}" ${counts(cases)} skipped="${count(cases, "skipped")}" time="${result.seconds.toFixed(3)}">`,
      ...cases.map(
        (one) =>
          `    <testcase classname="${xml(nameOf(result))}" name="${xml(one.name)}" time="${one.seconds.toFixed(3)}"${one.body === "" ? "/>" : `>${one.body}</testcase>`}`,
      ),
      "  </testsuite>",
    ]),
    "</testsuites>",
    "",
  ].join("\n");
};

const nameOf = ({ target, mutant }: Result): string =>
  mutant === undefined ? target : `${target} "${mutant}"`;

const casesOf = (result: Result, findings: readonly Finding[]): readonly Case[] => [
  ...Object.entries(result.properties).map(([name, { verdict }]): Case => {
    const found = findings.find(({ rule, isProperty }) => isProperty && rule === name);
    if (found !== undefined) return { name, seconds: 0, ...failed(found) };
    if (verdict !== "incomplete") return { name, seconds: 0, outcome: "passed", body: "" };
    return {
      name,
      seconds: 0,
      outcome: "skipped",
      body: '<skipped message="not decided: the search ended before"/>',
    };
  }),
  wholeOf(result, findings),
];

const wholeOf = ({ seconds }: Result, findings: readonly Finding[]): Case => {
  const found = findings.find(({ isProperty }) => !isProperty);
  const name = "(result)";
  return found === undefined
    ? { name, seconds, outcome: "passed", body: "" }
    : { name, seconds, ...failed(found) };
};

const failed = ({ type, message, run }: Finding): Pick<Case, "outcome" | "body"> => {
  const outcome = type === "error" || type === "incomplete" ? "error" : "failure";
  return {
    outcome,
    body: `<${outcome} message="${xml(message).replaceAll("\n", "&#10;")}" type="${type}">${xml([message, ...run].join("\n"))}</${outcome}>`,
  };
};

const count = (cases: readonly Case[], outcome: Case["outcome"]): number =>
  cases.filter((one) => one.outcome === outcome).length;
const counts = (cases: readonly Case[]): string =>
  `tests="${cases.length}" failures="${count(cases, "failure")}" errors="${count(cases, "error")}"`;

/** Signs that XML 1.0 cannot hold, not even escaped. */
const FORBIDDEN = /[^\t\n\r\u{20}-\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/gu;
const xml = (text: string): string =>
  text.replace(FORBIDDEN, "\u{FFFD}").replace(/[&<>"'\r]/g, (sign) => `&#${sign.charCodeAt(0)};`);
