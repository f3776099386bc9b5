// What a recipe does, as a question that can be asked with ids swapped: in its arguments, in the state, and in what comes of it.
import { SpecError } from "../../../../specs/language/spec-error.ts";
import type { Model } from "../../../model/definition/model.ts";
import { stepAsymmetric } from "../../../model/symmetry/asymmetric.ts";
import { DecisionTree, type Leaf } from "../memo/decision-tree.ts";
import type { Recipes, Step } from "../memo/equivariance.ts";
import type { Root } from "../memo/roots.ts";
import type { SharedStep } from "../memo/shared-step.ts";
import { CURRENT } from "../state/encoding/words.ts";
import { Untraceable } from "../state/tracer.ts";
import type { Answer, Question, Read } from "./arrangements.ts";
import { changesOf, type SlotsChange, swappedChange, textOfChanges } from "./changes.ts";
import { type Recalled, Recollection } from "./recalled.ts";
import type { SwappedSteps } from "./swapped-steps.ts";
import type { Swap, Swaps } from "./swaps.ts";

/** A recipe with its arguments, and what it put into slots or took out. */
interface Deed {
  readonly root: Root;
  readonly changes: readonly SlotsChange[];
}

interface Known {
  readonly root: Root;
  readonly leaves: Recollection<Leaf>;
}

const OTHERWISE: Answer = { isAlike: false, reads: [] };
const ofState = ({ word, mask }: Pick<Read, "word" | "mask">): Read => ({ part: 0, word, mask });

export class AlikeActions {
  readonly #model: Model;
  readonly #swaps: Swaps;
  readonly #steps: SwappedSteps;
  readonly #known = new Map<Step, Known>();

  constructor(model: Model, swaps: Swaps, steps: SwappedSteps) {
    this.#model = model;
    this.#swaps = swaps;
    this.#steps = steps;
  }

  about(
    given: Root,
    recipes: Recipes,
  ): { readonly leaf: Leaf; readonly name: string; readonly question: Question<Deed> } {
    const step = this.#steps.of(given.step);
    const { root } = this.#known.get(step) ?? this.#meet(step, given);
    const action = this.#model.actions[root.action];
    const leaf = this.#leafOf(root, recipes).said;
    const before = CURRENT.slice(0, this.#swaps.words);
    if (leaf.isEnabled) recipes.put(leaf, root.action);
    const expected = { words: CURRENT.slice(0, this.#swaps.words), mask: this.#written(leaf) };
    CURRENT.set(before);
    const question: Question<Deed> = {
      at: [0, undefined],
      expected,
      subject: { root, changes: changesOf(leaf, this.#swaps.words) },
      swapped: (deed, swap) => this.#swapped(deed, swap),
      isSame: (one, other) =>
        one.root === other.root && textOfChanges(one.changes) === textOfChanges(other.changes),
      ask: (deed, [, after], [, written]) => this.#ask(deed, recipes, leaf, after, written),
      asymmetric: (said, deed) => stepAsymmetric(this.#model, action, deed.root.step.args, said),
    };
    return { leaf, name: action.name, question };
  }

  #meet(step: Step, root: Root): Known {
    const known = {
      root,
      leaves: new Recollection<Leaf>(`${this.#model.spec.name}.${step.name}`, ofState),
    };
    this.#known.set(step, known);
    return known;
  }

  #leafOf(root: Root, recipes: Recipes): Recalled<Leaf> {
    return this.#known.get(this.#steps.of(root.step))!.leaves.of(() => {
      const { leaf, reads } = recipes.tried(root);
      return { result: leaf, reads };
    });
  }

  #swapped({ root, changes }: Deed, swap: Swap): Deed {
    const step = this.#steps.swapped(this.#steps.of(root.step), swap);
    const known = this.#known.get(step) ?? this.#meet(step, this.#rootOf(step as SharedStep, root));
    return { root: known.root, changes: changes.map((change) => swappedChange(change, swap)) };
  }

  /** The recipe of another's action, with these arguments. */
  #rootOf(step: SharedStep, { action, drawn }: Root): Root {
    const parameter = this.#model.actions[action].parameters.find(
      ({ source }) => source.kind === "drawn",
    );
    const message = drawn && { ...drawn, message: step.args[parameter!.name] };
    return { action, step, drawn: message, present: [], tree: new DecisionTree() };
  }

  #ask(deed: Deed, recipes: Recipes, first: Leaf, after: Int32Array, written: Int32Array): Answer {
    try {
      const { said: leaf, reads } = this.#leafOf(deed.root, recipes);
      if (leaf.isEnabled !== first.isEnabled) return OTHERWISE;
      if (!leaf.isEnabled) return { isAlike: true, reads };
      recipes.put(leaf, deed.root.action);
      const isAlike = after.every((word, i) => word === CURRENT[i]);
      return { isAlike, reads: [...reads, ...this.#unlike(deed, leaf, written)] };
    } catch (error) {
      if (error instanceof Untraceable || error instanceof SpecError) throw error;
      return OTHERWISE;
    }
  }

  /** The bits that a recipe assigns, and the others of the same values. */
  #written({ writes }: Leaf): Int32Array {
    const masks = new Int32Array(this.#swaps.words);
    for (const { word, mask } of writes) masks[word] |= mask;
    this.#swaps.makeWhole(masks);
    return masks;
  }

  /**
   * Both lead to the same state from the one at hand. From every other that the recipe takes for the same they do, too, when both
   * assign the same values as a whole, and put and take the same members; else that depends on what was there.
   */
  #unlike(deed: Deed, leaf: Leaf, written: Int32Array): readonly Read[] {
    const own = this.#written(leaf);
    const reads: Read[] = [];
    for (const { word, mask } of leaf.writes)
      if ((own[word] & ~mask) !== 0) reads.push(ofState({ word, mask: own[word] }));
    for (let word = 0; word < written.length; word++)
      if (own[word] !== written[word])
        reads.push(ofState({ word, mask: own[word] | written[word] }));
    if (textOfChanges(changesOf(leaf, written.length)) === textOfChanges(deed.changes))
      return reads;
    for (const { bits } of [...deed.changes, ...changesOf(leaf, written.length)])
      bits.forEach((mask, word) => void (mask !== 0 && reads.push(ofState({ word, mask }))));
    return reads;
  }
}
