import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { FAILING_VERDICTS } from "../check/also-broken.ts";
import { check } from "../check/check.ts";
import { resultText } from "../report/result-text.ts";
import type { CheckOptions, Result } from "../result.ts";
import { createTestFailure } from "./failure.ts";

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
