// Records the steps of a traced run.

import { types } from "node:util";
import type { Json } from "../../result.ts";
import type { Choice } from "./choice.ts";
import { describeValue, getLabel } from "./describe-value.ts";
import type { Simulation } from "./simulation.ts";

/** Deeper values are written as text, which also ends cycles. */
const MAX_DEPTH = 6;

export const recordStep = (simulation: Simulation, choice: Omit<Choice, "id" | "take">): void => {
  const { text, actor, message, request, fault, at } = choice;
  simulation.trace.push({
    text,
    ...(actor === undefined ? {} : { actor }),
    ...(message === undefined ? {} : { message }),
    ...(request === undefined ? {} : { request }),
    ...(fault === undefined ? {} : { fault }),
    ...(at === undefined ? {} : { at }),
    notes: [],
    state: {},
  });
};

/** Adds the state of the remote objects to the last step. */
export const recordState = (simulation: Simulation): void => {
  const step = simulation.trace.at(-1)!;
  for (const { name, stateReaders } of simulation.actors.values()) {
    const states = stateReaders.flatMap((readState) => (readState ? [readState()] : []));
    if (states.length > 0) step.state[name] = toJson(states.length === 1 ? states[0] : states, 0);
  }
};

const toJson = (value: unknown, depth: number): Json => {
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "number" && Number.isFinite(value)) return value;
  if (typeof value !== "object" || getLabel(value) !== undefined || depth === MAX_DEPTH)
    return describeValue(value);
  if (Array.isArray(value) || types.isSet(value))
    return [...value].map((item) => toJson(item, depth + 1));
  if (!types.isMap(value) && !describeValue(value).startsWith("{")) return describeValue(value);
  const entries = types.isMap(value) ? [...value] : Object.entries(value);
  return Object.fromEntries(
    entries.map(([key, item]) => [
      typeof key === "string" ? key : describeValue(key),
      toJson(item, depth + 1),
    ]),
  );
};
