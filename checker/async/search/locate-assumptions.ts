// Finds the user's line for an assumption about a statement or a timer. A driver sends a statement
// when that line has left the stack, and only a traced run, which is slow, carries the line along.

import { Coverage } from "../run/coverage.ts";
import type { Run } from "../run/run.ts";
import type { CoreScenario } from "../world.ts";
import { getSchedule, runSchedule } from "./schedule.ts";

/** Repeats the run with a trace, if it was the first to touch an assumption that needs a line. */
export const locateAssumptions = async (scenario: CoreScenario, run: Run): Promise<void> => {
  const { assumptions, unlocatedAssumptions, heldTimer } = run.simulation.coverage;
  if (unlocatedAssumptions.length === 0 && !heldTimer?.needsLine) return;
  const coverage = new Coverage();
  await runSchedule(scenario, getSchedule(run), {
    maxSteps: run.steps,
    isTraced: true,
    tracksCallSites: heldTimer?.needsLine,
    watchesImports: run.simulation.hasImported,
    // With the unlimited pauses of a replay, no timer would be held back.
    faults: run.simulation.options.faults,
    coverage,
  });
  for (const text of unlocatedAssumptions.splice(0))
    assumptions.set(text, coverage.assumptions.get(text) ?? assumptions.get(text));
  if (heldTimer?.needsLine)
    run.simulation.coverage.heldTimer = coverage.heldTimer ?? { ...heldTimer, needsLine: false };
};
