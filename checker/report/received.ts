// What a step received of a network that keeps what was sent: no change of the state tells it.
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { buildModel } from "../model/definition/model-of.ts";
import type { Trace } from "../result.ts";
import { type Message, Story } from "./page/happened.ts";
import { isSameJson, processesOf, shapesOf } from "./page/shape.ts";
import { valueText } from "./value-text.ts";

/** The lines for a step of a run. */
export type Received = (step: number) => readonly string[];

/** To find out takes as many trials as there are messages, for each step: nobody waits for that in a long run. */
const MOST_STEPS = 200;

export const receivedIn =
  (instance: Instance<AnySpec>) =>
  (trace: Trace, hidden: readonly string[] = []): Received => {
    const kept =
      trace.steps.length > MOST_STEPS
        ? []
        : messagesOf(trace, instance).filter((message) => message.kept);
    // What the action names anyway is not said twice.
    const isNamed = (step: number, message: Message) =>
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
          return `received ${valueText(value)}${sender}${sent === 0 ? "" : `, sent in step ${sent}`}`;
        });
  };

const messagesOf = (trace: Trace, instance: Instance<AnySpec>): readonly Message[] => {
  try {
    const model = buildModel(instance, undefined, false);
    if (
      !model.variables.some(
        ({ schema }) => schema.kind === "network" && schema.discipline === "sent",
      )
    )
      return [];
    return new Story(model, processesOf(trace.steps[0].state, shapesOf(model)), trace).messages;
  } catch {
    // A run that the spec does not take is shown all the same.
    return [];
  }
};
