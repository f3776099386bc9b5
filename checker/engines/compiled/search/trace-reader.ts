import type { PlainState } from "../../../model/state/plain-state.ts";
import type { Kernel } from "../kernel/kernel.ts";
import { decode } from "../state/encoding/decode.ts";
import type { Layout } from "../state/encoding/layout.ts";
import type { SymmetryReduction } from "../symmetry/symmetry.ts";

/** What the kernel has stored, as plain states, and the ways to them. */
export class TraceReader {
  readonly #kernel: Kernel;
  readonly #layout: Layout;
  readonly #symmetry: SymmetryReduction | undefined;

  constructor(kernel: Kernel, layout: Layout, symmetry: SymmetryReduction | undefined) {
    this.#symmetry = symmetry;
    this.#kernel = kernel;
    this.#layout = layout;
  }

  stateAt(state: number): PlainState {
    this.#kernel.load(state);
    return this.decode(this.#kernel.words());
  }

  decode(words: Int32Array): PlainState {
    return decode(this.#layout.root, words);
  }

  /** The states on a shortest run to this one, then the last, if there is one more: by a step that violates the property, if one is given. */
  traceTo(end: number, last?: Int32Array, violated?: string): PlainState[] {
    const run = last ? [last] : [];
    for (let state = end; state >= 0; state = this.#kernel.parentOf(state)) {
      this.#kernel.load(state);
      run.unshift(this.#kernel.words());
    }
    return this.#symmetry
      ? this.#symmetry.concretize(run, violated)
      : run.map((words) => this.decode(words));
  }

  /** How many states are on a shortest run to this one. */
  depthOf(state: number): number {
    let depth = 0;
    for (let at = state; at >= 0; at = this.#kernel.parentOf(at)) depth++;
    return depth;
  }

  /** The same of several states by name, each with a run to it. */
  tracesTo(
    states: ReadonlyMap<string, number>,
  ): ReadonlyMap<string, { readonly depth: number; run(): PlainState[] }> {
    return new Map(
      [...states].map(([name, state]) => [
        name,
        { depth: this.depthOf(state), run: () => this.traceTo(state) },
      ]),
    );
  }

  *all(): Iterable<PlainState> {
    for (let state = 0; state < this.#kernel.count; state++) yield this.stateAt(state);
  }
}
