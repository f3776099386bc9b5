// Expands batches of states in WebAssembly. It handles only states at which nothing happens: at a violation, a witness, an error or
// a recipe that is not known yet it stops, and the kernel expands that state in JavaScript.
import type { Model } from "../../../../model/definition/model.ts";
import type { InternedStep } from "../../memo/action-instances.ts";
import type { MemoizedActions } from "../../memo/memoized-actions.ts";
import { discardArrays } from "../../state/accessors/array-accessors.ts";
import type { Layout } from "../../state/encoding/layout.ts";
import type { BatchExpander } from "../batch-source.ts";
import type { Kernel } from "../kernel.ts";
import { getCounters } from "../kernel.ts";
import type { Tuning } from "../tuning.ts";
import { HeapFull, instantiate, WasmHeap, type WasmInstance } from "./instance.ts";
import { WasmMemos } from "./memo-groups.ts";
import {
  buildMemoryLayout,
  EXPANDED,
  MAX_BATCH_STATES,
  MAX_BATCH_SUCCESSORS,
  type MemoryLayout,
  RETURNED,
} from "./memory-layout.ts";
import { moduleSource } from "./module-source.ts";

/** The module's code grows with the words of a state, and the work for each state with the positions. */
const MAX_STATE_WORDS = 64;
const MAX_POSITIONS = 2 ** 14;
/** A step has one bit for each. */
const MAX_LOSSY_NETWORKS = 32;
const MAX_MEMORY_BYTES = 2 ** 27;
const MIN_HEAP_BYTES = 2 ** 17;

/** The search that states are expanded for. */
export interface WasmHost {
  readonly model: Model;
  readonly layout: Layout;
  readonly kernel: Kernel;
  readonly actions: MemoizedActions;
  readonly tuning: Tuning;
}

export class WasmExpander implements BatchExpander {
  readonly #host: WasmHost;
  readonly #plan: MemoryLayout;
  readonly #instance: WasmInstance;
  readonly #heap: WasmHeap;
  readonly #counts: readonly Float64Array[];
  #memos: WasmMemos | undefined;
  /** The witnesses and premises that were still looked for when the memos were made. */
  #sought: string | undefined;
  #thrown: { readonly error: unknown } | undefined;
  #isRunning = false;
  readonly successors: Int32Array;
  readonly parents: Int32Array;
  readonly tags: Int32Array;
  steps: readonly InternedStep[] = [];
  returned = 0;
  /** How many states it has expanded, how many it has left to JavaScript, and how often it asked about a recipe or a property. */
  readonly tally = { expanded: 0, left: 0, asked: 0 };

  /** Undefined if the model is too wide, or so many bytes are too few. */
  static create(host: WasmHost, bytes: number): WasmExpander | undefined {
    const { model, layout, actions: traced } = host;
    const plan = buildMemoryLayout(model, layout, traced.instances);
    if (
      plan.words > MAX_STATE_WORDS ||
      plan.positions > MAX_POSITIONS ||
      bytes < plan.at.heap + MIN_HEAP_BYTES
    )
      return undefined;
    if (plan.lossy.length > MAX_LOSSY_NETWORKS) return undefined;
    const miss = (memo: number, entry: number): number => expander!.#miss(memo, entry);
    const instance = instantiate(
      moduleSource(plan, model),
      Math.min(bytes, MAX_MEMORY_BYTES),
      miss,
    );
    const expander = instance && new WasmExpander(host, plan, instance);
    return expander;
  }

  private constructor(host: WasmHost, plan: MemoryLayout, instance: WasmInstance) {
    this.#host = host;
    this.#plan = plan;
    this.#instance = instance;
    this.#heap = new WasmHeap(instance, plan.at.heap);
    this.#counts = getCounters(host.kernel);
    this.successors = instance.ints.subarray(plan.at.successors >> 2);
    this.parents = instance.ints.subarray(plan.at.parents >> 2);
    this.tags = instance.ints.subarray(plan.at.tags >> 2);
    this.forgetRecent();
  }

  get bytes(): number {
    return this.#heap.peak;
  }

  get ahead(): number {
    return this.#isRunning ? this.#heap.ints[EXPANDED >> 2] : 0;
  }

  /** Drops all memos. The new ones are grouped by what is known of the recipes by then. */
  regroup(): void {
    this.#memos = undefined;
  }

  /** The filter has no empty entries: it begins full of the first state, which is stored. */
  forgetRecent(): void {
    const { at, lanes, filterBits } = this.#plan;
    const { ints } = this.#heap;
    const start = at.filter >> 2;
    ints.set(this.#host.kernel.arena(0, 1), start);
    for (let filled = 2 * lanes; filled < (2 * lanes) << filterBits; filled *= 2)
      ints.copyWithin(start + filled, start, start + filled);
  }

  expand(from: number, to: number, room: number, isFiltered: boolean): number {
    return this.#expand(from, to, (states) =>
      this.#instance.expand(states, Math.min(room, MAX_BATCH_SUCCESSORS), Number(isFiltered)),
    );
  }

  expandAgain(from: number, to: number): number {
    return this.#expand(from, to, (states, memos) => {
      this.steps = memos.steps;
      return memos.withoutProperties(() => this.#instance.expand(states, MAX_BATCH_SUCCESSORS, 0));
    });
  }

  #expand(from: number, to: number, run: (states: number, memos: WasmMemos) => number): number {
    const { ints } = this.#heap;
    const states = Math.min(MAX_BATCH_STATES, to - from);
    let expanded = 0;
    this.returned = 0;
    this.#thrown = undefined;
    if (!this.#host.actions.areAllMemoized) return 0;
    try {
      const memos = this.#currentMemos();
      ints.set(this.#host.kernel.arena(from, from + states), this.#plan.at.states >> 2);
      this.#isRunning = true;
      expanded = run(states, memos);
      this.#isRunning = false;
      this.returned = ints[RETURNED >> 2];
      this.#moveCounts();
      this.tally.asked += memos.missCost;
      memos.missCost = 0;
      memos.review(expanded);
    } catch (error) {
      if (!(error instanceof HeapFull)) throw error;
      this.regroup();
    }
    this.tally.expanded += expanded;
    if (expanded < states) this.tally.left++;
    return expanded;
  }

  rethrow(): void {
    if (this.#thrown !== undefined) throw this.#thrown.error;
  }

  #currentMemos(): WasmMemos {
    const { queries: questions, premisesHeld } = this.#host.kernel;
    if (this.#memos === undefined) {
      this.#memos = new WasmMemos(
        this.#heap,
        this.#plan,
        this.#host.model,
        this.#host.actions.instances,
        this.#host.tuning,
      );
      this.#memos.addPredicates(questions);
      this.#sought = undefined;
    }
    const witnessed = this.#host.kernel.witnessed();
    const sought = `${witnessed} ${premisesHeld}`;
    if (sought !== this.#sought)
      this.#memos.setInsideQueries(questions.inside(witnessed, premisesHeld));
    this.#sought = sought;
    return this.#memos;
  }

  #miss(memo: number, entry: number): number {
    try {
      return this.#memos!.miss(memo, entry);
    } catch (error) {
      discardArrays();
      if (error instanceof HeapFull) this.regroup();
      else this.#thrown = { error };
      return 0;
    }
  }

  #moveCounts(): void {
    const { ints } = this.#heap;
    let at = this.#plan.at.counters >> 2;
    for (const counts of this.#counts) {
      for (let i = 0; i < counts.length; i++, at++) {
        counts[i] += ints[at];
        ints[at] = 0;
      }
    }
  }
}
