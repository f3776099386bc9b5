import type { PlainState } from "../../../model/semantics/plain.ts";
import { IDENTITY_PERMUTATION, type Permutation } from "../../../model/symmetry/permutation.ts";
import type { PermutedKeyFunction } from "../../../model/symmetry/symmetry-check.ts";
import { encode } from "../state/encoding/encode.ts";
import type { Layout } from "../state/encoding/layout.ts";
import type { Permuter } from "./exchanger.ts";

/**
 * States with ids exchanged, told apart by their words. So what exchanging does to words is held against what it does to plain
 * values, too.
 */
export const createPackedKeyer = (
  { root, words }: Layout,
  exchangerOf: (permutation: Permutation) => Permuter,
): PermutedKeyFunction => {
  const known = new WeakMap<PlainState, Int32Array>();
  const exchanged = new Int32Array(words);
  const wordsOf = (state: PlainState): Int32Array => {
    const before = known.get(state);
    if (before) return before;
    const made = new Int32Array(words);
    encode(root, state, made, words, "plain");
    known.set(state, made);
    return made;
  };
  return (state, permutation) => {
    const own = wordsOf(state);
    if (permutation === IDENTITY_PERMUTATION) return own.join();
    exchangerOf(permutation)(own, exchanged);
    return exchanged.join();
  };
};
