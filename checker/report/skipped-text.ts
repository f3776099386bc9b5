// Words the one `skipped` line of a result.
//
// The result has a message for each check, of the form "WHAT, because WHY", and JSON prints those.
// The line names the checks in everyday words, and gives each reason once:
//
//     in the result   the deadlock check, because only some properties were selected
//                     the check that the spec can always finish, because only some properties were selected
//     printed         the deadlock check and the check that the spec can always finish, because only
//                     some properties were selected; omit --property
import { SMALLER_INSTANCE_ADVICE } from "../check/self-checks.ts";
import { MERGED_ENGINE_USED, PROPERTIES_SELECTED } from "../check/skipped-checks.ts";
import type { Result } from "../result.ts";
import { shortenActionLists } from "./action-lists.ts";

const BECAUSE = ", because ";
const TOO_LARGE = "this instance is too large";
const DOUBLE_CHECK = "a double check of the result";

/** Replaces the terms that only a reader of the reference would know. */
const PLAIN_NAMES = new Map([
  ["a second search by the reference engine", DOUBLE_CHECK],
  ["the coverage notes", "the unused code check"],
  ["the network's overflow", "the network overflow check"],
]);

/** Whether a message is about a self-check that the instance is too large for. */
export const isAboutSize = (message: string): boolean => message.endsWith(SMALLER_INSTANCE_ADVICE);

/** Adds how to turn the checks on, unless the reason already says so. */
const addAdvice = (reason: string, engine: Result["engine"]): string => {
  if (reason === PROPERTIES_SELECTED) return `${reason}; omit --property`;
  // If the check has merged messages by itself, no option brings these checks back.
  const isMergedByChoice = reason === MERGED_ENGINE_USED && engine === "merged";
  if (isMergedByChoice || reason === "the symbolic engine was used")
    return `${reason}; also check a small instance with the default engine`;
  if (reason === "partial order reduction was used") return `${reason}; omit --partial-order`;
  return reason
    .replace(/^deadlock is allowed: (.*)$/s, 'the instance has deadlockAllowed ("$1")')
    .replace(/^it is optional in this instance$/, "$& (optionalWitnesses)");
};

const joinWithAnd = (checks: readonly string[]): string =>
  checks.length <= 2
    ? checks.join(" and ")
    : `${checks.slice(0, -1).join(", ")}, and ${checks.at(-1)}`;

/** The audit looks for ids that are used as booleans. It shares its words with the second search. */
const addFullAudit = (checks: readonly string[]): string[] => [
  ...checks.filter((check) => check !== DOUBLE_CHECK),
  checks.includes(DOUBLE_CHECK)
    ? `${DOUBLE_CHECK} and of how ids are used`
    : "a double check of how ids are used",
];

/** Groups the skipped checks by their reason, which is "" if a message gives none. */
const groupByReason = (result: Result): Map<string, string[]> => {
  const { assumptions = [], skipped = [], engine, actions } = result;
  // The full audit is recorded among the assumptions, and not among the skipped checks.
  const isAuditSkipped = assumptions.some(isAboutSize);
  const isTooLarge = isAuditSkipped || skipped.some(({ message }) => isAboutSize(message));
  // Unless the user has chosen the merged engine, it was the size that made the check merge messages.
  const isMergedForSize = isTooLarge && engine !== "merged";
  const groups = new Map<string, string[]>();
  const forSize: string[] = [];
  for (const { message } of skipped) {
    const [check] = message.split(BECAUSE);
    const reason = message.slice(check.length + BECAUSE.length);
    const name = PLAIN_NAMES.get(check) ?? shortenActionLists(check, Object.keys(actions));
    if (isAboutSize(message) || (isMergedForSize && reason === MERGED_ENGINE_USED))
      forSize.push(name);
    else groups.set(reason, [...(groups.get(reason) ?? []), name]);
  }
  if (isTooLarge) groups.set(TOO_LARGE, isAuditSkipped ? addFullAudit(forSize) : forSize);
  return groups;
};

/**
 * Returns "" if nothing was skipped. With `hasSibling`, the run also checks another instance of the
 * spec, so the line does not ask for a smaller one.
 */
export const describeSkippedChecks = (result: Result, hasSibling: boolean): string =>
  Array.from(groupByReason(result), ([reason, checks]) => {
    if (reason === "") return joinWithAnd(checks);
    const sizeAdvice = reason === TOO_LARGE && !hasSibling ? SMALLER_INSTANCE_ADVICE : "";
    return joinWithAnd(checks) + BECAUSE + addAdvice(reason, result.engine) + sizeAdvice;
  }).join(". Also ");
