// Checks a scenario from a test of any runner.

import { resolve } from "node:path";
import type { ScenarioDefinition } from "./definition.ts";
import { explore } from "./explore.ts";
import { scenarioText } from "./report/scenario-text.ts";
import type { ExploreOptions } from "./result.ts";
import type { Scenario } from "./world.ts";

/**
 * Explores a scenario, and throws unless the verdict is `verified`. The error's message is the
 * counterexample, or says why the search is incomplete. Warnings go to the console. Works with
 * any test runner:
 *
 * ```ts
 * test("an order is charged once", () => assertVerified(checkout, { faults: { lose: 1 } }));
 * ```
 */
export const assertVerified = async (
  target: Scenario | ScenarioDefinition,
  options: ExploreOptions = {},
): Promise<void> => {
  const result = await explore(target, options);
  if (result.verdict === "verified") {
    if (result.warnings !== undefined) console.warn(scenarioText(result));
    return;
  }
  const error = new Error(scenarioText(result));
  const at = result.counterexample?.at;
  // Test runners quote the source of the first frame.
  if (at !== undefined)
    error.stack = `Error: ${error.message}\n    at ${resolve(at.file)}:${at.line}:1`;
  throw error;
};
