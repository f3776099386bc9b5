// Formats findings as workflow commands, which GitHub Actions shows as annotations.
import { type CiFinding, getLevel } from "./findings.ts";

/** GitHub shows at most this many errors and this many warnings per step, and drops the rest. */
const MAX_ANNOTATIONS = 10;
const MAX_MESSAGE_LENGTH = 4000;

export const formatGithubAnnotations = (findings: readonly CiFinding[]): readonly string[] => {
  const isWarning = (finding: CiFinding) => getLevel(finding) === "warning";
  return [
    ...formatWithinLimit(
      "error",
      findings.filter((finding) => !isWarning(finding)),
    ),
    ...formatWithinLimit("warning", findings.filter(isWarning)),
  ];
};

/** If there are too many findings, the last annotation lists the remaining ones by name. */
const formatWithinLimit = (
  level: "error" | "warning",
  findings: readonly CiFinding[],
): readonly string[] => {
  if (findings.length <= MAX_ANNOTATIONS)
    return findings.map((finding) => formatAnnotation(level, finding));
  const rest = findings.slice(MAX_ANNOTATIONS - 1);
  const names = rest.map(({ target, rule }) => `${target}: ${rule}`).join("\n");
  return [
    ...findings.slice(0, MAX_ANNOTATIONS - 1).map((finding) => formatAnnotation(level, finding)),
    `::${level} title=${escapeProperty(`${rest.length} more`)}::${escapeData(truncate(names))}`,
  ];
};

const formatAnnotation = (
  level: string,
  { target, rule, message, traceLines, at }: CiFinding,
): string => {
  const location = at === undefined ? "" : `file=${escapeProperty(at.file)},line=${at.line},`;
  return `::${level} ${location}title=${escapeProperty(`${target}: ${rule}`)}::${escapeData(truncate([message, ...traceLines].join("\n")))}`;
};

const truncate = (text: string): string =>
  text.length <= MAX_MESSAGE_LENGTH
    ? text
    : `${text.slice(0, MAX_MESSAGE_LENGTH)}\n… (the log has the rest)`;

const escapeData = (text: string): string =>
  text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
const escapeProperty = (text: string): string =>
  escapeData(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
