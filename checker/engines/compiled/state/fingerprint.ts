// Summarizes a model, to check that two threads, or a search and a checkpoint, have the same one.

import type { AnySpec, Mutant } from "../../../../specs/language/index.ts";
import type { Model } from "../../../model/definition/model.ts";
import { encode } from "./encoding/encode.ts";
import type { Layout } from "./encoding/layout.ts";

const namesOf = (all: readonly { readonly name: string }[]) => all.map(({ name }) => name);

/**
 * Returns the model's names, constants, layout and initial states as JSON. It does not cover what
 * guards and effects do. Checkpoints hash these fields by name, so they must not change.
 */
export const computeFingerprint = (model: Model, { root, words, bits }: Layout): string => {
  const { target, instance, variables, actions, initials, symmetric } = model;
  const { invariants, steps, witnesses, refinements, liveness, within, allow } = model;
  return JSON.stringify({
    target,
    mutant: (instance as Partial<Mutant<AnySpec>>).mutant,
    constants: instance.constants,
    words,
    bits,
    variables: namesOf(variables),
    actions: actions.map(({ name, parameters, conditions }) => [
      name,
      namesOf(parameters),
      conditions.map((c) => c.name),
    ]),
    initials: initials.map((initial) => {
      const encoded = new Int32Array(words);
      encode(root, initial, encoded, words, "init");
      return [...encoded];
    }),
    asked: [invariants, steps, witnesses, refinements, liveness, within, allow].map(namesOf),
    deadlock: model.deadlock,
    symmetric: symmetric.map(({ title }) => title),
  });
};
