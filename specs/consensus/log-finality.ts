// A property for the proofs of those logs whose refinement of replicated-log.ts is not proved.
import type { AnySpec, Domain, Read } from "../language/index.ts";

/**
 * Adds the step property `commitsAreFinal`: what a term has committed only grows. Without it, a leader could take a commit back,
 * and the invariants about commits would have nothing left to protect.
 */
export const addFinality = <Plain extends AnySpec, Entry>(
  plain: Plain,
  Term: Domain<number>,
  readTerm: (s: Read<Plain["state"]>, term: number) => { readonly log: readonly Entry[]; readonly commitIndex: number },
  isSame: (one: Entry, other: Entry) => boolean,
): Plain => {
  const commitsAreFinal = (before: Read<Plain["state"]>, after: Read<Plain["state"]>) =>
    Term.every((term) => {
      const [old, now] = [readTerm(before, term), readTerm(after, term)];
      const isKept = (entry: Entry, k: number) => k >= old.commitIndex || (k < now.log.length && isSame(entry, now.log[k]));
      return now.commitIndex >= old.commitIndex && old.log.every(isKept);
    });
  return { ...plain, steps: { ...plain.steps, commitsAreFinal }, properties: [...plain.properties, "commitsAreFinal"] };
};
