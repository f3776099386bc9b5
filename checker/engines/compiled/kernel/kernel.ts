// The compiled search of one model: generated loops around the author's recipes, over packed words.
import type { Model } from "../../../model/definition/model.ts";
import type { CostMeter } from "../memo/cost-meter.ts";
import type { Equivariance } from "../memo/equivariance.ts";
import type { StepSink } from "../memo/memoized-actions.ts";
import type { PropertyDependencies } from "../memo/property-dependencies.ts";
import { allocateGrowableInts, allocateInts, growInts } from "../state/encoding/int-arrays.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { nextCapacity } from "../state/store/arena-source.ts";
import { CompressedArena } from "../state/store/compressed-arena.ts";
import type { BatchExpander } from "./batch-source.ts";
import { createBindings } from "./bindings.ts";
import { kernelSource, type TableOptions } from "./kernel-source.ts";
import type { KernelListener } from "./listener.ts";
import type { KernelQueries } from "./queries.ts";
import type { WindowKernel } from "./window-kernel.ts";

export interface Kernel extends StepSink {
  /** Inserts the state in CURRENT as an initial one, which has its place among those; the index, and whether it is new. */
  addInitial(ordinal?: number): { readonly index: number; readonly isNew: boolean };
  /** Expands up to so many states before `end`, and stops early when a table is about to grow. */
  run(states: number, end: number): void;
  /** Expands one state with every step recorded. */
  runRecorded(): void;
  /** The successors of a state other than itself, inserted, repeats included; CURRENT is the state afterwards. */
  successors(index: number): number[];
  /** The same, each with the action that leads there and its arguments. Counts what it does as if it had been done again. */
  forEachStep(index: number, step: (target: number, action: number, args: object) => void): void;
  /** Stores the first states of another kernel, in their order, as if those before `head` had been expanded. */
  copyStatesFrom(from: Pick<Kernel, "load" | "parentOf">, states: number, head: number): void;
  /** Forgets all states and counts, and keeps what is known of the recipes. The witnesses that are marked are not asked again. */
  clear(witnessed: readonly boolean[]): void;
  load(index: number): void;
  loadBefore(index: number): void;
  parentOf(index: number): number;
  /** The words of these stored states, one after another. They are not to be kept or changed. */
  arena(from?: number, to?: number): Int32Array;
  /** Notes where so many states are stored, or -1. Only for a table that is indexed, and not while a state is half expanded. */
  findIndexes(states: Int32Array, many: number, places: Int32Array): void;
  /** The words of the state at hand. */
  words(): Int32Array;
  /** At most so many states are stored from now on; `isFull` once there was one more, and what it came from is then half expanded. */
  setMaxStates(states: number): void;
  readonly isFull: boolean;
  /** Whether the next expansion goes on with the state of the last, which found no room for all of its successors. */
  readonly isHalfExpanded: boolean;
  readonly count: number;
  readonly head: number;
  /** Puts other ways of taking all steps from the state at hand in place of running the recipes. The recorded ones call `done`. */
  setStepFunctions(steps: () => void, recorded?: () => void): void;
  /** Has states expanded in batches from now on, or no longer. */
  setBatchExpander(batches: BatchExpander | undefined): void;
  readonly queries: KernelQueries;
  /** Of each witness, whether it was reached. */
  witnessed(): readonly boolean[];
  /** Makes code of what is known of the properties by now. */
  compilePredicates(): void;
  /** What the properties and bounds took. */
  predicateMeters(): readonly CostMeter[];
  /** Which properties are asked after a step. */
  readonly dependencies: PropertyDependencies;
  /** All that is allocated, once so many states are stored in what there is. */
  bytes(stored?: number): number;
  bytesAfterGrowth(): number;
  readonly taken: Float64Array;
  /** The steps cut by each `within`, and then those that lost a message in each lossy network. */
  readonly withinCut: Float64Array;
  readonly allowCut: Float64Array;
  readonly premisesHeld: Uint8Array;
  /** Of a kernel that shares its table with those of other threads. */
  readonly window: WindowKernel | undefined;
}

export const createKernel = (
  model: Model,
  layout: Layout,
  listener: KernelListener,
  table: TableOptions,
  equivariance?: Equivariance,
): Kernel => {
  const { bindings: named, framed } = createBindings(model, layout, listener, equivariance);
  const space = table.isShared ? allocateGrowableInts : allocateInts;
  const bindings = {
    ...named,
    canonical: table.canonical,
    space,
    lengthened: growInts,
    grownCapacity: nextCapacity,
    CompressedArena,
  };
  return new Function(...Object.keys(bindings), kernelSource(model, layout, framed, table))(
    ...Object.values(bindings),
  ) as Kernel;
};

type StepCounters = Pick<Kernel, "taken" | "withinCut" | "allowCut">;

/** What a kernel counts as it takes steps. */
export const getCounters = ({
  taken,
  withinCut,
  allowCut,
}: StepCounters): readonly Float64Array[] => [taken, withinCut, allowCut];

export const clearCounters = (kernel: StepCounters): void => {
  for (const counts of getCounters(kernel)) counts.fill(0);
};

/** Takes steps that are not to be counted, or not yet. */
export const withoutCounting = <T>(kernel: StepCounters, run: () => T): T => {
  const before = getCounters(kernel).map((counts) => counts.slice());
  try {
    return run();
  } finally {
    getCounters(kernel).forEach((counts, i) => {
      counts.set(before[i]);
    });
  }
};
