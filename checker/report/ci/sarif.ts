// Formats findings as a SARIF 2.1.0 log, which GitHub code scanning and other tools read.
import type { CiFinding, FileLocation } from "./findings.ts";

/** GitHub shows at most this many steps of a code flow. */
const MAX_STEPS = 1000;

/**
 * GitHub rejects the whole file if a result has no location. Specs outside the repository get this
 * one.
 */
const FALLBACK_LOCATION: FileLocation = { file: "package.json", line: 1 };

/** Each finding becomes a result, with its counterexample as the code flow. */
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

/** Alerts are tracked by rule id, so all instances of a spec share it. */
const getRuleId = ({ target, rule }: CiFinding): string => `${target.split("/")[0]}/${rule}`;

const toSarifResult = (finding: CiFinding) => {
  const { target, type, message, traceLines, steps, at = FALLBACK_LOCATION } = finding;
  const flow = steps.slice(-MAX_STEPS).map((step) => ({
    location: { message: toMessage(step.text), ...toPhysicalLocation(step.at ?? at) },
  }));
  return {
    ruleId: getRuleId(finding),
    level: type === "incomplete" ? "warning" : "error",
    message: toMessage([`${target}: ${message}`, ...traceLines].join("\n")),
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
