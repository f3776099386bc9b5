import type { AnySpec, Mutant } from "../../specs/language/index.ts";
import { buildModel } from "../model/definition/build-model.ts";
import { DEADLOCK } from "../model/definition/properties.ts";
import type { CheckOptions, Result, Trace, Verdict } from "../result.ts";
import { check } from "./check.ts";
import { FAILING_VERDICTS } from "./verdict.ts";

export interface OtherFailures {
  readonly found: readonly string[];
  readonly states: number;
  readonly seconds: number;
  /** Why the list may not be complete. */
  readonly message?: string;
}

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

/** What became of a mutant: whether the checker noticed the mistake, and whether all that was promised came true. */
export interface MutantResult {
  readonly schema: 1;
  readonly target: string;
  readonly mutant: string;
  /** The property that the mistake must break. */
  readonly breaks: string;
  /** The verdict on that property, checked alone. */
  readonly verdict: Verdict;
  /** Whether it is broken, after as many actions as promised, on an instance that is clean without the mistake. */
  readonly killed: boolean;
  /** Killed, and breaking beside it exactly what was promised. */
  readonly asPromised: boolean;
  readonly expectedAfter?: number;
  /** Actions on the shortest counterexample; none of a witness that is out of reach. */
  readonly foundAfter?: number;
  /** What it takes to find that property broken: the search for it alone. */
  readonly cost: { readonly states: number; readonly seconds: number };
  readonly also: { readonly expected: readonly string[]; readonly found: readonly string[] };
  /** The verdict on the instance without the mistake. */
  readonly base: Verdict;
  readonly states: number;
  readonly seconds: number;
  readonly trace?: Trace;
  /** What is not as promised, or what went wrong. */
  readonly message?: string;
}

export type MutantOptions = Omit<CheckOptions, "properties" | "all" | "keepGoing" | "hash"> & {
  /** The result of a check of the base, if there is one already: many mutants share a base. */
  readonly base?: Result;
};

/** Checks that the mistake of a mutant is found: its base is verified, and the mistake breaks what the mutant says. It never throws. */
export const checkMutant = async (
  mutant: Mutant<AnySpec>,
  options: MutantOptions = {},
): Promise<MutantResult> => {
  const { base: atHand, ...limits } = options;
  const base = atHand ?? (await check(mutant.base, limits));
  const alone = await check(mutant, { ...limits, properties: [mutant.breaks] });
  const isBroken = FAILING_VERDICTS.includes(alone.verdict);
  const also = isBroken
    ? await findOtherFailures(mutant, limits)
    : { found: [], states: 0, seconds: 0 };
  const [trace] = alone.violations;
  const foundAfter = trace && trace.steps.length - 1;
  const { after: expectedAfter, also: expected } = mutant;
  const complaint = explainWhyNotKilled(base, alone, isBroken, expectedAfter, foundAfter);
  const message = complaint ?? also.message ?? describeAlsoMismatch(expected, also.found);
  return {
    schema: 1,
    target: mutant.target,
    mutant: mutant.mutant,
    breaks: mutant.breaks,
    verdict: alone.verdict,
    killed: complaint === undefined,
    asPromised: message === undefined,
    ...(expectedAfter === undefined ? {} : { expectedAfter }),
    ...(foundAfter === undefined ? {} : { foundAfter }),
    cost: { states: alone.states, seconds: alone.seconds },
    also: { expected, found: also.found },
    base: base.verdict,
    states: base.states + alone.states + also.states,
    seconds: base.seconds + alone.seconds + also.seconds,
    ...(trace === undefined ? {} : { trace }),
    ...(message === undefined ? {} : { message }),
  };
};

const explainWhyNotKilled = (
  base: Result,
  alone: Result,
  isBroken: boolean,
  expectedAfter: number | undefined,
  foundAfter: number | undefined,
): string | undefined => {
  if (base.verdict !== "verified")
    return `without the mistake it is not clean: ${base.verdict}${base.message ? ` (${base.message})` : ""}`;
  if (!isBroken) return alone.message ?? "the mistake goes unnoticed: the property still holds";
  if (expectedAfter === undefined || expectedAfter === foundAfter) return undefined;
  return `it is broken after ${foundAfter ?? "no"} actions, and ${expectedAfter} were promised`;
};

const describeAlsoMismatch = (
  expected: readonly string[],
  found: readonly string[],
): string | undefined => {
  const unexpected = found.filter((name) => !expected.includes(name));
  const missing = expected.filter((name) => !found.includes(name));
  if (unexpected.length === 0 && missing.length === 0) return undefined;
  return [
    ...(unexpected.length > 0
      ? [`also breaks ${unexpected.join(", ")}, which it does not list`]
      : []),
    ...(missing.length > 0 ? [`does not break ${missing.join(", ")}, which it lists`] : []),
  ].join("; ");
};
