import type { Model } from "../../model/definition/model.ts";
import type { Trace } from "../../result.ts";
import { type StepEvent, type TracedMessage, TraceEvents } from "../page/happened.ts";
import { findProcesses, getVariableShapes } from "../page/shape.ts";

/** A run with what its states alone do not say: who acted in each step, and what became of each message. */
export interface AnnotatedTrace extends Trace {
  readonly steps: readonly (Trace["steps"][number] & StepEvent)[];
  readonly messages: readonly TracedMessage[];
}

export const annotateTrace = (trace: Trace, model: Model): AnnotatedTrace => {
  const { steps, messages } = new TraceEvents(
    model,
    findProcesses(trace.steps[0].state, getVariableShapes(model)),
    trace,
  );
  return { ...trace, steps: trace.steps.map((step, i) => ({ ...step, ...steps[i] })), messages };
};
