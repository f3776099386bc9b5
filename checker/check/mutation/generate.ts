// Turns sites into mutants, with the help of what the original spec was observed to do.
import type { ComparisonSite, Site, ValueSite } from "./instrument.ts";
import { BOUNDARY, type Change, OBSERVED, type Observations } from "./probes.ts";

export type MutationOperator =
  | "drop-condition"
  | "negate-condition"
  | "drop-statement"
  | "move-comparison";

export interface GeneratedMutant {
  readonly site: Site;
  readonly change: Change;
  readonly operator: MutationOperator;
  /** Source that can stand in place of the site's text. */
  readonly replacement: string;
}

/**
 * The mutants of all functions that ran as part of an action, and of the sites in `declared`, which stand in guards and effects whether
 * or not those ran. They are in source order.
 */
export const generateMutants = (
  sites: readonly Site[],
  observations: Observations,
  declared: ReadonlySet<number>,
): GeneratedMutant[] => {
  const ran = [...observations.keys()].map((id) => sites[id]);
  const isInAction = (site: Site) =>
    declared.has(site.id) ||
    ran.some(
      ({ file, owner }) => file === site.file && owner.start <= site.start && site.end <= owner.end,
    );
  return sites
    .filter(isInAction)
    .sort(
      (one, other) =>
        one.file.localeCompare(other.file, "en") || one.start - other.start || one.id - other.id,
    )
    .flatMap((site) =>
      site.kind === "value"
        ? mutateValue(site, observations.get(site.id))
        : mutateComparison(site, observations.get(site.id)),
    );
};

const mutateValue = (site: ValueSite, observed: number | undefined): GeneratedMutant[] => {
  const role = site.role === "unknown" ? inferRole(site, observed) : site.role;
  if (role === undefined) return [];
  if (role === "statement")
    return [{ site, change: "skip", operator: "drop-statement", replacement: "undefined" }];
  const dropped = listNeutralConstants(site).map(
    (change): GeneratedMutant => ({
      site,
      change,
      operator: "drop-condition",
      replacement: change,
    }),
  );
  if (site.chain !== undefined) return dropped;
  return [
    ...dropped,
    { site, change: "negate", operator: "negate-condition", replacement: `!(${site.text})` },
  ];
};

const inferRole = (
  { position }: ValueSite,
  observed: number | undefined,
): "condition" | "statement" | undefined => {
  // Code that never ran should show up among the survivors, so it is taken for a condition.
  if (observed === undefined) return "condition";
  if (!(observed & OBSERVED.notBoolean)) return "condition";
  return position === "result" && !(observed & OBSERVED.notUndefined) ? "statement" : undefined;
};

/** The constants that take a condition out of play. A chain is not replaced by the constant that its members are replaced by. */
const listNeutralConstants = ({ position, chain }: ValueSite): ("true" | "false")[] => {
  if (position === "&&") return ["true"];
  if (position === "||" || position === "loop") return ["false"];
  if (position === "result") return chain === "&&" ? [] : ["true"];
  if (chain === undefined) return ["true", "false"];
  return chain === "&&" ? ["false"] : ["true"];
};

const mutateComparison = (
  site: ComparisonSite,
  observed: number | undefined,
): GeneratedMutant[] => {
  const { left, operator, right } = site;
  const move = (change: Change, replacement: string): GeneratedMutant => ({
    site,
    change,
    operator: "move-comparison",
    replacement,
  });
  const comparesNumbers = observed === undefined || (observed & OBSERVED.numbers) !== 0;
  const plusOne = move("plusOne", `${left} ${operator} ${right} + 1`);
  if (BOUNDARY[operator] === undefined) return comparesNumbers ? [plusOne] : [];
  const boundary = move("boundary", `${left} ${BOUNDARY[operator]} ${right}`);
  if (!comparesNumbers) return [boundary];
  // The boundary moves a comparison of integers one way: `a < b` to `a < b + 1`. The second mutant moves it the other way.
  const otherWay =
    operator === "<" || operator === ">="
      ? move("minusOne", `${left} ${operator} ${right} - 1`)
      : plusOne;
  return [boundary, otherWay];
};
