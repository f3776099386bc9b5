// The leaves of decision trees, written into the module's memory as lists of steps.
import type { Model } from "../../../../model/definition/model.ts";
import type { ActionInstance, InternedStep } from "../../memo/action-instances.ts";
import type { DecisionLeaf, LeafOperation } from "../../memo/decision-tree.ts";
import type { WasmHeap } from "./instance.ts";
import {
  ANSWER,
  CELL,
  ENABLED,
  MAX_USUAL_POSITIONS,
  type MemoryLayout,
  OPERATION,
  STEP,
  VERB,
} from "./memory-layout.ts";

/** A root, with its place in the declared order of steps. */
export interface PositionedInstance {
  readonly instance: ActionInstance;
  readonly position: number;
  readonly stride: number;
}

interface StepRecord {
  readonly address: number;
  /** The lists that begin with this step, by their rest. */
  readonly lists: Map<number, number>;
}

export class StepRecords {
  readonly #heap: WasmHeap;
  readonly #plan: MemoryLayout;
  readonly #model: Model;
  readonly #byLeaf = new Map<DecisionLeaf, StepRecord>();
  /** Many leaves of a tree do the same. */
  readonly #byEffect = new Map<string, StepRecord>();
  readonly #tags = new Map<InternedStep, number>();
  readonly #enabled = new Map<number, number>();
  readonly byTag: InternedStep[] = [];

  constructor(heap: WasmHeap, plan: MemoryLayout, model: Model) {
    this.#heap = heap;
    this.#plan = plan;
    this.#model = model;
    heap.ints.fill(0, plan.at.usual >> 2, (plan.at.usual >> 2) + plan.positions);
  }

  /** The list of this step and then the rest; unknown if the module cannot take the step. */
  prepend(
    { instance: root, position, stride }: PositionedInstance,
    leaf: DecisionLeaf,
    rest: number,
  ): number {
    const step = this.#byLeaf.get(leaf) ?? this.#written(root, leaf);
    if (step === undefined) return ANSWER.unknown;
    const known = step.lists.get(rest);
    if (known !== undefined) return known;
    const cell = this.#cell(step.address, rest, position, stride);
    step.lists.set(rest, cell);
    return cell;
  }

  /** A list of steps that draw no message, as an `ENABLED` record. */
  enabled(list: number): number {
    const known = this.#enabled.get(list);
    if (known !== undefined) return known;
    const { ints } = this.#heap;
    const record = this.#heap.allocate(ENABLED.bytes);
    let others: number = ANSWER.noSteps;
    for (let cell = list; cell !== ANSWER.noSteps; cell = ints[(cell + CELL.next) >> 2]) {
      const position = ints[(cell + CELL.position) >> 2];
      const step = ints[(cell + CELL.step) >> 2];
      if (this.#isUsual(step, position))
        ints[((record + ENABLED.usual) >> 2) + (position >> 5)] |= 1 << position;
      else others = this.#cell(step, others, position, 0);
    }
    this.#heap.write(record + ENABLED.others, others);
    this.#enabled.set(list, record);
    return record;
  }

  #isUsual(step: number, position: number): boolean {
    if (position >= MAX_USUAL_POSITIONS) return false;
    const { ints } = this.#heap;
    const { usual, steps } = this.#plan.at;
    if (ints[(usual >> 2) + position] === 0)
      ints[(usual >> 2) + position] = ints[(steps >> 2) + position] = step;
    return ints[(usual >> 2) + position] === step;
  }

  #cell(step: number, next: number, position: number, stride: number): number {
    const cell = this.#heap.allocate(CELL.bytes);
    this.#heap.write(cell + CELL.step, step);
    this.#heap.write(cell + CELL.next, next);
    this.#heap.write(cell + CELL.position, position);
    this.#heap.write(cell + CELL.stride, stride);
    return cell;
  }

  #written({ action, step }: ActionInstance, leaf: DecisionLeaf): StepRecord | undefined {
    if (leaf.operations.some(({ rank }) => rank === undefined)) return undefined;
    const tag = this.#tags.get(step) ?? this.byTag.push(step) - 1;
    this.#tags.set(step, tag);
    const operations = leaf.operations.map(({ part: place, verb, rank }) => [
      this.#plan.slots.indexOf(place),
      verb,
      rank,
    ]);
    const effect = JSON.stringify([tag, leaf.writes, operations, this.#lossBits(leaf)]);
    const written = this.#byEffect.get(effect) ?? {
      address: this.#write(action, tag, leaf),
      lists: new Map(),
    };
    this.#byEffect.set(effect, written);
    this.#byLeaf.set(leaf, written);
    return written;
  }

  #lossBits({ losses = [] }: DecisionLeaf): number {
    return losses.reduce((bits, network) => bits | (1 << this.#plan.lossy.indexOf(network)), 0);
  }

  #write(action: number, tag: number, leaf: DecisionLeaf): number {
    const { writes, operations } = leaf;
    const heap = this.#heap;
    const { at, lanes, words } = this.#plan;
    const step = heap.allocate(STEP.lanes + 16 * lanes);
    const first = operations.reduceRight(
      (next, operation) => this.#writeOperation(operation, next),
      0,
    );
    heap.write(step + STEP.counter, at.counters + 4 * action);
    heap.write(step + STEP.isLive, this.#model.actions[action].environment ? 0 : 1);
    heap.write(step + STEP.action, action);
    heap.write(step + STEP.tag, tag);
    heap.write(step + STEP.operations, first);
    heap.write(step + STEP.losses, this.#lossBits(leaf));
    const kept = (word: number) => step + STEP.lanes + 16 * (word >> 1) + 4 * (word & 1);
    for (let word = 0; word < words; word++) heap.write(kept(word), -1);
    for (const { word, mask, value } of writes) {
      // A field of no bits may lie behind the last word.
      if (mask === 0) continue;
      heap.write(kept(word), ~mask);
      heap.write(kept(word) + 8, value);
    }
    return step;
  }

  #writeOperation({ part: place, verb, rank, losesNewest }: LeafOperation, next: number): number {
    const operation = this.#heap.allocate(OPERATION.bytes);
    this.#heap.write(operation + OPERATION.place, this.#plan.slots.indexOf(place));
    this.#heap.write(
      operation + OPERATION.verb,
      verb === "put" && losesNewest ? VERB.putOrLose : VERB[verb],
    );
    this.#heap.write(operation + OPERATION.member, rank! + 1);
    this.#heap.write(operation + OPERATION.next, next);
    return operation;
  }
}
