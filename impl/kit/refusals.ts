// Refusals: answers which say that a command was not run. They travel as the result
// `{ type: "refused", why }`, and a command's method turns them into a `RequestFailed`. Otherwise
// `await put(…)` would resolve although nothing was stored.
//
// A protocol or state machine may also declare a result of its own that is called `refused`. That
// one stays a result, so the kit adds `isFromKit` to its refusals there, to tell the two apart.

import { z } from "zod";
import { RequestFailed } from "../runtime/tcp/request-failed.ts";
import { compiledUnionOf, type Tagged, type Variants } from "./schema.ts";

/** Exists only in the types, where it removes `refused` from the results of all methods. */
export interface RefusalMarker {
  readonly rejectsCall: true;
}

/**
 * The fields of a refusal. A protocol that declares the result `refused: refusalFields` can refuse
 * commands as the kit does: the caller's promise rejects.
 */
export const refusalFields = { why: z.string() as z.ZodString & RefusalMarker };

const declaresOwnRefused = ({ refused }: Variants): boolean =>
  refused !== undefined && refused.why !== refusalFields.why;

/** Returns the kit's refusal, for a protocol or state machine that declares these results. */
export const createRefusal = (results: Variants, why: string): Tagged =>
  ({ type: "refused", why, ...(declaresOwnRefused(results) && { isFromKit: true }) }) as Tagged;

/** The refusal of a write that a restore has left out. */
export const SKIPPED_BY_RESTORE = "the command threw, and a restore skipped it";

/** The refusal of a command that does not fit the running version of its state machine. */
export const VERSION_REFUSAL: RegExp =
  /^the cluster runs version (\d+) of .*\. (Try again once all nodes have version \d+|Upgrade the client|Send it again)\.$/s;

/** These are stored in sessions, which all nodes must agree on, so their text is their only mark. */
const isStoredRefusal = (why: unknown): boolean =>
  typeof why === "string" && (why === SKIPPED_BY_RESTORE || VERSION_REFUSAL.test(why));

interface Answer extends Tagged {
  readonly why?: unknown;
  /** An earlier attempt of the refused command may have run. */
  readonly outcome?: "unknown";
}

/** Returns an answer that is one of the declared `results`, and throws if it is a refusal. */
export const throwIfRefused = (results: Variants, answer: unknown): unknown => {
  const { type, why, outcome } = answer as Answer;
  if (type !== "refused") return answer;
  const isDeclared =
    declaresOwnRefused(results) &&
    z.validate(compiledUnionOf(results), answer) &&
    !isStoredRefusal(why);
  if (isDeclared) return answer;
  throw new RequestFailed(0, outcome === "unknown" ? "unknown" : "refused", String(why));
};
