import { check, checkWithoutAudits } from "../../checker/check/check.ts";
import type { CheckOptions, Result } from "../../checker/result.ts";
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { isLarge } from "../large.ts";

/**
 * Checks a spec whose code another check audits, such as a spec of the catalogue. Without the
 * audits, a small check takes about half as long. The long suite audits it all the same.
 */
export const checkQuickly = (
  instance: Instance<AnySpec>,
  options: CheckOptions = {},
): Promise<Result> => (isLarge ? check : checkWithoutAudits)(instance, options);
