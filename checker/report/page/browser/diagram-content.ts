// Decides which lanes and columns the diagram of a trace has, and collects their texts.

import type { StepEvent } from "../../trace-events.ts";
import type { State, TraceData, TraceFacts } from "../page-data.ts";
import { formatValue, isObject } from "../values.ts";
import {
  buildColumns,
  describeAction,
  describeDrops,
  describeProcessReads,
  getShownParts,
  type LaneName,
  listCulprits,
  listExtraArgs,
} from "./captions.ts";
import type { DiagramContent } from "./layout.ts";
import { groupTransfers, listSendings } from "./messages.ts";
import { listFieldValues } from "./process-state.ts";
import { formatRepetitions, formatRowNumber, getRowSize } from "./rows.ts";

const FAULTS = ["crashes", "restarts", "loses", "duplicates"];

export const isFault = ({ environment, fault }: StepEvent): boolean =>
  environment || FAULTS.includes(fault ?? "");

/** With more lanes and columns than this, the processes that take no part give up their lanes. */
const MAX_LANES_WITH_IDLE = 10;

const listIdleProcesses = (data: TraceData, columnCount: number, isCrowded: boolean): string[] => {
  const { processes, messages, steps, transfers = [] } = data.facts;
  // The explore page keeps every lane, so that the lanes stay in place from step to step.
  const keepsAll = data.explore !== undefined || data.annotations?.lanes !== undefined;
  if (keepsAll || (!isCrowded && processes.length + columnCount <= MAX_LANES_WITH_IDLE)) return [];
  const active = new Set<unknown>([
    ...steps.flatMap(listParticipants),
    ...messages.flatMap(({ from, to, received }) => (received.length > 0 ? [from, to] : [from])),
    ...transfers.flatMap(({ from, to }) => [from, to]),
    ...listCulprits(data),
  ]);
  const mentioned = new Set<unknown>([
    ...messages.map(({ to }) => to),
    ...data.steps.flatMap(({ args }) => Object.values(args).flat()),
    ...processes
      .filter((one) => describeProcessReads(data, one).length > 0)
      .map(({ name }) => name),
  ]);
  const idle = processes
    .map(({ name }) => name)
    .filter((name) => !active.has(name) && (isCrowded || !mentioned.has(name)));
  // A diagram needs a lane.
  return isCrowded && idle.length === processes.length ? idle.slice(1) : idle;
};

/**
 * Lists the addresses at which no message arrives. A process without state that starves takes no
 * step, so nothing else names it.
 */
const listStarvedAddresses = ({ messages, dropped = [] }: TraceFacts): string[] => {
  const reached = new Set(
    messages.flatMap(({ to, received }) => (received.length > 0 ? [to] : [])),
  );
  return [...messages, ...dropped]
    .filter((message) => !("kept" in message))
    .map(({ value }) => (isObject(value) ? value.to : undefined))
    .filter((to) => typeof to === "string")
    .filter((to) => !reached.has(to));
};

/** Lists the processes that have no state, and then those that have. */
const listProcessNames = (facts: TraceFacts): string[] => {
  const { processes, steps, transfers = [] } = facts;
  const names = processes.map(({ name }) => name);
  const stateless = [
    ...steps.map(({ by }) => by),
    ...transfers.flatMap(({ from, to }) => [from, to]),
    ...listStarvedAddresses(facts),
  ]
    .filter((name) => name !== undefined)
    .filter((name) => !names.includes(name))
    .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  return [...new Set(stateless), ...names];
};

/** A race diagram writes steps in lanes, so it needs one for the steps that no process takes. */
const listLanes = ({ facts, annotations }: TraceData, isRace: boolean): LaneName[] => {
  const names = annotations?.lanes?.map(({ name }) => name) ?? listProcessNames(facts);
  const hasUnowned = facts.steps.slice(1).some(({ by }) => by === undefined);
  return names.length === 0 || (isRace && hasUnowned) ? [undefined, ...names] : names;
};

export const listParticipants = ({ by, also = [] }: StepEvent): LaneName[] => [by, ...also];

const formatExtraArgs = (data: TraceData, step: number): string =>
  listExtraArgs(data, step)
    .filter(([, value]) => value !== false)
    .map(([name, value]) => (value === true ? ` ${name}` : ` ${name}=${formatValue(value)}`))
    .join("");

