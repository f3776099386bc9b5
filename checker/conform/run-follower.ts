// One run, followed as it happens, in bounded memory.
import { SpecError } from "../../specs/language/spec-error.ts";
import { MatchTally } from "./coverage.ts";
import type { Divergence } from "./divergence.ts";
import { explainDivergence, type LabeledStep } from "./explain-divergence.ts";
import type { ObservedValues } from "./observation.ts";
import { toObservedFields } from "./observation-json.ts";
import type { Candidates, MatchOutcome, Tracker } from "./tracker.ts";

/** Whether the run so far is one of the spec. What diverged once stays so. */
export type Outcome =
  | { readonly verdict: "conforms" }
  | { readonly verdict: "diverges" | "inconclusive"; readonly divergence: Divergence };

const CONFORMS: Outcome = { verdict: "conforms" };
/** So many states of the spec and observations are remembered before all but the last steps are forgotten. */
const MAX_CACHE_ENTRIES = 50_000;

export class RunFollower {
  readonly tally: MatchTally;
  steps = 0;
  mostCandidates = 0;
  outcome: Outcome = CONFORMS;
  private readonly tracker: Tracker;
  private readonly window: number;
  private readonly maxCacheEntries: number;
  private omitted = 0;
  /** Steps were dropped before which hidden ones were possible that were not needed then. */
  private narrowed = false;
  private first: ObservedValues | undefined;
  private current: Candidates | undefined;
  /** The last steps, and where the spec may have been before each. */
  private run: { readonly step: LabeledStep; readonly from: Candidates }[] = [];

  constructor(tracker: Tracker, window: number, memory = MAX_CACHE_ENTRIES) {
    if (!(window >= 1))
      throw new SpecError(
        `the window: expected the number of steps to remember, at least 1, got ${window}.`,
      );
    this.tracker = tracker;
    this.window = window;
    this.maxCacheEntries = memory;
    this.tally = new MatchTally(tracker.model);
  }

  get candidates(): Candidates["states"] {
    return this.current?.states ?? [];
  }

  /** The outcome if the run ends here. A run of which nothing was observed does not pass. */
  get finalOutcome(): Outcome {
    if (this.outcome !== CONFORMS || this.tally.hasObservation) return this.outcome;
    const divergence: Divergence = {
      schema: 1,
      target: this.tracker.model.target,
      class: "nothing-observed",
      omitted: 0,
      start: this.first === undefined ? {} : toObservedFields(this.first),
      run: [],
      candidates: this.candidates.length,
      closest: [],
      fitting: [],
    };
    return { verdict: "inconclusive", divergence };
  }

  begin(seen: ObservedValues): Outcome {
    if (this.first)
      throw new SpecError("the run has already started. Create a new matcher for each run.");
    this.first = seen;
    return this.record(this.tracker.start(seen));
  }

  follow(step: LabeledStep): Outcome {
    if (this.outcome !== CONFORMS) return this.outcome;
    if (!this.current) throw new SpecError("the run has not started. Call start first.");
    const from = this.current;
    this.run.push({ step, from });
    this.steps++;
    const came = this.tracker.advance(from, step.observed);
    return this.record(came.kind === "none" ? this.retryEagerly(came) : came);
  }

  private record(came: MatchOutcome): Outcome {
    this.tally.add(came);
    if (came.kind !== "matched") return (this.outcome = this.buildFailure(came));
    this.current = came.to;
    this.mostCandidates = Math.max(this.mostCandidates, came.to.states.length);
    if (this.run.length >= 2 * this.window) this.shrinkWindow(this.run.length - this.window);
    if (this.tracker.size > this.maxCacheEntries) this.evictCaches();
    return CONFORMS;
  }

  private buildFailure(came: MatchOutcome): Outcome {
    const steps = this.run.map(({ step }) => step);
    const start = this.run.length > 0 ? this.run[0].from : undefined;
    const divergence = explainDivergence(
      this.tracker,
      { omitted: this.omitted, first: this.first as ObservedValues, start, steps },
      came,
    );
    if (came.kind === "capped") return { verdict: "inconclusive", divergence };
    const isNarrowed = came.kind === "none" && this.narrowed;
    return {
      verdict: "diverges",
      divergence: { ...divergence, ...(isNarrowed ? { narrowed: true } : {}) },
    };
  }

  /** A hidden step may have been possible only before it was needed: as far as the run is known, it is looked for there. */
  private retryEagerly(otherwise: MatchOutcome): MatchOutcome {
    const { settings: freedom } = this.tracker;
    if (freedom.eager || freedom.hidden.length === 0) return otherwise;
    this.tracker.settings = { ...freedom, eager: true };
    let at: MatchOutcome = otherwise;
    let from = this.run[0].from;
    let followed = 0;
    for (const { step } of this.run) {
      followed++;
      at = this.tracker.advanceUncached(from, step.observed);
      if (at.kind !== "matched") break;
      from = at.to;
    }
    this.tracker.settings = freedom;
    if (at.kind === "none") return otherwise;
    // Without its hidden steps the run up to here cannot be told again.
    if (at.kind === "matched") this.dropSteps(this.run.length);
    // What broke a promise, or was given up, may be an earlier step than the one that could not be followed.
    else this.run = this.run.slice(0, followed);
    return at;
  }

  private shrinkWindow(count: number): void {
    const { eager, hidden } = this.tracker.settings;
    if (count > 0 && !eager && hidden.length > 0) this.narrowed = true;
    this.dropSteps(count);
  }

  private dropSteps(count: number): void {
    const dropped = this.run.slice(0, count);
    this.run = this.run.slice(count);
    this.omitted += count;
    this.first = dropped.at(-1)?.step.observed.after ?? this.first;
  }

  private evictCaches(): void {
    this.shrinkWindow(Math.max(0, this.run.length - this.window));
    const kept = this.tracker.forget([
      this.current as Candidates,
      ...this.run.map(({ from }) => from),
    ]);
    this.current = kept[0];
    this.run = this.run.map(({ step }, i) => ({ step, from: kept[i + 1] }));
  }
}
