import type { Model } from "../model/definition/model.ts";
import { DEADLOCK } from "../model/definition/properties.ts";
import type { PlainState } from "../model/state/plain-state.ts";
import { getStateKey, hashStateKeys } from "../model/state/state-key.ts";
import { findConstantLeaves, findConstantMappings } from "../model/symmetry/never-changed.ts";
import type {
  CheckOptions,
  PropertyKind,
  PropertyResult,
  Result,
  Strength,
  Trace,
  Verdict,
} from "../result.ts";
import type { LivenessOutcome, SearchOutcome } from "../search/run-search.ts";
import type { Finding, SearchCoverage, SearchSummary } from "../search/search.ts";
import { buildTrace } from "../trace/build-trace.ts";

/** How much an exhausted search says, and its liveness. */
export const measureStrength = (
  model: Model,
  search: SearchSummary,
  unledTo: readonly string[],
): Strength => {
  const coverage = search.coverage();
  return {
    actionsNeverTaken: Object.entries(search.taken)
      .filter(([, times]) => times === 0)
      .map(([name]) => name),
    ...coverage,
    premisesNeverHeld: [...coverage.premisesNeverHeld, ...unledTo],
    ...(model.symmetric.length > 0 ? adjustForSymmetry(model, coverage, search.stateAt(0)) : {}),
    witnesses: Object.fromEntries(
      [...search.witnessed].map(([name, { depth }]) => [name, depth - 1]),
    ),
  };
};

const adjustForSymmetry = (
  model: Model,
  coverage: SearchCoverage,
  one: PlainState,
): Partial<Strength> => ({
  variablesNeverChanged: findConstantLeaves(model, coverage.variablesNeverChanged, one),
  mappingsNeverChanged: findConstantMappings(model, coverage.mappingsNeverChanged, one),
});

type Conclusion = Pick<Result, "verdict"> & Partial<Result>;

/** How it ended, and what was found, in the order in which it is told. */
interface SearchFindings {
  readonly ending: SearchOutcome;
  readonly findings: readonly Finding[];
  /** Of liveness: what should lead to something, and held in no state. */
  readonly premisesNeverHeld: readonly string[];
}

/** The verdict on a search that came to some end, and what goes with it. A violation stands, whatever came after it. */
export const concludeSearch = (
  model: Model,
  search: SearchSummary,
  ended: SearchFindings,
  options: CheckOptions,
): Conclusion => ({
  ...decideVerdict(model, search, ended, options),
  ...(options.hash && search.stored
    ? { stateHash: hashStateKeys(generateStateKeys(model, search.stored())) }
    : {}),
});

const decideVerdict = (
  model: Model,
  search: SearchSummary,
  ended: SearchFindings,
  options: CheckOptions,
): Conclusion => {
  const { ending, findings, premisesNeverHeld } = ended;
  if (findings.length > 0) {
    const violations = (options.all ? findings : findings.slice(0, 1)).map((finding) =>
      buildCounterexample(model, finding),
    );
    const { property } = findings[0];
    return {
      verdict: getFindingVerdict(findings[0]),
      violations,
      ...describeStop(ending),
      ...compareWithExpectation(model, search, ending, options, property),
    };
  }
  const { outOfReach = [] } = model.instance.options;
  const beyond = outOfReach.find((name) => search.witnessed.has(name));
  if (beyond !== undefined) return reportReachedWitness(model, search, beyond);
  if (ending !== "exhausted") return { verdict: "incomplete", ...describeStop(ending) };
  const missing = model.witnesses.find(
    ({ name }) => !search.witnessed.has(name) && !outOfReach.includes(name),
  )?.name;
  const verdict = missing === undefined ? "verified" : "unwitnessed";
  const strength = measureStrength(model, search, premisesNeverHeld);
  return { verdict, strength, ...compareWithExpectation(model, search, ending, options, missing) };
};

const getFindingVerdict = ({ kind }: Finding): Verdict =>
  kind === "deadlock" ? "deadlocked" : "violated";

const buildCounterexample = (model: Model, finding: Finding): Trace => {
  const { kind, property, loop } = finding;
  const lasso = loop === undefined ? {} : { lasso: finding };
  return buildTrace(model, finding.run(), {
    verdict: getFindingVerdict(finding),
    kind,
    property,
    ...lasso,
  });
};

/** A witness that the instance declares out of its reach, and that was reached: the instance is wrong. */
const reportReachedWitness = (
  model: Model,
  search: SearchSummary,
  property: string,
): Conclusion => {
  const run = search.witnessed.get(property)?.run() ?? [];
  return {
    verdict: "error",
    message: `${model.target} declares the witness ${property} out of reach, and ${run.length - 1} actions reach it. Take it off outOfReach.`,
    violations: [buildTrace(model, run, { verdict: "error", kind: "witness", property })],
  };
};

const STOP_MESSAGES = {
  states: "the limit on states came first: raise it, or bound the instance further",
  memory: "the limit on memory came first: raise it, or bound the instance further",
  time: "the limit on seconds came first: raise it, or bound the instance further",
  interrupted: "it was interrupted",
} as const;

const describeStop = (ending: SearchOutcome): Partial<Result> => {
  if (typeof ending === "object")
    return {
      message: ending.thrown instanceof Error ? ending.thrown.message : String(ending.thrown),
    };
  if (ending === "exhausted" || ending === "violated") return {};
  return { stoppedBy: ending, message: STOP_MESSAGES[ending] };
};

/** What differs from what the instance records; a call with limits or properties of its own may find others. */
const compareWithExpectation = (
  { instance }: Model,
  search: SearchSummary,
  ending: SearchOutcome,
  options: CheckOptions,
  broken: string | undefined,
): Partial<Result> => {
  const { states, memory, seconds, properties, symmetry, keepGoing } = options;
  const isOwn = [states, memory, seconds, properties, symmetry, keepGoing].some(
    (option) => option !== undefined,
  );
  if (isOwn || options.partialOrder || (ending !== "exhausted" && ending !== "violated")) return {};
  const expect = instance.options.expect ?? {};
  const counts = (["states", "generated", "depth"] as const).flatMap((what) => {
    const [expected, found] = [expect[what], search[what]];
    return expected === undefined || expected === found ? [] : [{ what, expected, found }];
  });
  // That nothing is broken is for the verdict to say.
  const isAnother = expect.breaks !== undefined && broken !== undefined && expect.breaks !== broken;
  return {
    mismatches: isAnother
      ? [{ what: "breaks", expected: expect.breaks, found: broken }, ...counts]
      : counts,
  };
};

function* generateStateKeys({ variables }: Model, states: Iterable<PlainState>): Iterable<string> {
  for (const state of states) yield getStateKey(variables, state);
}

/** What a property that is broken may be. */
export const FAILING_VERDICTS: readonly Verdict[] = ["violated", "deadlocked", "unwitnessed"];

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
