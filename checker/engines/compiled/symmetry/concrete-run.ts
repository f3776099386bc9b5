import type { Arguments, Model } from "../../../model/definition/model.ts";
import { PropertyEvaluator } from "../../../model/semantics/judge.ts";
import type { PlainState } from "../../../model/semantics/plain.ts";
import { createTransitionSystem } from "../../../model/semantics/system-of.ts";
import { createAsymmetricTraceError } from "../../../model/symmetry/asymmetric.ts";
import { encode } from "../state/encoding/encode.ts";
import type { Layout } from "../state/encoding/layout.ts";
import type { Canonicalizer } from "./canonicaliser.ts";

/**
 * A run of the spec itself along these representatives: of the states of the next orbit the first that a step leads to; the
 * last step, given a step property, one that violates it. Throws a SpecError where there is none.
 */
export const findConcreteTrace = (
  model: Model,
  layout: Layout,
  canonical: Canonicalizer,
  representatives: readonly Int32Array[],
  violated?: string,
): PlainState[] => {
  const words = new Int32Array(layout.words);
  const isIn = (state: PlainState, representative: Int32Array): boolean => {
    encode(layout.root, state, words, layout.words, "plain");
    canonical(words);
    return words.every((word, i) => word === representative[i]);
  };
  const { initial, successors } = createTransitionSystem(model);
  const judge = new PropertyEvaluator({ ...model, refinements: [] });
  const find = <T>(items: Iterable<T>, isWanted: (item: T) => boolean, property?: string): T => {
    for (const item of items) if (isWanted(item)) return item;
    throw createAsymmetricTraceError(model, property);
  };
  const run = [find(initial(), (state) => isIn(state, representatives[0]))];
  for (let i = 1; i < representatives.length; i++) {
    const before = run[i - 1];
    const wanted = i === representatives.length - 1 ? violated : undefined;
    const isWanted = ({
      action,
      args,
      state,
    }: {
      action: string;
      args: Arguments;
      state: PlainState;
    }): boolean => {
      const step = { name: action, args };
      if (
        !isIn(state, representatives[i]) ||
        judge.findFailedAllow(before, state, step) !== undefined
      )
        return false;
      return (
        wanted === undefined ||
        judge.checkStep(before, state, step).some(({ property }) => property === wanted)
      );
    };
    run.push(find(successors(before), isWanted, wanted).state);
  }
  return run;
};
