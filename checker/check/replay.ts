import type { AnySpec, Instance, Mutant } from "../../specs/language/index.ts";
import { buildModel } from "../model/definition/build-model.ts";
import type { Model } from "../model/definition/model.ts";
import { PropertyEvaluator } from "../model/semantics/property-evaluator.ts";
import type { Trace } from "../result.ts";
import { confirmEnd, ReplayMismatch, replaySteps } from "../trace/confirm-trace.ts";
import { findFormatError } from "../trace/validate-trace.ts";

/** Whether a trace shows again what it says, and if not, where it differs. */
export interface ReplayResult {
  readonly confirmed: boolean;
  /** What was confirmed, or how it differs. */
  readonly message: string;
  /** The step that differs; 0 is the initial state. */
  readonly step?: number;
}

/** Repeats a saved run with the reference engine, and says whether each step and the violation are still as saved. It never throws. */
export const replay = (trace: Trace, instance: Instance<AnySpec>): ReplayResult => {
  try {
    const wrong = findFormatError(trace);
    if (wrong !== undefined) throw new ReplayMismatch(wrong.message, wrong.step);
    assertSameInstance(trace, instance);
    // A run is one of the spec itself, whichever states its search took for one.
    const model = buildModel(
      instance,
      trace.property === undefined ? undefined : [trace.property],
      false,
    );
    const judge = new PropertyEvaluator(model);
    const run = replaySteps(model, judge, trace);
    const error = confirmEnd(model, judge, run, trace);
    const then =
      trace.verdict === "incomplete"
        ? ", as they were taken"
        : `, and then: ${error ?? describeEnding(trace, model)}`;
    return { confirmed: true, message: `${formatActionCount(trace)} again${then}` };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return {
      confirmed: false,
      message,
      ...(error instanceof ReplayMismatch && error.step !== undefined ? { step: error.step } : {}),
    };
  }
};

const assertSameInstance = (trace: Trace, instance: Instance<AnySpec>): void => {
  const { mutant } = instance as Partial<Mutant<AnySpec>>;
  const named = (target: string, mistake: string | undefined) =>
    mistake === undefined ? target : `${target} with the mistake "${mistake}"`;
  if (trace.target === instance.target && trace.mutant === mutant) return;
  throw new ReplayMismatch(
    `the trace is of ${named(trace.target, trace.mutant)}, and this is ${named(instance.target, mutant)}.`,
  );
};

const formatActionCount = ({ steps: { length } }: Trace): string =>
  length === 2 ? "1 action" : `${length - 1} actions`;

const describeEnding = ({ kind, property }: Trace, model: Model): string => {
  if (kind === "deadlock") return "nothing more can happen";
  if (kind === "witness") return `${property} is reached`;
  return `${property} of ${model.spec.name} does not hold`;
};
