import fc from "fast-check";
import { expect, test } from "vitest";
import { check } from "../../../../checker/check/check.ts";
import { decode } from "../../../../checker/engines/compiled/state/encoding/decode.ts";
import { encode } from "../../../../checker/engines/compiled/state/encoding/encode.ts";
import { buildLayout } from "../../../../checker/engines/compiled/state/encoding/layout.ts";
import {
  createCanonicalizer,
  createGeneralCanonicalizer,
} from "../../../../checker/engines/compiled/symmetry/canonicalizer.ts";
import { SymmetricIds } from "../../../../checker/engines/compiled/symmetry/id-values.ts";
import { groupLeaves } from "../../../../checker/engines/compiled/symmetry/leaves.ts";
import {
  createPermuter,
  type Permuter,
  planPermutation,
} from "../../../../checker/engines/compiled/symmetry/permuter.ts";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import type { Model } from "../../../../checker/model/definition/model.ts";
import { createTransitionSystem } from "../../../../checker/model/semantics/transition-system.ts";
import type { PlainState } from "../../../../checker/model/state/plain-state.ts";
import { getStateKey } from "../../../../checker/model/state/state-key.ts";
import {
  listPermutations,
  type Permutation,
} from "../../../../checker/model/symmetry/permutation.ts";
import { permuteState } from "../../../../checker/model/symmetry/permute.ts";
import { getPermutedKey } from "../../../../checker/model/symmetry/permuted-key.ts";
import { isLarge } from "../../../large.ts";
import { instanceOf, plans } from "./random-specs.ts";

const MOST_STATES = 250;

/** All states, by the reference engine; undefined when they are many. */
const statesOf = (model: Model): readonly PlainState[] | undefined => {
  const { initial, successors, key } = createTransitionSystem(model);
  const known = new Map(Array.from(initial(), (state) => [key(state), state]));
  for (const state of known.values()) {
    for (const { state: next } of successors(state))
      if (!known.has(key(next))) known.set(key(next), next);
    if (known.size > MOST_STATES) return undefined;
  }
  return [...known.values()];
};

/** Exchanges ids in a state, in its text and in its words, which must come to the same. */
const exchanger = ({ variables, symmetric }: Model) => {
  const layout = buildLayout(variables);
  const ids = new SymmetricIds(symmetric);
  const places = groupLeaves(layout, ids);
  const wordsOf = (state: PlainState): Int32Array => {
    const words = new Int32Array(layout.words);
    encode(layout.root, state, words, layout.words, "plain");
    return words;
  };
  const exchangers = new Map<Permutation, Permuter>();
  const exchangerOf = (permutation: Permutation) => {
    const made =
      exchangers.get(permutation) ??
      createPermuter(planPermutation(places, ids, ids.toImages(permutation)), layout.words);
    exchangers.set(permutation, made);
    return made;
  };
  return (state: PlainState, permutation: Permutation): PlainState => {
    const image = permuteState(variables, state, permutation);
    expect(getPermutedKey(variables, image, new Map())).toBe(
      getPermutedKey(variables, state, permutation),
    );
    const words = new Int32Array(layout.words);
    exchangerOf(permutation)(wordsOf(state), words);
    expect(words).toEqual(wordsOf(image));
    return image;
  };
};

/** How many orbits they fall into, by definition. */
const orbitsOf = (model: Model, states: readonly PlainState[]): number => {
  const { variables, symmetric } = model;
  const permutations = listPermutations(symmetric);
  const exchanged = exchanger(model);
  const known = new Set<string>();
  let orbits = 0;
  for (const state of states) {
    if (known.has(getStateKey(variables, state))) continue;
    orbits++;
    for (const permutation of permutations)
      known.add(getStateKey(variables, exchanged(state, permutation)));
  }
  return orbits;
};

/** How many different states a canonicaliser puts in their places; each must be one of the orbit. */
const representativesOf = (
  model: Model,
  states: readonly PlainState[],
  made: typeof createCanonicalizer,
): number => {
  const { variables, symmetric } = model;
  const layout = buildLayout(variables);
  const canonical = made(layout, symmetric);
  const permutations = listPermutations(symmetric);
  const found = new Map<string, PlainState>();
  for (const state of states) {
    const words = new Int32Array(layout.words);
    encode(layout.root, state, words, layout.words, "plain");
    canonical(words);
    if (found.has(words.join())) continue;
    found.set(words.join(), state);
    const representative = getStateKey(variables, decode(layout.root, words));
    expect(
      permutations.map((one) => getStateKey(variables, permuteState(variables, state, one))),
    ).toContain(representative);
  }
  return found.size;
};

test("random specs: as many states as the full graph has orbits, by either engine", async () => {
  const seen = { compared: 0, reduced: 0 };
  await fc.assert(
    fc.asyncProperty(plans, async (plan) => {
      const one = instanceOf(plan);
      const model = buildModel(one, [], true);
      const states = statesOf(model);
      fc.pre(states !== undefined);
      const orbits = orbitsOf(model, states);
      for (const made of [createCanonicalizer, createGeneralCanonicalizer])
        expect(representativesOf(model, states, made)).toBe(orbits);
      const options = { symmetry: true, properties: [] };
      const whole = await check(one, { properties: [] });
      for (const engine of ["compiled", "reference"] as const) {
        const { verdict, states, message, strength } = await check(one, { ...options, engine });
        expect({ engine, verdict, states, message, strength }).toEqual({
          engine,
          verdict: "verified",
          states: orbits,
          message: undefined,
          strength: whole.strength,
        });
      }
      seen.compared++;
      if (orbits * 2 < states.length) seen.reduced++;
    }),
    {
      numRuns: Number(process.env.QUORATE_RUNS ?? (isLarge ? 100 : 12)),
      seed: Number(process.env.QUORATE_SEED ?? 1),
    },
  );
  expect(seen.reduced * 2).toBeGreaterThan(seen.compared);
});
