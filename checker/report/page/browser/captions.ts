// The texts in the diagram of a trace: the labels of the steps, and the columns of the shared
// variables. Nothing here touches the DOM.

import type { Json } from "../../../result.ts";
import type { Process, Shape } from "../../state-shape.ts";
import type { State, TraceData, TraceFacts } from "../page-data.ts";
import {
  type Change,
  formatValue,
  getAtPath,
  isObject,
  isSame,
  type JsonObject,
  listChanges,
  subtract,
} from "./values.ts";

/** The name of a process. The lane `undefined` has the steps that no process takes. */
export type LaneName = string | undefined;

/** The texts of a lane or of a variable's column. */
export interface Track {
  readonly name: string;
  /** The lines at each step. */
  readonly cells: readonly (readonly string[])[];
  /** The values that the violated property read. */
  readonly reads: readonly string[];
}

interface StepCaption {
  readonly action?: string;
  readonly args: readonly { value: Json; text: string }[];
  readonly locals: readonly { value: Json; text: string; isPhase: boolean }[];
}

/** A set with more members is shown by what was added and removed. */
const MAX_WHOLE_SET = 3;
const PROGRAM_COUNTERS = ["at", "pc"];

const startsWith = (path: readonly string[], prefix: readonly string[]) =>
  prefix.every((name, i) => path[i] === name);

/** The values that the violated property read in the last state. */
const listReads = ({ why }: TraceData) =>
  (why?.reads ?? []).filter(({ state }) => state !== "before");

// Steps

/** Lists the arguments of a step that its lane and its arrows do not already show. */
export const listExtraArgs = ({ steps, facts }: TraceData, step: number): [string, Json][] => {
  const { by, also = [] } = facts.steps[step];
  const ends = facts.messages.flatMap(({ sent, from, to, received }) =>
    sent === step ? [to] : received.some((one) => one.step === step) ? [from] : [],
  );
  const shown: unknown[] = [by, ...also, ...ends];
  return Object.entries(steps[step].args).filter(
    ([name, value]) => name !== "self" && !shown.includes(value) && !isObject(value),
  );
};

/**
 * Lists the fields of a process that a step changed, as `name=value`. It leaves out the program
 * counter, which names the next step, and the locals that are cleared along with it.
 */
const listLocalChanges = (
  { facts }: TraceData,
  states: readonly State[],
  step: number,
  { at }: Process,
) => {
  const [old, now] = [step - 1, step].map((i) => getAtPath(states[i], at) as JsonObject);
  const variable = facts.shapes[at[0]];
  const { fields = {} } = (at.length === 1 ? variable : variable?.of) ?? {};
  const counter = PROGRAM_COUNTERS.find((name) => fields[name]?.kind === "oneOf");
  return Object.keys(now)
    .filter((name) => name !== counter && !isSame(old[name], now[name]))
    .filter((name) => counter === undefined || now[name] !== null)
    .map((name) => ({
      value: now[name],
      isPhase: fields[name]?.kind === "oneOf",
      text: `${name}=${formatValue(now[name], fields[name])}`,
    }));
};

/** Describes a step at the lane of one process: its name if that process acts, and its data. */
export const describeStep = (
  data: TraceData,
  states: readonly State[],
  step: number,
  lane: LaneName,
): StepCaption => {
  const process = data.facts.processes.find(({ name }) => name === lane);
  const locals = process === undefined ? [] : listLocalChanges(data, states, step, process);
  if (lane !== data.facts.steps[step].by) return { args: [], locals };
  const isStored = (value: Json) =>
    typeof value === "string" && locals.some((l) => l.value === value);
  const args = listExtraArgs(data, step)
    .map(([name, value]) => ({ value, text: `${name}=${formatValue(value)}` }))
    .filter(({ value, text }) => !isStored(value) && !locals.some((l) => l.text === text));
  return { action: data.steps[step].action, args, locals };
};

// Shared variables

