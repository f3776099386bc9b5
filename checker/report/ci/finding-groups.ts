// One bug usually fails every instance of its spec. Reports that people read show it once.
import { formatList } from "../text-layout.ts";
import type { CiFinding } from "./findings.ts";

const MAX_TARGETS_NAMED = 20;

export interface FindingGroup {
  /** The finding with the shortest trace, which stands for the others. */
  readonly finding: CiFinding;
  readonly otherTargets: readonly string[];
}

/** Groups the findings that are about the same property of a spec, or the same error in it. */
export const groupFindings = (findings: readonly CiFinding[]): FindingGroup[] => {
  const groups = new Map<string, CiFinding[]>();
  for (const finding of findings.filter(({ isSecondary }) => !isSecondary)) {
    const key = identifyProblem(finding);
    groups.set(key, [...(groups.get(key) ?? []), finding]);
  }
  return [...groups.values()].map((group) => {
    const [finding, ...others] = group.toSorted((a, b) => a.steps.length - b.steps.length);
    return { finding, otherTargets: others.map(({ target }) => target) };
  });
};

const identifyProblem = ({ target, rule, type, at, isProperty, message }: CiFinding): string => {
  const [spec] = target.split("/");
  return JSON.stringify([spec, rule, type, at, isProperty ? "" : message.replaceAll(target, "")]);
};

/** For example: `agreement is violated after 4 actions (also in paxos/5)`. */
export const formatGroupMessage = ({ finding, otherTargets }: FindingGroup): string =>
  otherTargets.length === 0
    ? finding.message
    : `${finding.message} (also in ${formatList(otherTargets, MAX_TARGETS_NAMED)})`;
