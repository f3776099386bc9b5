import type { Finding, Place } from "./findings.ts";

/** GitHub shows this many steps of a run. */
const MOST_STEPS = 1000;

/** GitHub rejects the whole file if one result has no location. This one is for specs outside the repository. */
const FALLBACK_PLACE: Place = { file: "package.json", line: 1 };

/** A SARIF 2.1.0 log: a result for each finding, with the counterexample as its code flow. */
export const sarifReport = (findings: readonly Finding[], version: string): string => {
  const rules = new Map(findings.map((finding) => [ruleOf(finding), finding.rule]));
  const log = {
    $schema: "https://json.schemastore.org/sarif-2.1.0.json",
    version: "2.1.0",
    runs: [
      {
        tool: {
          driver: {
            name: "quorate",
            version,
            rules: [...rules].map(([id, text]) => ({ id, shortDescription: toMessage(text) })),
          },
        },
        automationDetails: { id: "quorate/" },
        results: findings.map(resultOf),
      },
    ],
  };
  return `${JSON.stringify(log, null, 2)}\n`;
};

/** The same for every instance of a spec: alerts are followed by it. */
const ruleOf = ({ target, rule }: Finding): string => `${target.split("/")[0]}/${rule}`;

const resultOf = (finding: Finding) => {
  const { target, type, message, run, steps, at = FALLBACK_PLACE } = finding;
  const flow = steps.slice(-MOST_STEPS).map((step) => ({
    location: { message: toMessage(step.text), ...physical(step.at ?? at) },
  }));
  return {
    ruleId: ruleOf(finding),
    level: type === "incomplete" ? "warning" : "error",
    message: toMessage([`${target}: ${message}`, ...run].join("\n")),
    locations: [physical(at)],
    ...(flow.length > 0 && { codeFlows: [{ threadFlows: [{ locations: flow }] }] }),
  };
};

/** SARIF reads `{0}` as a placeholder, so literal braces are doubled (section 3.11.5). */
const toMessage = (text: string): { text: string } => ({ text: text.replace(/[{}]/g, "$&$&") });

const physical = ({ file, line }: Place) => ({
  physicalLocation: {
    artifactLocation: { uri: file.split("/").map(encodeURIComponent).join("/") },
    region: { startLine: line },
  },
});
