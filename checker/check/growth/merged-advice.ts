// Offers the engine "auto" if the messages in flight multiply the states, and the spec can be merged.
import { SpecError } from "../../../specs/language/spec-error.ts";
import { replaceNetworks } from "../../engines/merged/hidden-state.ts";
import { findRefusal } from "../../engines/merged/refusals.ts";
import { isFromCatalogue } from "../../loader/catalogue-origin.ts";
import type { Model, ModelAction } from "../../model/definition/model.ts";
import { listNetworks } from "../../model/definition/networks.ts";
import type { Untyped } from "../../model/schema/schema.ts";
import { applyOrCut } from "../../model/semantics/overflow.ts";
import { isActionEnabled, listArguments } from "../../model/semantics/step.ts";
import type { GrowthFactor } from "../../result.ts";
import { MIN_FACTOR_TO_CHANGE_MODEL } from "./factors.ts";
import { type SampledRuns, tryProbe } from "./probes.ts";

const MERGED_METHODS: readonly PropertyKey[] = ["add", "send", "has", "consume", "reply", "clear"];

export const suggestMergedEngine = (
  model: Model,
  runs: SampledRuns,
  factors: readonly GrowthFactor[],
): string[] => {
  const isCostly = listNetworks(model).some(({ name }) =>
    factors.some(({ of, factor }) => of === name && factor >= MIN_FACTOR_TO_CHANGE_MODEL),
  );
  // The guards of most built-in specs query their messages, which merging cannot answer.
  if (!isCostly || isFromCatalogue(model) || findRefusal(model) !== undefined) return [];
  if (model.invariants.length + model.steps.length + model.liveness.length === 0 && !model.deadlock)
    return [];
  if (mayEffectReadNetwork(model, runs)) return [];
  const undecided = new Set(
    [...model.liveness.filter(({ isReachability }) => isReachability), ...model.refinements].map(
      ({ name }) => name,
    ),
  );
  const caveat = undecided.size > 0 ? `, but cannot decide ${[...undecided].join(", ")}` : "";
  return [
    `--engine auto also counts states that differ only in their messages as one. That hides no bug${caveat}. Add to the instance's options: engine: "auto",`,
  ];
};

/** The engine gives up at such an effect, which `findRefusal` cannot see. So this runs a sample. */
export const mayEffectReadNetwork = (model: Model, runs: SampledRuns): boolean => {
  let hasRead = false;
  const networks = listNetworks(model);
  const watch = (network: Untyped) =>
    new Proxy(
      {},
      {
        get: (_, member) => {
          hasRead ||= !MERGED_METHODS.includes(member);
          const value = network[member];
          return typeof value === "function" ? value.bind(network) : value;
        },
      },
    );
  const rejectListing = (): never => {
    throw new SpecError("the effect lists the state.");
  };
  const withWatchedNetworks = (action: ModelAction): ModelAction => ({
    ...action,
    effect: (draft, args) =>
      action.effect(
        replaceNetworks(draft, networks, ({ name }) => watch(draft[name]), rejectListing),
        args,
      ),
  });
  // The engine knows the built-in faults, which get only their own variable.
  const actions = model.actions.filter(({ upon }) => upon === undefined).map(withWatchedNetworks);
  const hasFinished = tryProbe(() => {
    for (const state of runs.map((run) => run.at(-1)!))
      for (const action of actions)
        for (const args of listArguments(model, action, state))
          if (isActionEnabled(model, action, state, args)) applyOrCut(model, action, state, args);
    return true;
  });
  return hasRead || !hasFinished;
};
