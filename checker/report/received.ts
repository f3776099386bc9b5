// What a step received of a network that keeps what was sent: no change of the state tells it.
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { buildModel } from "../model/definition/build-model.ts";
import type { Trace } from "../result.ts";
import { type TracedMessage, TraceEvents } from "./page/happened.ts";
import { findProcesses, getVariableShapes, isSameJson } from "./page/shape.ts";
import { formatValue } from "./value-text.ts";

/** The lines for a step of a run. */
export type ReceivedLines = (step: number) => readonly string[];

/** To find out takes as many trials as there are messages, for each step: nobody waits for that in a long run. */
const MAX_ANALYZED_STEPS = 200;

export const createReceivedFormatter =
  (instance: Instance<AnySpec>) =>
  (trace: Trace, hidden: readonly string[] = []): ReceivedLines => {
    const kept =
      trace.steps.length > MAX_ANALYZED_STEPS
        ? []
        : traceMessages(trace, instance).filter((message) => message.kept);
    // What the action names anyway is not said twice.
    const isNamed = (step: number, message: TracedMessage) =>
      Object.values(trace.steps[step].args).some((arg) => isSameJson(arg, message.value));
    return (step) =>
      kept
        .filter(
          (message) =>
            !hidden.includes(message.in) && message.received.some((one) => one.step === step),
        )
        .filter((message) => !isNamed(step, message))
        .map(({ value, from, sent }) => {
          const sender = from === undefined ? "" : ` from ${from}`;
          return `received ${formatValue(value)}${sender}${sent === 0 ? "" : `, sent in step ${sent}`}`;
        });
  };

const traceMessages = (trace: Trace, instance: Instance<AnySpec>): readonly TracedMessage[] => {
  try {
    const model = buildModel(instance, undefined, false);
    if (
      !model.variables.some(
        ({ schema }) => schema.kind === "network" && schema.discipline === "sent",
      )
    )
      return [];
    return new TraceEvents(
      model,
      findProcesses(trace.steps[0].state, getVariableShapes(model)),
      trace,
    ).messages;
  } catch {
    // A run that the spec does not take is shown all the same.
    return [];
  }
};
