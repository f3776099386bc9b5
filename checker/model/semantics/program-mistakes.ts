// Describes the mistakes of a program that a state shows: an open transaction, or stopped time.

import { getProgramChecks, type ProgramChecks } from "../../../specs/language/process-metadata.ts";
import type { Model } from "../definition/model.ts";
import type { PlainState } from "../state/plain-state.ts";
import { getWaysToProperty } from "./reachability.ts";
import { createTransitionSystem } from "./transition-system.ts";

type Clock = ProgramChecks["clocks"][number];

export const describeStoppedTime = ({ part, deadlines }: Clock, state: PlainState): string => {
  const overdue = deadlines.findOverdue(state[part]);
  return `time has stopped forever: the deadline ${overdue} of ${part} has fired, and no later step restarts or cancels it, so ${deadlines.findRunning(state[part])} can never fire. Cancel ${overdue} on every path, also when a process ends or crashes.`;
};

/** Examines one state, to confirm what a search has reported. */
export const findProgramMistake = (model: Model, state: PlainState): string | undefined => {
  const { forbidden, clocks } = getProgramChecks(model.spec);
  const reached = forbidden.find(({ holds }) => holds(state));
  if (reached !== undefined) return reached.message;
  const stopped = clocks.find((clock) => hasStoppedForever(model, clock, state));
  return stopped && describeStoppedTime(stopped, state);
};

const hasStoppedForever = (
  model: Model,
  { part, deadlines }: Clock,
  start: PlainState,
): boolean => {
  if (deadlines.findRunning(start[part]) === undefined) return false;
  const { successors, key } = createTransitionSystem({
    ...model,
    actions: getWaysToProperty(model).actions,
  });
  // A map's iterator also visits the entries that are added during the loop.
  const reached = new Map([[key(start), start]]);
  for (const state of reached.values()) {
    if (deadlines.findOverdue(state[part]) === undefined) return false;
    for (const step of successors(state)) reached.set(key(step.state), step.state);
  }
  return true;
};
