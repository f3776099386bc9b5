import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { instanceOfResult } from "../check/verdict/checked-instances.ts";
import type { Result } from "../result.ts";
import { around } from "./around.ts";
import { plain } from "./paint.ts";
import { resultLines } from "./result-lines.ts";
import { nothingKnown } from "./surroundings.ts";

/**
 * The result of a check as the command line prints it, for an assertion: `expect(r.verdict, resultText(r)).toBe("verified")`. It needs the
 * instance only for a result that was copied or read from JSON.
 */
export const resultText = (
  result: Result,
  instance: Instance<AnySpec> | undefined = instanceOfResult(result),
): string => {
  // Whatever was checked in place of an instance is refused by the result itself.
  const known =
    instance?.spec === undefined ? nothingKnown : around(instance, process.cwd(), plain);
  return resultLines(result, { ...known, again: () => undefined }).join("\n");
};
