import { UnknownFieldError } from "../../specs/language/intern.ts";
import { formatNonBooleanError, PredicateError } from "../../specs/language/predicate.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { ignorePromise } from "../../specs/language/synchronous.ts";
import { COLLECTION_METHODS_HINT, StateReadError } from "./state/read-errors.ts";

const FROZEN_WRITE_MESSAGE =
  /read only|not extensible|Cannot delete property|object is not writable|only a getter/;
const REVOKED_PROXY_MESSAGE = /revoked/;

/**
 * Runs a part of the spec. Whatever it throws becomes a SpecError that begins with the place, and says which rule was broken;
 * `states` are what it reads.
 */
export const callSpec = <T>(
  place: () => string,
  role: "guard" | "effect" | "predicate" | "mapping" | "function",
  run: () => T,
  states: readonly unknown[] = [],
): T => {
  try {
    return run();
  } catch (error) {
    throw new SpecError(`${place()}: ${explainError(error, role, states)}`, { cause: error });
  }
};

const explainError = (error: unknown, role: string, states: readonly unknown[]): string => {
  if (error instanceof StateReadError) return error.messageIn(states);
  if (error instanceof UnknownFieldError)
    return new StateReadError(error.record, (path) => error.messageAt(path)).messageIn(states);
  if (error instanceof SpecError || error instanceof PredicateError) return error.message;
  const said = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  if (error instanceof TypeError && REVOKED_PROXY_MESSAGE.test(error.message)) {
    return `the ${role} uses a draft of an earlier step. A draft lives as long as its effect: keep nothing of it outside.`;
  }
  if (error instanceof Error && error.name === "DataCloneError")
    return `the ${role} clones what is of the state (${said}). A record of the state cannot be copied: name its fields.`;
  if (!(error instanceof TypeError && FROZEN_WRITE_MESSAGE.test(error.message)))
    return `the ${role} threw ${said}${suggestCollectionMethods(error)}`;
  if (role === "effect")
    return `the effect writes to what cannot change (${said}). Messages, elements and arguments are immutable values: make new ones.`;
  const assigned =
    /Cannot assign to read only property '(.*?)' of object '(?:#<PlainRecord>|\[object Object\])'/.exec(
      error.message,
    )?.[1];
  // Of a set or a network that is written to, `kept` is the part that changes.
  return assigned === undefined || assigned === "kept"
    ? `the ${role} writes (${said}). Only effects write: copy before you sort or change.`
    : `the ${role} assigns ${assigned}. Only effects write: did you mean ===?`;
};

/** Arrays and the sets of the language itself have other words for what ours can do. */
const suggestCollectionMethods = (error: unknown): string => {
  const word =
    error instanceof TypeError && /(?:^|\.)(\w+) is not a function/.exec(error.message)?.[1];
  return word && COMMON_METHOD_NAMES.has(word) ? `. ${COLLECTION_METHODS_HINT}` : "";
};

const COMMON_METHOD_NAMES = new Set(
  [
    "delete",
    "push",
    "pop",
    "shift",
    "splice",
    "map",
    "find",
    "includes",
    "forEach",
    "reduce",
    "values",
    "keys",
    "sort",
    "at",
  ].concat([
    "union",
    "difference",
    "intersection",
    "isSubsetOf",
    "receive",
    "remove",
    "add",
    "send",
    "consume",
    "reply",
    "clear",
  ]),
);

/** What a predicate says: true or false, or else a SpecError that begins with the place. */
export const evaluatePredicate = (
  place: string,
  predicate: () => unknown,
  states?: readonly unknown[],
): boolean => {
  const answer = callSpec(() => place, "predicate", predicate, states);
  if (answer === true || answer === false) return answer;
  throw new SpecError(formatNonBooleanError(place, answer));
};

/** What a predicate says. An error is an answer as well, undefined, and told elsewhere when it matters. */
export const tryPredicate = (ask: () => unknown): unknown => {
  try {
    const answer = ask();
    return ignorePromise(answer) ? undefined : answer;
  } catch {
    return undefined;
  }
};
