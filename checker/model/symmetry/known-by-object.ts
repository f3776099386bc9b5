import type { Permutation } from "./permutation.ts";

/** A search keeps its states alive, and so would keep all that was made of them: the whole orbit of each. */
export const MAX_MEMOIZED = 4_096;

/** What is made of frozen objects and permutations, remembered for a while; of what is no object it is made again. */
export const memoizeByPermutation = <V, T>(make: (value: V, permutation: Permutation) => T) => {
  let known = new WeakMap<object, Map<Permutation, T>>();
  let count = 0;
  return (value: V, permutation: Permutation): T => {
    if (typeof value !== "object" || value === null) return make(value, permutation);
    const remembered = known.get(value)?.get(permutation);
    if (remembered !== undefined) return remembered;
    if (++count % MAX_MEMOIZED === 0) known = new WeakMap();
    const made = make(value, permutation);
    known.set(value, (known.get(value) ?? new Map<Permutation, T>()).set(permutation, made));
    return made;
  };
};
