// What a recipe does, as a question that can be asked with ids swapped: in its arguments, in the state, and in what comes of it.

import { SpecError } from "../../../../specs/language/spec-error.ts";
import type { Model } from "../../../model/definition/model.ts";
import type { Schema } from "../../../model/schema/schema.ts";
import { getMessageSchema } from "../../../model/schema/schema.ts";
import { IDENTITY_PERMUTATION } from "../../../model/symmetry/permutation.ts";
import { permuteValue } from "../../../model/symmetry/permute.ts";
import { getPermutedValueKey } from "../../../model/symmetry/permuted-key.ts";
import { createAsymmetricStepError } from "../../../model/symmetry/symmetry-check.ts";
import type { ActionInstance, InternedStep } from "../memo/action-instances.ts";
import { type DecisionLeaf, DecisionTree, type LeafOperation } from "../memo/decision-tree.ts";
import type { ActionRunner, StepLabel } from "../memo/equivariance.ts";
import { CURRENT } from "../state/encoding/words.ts";
import { Untraceable } from "../state/tracer.ts";
import { AnswerCache, type CachedAnswer } from "./answer-cache.ts";
import type { StateRead, SymmetryAnswer, SymmetryQuery } from "./arrangements.ts";
import type { Swap, SwappedSteps, Swaps } from "./swaps.ts";

// What a recipe puts into slots or takes out, told so that it can be compared with ids swapped.

export interface SlotsChange {
  readonly verb: LeafOperation["verb"];
  readonly schema: Schema;
  readonly value: unknown;
  readonly losesNewest: boolean;
  /** All bits of the slots. */
  readonly bits: Int32Array;
}

const NO_CHANGES: readonly SlotsChange[] = [];

export const listSlotChanges = (
  { operations }: DecisionLeaf,
  words: number,
): readonly SlotsChange[] =>
  operations.length === 0
    ? NO_CHANGES
    : operations.map(({ part: { schema }, verb, value, losesNewest, writes }) => {
        const bits = new Int32Array(words);
        for (const { word, mask } of writes) bits[word] |= mask;
        return {
          verb,
          schema: schema.kind === "set" ? schema.of : getMessageSchema(schema),
          value,
          losesNewest,
          bits,
        };
      });

export const swapChange = (change: SlotsChange, { permutation, mask }: Swap): SlotsChange => {
  const bits = new Int32Array(change.bits.length);
  mask(change.bits, bits);
  return { ...change, value: permuteValue(change.schema, change.value, permutation), bits };
};

/** In any order, unless the newest is lost where there is no room. */
export const changesToKey = (changes: readonly SlotsChange[]): string => {
  if (changes.length === 0) return "";
  const texts = changes.map(
    ({ verb, schema, value, bits }) =>
      `${verb} ${bits} ${getPermutedValueKey(schema, value, IDENTITY_PERMUTATION)}`,
  );
  return (changes.some(({ losesNewest }) => losesNewest) ? texts : texts.sort()).join("; ");
};

/** A recipe with its arguments, and what it put into slots or took out. */
interface ActionSubject {
  readonly root: ActionInstance;
  readonly changes: readonly SlotsChange[];
}

interface InstanceCache {
  readonly root: ActionInstance;
  readonly leaves: AnswerCache<DecisionLeaf>;
}

const MISMATCH: SymmetryAnswer = { matches: false, reads: [] };
const toStateRead = ({ word, mask }: Pick<StateRead, "word" | "mask">): StateRead => ({
  part: 0,
  word,
  mask,
});

export class ActionEquivariance {
  readonly #model: Model;
  readonly #swaps: Swaps;
  readonly #steps: SwappedSteps;
  readonly #known = new Map<StepLabel, InstanceCache>();

  constructor(model: Model, swaps: Swaps, steps: SwappedSteps) {
    this.#model = model;
    this.#swaps = swaps;
    this.#steps = steps;
  }

