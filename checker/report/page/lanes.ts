// Decides which variables a page draws as processes. The others become columns of shared data.
import type { Model } from "../../model/definition/model.ts";
import type { Trace } from "../../result.ts";
import { findProcesses, type Process, type Shape } from "../state-shape.ts";
import { isNamedAfter, type StepEvent, type TracedMessage, TraceEvents } from "../trace-events.ts";

export interface Lanes {
  readonly processes: readonly Process[];
  readonly events: readonly StepEvent[];
  readonly messages: readonly TracedMessage[];
}

export const findLanes = (
  trace: Trace,
  model: Model,
  shapes: Readonly<Record<string, Shape>>,
): Lanes => {
  const analyze = (processes: readonly Process[]): Lanes => {
    const { steps: events, messages } = new TraceEvents(model, processes, trace);
    return { processes, events, messages };
  };
  const lanes = analyze(findProcesses(trace.steps[0].state, shapes));
  const isDeclared = Object.values(shapes).some((shape) => (shape.of ?? shape).role === "process");
  if (isDeclared || lanes.messages.length > 0) return lanes;
  const shared = findSharedRecords(trace, model, lanes);
  return shared.size === 0
    ? lanes
    : analyze(lanes.processes.filter(({ at }) => !shared.has(at[0])));
};

/**
 * A table of jobs has the same type as a group of processes. It counts as data if the steps of other
 * processes write to it, while it changes no other variable's process and no action names it as its actor.
 */
const findSharedRecords = (
  { steps }: Trace,
  { actions }: Model,
  { processes, events }: Lanes,
): ReadonlySet<string | undefined> => {
  const getVariable = (process: string) => processes.find(({ name }) => name === process)?.at[0];
  const written = new Set<string | undefined>();
  const acting = new Set<string | undefined>();
  for (const [i, { by, also = [] }] of events.entries()) {
    if (by === undefined) continue;
    const own = getVariable(by);
    const others = also.map(getVariable).filter((variable) => variable !== own);
    for (const variable of others) written.add(variable);
    const { action } = steps[i];
    const isDeclared =
      actions.find(({ name }) => name === action)?.by !== undefined || isNamedAfter(action, by);
    if (isDeclared || others.length > 0) acting.add(own);
  }
  return new Set([...written].filter((variable) => !acting.has(variable)));
};
