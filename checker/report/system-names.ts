// Names the actions of a system in its author's terms: `onAsk` is "server's handler of Ask".
import type { AnySpec } from "../../specs/language/index.ts";
import {
  findSystemStep,
  type HandlerSection,
  type HandlerStep,
} from "../../specs/language/system/steps.ts";

const SECTION_NOUNS: Readonly<Record<HandlerSection, string>> = {
  on: "handler of",
  timers: "timer",
  requests: "request",
};

/** The compiler adds steps such as `suspectRuns` to a timer, which only change its hidden flags. */
export const findTimerOfStep = (spec: AnySpec, action: string): HandlerStep | undefined => {
  const step = findSystemStep(spec, action.replace(/(Runs|Expires)$/, ""));
  return step?.type === "timers" ? step : undefined;
};

/** `node` replaces the name of the kind, as in "client1's timer resend". Other specs keep their names. */
export const nameStep = (spec: AnySpec | undefined, action: string, node?: string): string => {
  const step = findSystemStep(spec, action);
  if (step === undefined) return action;
  switch (step.type) {
    case "lose":
      return "the loss of a message";
    case "duplicate":
      return "the duplication of a message";
    case "restart":
      return `a restart of ${node ?? step.kind.name}`;
    case "stop":
      return `a stop of ${node ?? step.kind.name}`;
    case "generated": {
      const timer = findTimerOfStep(spec!, action);
      if (timer) return `the wait of ${node ?? timer.kind.name}'s timer ${timer.label}`;
      return spec!.actions[action].clock ? "the passing of time" : splitWords(action);
    }
    default:
      return `${node ?? step.kind.name}'s ${SECTION_NOUNS[step.type]} ${step.label}`;
  }
};

export const splitWords = (name: string): string =>
  name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

/** The short name of a step in its node's lane of a diagram. Returns undefined if the spec is no system. */
export const labelSystemStep = (spec: AnySpec, action: string): string | undefined => {
  const step = findSystemStep(spec, action);
  if (step === undefined) return undefined;
  switch (step.type) {
    case "on":
      return `receives ${step.label}`;
    case "timers":
      return `timer ${step.label}`;
    case "requests":
      return `asked ${step.label}`;
    case "generated": {
      const timer = findTimerOfStep(spec, action);
      return timer ? `timer ${timer.label} runs` : nameStep(spec, action);
    }
    default:
      return { restart: "restarts", stop: "stops", lose: "lost", duplicate: "duplicated" }[
        step.type
      ];
  }
};
