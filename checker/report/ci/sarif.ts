import type { CiFinding, FileLocation } from "./findings.ts";

/** GitHub shows this many steps of a run. */
const MAX_STEPS = 1000;

/** GitHub rejects the whole file if one result has no location. This one is for specs outside the repository. */
const FALLBACK_LOCATION: FileLocation = { file: "package.json", line: 1 };

/** A SARIF 2.1.0 log: a result for each finding, with the counterexample as its code flow. */
export const formatSarifReport = (findings: readonly CiFinding[], version: string): string => {
  const rules = new Map(findings.map((finding) => [getRuleId(finding), finding.rule]));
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
        results: findings.map(toSarifResult),
      },
    ],
  };
  return `${JSON.stringify(log, null, 2)}\n`;
};

/** The same for every instance of a spec: alerts are followed by it. */
const getRuleId = ({ target, rule }: CiFinding): string => `${target.split("/")[0]}/${rule}`;

const toSarifResult = (finding: CiFinding) => {
  const { target, type, message, traceLines: run, steps, at = FALLBACK_LOCATION } = finding;
  const flow = steps.slice(-MAX_STEPS).map((step) => ({
    location: { message: toMessage(step.text), ...toPhysicalLocation(step.at ?? at) },
  }));
  return {
    ruleId: getRuleId(finding),
    level: type === "incomplete" ? "warning" : "error",
    message: toMessage([`${target}: ${message}`, ...run].join("\n")),
    locations: [toPhysicalLocation(at)],
    ...(flow.length > 0 && { codeFlows: [{ threadFlows: [{ locations: flow }] }] }),
  };
};

/** SARIF reads `{0}` as a placeholder, so literal braces are doubled (section 3.11.5). */
const toMessage = (text: string): { text: string } => ({ text: text.replace(/[{}]/g, "$&$&") });

const toPhysicalLocation = ({ file, line }: FileLocation) => ({
  physicalLocation: {
    artifactLocation: { uri: file.split("/").map(encodeURIComponent).join("/") },
    region: { startLine: line },
  },
});
