// Expands batches of states in WebAssembly. It handles only states at which nothing happens: at a violation, a witness, an error or
// a recipe that is not known yet it stops, and the kernel expands that state in JavaScript.
import type { Model } from "../../../../model/definition/model.ts";
import type { SharedStep } from "../../memo/shared-step.ts";
import type { TracedActions } from "../../memo/traced-actions.ts";
import { forget } from "../../state/accessors/array-faces.ts";
import type { Layout } from "../../state/encoding/layout.ts";
import type { Batches } from "../batch-source.ts";
import { countsOf } from "../counts.ts";
import type { Kernel } from "../kernel.ts";
import type { Pace } from "../pace.ts";
import { Heap, HeapFull } from "./heap.ts";
import { type Instance, instantiate } from "./instantiate.ts";
import { Memos } from "./memos.ts";
import { moduleSource } from "./module-source.ts";
import { EXPANDED, MOST_STATES, MOST_SUCCESSORS, type Plan, planOf, RETURNED } from "./plan.ts";

/** The module's code grows with the words of a state, and the work for each state with the positions. */
const MOST_WORDS = 64;
const MOST_POSITIONS = 2 ** 14;
/** A step has one bit for each. */
const MAX_LOSSY_NETWORKS = 32;
const MOST_BYTES = 2 ** 27;
const LEAST_HEAP = 2 ** 17;

/** The search that states are expanded for. */
export interface Host {
  readonly model: Model;
  readonly layout: Layout;
  readonly kernel: Kernel;
  readonly traced: TracedActions;
  readonly pace: Pace;
}

export class Expander implements Batches {
  readonly #host: Host;
  readonly #plan: Plan;
  readonly #instance: Instance;
  readonly #heap: Heap;
  readonly #counts: readonly Float64Array[];
  #memos: Memos | undefined;
  /** The witnesses and premises that were still looked for when the memos were made. */
  #sought: string | undefined;
  #thrown: { readonly error: unknown } | undefined;
  #isRunning = false;
  readonly successors: Int32Array;
  readonly parents: Int32Array;
  readonly tags: Int32Array;
  steps: readonly SharedStep[] = [];
  returned = 0;
  /** How many states it has expanded, how many it has left to JavaScript, and how often it asked about a recipe or a property. */
  readonly tally = { expanded: 0, left: 0, asked: 0 };

  /** Undefined if the model is too wide, or so many bytes are too few. */
  static of(host: Host, bytes: number): Expander | undefined {
    const { model, layout, traced } = host;
    const plan = planOf(model, layout, traced.ways);
    if (
      plan.words > MOST_WORDS ||
      plan.positions > MOST_POSITIONS ||
      bytes < plan.at.heap + LEAST_HEAP
    )
      return undefined;
    if (plan.lossy.length > MAX_LOSSY_NETWORKS) return undefined;
    const miss = (memo: number, entry: number): number => expander!.#miss(memo, entry);
    const instance = instantiate(moduleSource(plan, model), Math.min(bytes, MOST_BYTES), miss);
    const expander = instance && new Expander(host, plan, instance);
    return expander;
  }

  private constructor(host: Host, plan: Plan, instance: Instance) {
    this.#host = host;
    this.#plan = plan;
    this.#instance = instance;
    this.#heap = new Heap(instance, plan.at.heap);
    this.#counts = countsOf(host.kernel);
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
      this.#instance.expand(states, Math.min(room, MOST_SUCCESSORS), Number(isFiltered)),
    );
  }

  expandAgain(from: number, to: number): number {
    return this.#expand(from, to, (states, memos) => {
      this.steps = memos.steps;
      return memos.unchecked(() => this.#instance.expand(states, MOST_SUCCESSORS, 0));
    });
  }

  #expand(from: number, to: number, run: (states: number, memos: Memos) => number): number {
    const { ints } = this.#heap;
    const states = Math.min(MOST_STATES, to - from);
    let expanded = 0;
    this.returned = 0;
    this.#thrown = undefined;
    if (!this.#host.traced.areAllTraced) return 0;
    try {
      const memos = this.#currentMemos();
      ints.set(this.#host.kernel.arena(from, from + states), this.#plan.at.states >> 2);
      this.#isRunning = true;
      expanded = run(states, memos);
      this.#isRunning = false;
      this.returned = ints[RETURNED >> 2];
      this.#moveCounts();
      this.tally.asked += memos.asked;
      memos.asked = 0;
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

  #currentMemos(): Memos {
    const { questions, premisesHeld } = this.#host.kernel;
    if (this.#memos === undefined) {
      this.#memos = new Memos(
        this.#heap,
        this.#plan,
        this.#host.model,
        this.#host.traced.ways,
        this.#host.pace,
      );
      this.#memos.ask(questions);
      this.#sought = undefined;
    }
    const witnessed = this.#host.kernel.witnessed();
    const sought = `${witnessed} ${premisesHeld}`;
    if (sought !== this.#sought) this.#memos.askInside(questions.inside(witnessed, premisesHeld));
    this.#sought = sought;
    return this.#memos;
  }

  #miss(memo: number, entry: number): number {
    try {
      return this.#memos!.miss(memo, entry);
    } catch (error) {
      forget();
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
