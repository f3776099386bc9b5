import { simulate } from "../../../../impl/runtime/simulator/simulate.ts";
import type {
  ObservedStep,
  Simulation,
  SimulationResult,
} from "../../../../impl/runtime/simulator/simulation.ts";
import type { TapeSource } from "../../../../impl/runtime/simulator/tape.ts";
import { findLostNumber, type SeededBug, type Tally, tally, tallyNodes } from "../tally.ts";

/** Three clients use the tally protocol, and an observer checks that no number is lost. */
export const tallySimulation = (bug?: SeededBug): Simulation<Tally> => ({
  core: tally,
  nodes: tallyNodes(bug),
  workload: {
    clients: 3,
    requests: 10,
    next: () => ({ to: "p", command: { type: "count" } }),
    patience: 300,
    impatient: "asks again",
  },
  observe: () => ({ step: ({ after }) => findLostNumber(after) }),
});

/** Runs a simulation and collects its steps. */
export const recordRun = (
  simulation: Simulation<Tally>,
  source: TapeSource,
): { outcome: SimulationResult; steps: ObservedStep<Tally>[] } => {
  const steps: ObservedStep<Tally>[] = [];
  const observe = () => {
    const inner = simulation.observe?.();
    return {
      step: (observed: ObservedStep<Tally>) => {
        steps.push(observed);
        return inner?.step(observed);
      },
    };
  };
  return { outcome: simulate({ ...simulation, observe }, source), steps };
};

/** Formats each step with its time. */
export const transcript = (steps: readonly ObservedStep<Tally>[]): string[] =>
  steps.map(({ at, action, args }) => `${at} ${action} ${JSON.stringify(args)}`);
