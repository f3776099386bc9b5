import type { Mutant } from "../../specs/language/mutant.ts";
import type { Model } from "../model/definition/model.ts";
import { PropertyEvaluator } from "../model/semantics/judge.ts";
import type { PlainState } from "../model/semantics/plain.ts";
import { argumentsToJson, stateToJson } from "../model/semantics/state-json.ts";
import { createNondeterministicPropertyError } from "../model/semantics/unsteady.ts";
import { createAsymmetricTraceError } from "../model/symmetry/asymmetric.ts";
import type { Json, PropertyKind, Trace, TraceStep, Verdict, Why } from "../result.ts";
import type { Finding } from "../search/search.ts";
import { endsAsSaid } from "./confirm-end.ts";
import { type Run, retrace } from "./retrace.ts";
import { stuck } from "./stuck.ts";
import { whyOf } from "./why.ts";

/** What a run goes to show. */
export interface Shown {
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
export const traceOf = (model: Model, states: readonly PlainState[], shown: Shown): Trace => {
  const { verdict, kind, property, lasso, isTaken = lasso?.isTaken } = shown;
  const run = retrace(model, states, kind === "step" ? property : undefined, isTaken);
  if (!lasso && kind && !endsAsSaid(model, new PropertyEvaluator(model), run, shown))
    throw model.symmetric.length > 0
      ? createAsymmetricTraceError(model, property)
      : createNondeterministicPropertyError(model, property!, "at the end of a run");
  const why = reasons(model, run, shown);
  return {
    ...headOf(model),
    verdict,
    ...(property === undefined ? {} : { property }),
    ...(kind === undefined ? {} : { kind }),
    ...(why === undefined ? {} : { why }),
    steps: stepsOf(model, run),
    ...(lasso?.loop === undefined ? {} : { loop: lasso.loop }),
  };
};

/** What a trace says of its instance, so that it can be found again. */
export const headOf = ({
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

const reasons = (
  model: Model,
  run: Run,
  { kind, property, error, lasso }: Shown,
): Why | undefined => {
  if (error !== undefined) return { because: [], error };
  if (kind === "deadlock") return stuck(model, run.steps.at(-1)?.after ?? run.initial);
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
  return explained(model, run, kind, property);
};

const explained = (
  model: Model,
  { initial, steps }: Run,
  kind: PropertyKind | undefined,
  property: string | undefined,
): Why | undefined => {
  if (kind === undefined || property === undefined) return undefined;
  const last = steps.at(-1);
  if (!last) return whyOf(model, kind, property, { after: initial });
  const { before, after, action, args } = last;
  return whyOf(model, kind, property, { before, after, step: { name: action.name, args } });
};

export const stepsOf = ({ variables }: Model, { initial, steps }: Run): TraceStep[] => [
  { action: "init", args: {}, state: stateToJson(variables, initial) },
  ...steps.map(({ action, args, after }) => ({
    action: action.name,
    args: argumentsToJson(action, args),
    state: stateToJson(variables, after),
  })),
];
