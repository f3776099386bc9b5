// Formats findings as a SARIF 2.1.0 log, which GitHub code scanning and other tools read.
//
// The log has no category (`automationDetails`) and no fingerprints. GitHub's uploader adds both, and
// with a fixed category, the packages of a repository would replace each other's alerts.
import { type FindingGroup, formatGroupMessage, groupFindings } from "./finding-groups.ts";
import { type CiFinding, type FileLocation, getLevel, listFindingLines } from "./findings.ts";

/** GitHub shows at most this many steps of a code flow. */
const MAX_STEPS = 1000;

/**
 * GitHub rejects the whole file if a result has no location. Specs outside the repository get this
 * one.
 */
const FALLBACK_LOCATION: FileLocation = { file: "package.json", line: 1 };

const RULE_TEXTS: Record<CiFinding["type"], readonly [description: string, help: string]> = {
  violated: [
    "A property must hold in every run.",
    "The message lists the steps that break it. Correct the design or the property, and run quorate check again.",
  ],
  deadlocked: [
    "Some action must be enabled in every state that is not terminal.",
    "The message lists the steps that lead to the deadlock. Correct the design, or declare the state terminal.",
  ],
  unwitnessed: [
    "Some reachable state must satisfy each witness.",
    "Look for a guard that is too strong, or for bounds that are too small.",
  ],
  error: [
    "A spec must load and run without an error.",
    "Correct the error in the message. The types often explain it, so run tsc too.",
  ],
  incomplete: [
    "The search must finish within its limits.",
    "Raise --time, --states or --memory, or check a smaller instance.",
  ],
  expectation: [
    "The verdict and the counts must be those that the instance expects.",
    "If the change is deliberate, update the option expect of the instance.",
  ],
  warning: [
    "The code may not check what its author meant.",
    "Fix the cause, or accept the warning with a comment on its line: // quorate-accept: the reason",
  ],
};

/** Returns the number of characters in a line, or 0 if it is unknown. */
type LineMeasurer = (at: FileLocation) => number;

/** Each group of findings becomes a result, with its counterexample as the code flow. */
export const formatSarifReport = (
  findings: readonly CiFinding[],
  version: string,
  getLineLength: LineMeasurer = () => 0,
): string => {
  const groups = groupFindings(findings);
  const rules = new Map(groups.map(({ finding }) => [getRuleId(finding), finding]));
  const log = {
    $schema: "https://json.schemastore.org/sarif-2.1.0.json",
    version: "2.1.0",
    runs: [
      {
        tool: {
          driver: {
            name: "quorate",
            version,
            rules: [...rules.values()].map(toSarifRule),
          },
        },
        results: groups.map((group) => toSarifResult(group, getLineLength)),
      },
    ],
  };
  return `${JSON.stringify(log, null, 2)}\n`;
};

/** Alerts are tracked by rule id, so all instances of a spec share it. */
const getRuleId = ({ target, rule, type }: CiFinding): string =>
  `${type === "warning" ? "quorate" : target.split("/")[0]}/${rule}`;

const toSarifRule = (finding: CiFinding) => {
  const [description, help] = RULE_TEXTS[finding.type];
  return {
    id: getRuleId(finding),
    shortDescription: toMessage(finding.rule),
    fullDescription: toMessage(description),
    help: toMessage(help),
  };
};

const toSarifResult = (group: FindingGroup, getLineLength: LineMeasurer) => {
  const { finding } = group;
  const { target, steps, at = FALLBACK_LOCATION } = finding;
  const locate = (location: FileLocation) => toPhysicalLocation(location, getLineLength(location));
  const flow = steps.slice(-MAX_STEPS).map((step) => ({
    location: { message: toMessage(step.text), ...locate(step.at ?? at) },
  }));
  return {
    ruleId: getRuleId(finding),
    level: getLevel(finding),
    message: toMessage(
      [`${target}: ${formatGroupMessage(group)}`, ...listFindingLines(finding)].join("\n"),
    ),
    locations: [locate(at)],
    ...(flow.length > 0 && { codeFlows: [{ threadFlows: [{ locations: flow }] }] }),
  };
};

/** SARIF reads `{0}` as a placeholder, so literal braces are doubled (section 3.11.5). */
const toMessage = (text: string): { text: string } => ({ text: text.replace(/[{}]/g, "$&$&") });

const toPhysicalLocation = ({ file, line }: FileLocation, lineLength: number) => ({
  physicalLocation: {
    artifactLocation: { uri: file.split("/").map(encodeURIComponent).join("/") },
    region: { startLine: line, startColumn: 1, endLine: line, endColumn: lineLength + 1 },
  },
});
