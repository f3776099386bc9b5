import type { AnySpec, Instance, Mutant } from "../../specs/language/index.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { check } from "../check/check.ts";
import { checkMutant, type MutantOptions } from "../check/mutants.ts";
import { isAsExpected } from "../report/last-line.ts";
import { formatMutantResult, measureColumns } from "../report/mutant-lines.ts";
import { NO_COLORS } from "../report/paint.ts";
import type { CheckOptions, Result } from "../result.ts";
import { createTestFailure } from "./failure.ts";

/**
 * Checks an instance and throws unless the result is the recorded one: `verified`, where the instance does not expect another.
 * The error's message is the counterexample. For any test runner:
 *
 * ```ts
 * test("the lock is exclusive", () => assertHolds(two));
 * ```
 */
export const assertHolds = async (
  instance: Instance<AnySpec>,
  options: CheckOptions = {},
): Promise<void> => assertRecorded(await check(instance, options));

export const assertRecorded = (result: Result): void => {
  if (!isAsExpected(result)) throw createTestFailure(result);
};

/** Checks a mutant and throws unless the checker finds its mistake, exactly as the mutant says. */
export const assertKilled = async (
  mutant: Mutant<AnySpec>,
  options: MutantOptions = {},
): Promise<void> => {
  if (typeof mutant?.mutant !== "string")
    throw new SpecError(
      `assertKilled: ${mutant === undefined ? "undefined" : "this"} is not a mutant. Make one with mutant(instance, name, mistake), or use assertHolds for an instance.`,
    );
  const result = await checkMutant(mutant, options);
  if (!result.asPromised)
    throw new Error(formatMutantResult(result, measureColumns([result]), NO_COLORS).join("\n"));
};
