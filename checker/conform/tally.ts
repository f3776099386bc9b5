import type { Model } from "../model/definition/model.ts";
import type { MatchOutcome } from "./tracker.ts";

/** How often an action of the spec was matched by what was observed. */
export interface MatchCounts {
  /** It may have been what happened. */
  readonly matched: number;
  /** It must have been: every reading of the observation has it. */
  readonly certain: number;
}

/** Counts the spec's actions over all steps that matched. */
export class MatchTally {
  /** Whether any step showed some state or named an action. */
  hasObservation = false;
  private readonly model: Model;
  private readonly matched: number[];
  private readonly certain: number[];

  constructor(model: Model) {
    this.model = model;
    this.matched = model.actions.map(() => 0);
    this.certain = model.actions.map(() => 0);
  }

  add(advance: MatchOutcome): void {
    if (advance.kind !== "matched") return;
    this.hasObservation ||= advance.isInformative;
    for (const action of advance.actions) this.matched[action]++;
    for (const action of advance.certain) this.certain[action]++;
  }

  get actions(): { readonly [action: string]: MatchCounts } {
    const { matched, certain } = this;
    return Object.fromEntries(
      this.model.actions.map(({ name, index }) => [
        name,
        { matched: matched[index], certain: certain[index] },
      ]),
    );
  }

  get neverMatched(): readonly string[] {
    return this.model.actions
      .filter(({ index }) => this.matched[index] === 0)
      .map(({ name }) => name);
  }

  /** Whether nothing was checked: the run only stuttered, or no step said anything about the spec. */
  get isVacuous(): boolean {
    return !this.hasObservation || this.matched.every((count) => count === 0);
  }
}
