// When a search uses WebAssembly: from some thousand states on, and for as long as the memos mostly have the answer.
import type { Batches } from "../batch-source.ts";
import { CODED_AGAIN, WORTH_CODING } from "../pace.ts";
import { Expander, type Host } from "./expander.ts";

/** It is judged by so many states at a time, or half of those expanded so far: a long search can afford to learn more. */
const STATES_ON_TRIAL = 2 ** 16;
/** JavaScript alone is faster if it is asked more often than this for each state; a state left to it counts as so many questions. */
const MOST_ASKED = 20;
const ASKED_PER_STATE_LEFT = 40;
/** The share of a limit on memory that the module may take. */
const SHARE = 1 / 16;

export class Batching {
  readonly #host: Host;
  readonly #from: number;
  #expander: Expander | undefined;
  /** When it is next started or regrouped, in states expanded, and how many runs of recipes were known the last time. */
  #next: number;
  #runs = 0;
  #trial = { expanded: 0, left: 0, asked: 0 };
  isOn = false;

  constructor(host: Host, from: number) {
    this.#host = host;
    this.#from = from;
    this.#next = from;
  }

  get bytes(): number {
    return this.#expander?.bytes ?? 0;
  }

  get batches(): Batches | undefined {
    return this.isOn ? this.#expander : undefined;
  }

  /** How many states were expanded in WebAssembly. */
  get expanded(): number {
    return this.#expander?.tally.expanded ?? 0;
  }

  /** Before the next state is expanded, after so many, in a search that may take so many bytes. */
  attend(expanded: number, bytes: number): void {
    if (
      this.isOn &&
      !(
        this.#host.traced.areAllTraced &&
        this.#pays(this.#expander!, Math.max(STATES_ON_TRIAL, expanded / 2))
      )
    )
      this.#use(undefined);
    if (expanded < this.#next && !this.#isSureToBegin(expanded)) return;
    this.#next = Math.max(1, expanded) * CODED_AGAIN;
    if (!this.#host.traced.areAllTraced) return;
    this.#expander ??= Expander.of(this.#host, bytes * SHARE);
    if (this.#host.traced.runs >= this.#runs * WORTH_CODING) {
      this.#runs = this.#host.traced.runs;
      this.#expander?.regroup();
    }
    if (!this.isOn) this.#use(this.#expander);
  }

  /** Stored states will all be expanded. Once there are enough, waiting would only have JavaScript optimised for nothing. */
  #isSureToBegin(expanded: number): boolean {
    return (
      this.#next === this.#from &&
      this.#host.kernel.count >= this.#from &&
      expanded * CODED_AGAIN >= this.#from
    );
  }

  #use(expander: Expander | undefined): void {
    expander?.forgetRecent();
    this.isOn = expander !== undefined;
    this.#host.kernel.takeBatchesBy(expander);
  }

  #pays({ tally }: Expander, onTrial: number): boolean {
    const left = tally.left - this.#trial.left;
    const states = tally.expanded - this.#trial.expanded + left;
    const asked = tally.asked - this.#trial.asked + left * ASKED_PER_STATE_LEFT;
    const pays = asked <= onTrial * MOST_ASKED;
    if (!pays || states >= onTrial) this.#trial = { ...tally };
    return pays;
  }
}
