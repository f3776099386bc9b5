// Builds the query that checks an action for symmetry. With ids swapped in the state and in the
// arguments, the action must be enabled in the same cases and produce the swapped successor.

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

/** An insertion into, or removal from, a set or network that is stored as sorted slots. */
export interface SlotsChange {
  readonly verb: LeafOperation["verb"];
  readonly schema: Schema;
  readonly value: unknown;
  readonly losesNewest: boolean;
  /** A mask of all bits of the slots. */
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

/** Returns a key for comparison. Order matters only if a full network drops the newest message. */
export const changesToKey = (changes: readonly SlotsChange[]): string => {
  if (changes.length === 0) return "";
  const texts = changes.map(
    ({ verb, schema, value, bits }) =>
      `${verb} ${bits} ${getPermutedValueKey(schema, value, IDENTITY_PERMUTATION)}`,
  );
  return (changes.some(({ losesNewest }) => losesNewest) ? texts : texts.sort()).join("; ");
};

/** An action with its arguments, and the changes to slots that it is expected to make. */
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
  readonly #instances = new Map<StepLabel, InstanceCache>();

  constructor(model: Model, swaps: Swaps, steps: SwappedSteps) {
    this.#model = model;
    this.#swaps = swaps;
    this.#steps = steps;
  }

  /** Runs the action in the current state, and returns its outcome with the query to check it. */
  buildQuery(
    instance: ActionInstance,
    runner: ActionRunner,
  ): {
    readonly leaf: DecisionLeaf;
    readonly name: string;
    readonly question: SymmetryQuery<ActionSubject>;
  } {
    const step = this.#steps.intern(instance.step);
    const { root } = this.#instances.get(step) ?? this.#register(step, instance);
    const action = this.#model.actions[root.action];
    const leaf = this.#getOutcome(root, runner).value;
    const before = CURRENT.slice(0, this.#swaps.words);
    if (leaf.isEnabled) runner.applyLeaf(leaf, root.action);
    const expected = {
      words: CURRENT.slice(0, this.#swaps.words),
      mask: this.#getWrittenBits(leaf),
    };
    CURRENT.set(before);
    const question: SymmetryQuery<ActionSubject> = {
      at: [0, undefined],
      expected,
      subject: { root, changes: listSlotChanges(leaf, this.#swaps.words) },
      swapSubject: (subject, swap) => this.#swapSubject(subject, swap),
      isSame: (one, other) =>
        one.root === other.root && changesToKey(one.changes) === changesToKey(other.changes),
      evaluate: (subject, [, after], [, written]) =>
        this.#evaluate(subject, runner, leaf, after, written),
      createError: (swapDescription, subject) =>
        createAsymmetricStepError(this.#model, action, subject.root.step.args, swapDescription),
    };
    return { leaf, name: action.name, question };
  }

  #register(step: StepLabel, root: ActionInstance): InstanceCache {
    const known = {
      root,
      leaves: new AnswerCache<DecisionLeaf>(`${this.#model.spec.name}.${step.name}`, toStateRead),
    };
    this.#instances.set(step, known);
    return known;
  }

  #getOutcome(root: ActionInstance, runner: ActionRunner): CachedAnswer<DecisionLeaf> {
    return this.#instances.get(this.#steps.intern(root.step))!.leaves.get(() => {
      const { leaf, reads } = runner.trace(root);
      return { result: leaf, reads };
    });
  }

  #swapSubject({ root, changes }: ActionSubject, swap: Swap): ActionSubject {
    const step = this.#steps.swap(this.#steps.intern(root.step), swap);
    const known =
      this.#instances.get(step) ??
      this.#register(step, this.#createInstance(step as InternedStep, root));
    return { root: known.root, changes: changes.map((change) => swapChange(change, swap)) };
  }

  /** Creates an instance of the same action with the arguments of `step`. */
  #createInstance(step: InternedStep, { action, received }: ActionInstance): ActionInstance {
    const parameter = this.#model.actions[action].parameters.find(
      ({ source }) => source.kind === "drawn",
    );
    const message = received && { ...received, message: step.args[parameter!.name] };
    return { action, step, received: message, present: [], tree: new DecisionTree() };
  }

  /** Runs the swapped action in the swapped state, and compares the result with `after`. */
  #evaluate(
    subject: ActionSubject,
    runner: ActionRunner,
    original: DecisionLeaf,
    after: Int32Array,
    written: Int32Array,
  ): SymmetryAnswer {
    try {
      const { value: leaf, reads } = this.#getOutcome(subject.root, runner);
      if (leaf.isEnabled !== original.isEnabled) return MISMATCH;
      if (!leaf.isEnabled) return { matches: true, reads };
      runner.applyLeaf(leaf, subject.root.action);
      const matches = after.every((word, i) => word === CURRENT[i]);
      return { matches, reads: [...reads, ...this.#findExtraReads(subject, leaf, written)] };
    } catch (error) {
      if (error instanceof Untraceable || error instanceof SpecError) throw error;
      return MISMATCH;
    }
  }

  /** Returns the bits that the action writes, widened to whole values where these hold ids. */
  #getWrittenBits({ writes }: DecisionLeaf): Int32Array {
    const masks = new Int32Array(this.#swaps.words);
    for (const { word, mask } of writes) masks[word] |= mask;
    this.#swaps.widenMask(masks);
    return masks;
  }

  /**
   * The original and the swapped action agree in this state. They also agree in all other states on
   * the same path of the decision tree, if they overwrite the same whole values and make the same
   * changes to slots. Where they do not, agreement depends on the old contents: this returns those
   * bits as additional reads.
   */
  #findExtraReads(
    subject: ActionSubject,
    leaf: DecisionLeaf,
    written: Int32Array,
  ): readonly StateRead[] {
    const own = this.#getWrittenBits(leaf);
    const reads: StateRead[] = [];
    for (const { word, mask } of leaf.writes)
      if ((own[word] & ~mask) !== 0) reads.push(toStateRead({ word, mask: own[word] }));
    for (let word = 0; word < written.length; word++)
      if (own[word] !== written[word])
        reads.push(toStateRead({ word, mask: own[word] | written[word] }));
    if (changesToKey(listSlotChanges(leaf, written.length)) === changesToKey(subject.changes))
      return reads;
    for (const { bits } of [...subject.changes, ...listSlotChanges(leaf, written.length)])
      bits.forEach((mask, word) => void (mask !== 0 && reads.push(toStateRead({ word, mask }))));
    return reads;
  }
}
