import type { Mutant } from "../../specs/language/mutant.ts";
import type { Model } from "../model/definition/model.ts";
import { createNondeterministicPropertyError } from "../model/semantics/determinism.ts";
import { argumentsToJson, stateToJson } from "../model/semantics/json.ts";
import { PropertyEvaluator } from "../model/semantics/property-evaluator.ts";
import type { PlainState } from "../model/state/plain-state.ts";
import { createAsymmetricTraceError } from "../model/symmetry/symmetry-check.ts";
import type { Json, PropertyKind, Trace, TraceStep, Verdict, Why } from "../result.ts";
import type { Finding } from "../search/search.ts";
import { endsAsClaimed } from "./confirm-trace.ts";
import { explainDeadlock, explainViolation } from "./explain/explain-violation.ts";
import { reconstructRun, type SpecRun } from "./reconstruct-run.ts";

/** What a run goes to show. */
export interface TraceClaim {
  readonly verdict: Verdict;
  readonly kind?: PropertyKind;
  readonly property?: string;
  /** Of a run that ends where the spec is wrong: what was said. */
  readonly error?: string;
  /** Of a run that goes on for ever. */
  readonly lasso?: Pick<
    Finding,
    "loop" | "isTaken" | "choice" | "abstractFairness" | "sufficient" | "together"
  >;
  /** Of a run whose steps are known, which those are. */
  readonly isTaken?: Finding["isTaken"];
}

/** A run of states as a trace: each step named, the last one explained. */
export const buildTrace = (
  model: Model,
  states: readonly PlainState[],
  shown: TraceClaim,
): Trace => {
  const { verdict, kind, property, lasso, isTaken = lasso?.isTaken } = shown;
  const run = reconstructRun(model, states, kind === "step" ? property : undefined, isTaken);
  if (!lasso && kind && !endsAsClaimed(model, new PropertyEvaluator(model), run, shown))
    throw model.symmetric.length > 0
      ? createAsymmetricTraceError(model, property)
      : createNondeterministicPropertyError(model, property!, "at the end of a run");
  const why = explainClaim(model, run, shown);
  return {
    ...buildTraceHeader(model),
    verdict,
    ...(property === undefined ? {} : { property }),
    ...(kind === undefined ? {} : { kind }),
    ...(why === undefined ? {} : { why }),
    steps: toTraceSteps(model, run),
    ...(lasso?.loop === undefined ? {} : { loop: lasso.loop }),
  };
};

/** What a trace says of its instance, so that it can be found again. */
export const buildTraceHeader = ({
  target,
  instance,
}: Model): Pick<Trace, "schema" | "target" | "module" | "mutant" | "constants"> => {
  const { address, constants } = instance;
  const { mutant } = instance as Partial<Mutant<never>>;
  return {
    schema: 1,
    target,
    ...(address === undefined ? {} : { module: address.module }),
    ...(mutant === undefined ? {} : { mutant }),
    constants: (constants ?? null) as Json,
  };
};

const explainClaim = (
  model: Model,
  run: SpecRun,
  { kind, property, error, lasso }: TraceClaim,
): Why | undefined => {
  if (error !== undefined) return { because: [], error };
  if (kind === "deadlock") return explainDeadlock(model, run.steps.at(-1)?.after ?? run.initial);
  if (lasso?.sufficient) {
    const { choice, abstractFairness, sufficient, together } = lasso;
    return {
      because: [],
      ...(choice === undefined ? {} : { choice }),
      ...(abstractFairness === undefined ? {} : { abstractFairness }),
      sufficient,
      ...(together === undefined ? {} : { together }),
    };
  }
  return explainLastStep(model, run, kind, property);
};

const explainLastStep = (
  model: Model,
  { initial, steps }: SpecRun,
  kind: PropertyKind | undefined,
  property: string | undefined,
): Why | undefined => {
  if (kind === undefined || property === undefined) return undefined;
  const last = steps.at(-1);
  if (!last) return explainViolation(model, kind, property, { after: initial });
  const { before, after, action, args } = last;
  return explainViolation(model, kind, property, {
    before,
    after,
    step: { name: action.name, args },
  });
};

export const toTraceSteps = ({ variables }: Model, { initial, steps }: SpecRun): TraceStep[] => [
  { action: "init", args: {}, state: stateToJson(variables, initial) },
  ...steps.map(({ action, args, after }) => ({
    action: action.name,
    args: argumentsToJson(action, args),
    state: stateToJson(variables, after),
  })),
];
