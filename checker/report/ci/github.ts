import type { Finding } from "./findings.ts";

/** GitHub shows this many errors of a step, and as many warnings, and drops the rest. */
const SHOWN = 10;
const LONGEST = 4000;

/** Workflow commands that GitHub Actions shows as annotations, one a line. */
export const githubAnnotations = (findings: readonly Finding[]): readonly string[] => {
  const isWarning = ({ type }: Finding) => type === "incomplete";
  return [
    ...limited(
      "error",
      findings.filter((finding) => !isWarning(finding)),
    ),
    ...limited("warning", findings.filter(isWarning)),
  ];
};

const limited = (level: "error" | "warning", findings: readonly Finding[]): readonly string[] => {
  if (findings.length <= SHOWN) return findings.map((finding) => annotation(level, finding));
  const rest = findings.slice(SHOWN - 1);
  const names = rest.map(({ target, rule }) => `${target}: ${rule}`).join("\n");
  return [
    ...findings.slice(0, SHOWN - 1).map((finding) => annotation(level, finding)),
    `::${level} title=${property(`${rest.length} more`)}::${data(cut(names))}`,
  ];
};

const annotation = (level: string, { target, rule, message, run, at }: Finding): string => {
  const place = at === undefined ? "" : `file=${property(at.file)},line=${at.line},`;
  return `::${level} ${place}title=${property(`${target}: ${rule}`)}::${data(cut([message, ...run].join("\n")))}`;
};

const cut = (text: string): string =>
  text.length <= LONGEST ? text : `${text.slice(0, LONGEST)}\n… (the log has the rest)`;

const data = (text: string): string =>
  text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
const property = (text: string): string => data(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
