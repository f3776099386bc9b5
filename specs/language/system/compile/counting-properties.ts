// Tells from their text whether the properties of a system can notice that an entry of its history is repeated. Most cannot:
//
//     (s) => s.history.put.every(({ key }) => s.store.rows.has(key))
//
// Then the search need not count repeats, and has far fewer states. Whatever is in doubt is taken to count, such as a property
// that passes the state to a helper, or goes through one history twice.
import { getHelperCall } from "../../property.ts";
import type { Untyped } from "../definition.ts";

/** Matches `s => …` and `(before, after, step) => …`, but no parameter that is taken apart. */
const ARROW = /^\s*(?:\(([\w\s,]*)\)|(\w+))\s*=>([\s\S]*)$/;
/** A callback that changes something could count its calls. */
const CHANGE = /\+\+|--|[^=!<>]=[^=>]|\.(?:add|push|unshift|set|delete|splice|pop|shift)\(/;
/** Matches a number or the name of a constant that a count is compared with. */
const COMPARED = /(?:\)|\.size|\.length)\s*(?:[<>]=?|[!=]==?)\s*(\w+)(?![\w.[(])/g;
/** The text does not show the value of a constant, so it is taken to be this. */
const USUAL_LIMIT = 3;

const mayFunctionCount = (source: string, name: string): boolean => {
  const [, list, single, body] = ARROW.exec(source) ?? [];
  if (body === undefined) return true;
  const states = (single ?? list).match(/\w+/g)?.slice(0, 2) ?? [];
  // Each use of a state, with the members that follow it: ".history.put.every(", or "" if it is passed on.
  const uses = states.flatMap((state) =>
    Array.from(
      body.matchAll(new RegExp(`(?<![\\w$]|[^.]\\.)${state}(?![\\w$])((?:\\.\\w+){0,3}\\(?)`, "g")),
      ([, path]) => path,
    ),
  );
  if (uses.some((path) => !path.startsWith(".") || path === ".history")) return true;
  const reads = uses.filter((path) => `${path}.`.startsWith(`.history.${name}.`));
  return reads.length > 1 || reads.some((path) => !/\.(?:some|every)\($/.test(path) || CHANGE.test(body));
};

/** Lists the texts of the author's functions in a property. */
const listSources = (property: Untyped): string[] => {
  const call = getHelperCall(property);
  if (call === undefined) return [String(property)];
  if (call.helper !== "forEach") return call.functions.flatMap(listSources);
  try {
    return [...property.domain].flatMap((value) => listSources(property.promised(value)));
  } catch {
    // The checker reports a malformed property with its location.
    return [String(property)];
  }
};

/** Returns the number of equal entries that it takes to exceed the limits in a text, as in `count(…) <= 3`. */
const countRepeatsToExceed = (source: string): number => {
  const limits = Array.from(source.matchAll(COMPARED), ([, operand]) => (/^\d/.test(operand) ? Number(operand) : USUAL_LIMIT));
  return Math.max(1, ...limits) + 1;
};

/** Returns how many equal entries of a history the properties can tell apart. `claims` is the argument of `.spec(…)`. */
export const countNeededRepeats = (claims: Untyped, name: string): number => {
  const { invariants, steps, witnesses, liveness, derived, refines } = claims;
  const counting = [invariants, steps, witnesses, liveness, derived]
    .flatMap((section) => Object.values(section ?? {}).flatMap(listSources))
    .filter((source) => mayFunctionCount(source, name));
  return Math.max(refines === undefined ? 1 : 2, ...counting.map(countRepeatsToExceed));
};