  buildQuery(
    given: ActionInstance,
    recipes: ActionRunner,
  ): {
    readonly leaf: DecisionLeaf;
    readonly name: string;
    readonly question: SymmetryQuery<ActionSubject>;
  } {
    const step = this.#steps.intern(given.step);
    const { root } = this.#known.get(step) ?? this.#meet(step, given);
    const action = this.#model.actions[root.action];
    const leaf = this.#leafOf(root, recipes).value;
    const before = CURRENT.slice(0, this.#swaps.words);
    if (leaf.isEnabled) recipes.applyLeaf(leaf, root.action);
    const expected = { words: CURRENT.slice(0, this.#swaps.words), mask: this.#written(leaf) };
    CURRENT.set(before);
    const question: SymmetryQuery<ActionSubject> = {
      at: [0, undefined],
      expected,
      subject: { root, changes: listSlotChanges(leaf, this.#swaps.words) },
      swapSubject: (deed, swap) => this.#swapped(deed, swap),
      isSame: (one, other) =>
        one.root === other.root && changesToKey(one.changes) === changesToKey(other.changes),
      evaluate: (deed, [, after], [, written]) => this.#ask(deed, recipes, leaf, after, written),
      createError: (said, deed) =>
        createAsymmetricStepError(this.#model, action, deed.root.step.args, said),
    };
    return { leaf, name: action.name, question };
  }

  #meet(step: StepLabel, root: ActionInstance): InstanceCache {
    const known = {
      root,
      leaves: new AnswerCache<DecisionLeaf>(`${this.#model.spec.name}.${step.name}`, toStateRead),
    };
    this.#known.set(step, known);
    return known;
  }

  #leafOf(root: ActionInstance, recipes: ActionRunner): CachedAnswer<DecisionLeaf> {
    return this.#known.get(this.#steps.intern(root.step))!.leaves.get(() => {
      const { leaf, reads } = recipes.trace(root);
      return { result: leaf, reads };
    });
  }

  #swapped({ root, changes }: ActionSubject, swap: Swap): ActionSubject {
    const step = this.#steps.swap(this.#steps.intern(root.step), swap);
    const known =
      this.#known.get(step) ?? this.#meet(step, this.#rootOf(step as InternedStep, root));
    return { root: known.root, changes: changes.map((change) => swapChange(change, swap)) };
  }

  /** The recipe of another's action, with these arguments. */
  #rootOf(step: InternedStep, { action, received: drawn }: ActionInstance): ActionInstance {
    const parameter = this.#model.actions[action].parameters.find(
      ({ source }) => source.kind === "drawn",
    );
    const message = drawn && { ...drawn, message: step.args[parameter!.name] };
    return { action, step, received: message, present: [], tree: new DecisionTree() };
  }

  #ask(
    deed: ActionSubject,
    recipes: ActionRunner,
    first: DecisionLeaf,
    after: Int32Array,
    written: Int32Array,
  ): SymmetryAnswer {
    try {
      const { value: leaf, reads } = this.#leafOf(deed.root, recipes);
      if (leaf.isEnabled !== first.isEnabled) return MISMATCH;
      if (!leaf.isEnabled) return { matches: true, reads };
      recipes.applyLeaf(leaf, deed.root.action);
      const isAlike = after.every((word, i) => word === CURRENT[i]);
      return { matches: isAlike, reads: [...reads, ...this.#unlike(deed, leaf, written)] };
    } catch (error) {
      if (error instanceof Untraceable || error instanceof SpecError) throw error;
      return MISMATCH;
    }
  }

  /** The bits that a recipe assigns, and the others of the same values. */
  #written({ writes }: DecisionLeaf): Int32Array {
    const masks = new Int32Array(this.#swaps.words);
    for (const { word, mask } of writes) masks[word] |= mask;
    this.#swaps.widenMask(masks);
    return masks;
  }

  /**
   * Both lead to the same state from the one at hand. From every other that the recipe takes for the same they do, too, when both
   * assign the same values as a whole, and put and take the same members; else that depends on what was there.
   */
  #unlike(deed: ActionSubject, leaf: DecisionLeaf, written: Int32Array): readonly StateRead[] {
    const own = this.#written(leaf);
    const reads: StateRead[] = [];
    for (const { word, mask } of leaf.writes)
      if ((own[word] & ~mask) !== 0) reads.push(toStateRead({ word, mask: own[word] }));
    for (let word = 0; word < written.length; word++)
      if (own[word] !== written[word])
        reads.push(toStateRead({ word, mask: own[word] | written[word] }));
    if (changesToKey(listSlotChanges(leaf, written.length)) === changesToKey(deed.changes))
      return reads;
    for (const { bits } of [...deed.changes, ...listSlotChanges(leaf, written.length)])
      bits.forEach((mask, word) => void (mask !== 0 && reads.push(toStateRead({ word, mask }))));
    return reads;
  }
}
