import type { Model } from "../../model/definition/model.ts";
import { DEADLOCK } from "../../model/definition/properties.ts";
import type { PropertyKind, PropertyResult, Verdict } from "../../result.ts";
import type { LivenessOutcome } from "../../search/run-search.ts";
import type { SearchSummary } from "../../search/search.ts";

/** What a search says of each property, in declared order; of what it has not found it says nothing before the end. */
export const buildPropertyResults = (
  model: Model,
  search: SearchSummary | undefined,
  exhausted: boolean,
  live: LivenessOutcome,
): Record<string, PropertyResult> => {
  const findings = new Map(
    [...(search?.findings ?? []), ...live.findings].map((finding) => [finding.property, finding]),
  );
  const promised = (
    kind: PropertyKind,
    broken: Verdict,
    name: string,
    isDecided = exhausted,
  ): [string, PropertyResult] => {
    const finding = findings.get(name);
    if (finding) return [name, { kind, verdict: broken, depth: finding.depth }];
    return [name, { kind, verdict: isDecided ? "verified" : "incomplete" }];
  };
  const witness = (name: string): [string, PropertyResult] => {
    const reached = search?.witnessed.get(name);
    if (reached) return [name, { kind: "witness", verdict: "verified", depth: reached.depth }];
    return [name, { kind: "witness", verdict: exhausted ? "unwitnessed" : "incomplete" }];
  };
  const refinement = (name: string): [string, PropertyResult] => {
    if (model.fairRefinements.some((fair) => fair.name === name))
      return promised("refinement", "violated", name, live.isComplete);
    const [, result] = promised("refinement", "violated", name);
    return [name, { ...result, safetyOnly: true }];
  };
  return Object.fromEntries([
    ...model.invariants.map(({ name }) => promised("invariant", "violated", name)),
    ...model.steps.map(({ name }) => promised("step", "violated", name)),
    ...model.witnesses.map(({ name }) => witness(name)),
    ...model.refinements.map(({ name }) => refinement(name)),
    ...model.liveness.map(({ name }) => promised("liveness", "violated", name, live.isComplete)),
    ...(model.deadlock ? [promised("deadlock", "deadlocked", DEADLOCK)] : []),
  ]);
};
