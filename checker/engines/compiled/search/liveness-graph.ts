import type { Arguments, LivenessProperty } from "../../../model/definition/model.ts";
import { LivenessRecorder, type LivenessTable } from "../../../search/liveness-table.ts";
import type { StepLabeler } from "../../../search/search.ts";
import { GraphBuilder } from "../../../search/state-graph.ts";
import type { BatchExpander } from "../kernel/batch-source.ts";
import type { Kernel } from "../kernel/kernel.ts";
import { withoutCounting } from "../kernel/kernel.ts";
import { MAX_BATCH_SUCCESSORS } from "../kernel/wasm/memory-layout.ts";
import type { InternedStep } from "../memo/action-instances.ts";
import { runAndRethrowCaught } from "../state/encoding/errors.ts";
import type { Stepper } from "./stepper.ts";

// The graph that liveness is decided on. The search keeps no steps, so each state is expanded once more, in batches where it can be.

const STATES_BETWEEN_PAUSES = 256;

const createNewStateError = (): Error =>
  new Error("internal error: a search that is through has found a new state.");

/** The graph of all states of a search that is through. What the kernel has counted stays as it is. */
export function* buildStateGraph(
  stepper: Stepper,
  labelOf: StepLabeler,
): Generator<GraphBuilder, GraphBuilder> {
  const { kernel } = stepper;
  const { count } = kernel;
  const initial: number[] = [];
  for (let state = 0; state < count && kernel.parentOf(state) < 0; state++) initial.push(state);
  const builder = new GraphBuilder(initial);
  const rows = new EdgeCollector(stepper, labelOf, builder);
  for (let from = 0; from < count; from += STATES_BETWEEN_PAUSES) {
    // A limit may end the check at any pause, so the counts must be right there.
    withoutCounting(kernel, () => rows.add(from, Math.min(count, from + STATES_BETWEEN_PAUSES)));
    yield builder;
  }
  if (kernel.count !== count) throw createNewStateError();
  return builder;
}

class EdgeCollector {
  readonly #stepper: Stepper;
  readonly #labelOf: StepLabeler;
  readonly #builder: GraphBuilder;
  readonly #targets = new Int32Array(MAX_BATCH_SUCCESSORS);
  /** The labels of these steps, by tag: to find one takes longer than to take the step. */
  #steps: readonly InternedStep[] = [];
  #labels: number[] = [];

  constructor(stepper: Stepper, labelOf: StepLabeler, builder: GraphBuilder) {
    this.#stepper = stepper;
    this.#labelOf = labelOf;
    this.#builder = builder;
  }

  add(from: number, to: number): void {
    const { kernel, batching } = this.#stepper;
    const { batches } = batching;
    for (let state = from; state < to; state++) {
      if (batches !== undefined) state += this.#addBatch(batches, state, to);
      if (state === to) return;
      kernel.forEachStep(state, (target, action, args) =>
        this.#builder.addEdge(target, this.#labelOf(action, args as Arguments)),
      );
      this.#builder.endState();
    }
  }

  /** Returns how many of the states it has added. */
  #addBatch(batches: BatchExpander, from: number, to: number): number {
    const expanded = batches.expandAgain(from, to);
    const { successors, returned, parents, tags, steps } = batches;
    if (steps !== this.#steps) [this.#steps, this.#labels] = [steps, []];
    this.#stepper.kernel.findIndexes(successors, returned, this.#targets);
    for (let parent = 0, i = 0; parent < expanded; parent++) {
      for (; i < returned && parents[i] === parent; i++) {
        if (this.#targets[i] < 0) throw createNewStateError();
        this.#builder.addEdge(this.#targets[i], this.#labels[tags[i]] ?? this.#newLabel(tags[i]));
      }
      this.#builder.endState();
    }
    return expanded;
  }

  #newLabel(tag: number): number {
    const { name, args } = this.#steps[tag];
    const action = this.#stepper.model.actions.findIndex((action) => action.name === name);
    this.#labels[tag] = this.#labelOf(action, args);
    return this.#labels[tag];
  }
}

/** What the view says of each liveness property, in each state; a plain state words the error of one that fails. */
export const buildLivenessTables = (
  kernel: Kernel,
  view: unknown,
  liveness: readonly LivenessProperty[],
  plainAt: (state: number) => unknown,
): readonly LivenessTable[] => {
  const promises = new LivenessRecorder(liveness, kernel.count);
  for (let state = 0; state < kernel.count; state++) {
    kernel.load(state);
    try {
      runAndRethrowCaught(() => promises.record(state, view));
    } catch (error) {
      promises.record(state, plainAt(state));
      throw error;
    }
  }
  return promises.tables;
};
