import type { Model } from "../../model/definition/model.ts";
import type { Trace } from "../../result.ts";
import { type Happened, type Message, Story } from "../page/happened.ts";
import { processesOf, shapesOf } from "../page/shape.ts";

/** A run with what its states alone do not say: who acted in each step, and what became of each message. */
export interface Told extends Trace {
  readonly steps: readonly (Trace["steps"][number] & Happened)[];
  readonly messages: readonly Message[];
}

export const told = (trace: Trace, model: Model): Told => {
  const { steps, messages } = new Story(
    model,
    processesOf(trace.steps[0].state, shapesOf(model)),
    trace,
  );
  return { ...trace, steps: trace.steps.map((step, i) => ({ ...step, ...steps[i] })), messages };
};
