import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { AnySpec, Instance, Mutant } from "../../specs/language/index.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { check, getCheckedInstance } from "../check/check.ts";
import { checkMutant, type MutantOptions } from "../check/mutants.ts";
import { FAILING_VERDICTS } from "../check/verdict.ts";
import { collectFindings } from "../report/ci/findings.ts";
import { NO_COLORS } from "../report/colors.ts";
import { isAsExpected } from "../report/last-line.ts";
import { formatMutantResult, measureColumns } from "../report/mutant-text.ts";
import { resultText } from "../report/result-text.ts";
import type { CheckOptions, Result } from "../result.ts";

/** A result as the failure of a test: the counterexample as its message, at the line of the property that is broken. */
export const createTestFailure = (result: Result): Error => {
  const error = new Error(resultText(result));
  const at = locateProperty(result);
  if (at === undefined) return error;
  const frames = (error.stack ?? "").slice(
    (error.stack ?? "").indexOf(error.message) + error.message.length,
  );
  error.stack = `Error: ${error.message}\n    at ${at}${frames}`;
  return error;
};

const locateProperty = (result: Result): string | undefined => {
  const instance = getCheckedInstance(result);
  if (instance?.spec === undefined) return undefined;
  const root = process.cwd();
  const { rule, at } =
    collectFindings(result, instance, root).find((finding) => finding.at !== undefined) ?? {};
  if (at === undefined) return undefined;
  const file = resolve(root, at.file);
  return `${rule} (${file}:${at.line}:${findFirstColumn(file, at.line)})`;
};

const findFirstColumn = (file: string, line: number): number => {
  try {
    return readFileSync(file, "utf8").split("\n")[line - 1].search(/\S/) + 1 || 1;
  } catch {
    return 1;
  }
};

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

interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

/**
 * Matchers for whatever has `expect.extend`, such as jest. With vitest, `quorate/vitest` brings them along.
 *
 * ```ts
 * await expect(three).toHold();
 * await expect(three).not.toBreak("agreement");
 * ```
 */
export const specMatchers = {
  /** Every property holds, and every witness is reached. */
  async toHold(instance: Instance<AnySpec>, options: CheckOptions = {}): Promise<MatcherResult> {
    const result = requireConclusive(await check(instance, options));
    return toMatcherResult(result, result.verdict === "verified");
  },
  /** The property is violated, or a witness that is never reached; or `"deadlock"`. */
  async toBreak(
    instance: Instance<AnySpec>,
    property: string,
    options: CheckOptions = {},
  ): Promise<MatcherResult> {
    const result = requireConclusive(await check(instance, { ...options, properties: [property] }));
    return toMatcherResult(result, FAILING_VERDICTS.includes(result.properties[property]?.verdict));
  },
};

/** What could not be decided is neither the one nor the other. */
const requireConclusive = (result: Result): Result => {
  if (result.verdict === "error" || result.verdict === "incomplete")
    throw createTestFailure(result);
  return result;
};

const toMatcherResult = (result: Result, pass: boolean): MatcherResult => ({
  pass,
  message: () => resultText(result),
});
