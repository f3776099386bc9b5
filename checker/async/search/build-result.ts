// Decides the verdict of an exploration, and says what it rests on.

import type { StopReason } from "../../result.ts";
import { FAULTS } from "../options.ts";
import type { Counterexample, ScenarioBounds, ScenarioResult } from "../result.ts";
import type { Exploration } from "./exploration.ts";

export const buildResult = (
  exploration: Exploration,
  counterexample: Counterexample | undefined,
): ScenarioResult => {
  const { settings, schedules, steps, states, cut, coveredFaults, stoppedBy } = exploration;
  const verdict = decideVerdict(exploration, counterexample);
  const message =
    counterexample?.message ??
    (verdict === "incomplete" ? explainIncomplete(exploration) : undefined);
  return {
    schema: 1,
    verdict,
    target: settings.name,
    bounds: listBounds(exploration),
    assumptions: listAssumptions(exploration),
    unusedFaults: FAULTS.filter(
      (fault) => settings.faults[fault] && !exploration.injectedFaults.has(fault),
    ),
    schedules,
    steps,
    states,
    cut,
    ...(coveredFaults === undefined || counterexample !== undefined ? {} : { coveredFaults }),
    seconds: exploration.seconds,
    ...(stoppedBy === undefined ? {} : { stoppedBy }),
    ...(message === undefined ? {} : { message }),
    ...(counterexample === undefined ? {} : { counterexample }),
  };
};

const decideVerdict = (
  { coveredFaults, maxFaults }: Exploration,
  counterexample: Counterexample | undefined,
): ScenarioResult["verdict"] => {
  if (counterexample === undefined) return coveredFaults === maxFaults ? "verified" : "incomplete";
  const { kind } = counterexample;
  if (kind === "inconclusive") return "incomplete";
  return kind === "violated" || kind === "deadlocked" ? kind : "error";
};

const listBounds = ({ settings, reachedHorizonMs }: Exploration): ScenarioBounds => {
  const { faults, skewMs, preemptions } = settings;
  return {
    faults,
    ...(faults.skew ? { skewMs } : {}),
    ...(preemptions === undefined ? {} : { preemptions }),
    ...(reachedHorizonMs === undefined ? {} : { virtualMs: reachedHorizonMs }),
  };
};

const listAssumptions = ({ settings, usesRandomness, usesClock }: Exploration): string[] => [
  ...(settings.reduce
    ? ["processes and remote objects share no memory, and each state function is complete"]
    : []),
  ...(usesClock ? ["the clock moves only to times at which a timer is due"] : []),
  ...(usesRandomness ? [`random numbers are those of seed ${settings.seed}`] : []),
];

const STOP_REASONS: Readonly<Record<StopReason, string>> = {
  time: "the search reached its time limit",
  states: "the search reached its limit of states",
  memory: "the search reached its memory limit",
  interrupted: "the search was interrupted",
};

const explainIncomplete = ({ settings, stoppedBy, cut }: Exploration): string => {
  if (settings.replay !== undefined)
    return "the replayed schedule passes. Remove the replay to check the others.";
  const cutOff = `${cut} ${cut === 1 ? "schedule was" : "schedules were"} cut off after ${settings.steps} steps. Raise the option steps, bound the retries, or end the run with world.settled(ms).`;
  if (stoppedBy === undefined)
    return settings.exhaustive ? cutOff : "only random schedules were tried.";
  const reason = `${STOP_REASONS[stoppedBy]}.`;
  if (cut > 0) return `${reason} ${cutOff}`;
  if (stoppedBy === "interrupted") return reason;
  const advice = settings.reduce
    ? "use fewer processes or faults"
    : "set reduce: true if the processes share no memory";
  return `${reason} Raise the limit, or ${advice}.`;
};