/** Returns the name of a step's row, and the details that follow it in lighter type. */
export const labelStep = (data: TraceData, step: number): [name: string, details: string] => {
  if (step === 0) return ["initially", ""];
  const { action, args } = data.steps[step];
  const { fault, connection, isIgnored } = data.facts.steps[step];
  if (fault === "breaks") return ["connection breaks", ""];
  // The step of a scenario has no arguments, and its name says all.
  if (connection === undefined || args.client === undefined)
    return [action, formatExtraArgs(data, step) + formatRepetitions(data, step)];
  // The lane shows who learns of the event, so only the other end is named.
  const peer = connection.startsWith("client")
    ? `to ${formatValue(args.server)}`
    : `from ${formatValue(args.client)}`;
  const verb = connection.endsWith("Opens") ? "opens" : "closes";
  const event = `${args.replaced ? "replaced " : ""}socket ${peer} ${verb}`;
  return isIgnored ? ["", event] : [action, ` ${event}`];
};

/** Whether the acting process learns in this step that a connection has broken. */
export const learnsOfBreak = ({ connection }: StepEvent): boolean =>
  connection === "clientCloses" || connection === "serverCloses";

const nameLane = ({ facts, annotations }: TraceData, name: LaneName, isOnly: boolean): string => {
  if (name === undefined) {
    if (isOnly) return "steps";
    const isEnvironment = facts.steps.slice(1).every((step) => step.by || step.environment);
    return isEnvironment ? "environment" : "no process";
  }
  const heading = annotations?.lanes?.find((lane) => lane.name === name)?.heading;
  if (heading !== undefined && heading !== name) return heading;
  // A number alone would not say what the lane is, so it gets its variable's name: `cell 1`.
  const process = facts.processes.find((one) => one.name === name);
  return process !== undefined && /^\d+$/.test(name) ? process.at.join(" ") : name;
};

/** Leaves out a long row, which would fill the lane. The panel has the whole call. */
const shortenCall = (call: string): string => call.replace(/\{.{24,}\}/, "{…}");

/** With `isCrowded`, a process that does nothing gets no lane, even if it is addressed or read. */
export const buildContent = (
  data: TraceData,
  states: readonly State[],
  isCrowded = false,
): DiagramContent => {
  const { facts, steps } = data;
  const isRace = facts.messages.length === 0 && (facts.transfers ?? []).length === 0;
  const hasRow = steps.map((_, step) => getRowSize(data, step) > 0);
  const columns = buildColumns(data, states);
  const idleProcesses = listIdleProcesses(data, data.annotations ? 0 : columns.length, isCrowded);
  const laneNames = listLanes(data, isRace).filter(
    (name) => !idleProcesses.some((idle) => idle === name),
  );
  const getLane = (name: unknown) => laneNames.indexOf(name as LaneName);
  const lanes = laneNames.map((name) => {
    const process = facts.processes.find((one) => one.name === name);
    const fields = process === undefined ? [] : listFieldValues(data, states, process);
    return {
      name: nameLane(data, name, laneNames.length === 1),
      cells: facts.steps.map(({ by }, step) => {
        if (!hasRow[step]) return [];
        const stored = fields[step] ?? [];
        const isNamedHere = isRace && step > 0 && by === name;
        const action = isNamedHere ? describeAction(data, step, stored) : [];
        const calls = by === name ? (getShownParts(data)?.calls[step] ?? []) : [];
        const drops = by === name ? describeDrops(data, step) : [];
        return [...action, ...calls.map(shortenCall), ...stored.map(({ text }) => text), ...drops];
      }),
      reads: process === undefined ? [] : describeProcessReads(data, process),
    };
  });
  return {
    isRace,
    hasRow,
    hasLoop:
      data.why?.rising !== undefined || (data.loop !== undefined && data.loop < steps.length - 1),
    lanes,
    idleProcesses,
    getLane,
    sendings: listSendings(data, getLane),
    transfers: groupTransfers(data, getLane),
    notes: steps.map((_, step) => data.annotations?.notes[step] ?? ""),
    columns,
    actorLanes: facts.steps.map(({ by, environment, fault }, step) =>
      step === 0 || !hasRow[step] || fault === "loses" || (by === undefined && environment)
        ? -1
        : laneNames.indexOf(by),
    ),
    stepNumbers: steps.map((_, step) => formatRowNumber(data, step)),
    stepNames: steps.map((_, step) => labelStep(data, step).join("")),
  };
};
