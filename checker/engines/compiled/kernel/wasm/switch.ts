// When a search uses WebAssembly: from some thousand states on, and for as long as the memos mostly have the answer.
import type { BatchExpander } from "../batch-source.ts";
import { MIN_RECOMPILE_GROWTH, RECOMPILE_FACTOR } from "../tuning.ts";
import { WasmExpander, type WasmHost } from "./expander.ts";

/** It is judged by so many states at a time, or half of those expanded so far: a long search can afford to learn more. */
const MIN_REVIEW_STATES = 2 ** 16;
/** JavaScript alone is faster if it is asked more often than this for each state; a state left to it counts as so many questions. */
const MAX_COST_PER_STATE = 20;
const COST_PER_STATE_LEFT = 40;
/** The share of a limit on memory that the module may take. */
const MEMORY_SHARE = 1 / 16;

export class WasmSwitch {
  readonly #host: WasmHost;
  readonly #from: number;
  #expander: WasmExpander | undefined;
  /** When it is next started or regrouped, in states expanded, and how many runs of recipes were known the last time. */
  #next: number;
  #runs = 0;
  #trial = { expanded: 0, left: 0, asked: 0 };
  isOn = false;

  constructor(host: WasmHost, from: number) {
    this.#host = host;
    this.#from = from;
    this.#next = from;
  }

  get bytes(): number {
    return this.#expander?.bytes ?? 0;
  }

  get batches(): BatchExpander | undefined {
    return this.isOn ? this.#expander : undefined;
  }

  /** How many states were expanded in WebAssembly. */
  get expanded(): number {
    return this.#expander?.tally.expanded ?? 0;
  }

  /** Before the next state is expanded, after so many, in a search that may take so many bytes. */
  update(expanded: number, bytes: number): void {
    if (
      this.isOn &&
      !(
        this.#host.actions.areAllMemoized &&
        this.#pays(this.#expander!, Math.max(MIN_REVIEW_STATES, expanded / 2))
      )
    )
      this.#use(undefined);
    if (expanded < this.#next && !this.#isSureToBegin(expanded)) return;
    this.#next = Math.max(1, expanded) * RECOMPILE_FACTOR;
    if (!this.#host.actions.areAllMemoized) return;
    this.#expander ??= WasmExpander.create(this.#host, bytes * MEMORY_SHARE);
    if (this.#host.actions.runs >= this.#runs * MIN_RECOMPILE_GROWTH) {
      this.#runs = this.#host.actions.runs;
      this.#expander?.regroup();
    }
    if (!this.isOn) this.#use(this.#expander);
  }

  /** Stored states will all be expanded. Once there are enough, waiting would only have JavaScript optimised for nothing. */
  #isSureToBegin(expanded: number): boolean {
    return (
      this.#next === this.#from &&
      this.#host.kernel.count >= this.#from &&
      expanded * RECOMPILE_FACTOR >= this.#from
    );
  }

  #use(expander: WasmExpander | undefined): void {
    expander?.forgetRecent();
    this.isOn = expander !== undefined;
    this.#host.kernel.setBatchExpander(expander);
  }

  #pays({ tally }: WasmExpander, onTrial: number): boolean {
    const left = tally.left - this.#trial.left;
    const states = tally.expanded - this.#trial.expanded + left;
    const asked = tally.asked - this.#trial.asked + left * COST_PER_STATE_LEFT;
    const pays = asked <= onTrial * MAX_COST_PER_STATE;
    if (!pays || states >= onTrial) this.#trial = { ...tally };
    return pays;
  }
}