/** Lists the variables that are neither processes nor networks. A record is split into fields. */
const listSharedVariables = ({ shapes, processes }: TraceFacts) =>
  Object.entries(shapes)
    .filter(([name, { kind }]) => kind !== "network" && !processes.some((p) => p.at[0] === name))
    .flatMap(([name, shape]) =>
      shape.fields === undefined
        ? [{ path: [name], shape }]
        : Object.entries(shape.fields).map(([field, of]) => ({ path: [name, field], shape: of })),
    );

/** Turns `[job1].owner` into `job1.owner: `, which the column's heading completes. */
const formatKey = (path: string) =>
  path === "" ? "" : `${path.replace(/^\[([^\]]*)\]|^\./, "$1")}: `;

const describeChange = ([path, old, now, shape]: Change) => {
  const key = formatKey(path);
  if (
    shape?.kind !== "set" ||
    !Array.isArray(old) ||
    !Array.isArray(now) ||
    now.length <= MAX_WHOLE_SET
  )
    return [key + formatValue(now, shape)];
  return [
    ...subtract(old, now).map((member) => `${key}− ${formatValue(member, shape.of)}`),
    ...subtract(now, old).map((member) => `${key}+ ${formatValue(member, shape.of)}`),
  ];
};

/** Describes a whole value. A map gets a line for each key, unless all have the same value. */
const describeValue = (value: Json, shape: Shape) => {
  const entries = shape.kind === "map" && isObject(value) ? Object.entries(value) : [];
  if (
    entries.length === 0 ||
    (entries.length > 1 && entries.every(([, v]) => isSame(v, entries[0][1])))
  )
    return [formatValue(value, shape)];
  return entries.map(([key, one]) => `${key}: ${formatValue(one, shape.of)}`);
};

/** Describes what the property read below `path`, with the rest of each path as its key. */
const describeReads = (data: TraceData, path: readonly string[], shape?: Shape) =>
  listReads(data)
    .filter((read) => startsWith(read.path, path))
    .map((read) => {
      const rest = read.path.slice(path.length);
      const inner = rest.reduce((outer, name) => outer?.fields?.[name] ?? outer?.of, shape);
      return formatKey(rest.join(".")) + formatValue(read.value, inner);
    });

/**
 * Builds a column for each shared variable, with those that the property read first. `cells` has
 * the texts of each step: the initial value, and then what changed. `reads` has what the property
 * read.
 */
export const buildColumns = (data: TraceData, states: readonly State[]): Track[] => {
  const columns = listSharedVariables(data.facts).map(({ path, shape }) => {
    const values = states.map((state) => getAtPath(state, path));
    return {
      name: path.join("."),
      cells: values.map((value, step) =>
        step === 0
          ? describeValue(value, shape)
          : listChanges("", values[step - 1], value, shape).flatMap(describeChange),
      ),
      reads: describeReads(data, path, shape),
    };
  });
  return columns.sort((a, b) => Number(b.reads.length > 0) - Number(a.reads.length > 0));
};

/** Describes what the property read of one process. */
export const describeProcessReads = (data: TraceData, { at }: Process): string[] => {
  const variable = data.facts.shapes[at[0]];
  return describeReads(data, at, at.length === 1 ? variable : variable?.of);
};

/** Breaks texts into lines at spaces. What does not fit ends in an ellipsis. */
export const wrapLines = (
  texts: readonly string[],
  maxLength: number,
  maxLines: number,
): string[] => {
  const lines = texts.flatMap((text) => {
    const wrapped: string[] = [];
    // A name stays with its value if both fit on a line.
    const words = text
      .split(/(?<!:) /)
      .flatMap((pair) => (pair.length < maxLength ? pair : pair.split(" ")));
    for (const word of words) {
      const joined = `${wrapped.at(-1)} ${word}`;
      if (wrapped.length > 0 && joined.length <= maxLength) wrapped[wrapped.length - 1] = joined;
      else wrapped.push(wrapped.length === 0 ? word : ` ${word}`);
    }
    return wrapped;
  });
  const kept = lines.slice(0, maxLines);
  if (lines.length > maxLines) kept[maxLines - 1] += " …";
  return kept;
};
