// Loads the plan that the target of `quorate conform --simulate` names.

import { printToStderr } from "../../impl/cli/output.ts";
import type { ConformancePlan } from "../../impl/kit/conformance/conformance-plan.mapping.ts";
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { conformancePlans } from "./conformance-plans.ts";
import { chooseImplementation, FOLLOWED_SPECS } from "./protocol-names.ts";
import { loadModule } from "./targets/load-module.ts";
import { parseTarget } from "./targets/parse-target.ts";

/** Replaces the name of a spec, or a common name, by that of the implementation, and says so. */
export const choosePlanTarget = (text: string, cwd: string): string => {
  const chosen = parseTarget(text, cwd).kind === "protocol" && chooseImplementation(text);
  if (!chosen || chosen === text) return text;
  printToStderr(
    `note: ${text} selects the built-in implementation ${chosen}, which follows the spec ${FOLLOWED_SPECS.get(chosen)}.\n`,
  );
  return chosen;
};

export const findPlan = async (text: string, cwd: string): Promise<ConformancePlan> => {
  const target = parseTarget(text, cwd);
  if (target.kind !== "file") {
    if (Object.hasOwn(conformancePlans, text)) return conformancePlans[text]();
    throw new SpecError(
      `--simulate: there is no implementation "${text}"; ${suggestion(text, Object.keys(conformancePlans), "implementations")} For your own, pass the file that exports its conformance plan.`,
    );
  }
  const module = await loadModule(target.path, cwd);
  const exported = Object.entries(isPlan(module) ? { default: module } : module);
  const plans = exported.filter(([, value]) => isPlan(value));
  const chosen = plans.filter(([name]) => target.name === undefined || name === target.name);
  if (chosen.length === 1) return chosen[0][1] as ConformancePlan;
  throw new SpecError(
    plans.length === 0
      ? `${text} exports no conformance plan. Export an object with a name and setups.`
      : `${text} does not name exactly one conformance plan. Choose one of: ${plans.map(([name]) => `#${name}`).join(", ")}`,
  );
};

const isPlan = (value: unknown): boolean => {
  const { name, setups } = Object(value) as Partial<ConformancePlan>;
  return typeof name === "string" && typeof setups === "object" && setups !== null;
};
