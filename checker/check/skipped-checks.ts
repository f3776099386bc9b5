// A check that an option or a limit turns off is named in the result, under `skipped`.
import type { Result, SkippedCheck } from "../result.ts";

/**
 * Records that a check was left out. The message names the check, and then says why it was left out
 * and how to get it. This edits the result, because spreading would drop the `stack` of an error.
 */
export const addSkipped = (result: Result, check: SkippedCheck["check"], message: string): Result =>
  Object.assign(result, { skipped: [...(result.skipped ?? []), { check, message }] });
