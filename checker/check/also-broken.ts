import type { AnySpec, Mutant } from "../../specs/language/index.ts";
import { buildModel } from "../model/definition/build-model.ts";
import { DEADLOCK } from "../model/definition/properties.ts";
import type { CheckOptions, Verdict } from "../result.ts";
import { check } from "./check.ts";

export interface OtherFailures {
  readonly found: readonly string[];
  readonly states: number;
  readonly seconds: number;
  /** Why the list may not be complete. */
  readonly message?: string;
}

/** What a property that is broken may be. */
export const FAILING_VERDICTS: readonly Verdict[] = ["violated", "deadlocked", "unwitnessed"];

/**
 * Which other properties a mutant breaks, each as if it were checked alone: one search decides all, unless it runs into an error,
 * which may be that of a property beyond its violation. Those found broken are then left out of the next.
 */
export const findOtherFailures = async (
  mutant: Mutant<AnySpec>,
  options: CheckOptions,
): Promise<OtherFailures> => {
  const others = listOtherProperties(mutant);
  const found = new Set<string>();
  let states = 0;
  let seconds = 0;
  for (;;) {
    const left = others.filter((name) => !found.has(name));
    const done = () => ({ found: others.filter((name) => found.has(name)), states, seconds });
    if (left.length === 0) return done();
    const result = await check(mutant, { ...options, properties: left, keepGoing: true });
    states += result.states;
    seconds += result.seconds;
    const properties = Object.entries(result.properties);
    for (const [name, { verdict }] of properties)
      if (FAILING_VERDICTS.includes(verdict)) found.add(name);
    if (
      result.verdict !== "error" &&
      properties.every(([, { verdict }]) => verdict !== "incomplete")
    )
      return done();
    if (left.every((name) => !found.has(name)))
      return {
        ...done(),
        message: `what else it breaks is not known: ${result.message ?? result.verdict}`,
      };
  }
};

/** Without the witnesses that the instance declares out of its reach, and the deadlock that it allows. */
const listOtherProperties = (mutant: Mutant<AnySpec>): readonly string[] => {
  const { outOfReach = [], deadlockAllowed } = mutant.options;
  const { invariants, steps, witnesses, refinements, liveness } = buildModel(
    mutant,
    [...mutant.spec.properties].filter((name) => isPropertyEnabled(mutant, name)),
    // What cannot be decided up to symmetry has a name as well.
    false,
  );
  const named = [...invariants, ...steps, ...witnesses, ...refinements, ...liveness].map(
    ({ name }) => name,
  );
  return [...named, ...(deadlockAllowed === undefined ? [DEADLOCK] : [])].filter(
    (name) => name !== mutant.breaks && !outOfReach.includes(name),
  );
};

const isPropertyEnabled = ({ spec }: Mutant<AnySpec>, name: string): boolean => {
  const property = [spec.invariants, spec.steps, spec.witnesses, spec.refines, spec.liveness]
    .map((named) => named?.[name])
    .find((found) => found !== undefined);
  return property !== undefined && (property as { readonly when?: boolean }).when !== false;
};
