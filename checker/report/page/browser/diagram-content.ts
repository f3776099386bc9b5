// Decides which lanes and columns the diagram of a trace has, and collects their texts.

import type { StepEvent } from "../../trace-events.ts";
import type { State, TraceData, TraceFacts } from "../page-data.ts";
import {
  buildColumns,
  describeProcessReads,
  describeStep,
  type LaneName,
  listExtraArgs,
} from "./captions.ts";
import type { DiagramContent } from "./layout.ts";
import { formatValue } from "./values.ts";

const FAULTS = ["crashes", "restarts", "loses", "duplicates"];

export const isFault = ({ environment, fault }: StepEvent): boolean =>
  environment || FAULTS.includes(fault ?? "");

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

/** The texts at a step's dot or ring in a race diagram. */
const listStepTexts = (data: TraceData, states: readonly State[], step: number, lane: LaneName) => {
  if (step === 0 || !listParticipants(data.facts.steps[step]).includes(lane)) return [];
  const { action, args, locals } = describeStep(data, states, step, lane);
  const values = [...args, ...locals].map(({ text }) => text);
  return [...(action === undefined ? [] : [action]), ...values];
};

export const formatExtraArgs = (data: TraceData, step: number): string =>
  listExtraArgs(data, step)
    .filter(([, value]) => value !== false)
    .map(([name, value]) => (value === true ? ` ${name}` : ` ${name}=${formatValue(value)}`))
    .join("");

export const buildContent = (data: TraceData, states: readonly State[]): DiagramContent => {
  const { facts, steps } = data;
  const isRace = facts.messages.length === 0;
  const laneNames = listLanes(facts);
  const lanes = laneNames.map((name) => {
    const process = facts.processes.find((one) => one.name === name);
    return {
      name: name ?? (facts.processes.length === 0 ? "steps" : "others"),
      cells: isRace ? steps.map((_, step) => listStepTexts(data, states, step, name)) : [],
      reads: process === undefined ? [] : describeProcessReads(data, process),
    };
  });
  return {
    isRace,
    hasLoop: data.loop !== undefined,
    lanes,
    getLane: (name) => laneNames.indexOf(name as LaneName),
    columns: buildColumns(data, states),
    stepNames: steps.map(({ action }, step) =>
      step === 0 ? "initially" : action + formatExtraArgs(data, step),
    ),
  };
};
