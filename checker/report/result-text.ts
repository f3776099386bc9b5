import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { getCheckedInstance } from "../check/verdict/checked-instances.ts";
import type { Result } from "../result.ts";
import { createReportContext } from "./around.ts";
import { NO_COLORS } from "./paint.ts";
import { formatResult } from "./result-lines.ts";
import { EMPTY_CONTEXT } from "./surroundings.ts";

/**
 * The result of a check as the command line prints it, for an assertion: `expect(r.verdict, resultText(r)).toBe("verified")`. It needs the
 * instance only for a result that was copied or read from JSON.
 */
export const resultText = (
  result: Result,
  instance: Instance<AnySpec> | undefined = getCheckedInstance(result),
): string => {
  // Whatever was checked in place of an instance is refused by the result itself.
  const known =
    instance?.spec === undefined
      ? EMPTY_CONTEXT
      : createReportContext(instance, process.cwd(), NO_COLORS);
  return formatResult(result, { ...known, getReplayCommand: () => undefined }).join("\n");
};
