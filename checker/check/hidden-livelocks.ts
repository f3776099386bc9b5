// Names the limits that may have ended a livelock in a pass. Two proposers that outbid each other forever pass
// if a guard gives them four ballots, and also if a bound leaves out the runs that need a fifth.
import { isFromCatalogue } from "../loader/catalogue-origin.ts";
import { isAwaitable } from "../model/definition/fairness.ts";
import { hasFaultBound, type Model } from "../model/definition/model.ts";
import { hasDeclaredBound } from "../model/semantics/declared-bounds.ts";
import type { Confirmation } from "./evidence.ts";
import type { Pass } from "./self-checks.ts";

/** The bounds of a built-in instance are chosen on purpose, and its reader cannot change them. */
export const noteHiddenLivelocks = async (pass: Pass): Promise<Confirmation> => {
  const { model } = pass;
  if (isFromCatalogue(model) || model.liveness.every((one) => one.isReachability)) return {};
  return { assumptions: [...describeDeclaredLimits(model), ...(await describeRisingCut(pass))] };
};

const describeDeclaredLimits = (model: Model): string[] => {
  const names = model.actions
    .filter((one) => one.role === undefined && isAwaitable(model, one.index))
    .filter((one) => !one.clock && hasDeclaredBound(model, one))
    .map(({ name }) => name);
  if (names.length === 0) return [];
  return [
    `the design does not repeat ${names.join(", ")} forever; that was not decided, because a declared bound stops it. faultsWithin in place of that bound would decide it`,
  ];
};

const describeRisingCut = async ({ model, evidence, graph }: Pass): Promise<string[]> => {
  const isBounded = model.liveness.some(({ name }) => evidence.properties[name].boundedRunsOnly);
  if (!isBounded || graph === undefined || hasFaultBound(model)) return [];
  const { findRisingCut } = await import("../search/liveness/bound-advice.ts");
  const { action, number } = findRisingCut(model, graph) ?? {};
  if (action === undefined || action.clock) return [];
  return [
    `${action.name} does not raise ${number} forever; that was not decided. faultsWithin in place of within would decide it`,
  ];
};
