// Decides which lanes and columns the diagram of a trace has, and collects their texts.

import type { Process } from "../../state-shape.ts";
import type { StepEvent } from "../../trace-events.ts";
import type { State, TraceData, TraceFacts } from "../page-data.ts";
import {
  buildColumns,
  describeAction,
  describeProcessReads,
  type LaneName,
  listCulprits,
  listExtraArgs,
} from "./captions.ts";
import type { DiagramContent } from "./layout.ts";
import { listFieldValues } from "./process-state.ts";
import { formatValue } from "./values.ts";

const FAULTS = ["crashes", "restarts", "loses", "duplicates"];

export const isFault = ({ environment, fault }: StepEvent): boolean =>
  environment || FAULTS.includes(fault ?? "");

/** With more processes than this, those that take no part in the trace give up their lanes. */
const MAX_LANES_WITH_IDLE = 5;

const listIdleProcesses = (data: TraceData): string[] => {
  const { processes, messages, steps } = data.facts;
  // The explore page keeps every lane, so that the lanes stay in place from step to step.
  if (processes.length <= MAX_LANES_WITH_IDLE || data.explore !== undefined) return [];
  const active = new Set<unknown>([
    ...steps.flatMap(listParticipants),
    ...messages.flatMap(({ from, to }) => [from, to]),
    ...data.steps.flatMap(({ args }) => Object.values(args).flat()),
    ...listCulprits(data),
  ]);
  return processes
    .filter(
      (process) => !active.has(process.name) && describeProcessReads(data, process).length === 0,
    )
    .map(({ name }) => name);
};

const listLanes = ({ processes, messages, steps }: TraceFacts): LaneName[] => {
  const hasOthers =
    messages.length === 0
      ? processes.length === 0 || steps.slice(1).some(({ by }) => by === undefined)
      : messages.some(
          ({ from, sent, received }) =>
            (from === undefined && sent > 0) || received.some(({ by }) => by === undefined),
        );
  return [...(hasOthers ? [undefined] : []), ...processes.map(({ name }) => name)];
};

export const listParticipants = ({ by, also = [] }: StepEvent): LaneName[] => [by, ...also];

export const formatExtraArgs = (data: TraceData, step: number): string =>
  listExtraArgs(data, step)
    .filter(([, value]) => value !== false)
    .map(([name, value]) => (value === true ? ` ${name}` : ` ${name}=${formatValue(value)}`))
    .join("");

/** A number alone would not say what the lane is, so it gets its variable's name: `cell 1`. */
const nameLane = ({ processes }: TraceFacts, process: Process | undefined): string => {
  if (process === undefined) return processes.length === 0 ? "steps" : "others";
  return /^\d+$/.test(process.name) ? process.at.join(" ") : process.name;
};

export const buildContent = (data: TraceData, states: readonly State[]): DiagramContent => {
  const { facts, steps } = data;
  const isRace = facts.messages.length === 0;
  const idleProcesses = listIdleProcesses(data);
  const laneNames = listLanes(facts).filter((name) => !idleProcesses.some((idle) => idle === name));
  const lanes = laneNames.map((name) => {
    const process = facts.processes.find((one) => one.name === name);
    const fields = process === undefined ? [] : listFieldValues(data, states, process);
    return {
      name: nameLane(facts, process),
      cells: facts.steps.map(({ by }, step) => {
        const stored = fields[step] ?? [];
        const isNamedHere = isRace && step > 0 && by === name;
        const action = isNamedHere ? describeAction(data, step, stored) : [];
        return [...action, ...stored.map(({ text }) => text)];
      }),
      reads: process === undefined ? [] : describeProcessReads(data, process),
    };
  });
  return {
    isRace,
    hasLoop: data.loop !== undefined,
    lanes,
    idleProcesses,
    getLane: (name) => laneNames.indexOf(name as LaneName),
    columns: buildColumns(data, states),
    actorLanes: facts.steps.map(({ by, environment, fault }, step) =>
      step === 0 || fault === "loses" || (by === undefined && environment)
        ? -1
        : laneNames.indexOf(by),
    ),
    stepNames: steps.map(({ action }, step) =>
      step === 0 ? "initially" : action + formatExtraArgs(data, step),
    ),
  };
};
