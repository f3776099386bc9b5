import { ignorePromise } from "../../../specs/language/synchronous.ts";

/** What a predicate says. An error is an answer as well, undefined, and told elsewhere when it matters. */
export const tryPredicate = (ask: () => unknown): unknown => {
  try {
    const answer = ask();
    return ignorePromise(answer) ? undefined : answer;
  } catch {
    return undefined;
  }
};
