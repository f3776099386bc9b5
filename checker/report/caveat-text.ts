// The rows of a result that say what it assumes, and which checks were left out.
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { SMALLER_INSTANCE_ADVICE } from "../check/self-checks.ts";
import { MERGED_ENGINE_USED } from "../check/skipped-checks.ts";
import type { Result } from "../result.ts";
import { escapeControlCharacters, type Row } from "./text-layout.ts";

const MERGED_REASON = `, because ${MERGED_ENGINE_USED}`;

const isAboutSize = (message: string): boolean => message.endsWith(SMALLER_INSTANCE_ADVICE);

/**
 * Whether a run also checks another correct instance of the same spec. Results are printed as they
 * come, so it is not known yet which is the smallest.
 */
export const hasSiblingIn = (
  run: readonly Instance<AnySpec>[],
  instance: Instance<AnySpec>,
): boolean =>
  run.some(
    ({ target, spec, options }) =>
      target !== instance.target &&
      spec.name === instance.spec.name &&
      (options.expect?.verdict ?? "verified") === "verified",
  );

export const buildAssumptionRows = ({ assumptions = [] }: Result): Row[] =>
  assumptions.filter((text) => !isAboutSize(text)).map((text) => ["assumes", text]);

/** Checks that were skipped for the same reason share a row. */
export const buildSkippedRows = (
  { assumptions = [], skipped = [], engine }: Result,
  hasSibling = false,
): Row[] => {
  const selfChecks = assumptions.some(isAboutSize) ? ["full audit of ids"] : [];
  const checksByReason = new Map<string, string[]>();
  for (const { message } of skipped) {
    const [check] = message.split(", because ");
    const reason = message.slice(check.length);
    if (isAboutSize(message)) selfChecks.push("second search");
    else checksByReason.set(reason, [...(checksByReason.get(reason) ?? []), check]);
  }
  // Unless the user has chosen the merged engine, it was the size that made the check merge messages.
  const isMergedForSize = selfChecks.length > 0 && engine !== "merged";
  const forSize = (isMergedForSize && checksByReason.get(MERGED_REASON)) || [];
  if (isMergedForSize) checksByReason.delete(MERGED_REASON);
  const lines = Array.from(checksByReason, ([reason, checks]) => checks.join(", ") + reason);
  if (selfChecks.length > 0) {
    const checks = [...forSize, `self-checks at this size (${selfChecks.join(", ")})`];
    lines.push(checks.join(", ") + (hasSibling ? "" : SMALLER_INSTANCE_ADVICE));
  }
  return lines.map((line) => ["skipped", escapeControlCharacters(line)]);
};
