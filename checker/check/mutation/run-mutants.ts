// Mutation testing for `quorate mutants --auto`. instrumenting-loader.ts loads a spec whose
// expressions go through probes (instrument.ts, probes.ts). `planMutants` checks the unchanged
// instances while the probes observe, and derives mutants from that (generate.ts). `runMutant` then
// activates one mutant at a time, and checks whether any verdict changes.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Untyped } from "../../model/schema/schema.ts";
import type { CheckOptions, Result } from "../../result.ts";
import { check } from "../check.ts";
import { type EngineOptions, TUNING_OPTION } from "../engine.ts";
import { type GeneratedMutant, generateMutants } from "./generate.ts";
import { findSiteIds, type Site } from "./instrument.ts";
import { MAX_EVALUATIONS, OBSERVED, type Observations, type Probes } from "./probes.ts";
import type { MutantOutcome, SurvivorKind } from "./results.ts";

type AnyInstance = Instance<AnySpec>;
type Callback = (...args: unknown[]) => unknown;

export const DEFAULT_MAX_STATES = 200_000;

/**
 * A search first cross-checks its steps against the reference engine, which is half the cost of a
 * small search. The original has had the full cross-check, so mutants get a short one. Each new
 * behavior of an action is still compared, and each counterexample is still replayed.
 */
const MUTANT_TUNING = { comparedSteps: 100 };

/** The check of an instance without any mutant. */
interface Baseline {
  readonly instance: AnyInstance;
  readonly result: Result;
  readonly observations: Observations;
}

export interface MutationPlan {
  readonly mutants: readonly GeneratedMutant[];
  /** Smallest first. */
  readonly baselines: readonly Baseline[];
  /** The targets whose own check hits a limit. */
  readonly leftOut: readonly string[];
}

export interface Instrumented {
  readonly probes: Probes;
  readonly sites: readonly Site[];
}

/** Checks each instance unchanged, and generates the mutants of the code that its actions run. */
export const planMutants = async (
  instances: readonly AnyInstance[],
  { probes, sites }: Instrumented,
  options: CheckOptions & { readonly states: number },
): Promise<MutationPlan> => {
  const baselines: Baseline[] = [];
  const leftOut: string[] = [];
  const declared = new Set<number>();
  for (const original of instances) {
    const instance = mapActionCallbacks(original, (callback) => {
      for (const id of findSiteIds(String(callback))) declared.add(id);
      return probes.wrap(callback);
    });
    const observations = probes.observe();
    const isKnownTooLarge =
      (instance.options.expect?.states ?? 0) > options.states && !options.symmetry;
    const result = isKnownTooLarge ? undefined : await check(instance, options);
    if (result === undefined || result.verdict === "incomplete") leftOut.push(instance.target);
    else if (result.verdict === result.expected && result.verdict !== "error")
      baselines.push({ instance, result, observations });
    else throw createBaselineError(result);
  }
  baselines.sort((one, other) => one.result.generated - other.result.generated);
  const mutants =
    baselines.length === 0 ? [] : generateMutants(sites, mergeObservations(baselines), declared);
  return { mutants, baselines, leftOut };
};

const createBaselineError = ({ target, verdict, expected, message }: Result): SpecError =>
  new SpecError(
    `${target} has the verdict "${verdict}" without any mutant${verdict === "error" ? `: ${message}` : `, but expects "${expected}".`}\nMake "quorate check" pass first.`,
  );

const mergeObservations = (baselines: readonly Baseline[]): Observations => {
  const merged: Observations = new Map();
  for (const { observations } of baselines) {
    for (const [site, bits] of observations) merged.set(site, (merged.get(site) ?? 0) | bits);
  }
  return merged;
};

const mapValues = (object: object, map: (value: Untyped) => unknown): Record<string, unknown> =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, map(value)]));

/**
 * Replaces every guard, effect and `from` of the instance. Anything malformed is kept for `check`
 * to report.
 */
const mapActionCallbacks = (
  instance: AnyInstance,
  replace: (callback: Callback) => Callback,
): AnyInstance => {
  const mapCallback = (value: unknown) =>
    typeof value === "function" ? replace(value as Callback) : value;
  const mapParam = (param: Untyped) =>
    param?.of && param.from ? { ...param, from: mapCallback(param.from) } : param;
  const actions = mapValues(instance.spec.actions ?? {}, (action) => {
    if (!action || action.when === false) return action;
    const { guard, effect, params } = action;
    return {
      ...action,
      effect: mapCallback(effect),
      ...(guard && {
        guard: typeof guard === "object" ? mapValues(guard, mapCallback) : mapCallback(guard),
      }),
      ...(params && { params: mapValues(params, mapParam) }),
    };
  });
  // Drop the address, or a worker thread could load the original module instead of this copy.
  const { address: _address, ...local } = instance;
  return { ...local, spec: { ...instance.spec, actions } as AnySpec };
};

/** Checks one mutant on each instance, smallest first, until a verdict changes. */
export const runMutant = async (
  { site, change }: GeneratedMutant,
  { baselines }: MutationPlan,
  probes: Probes,
  options: CheckOptions,
): Promise<MutantOutcome> => {
  const mutantOptions: EngineOptions = { ...options, [TUNING_OPTION]: MUTANT_TUNING };
  let kind: SurvivorKind = baselines.some(({ observations }) => observations.has(site.id))
    ? "same-counts"
    : "never-run";
  let undecided: MutantOutcome | undefined;
  for (const { instance, result: original, observations } of baselines) {
    // If the change would not have altered any value in the original search, skip the search.
    if (!((observations.get(site.id) ?? 0) & OBSERVED[change])) continue;
    probes.activate(site.id, change);
    const result = await check(instance, mutantOptions);
    const { target } = instance;
    if (probes.looped) {
      undecided ??= {
        outcome: "undecided",
        target,
        message: `a loop did not end after ${MAX_EVALUATIONS} evaluations`,
      };
    } else if (result.verdict === "incomplete") {
      const message =
        result.stoppedBy === undefined
          ? (result.message ?? "incomplete")
          : `reached the ${result.stoppedBy} limit`;
      undecided ??= { outcome: "undecided", target, message };
    } else if (result.verdict !== original.verdict) {
      return describeKill(result, original);
    } else if (result.states > original.states || result.generated > original.generated) {
      kind = "more";
    } else if (
      kind !== "more" &&
      (result.states < original.states || result.generated < original.generated)
    ) {
      kind = "fewer";
    }
    if (options.signal?.aborted) break;
  }
  return undecided ?? { outcome: "survived", kind };
};

const describeKill = (
  { target, verdict, properties, violations, message }: Result,
  original: Result,
): MutantOutcome => {
  // A witness that is out of reach is unwitnessed in the original too, and is not the cause.
  const failed = Object.keys(properties).find(
    (name) =>
      verdict !== "verified" &&
      properties[name].verdict === verdict &&
      original.properties[name].verdict !== verdict,
  );
  const property = violations[0]?.property ?? failed;
  return {
    outcome: "killed",
    target,
    verdict,
    ...(property !== undefined && { property }),
    ...(verdict === "error" && message !== undefined && { message }),
  };
};
