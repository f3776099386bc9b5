// Looks for a deadline that a verified scenario never lets pass. Take this lease:
//
//     await db.update("jobs", { id, until: { lt: Date.now() } }, { until: Date.now() + 30_000 });
//     await mail.send();
//
// Without the fault `late`, the clock stands still during `mail.send()`, and there is no timer that
// the result could name. Most readings of the clock are harmless timestamps, so a line for each
// would warn nobody. Instead a few random schedules with one pause decide whether there is a line.

import type { Settings } from "../options.ts";
import { shorten } from "../report/step-text.ts";
import type { TouchedAssumption } from "../result.ts";
import type { Run } from "../run/run.ts";
import type { CoreScenario } from "../world.ts";
import { isBug } from "./counterexample.ts";
import type { Exploration } from "./exploration.ts";
import { getSchedule, runSchedule } from "./schedule.ts";
import { classify } from "./shrink.ts";

const MAX_FAILURE_LENGTH = 160;

/** Returns the settings of the extra schedules, or undefined if there are to be none. */
export const planSlowSchedules = (exploration: Exploration): Settings | undefined => {
  const { settings, coverage, schedules, states, seconds } = exploration;
  if (!settings.slowSchedules || settings.faults.late || !coverage.usesClock) return undefined;
  return {
    ...settings,
    faults: { ...settings.faults, late: 1 },
    exhaustive: false,
    randomSchedules: settings.slowSchedules,
    forApplications: undefined,
    onProgress: ({ phase, faults, seconds: extraSeconds }) =>
      settings.onProgress?.({ phase, faults, schedules, states, seconds: seconds + extraSeconds }),
  };
};

/** Returns undefined unless the run has a pause and a bug, and a replay shows the same bug. */
export const describeSlowFailure = async (
  scenario: CoreScenario,
  failed: Run,
): Promise<TouchedAssumption | undefined> => {
  const { failure, path } = failed.simulation;
  if (!isBug(failure!) || !path.faults.includes("late")) return undefined;
  const options = { maxSteps: failed.steps + 1, isTraced: true };
  const replayed = await runSchedule(scenario, getSchedule(failed), options);
  if (classify(replayed) !== classify(failed)) return undefined;
  const { message, at } = replayed.simulation.failure!;
  const summary = shorten(message.split("\n")[0].replace(/[.:]$/, ""), MAX_FAILURE_LENGTH);
  return {
    text: `no step is slow. If one is, ${summary} (the fault late shows how: faults: { late: 1 })`,
    ...(at && { at }),
  };
};
