// A side search may find another violation than the exact one would, and with a longer trace.
import type { Model } from "../model/definition/model.ts";
import type { CheckOptions, Result } from "../result.ts";
import type { Finding } from "../search/search.ts";
import type { Evidence } from "./evidence.ts";
import { getFindingVerdict } from "./verdict.ts";

/**
 * Whether the findings of a side search may end the check. An instance that expects one violation must
 * not fail because another was found before it, unless the expected one `isProved` to be absent.
 */
export const mayReport = (
  { instance }: Model,
  { properties }: CheckOptions,
  [first]: readonly Finding[],
  isProved: (property: string) => boolean = () => false,
): boolean => {
  if (first === undefined) return false;
  const { verdict = "verified", breaks = first.property } = instance.options.expect ?? {};
  if (verdict === "verified" || properties?.includes(breaks) === false || isProved(breaks))
    return true;
  return verdict === getFindingVerdict(first) && breaks === first.property;
};

/** Those of the exact search come first. */
export const addSideViolations = (
  exact: Evidence,
  findings: readonly Finding[],
  foundWith: Result["foundWith"],
): Evidence => {
  const added = findings.filter(
    ({ property }) => !exact.violations.some((known) => known.property === property),
  );
  if (added.length === 0) return exact;
  const properties = { ...exact.properties };
  for (const finding of added) {
    const { kind, property, depth } = finding;
    properties[property] = { kind, verdict: getFindingVerdict(finding), depth };
  }
  return { ...exact, properties, violations: [...exact.violations, ...added], foundWith };
};
