// Takes one simulated run of a conformance plan's setup, and compares every step with the spec.
import type { ConformanceSetup } from "../../../impl/kit/conformance-plan.mapping.ts";
import type { Cluster, ClusterEvent } from "../../../impl/runtime/cluster.ts";
import type { Protocol } from "../../../impl/runtime/core.ts";
import { shrink } from "../../../impl/runtime/simulator/shrink.ts";
import { simulate } from "../../../impl/runtime/simulator/simulate.ts";
import type { ObservedStep, SimulationResult } from "../../../impl/runtime/simulator/simulation.ts";
import type { TapeSource } from "../../../impl/runtime/simulator/tape.ts";
import type { Outcome } from "../../conform/run-follower.ts";
import {
  type FollowOptions,
  type RunReport,
  type Watch,
  watchConformance,
} from "../../conform/watch.ts";

/** The result of one run. The simulator's `failure` is set whenever the run ended early. */
export interface SetupRun extends SimulationResult {
  /** Whether the spec could follow the steps that were taken. */
  readonly outcome: Outcome;
  /** The key or transaction that the spec could not follow, if the setup has subjects. */
  readonly subject?: string;
  /** One report for each subject. */
  readonly reports: readonly RunReport[];
}

export interface SetupRunOptions extends Pick<FollowOptions, "engine" | "window"> {
  /** Ends the run after this many steps. */
  readonly maxSteps?: number;
}

export const runSetup = (
  setup: ConformanceSetup,
  source: TapeSource,
  { maxSteps, ...options }: SetupRunOptions = {},
): SetupRun => {
  const { instance, subjects, invariants = false } = setup;
  const watches = new Map<string, Watch<Cluster<Protocol>, ClusterEvent<Protocol>>>();
  let ended: Pick<SetupRun, "outcome" | "subject"> = { outcome: { verdict: "conforms" } };

  const endsRun = (subject: string, outcome: Outcome): boolean => {
    if (outcome.verdict === "conforms") return false;
    ended = subjects ? { outcome, subject } : { outcome };
    return true;
  };

  const followStep = (step: ObservedStep<Protocol>): string | undefined => {
    for (const subject of subjects?.(step, step.before, step.after) ?? ONLY_SUBJECT) {
      if (watches.has(subject)) continue;
      const mapping = setup.mapping(subject);
      const watched = watchConformance(instance, mapping, {
        engine: "lockstep",
        invariants,
        ...options,
      });
      watches.set(subject, watched);
      if (endsRun(subject, watched.start(step.before))) return CANNOT_FOLLOW;
    }
    for (const [subject, watched] of watches)
      if (endsRun(subject, watched.step(step, step.after))) return CANNOT_FOLLOW;
    return undefined;
  };

  const limit = maxSteps === undefined ? {} : { events: maxSteps };
  const observe = () => ({ step: followStep });
  const result = simulate({ ...setup.simulation(), ...limit, observe }, source);
  const reports = [...watches.values()].map((watched) => watched.report(0));
  return { ...result, ...ended, reports };
};

const ONLY_SUBJECT = [""];
const CANNOT_FOLLOW = "The spec cannot follow this step.";

/** Shrinking stops after this many steps in all, so its result does not depend on the machine. */
const MAX_SHRINK_STEPS = 150_000;

/**
 * Returns the decisions of a run that fails in the same way and is no longer. A decision of 0 is
 * the simplest one, so shrinking removes faults, requests and delays.
 */
export const shrinkRun = (setup: ConformanceSetup, failed: SetupRun): readonly number[] => {
  let maxSteps = failed.statistics.events;
  let stepsLeft = MAX_SHRINK_STEPS;
  return shrink(failed.tape, (tape) => {
    if (stepsLeft <= 0) return false;
    const run = runSetup(setup, { tape }, { maxSteps });
    stepsLeft -= run.statistics.events;
    if (run.failure?.kind !== failed.failure?.kind) return false;
    if (run.outcome.verdict !== failed.outcome.verdict) return false;
    maxSteps = run.statistics.events;
    return true;
  });
};
