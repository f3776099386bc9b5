// What a step received of a network that keeps what was sent: no change of the state tells it.
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { buildModel } from "../model/definition/build-model.ts";
import type { Json, Trace } from "../result.ts";
import { findProcesses, getVariableShapes, isSameJson } from "./state-shape.ts";
import { formatState, formatStateChanges } from "./state-text.ts";
import { escapeControlCharacters, indent } from "./text-layout.ts";
import { type TracedMessage, TraceEvents } from "./trace-events.ts";
import { formatAction, formatValue, isObject } from "./value-text.ts";

/** A run as numbered steps: the initial state in full, then of each action only what it changed. */
export const formatTrace = (
  trace: Trace,
  spec: AnySpec | undefined,
  received: ReceivedLines = () => [],
): string[] => {
  const width = String(trace.steps.length - 1).length;
  const steps = trace.steps.flatMap((step, i) => {
    const before = i === 0 ? undefined : trace.steps[i - 1].state;
    const title = before === undefined ? "initially" : formatAction(step.action, step.args);
    const lines =
      before === undefined
        ? formatState(step.state, spec?.state)
        : formatStateChanges(before, step.state, spec?.state);
    const shown = [...received(i), ...(lines.length > 0 ? lines : ["(changes nothing)"])];
    // The keys of maps are names that users give.
    return [`  ${String(i).padStart(width)}  ${title}`, ...indent(shown, 6 + width)].map(
      escapeControlCharacters,
    );
  });
  return trace.loop === undefined
    ? steps
    : [...steps, `  ${" ".repeat(width)}  ${formatLoop(trace.loop, trace.steps.length - 1)}`];
};

const formatLoop = (loop: number, last: number): string =>
  loop === last ? "and so it stays for ever" : `and from there as after ${loop} again, for ever`;

/** The run without these variables, or fields of them: `network`, `node.log`. Keys of maps are left out of such a path. */
export const omitHiddenVariables = (trace: Trace, hidden: readonly string[] = []): Trace => {
  if (hidden.length === 0) return trace;
  const paths = hidden.map((path) => path.split("."));
  const shown = (state: Json): Json => paths.reduce<Json>(omitPath, state);
  return {
    ...trace,
    steps: trace.steps.map((step) => ({ ...step, state: shown(step.state) as typeof step.state })),
  };
};

const omitPath = (value: Json, path: readonly string[]): Json => {
  if (!isObject(value)) return value;
  const [name, ...rest] = path;
  if (!Object.hasOwn(value, name))
    // A map has its keys in between.
    return Object.fromEntries(
      Object.entries(value).map(([key, held]) => [key, omitPath(held, path)]),
    );
  const { [name]: found, ...others } = value;
  return rest.length === 0 ? others : { ...value, [name]: omitPath(found, rest) };
};

/** A misspelt name would hide nothing, in silence. */
export const validateHiddenVariables = (
  { name, state }: AnySpec,
  hidden: readonly string[],
): void => {
  const stranger = hidden
    .map((path) => path.split(".")[0])
    .find((variable) => !Object.hasOwn(state, variable));
  if (stranger === undefined) return;
  throw new SpecError(
    `--hide: unknown variable "${stranger}" of ${name}; ${suggestion(stranger, Object.keys(state), "variables")}`,
  );
};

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
