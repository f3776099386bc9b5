// The subset construction: the set of states that the spec may be in, after everything that was observed.
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { buildModel } from "../model/definition/build-model.ts";
import type { Model } from "../model/definition/model.ts";
import { getVariableSchemas } from "../model/schema/variables.ts";
import { type ExpectedAction, HintParser, type HintSet } from "./hints.ts";
import {
  isBlank,
  matchesObservation,
  NOTHING_OBSERVED,
  type ObservedValues,
  parseView,
} from "./observation.ts";
import {
  findMatchingPaths,
  type MatchingPaths,
  type MatchSettings,
  type ObservedStep,
} from "./path-search.ts";
import { type SpecState, SpecStateCache } from "./spec-state-cache.ts";
import { listFields, type StatePart, splitIntoParts } from "./state-parts.ts";

/** States that the spec may be in. Equal sets are one object, as long as none was forgotten. */
export interface Candidates {
  readonly index: number;
  readonly states: readonly SpecState[];
  readonly next: Map<ObservedStep, MatchOutcome>;
}

/** What came of one observation. */
export type MatchOutcome =
  | {
      readonly kind: "matched";
      readonly to: Candidates;
      /** By index: the actions on some path, and those on every path that is not hidden. */
      readonly actions: readonly number[];
      readonly certain: readonly number[];
      /** Whether the observation ruled anything out: it showed some state, or said what the spec did. */
      readonly isInformative: boolean;
    }
  | { readonly kind: "none" }
  | { readonly kind: "capped" }
  /** The spec allows what was observed, and breaks a promise of its own. */
  | { readonly kind: "broken"; readonly at: SpecState; readonly invariants: readonly string[] };

export interface TrackerOptions {
  readonly hidden?: readonly PropertyKey[] | undefined;
  readonly maxHidden?: number | undefined;
  readonly eager?: boolean | undefined;
  readonly candidates?: number | undefined;
}

/** What was seen of a state, each different look once. */
export interface InternedView extends ObservedValues {
  readonly index: number;
}
/** A look at nothing. */
export const EMPTY_VIEW: InternedView = { ...NOTHING_OBSERVED, index: -1 };
const MAX_VIEWS = 2 ** 30;

const NO_MATCH: MatchOutcome = { kind: "none" };
const CAPPED: MatchOutcome = { kind: "capped" };

export class Tracker {
  readonly model: Model;
  readonly states: SpecStateCache;
  settings: MatchSettings;
  private readonly parts: StatePart;
  /** The fields that some look told something of. */
  private readonly observedFields = new Set<string>();
  private readonly hintParser: HintParser;
  private readonly views = new Map<string, InternedView>();
  private readonly observedSteps = new Map<number | string, ObservedStep>();
  private readonly sets = new Map<string, Candidates>();
  private nextIndex = 0;

  constructor(instance: Instance<AnySpec>, options: TrackerOptions = {}) {
    this.model = buildModel(instance, listInvariantNames(instance));
    this.parts = splitIntoParts(getVariableSchemas(this.model.variables));
    this.states = new SpecStateCache(this.model);
    this.hintParser = new HintParser(this.model);
    this.settings = this.resolveSettings(options);
  }

  /** States, views and observations that are remembered. */
  get size(): number {
    return this.states.size + this.views.size + this.observedSteps.size + this.sets.size;
  }

  /** What a view or a glimpse of the spec's state tells. */
  internView(view: unknown, place: string): InternedView {
    if (view === undefined) return EMPTY_VIEW;
    const seen = parseView(this.parts, view, place);
    const known = this.views.get(seen.key);
    if (known) return known;
    for (const { part } of seen.leaves) this.observedFields.add(part.field);
    const look = { ...seen, index: this.nextIndex++ };
    this.views.set(seen.key, look);
    return look;
  }

  /** The fields of the spec's state that nobody ever looked at. */
  get unseen(): readonly string[] {
    return listFields(this.parts).filter((field) => !this.observedFields.has(field));
  }

  parseHints(hints: unknown, place: string): HintSet {
    return this.hintParser.parse(hints, place);
  }

  /** The action with whatever arguments. */
  expectAction(action: string): ExpectedAction {
    return this.hintParser.expectAction(action, this.model.target);
  }

  internStep(does: HintSet, before: InternedView, after: InternedView): ObservedStep {
    // Most observations say nothing of what was before, and a number is looked up faster than a text.
    const key =
      before === EMPTY_VIEW
        ? does.index * MAX_VIEWS + after.index
        : `${does.index},${before.index},${after.index}`;
    const known = this.observedSteps.get(key);
    if (known) return known;
    const observed = { index: this.nextIndex++, does, before, after };
    this.observedSteps.set(key, observed);
    return observed;
  }

  /** The initial states that look like that. */
  start(seen: ObservedValues): MatchOutcome {
    const fitting = this.states.initial().filter(({ state }) => matchesObservation(seen, state));
    return this.toOutcome({
      ends: fitting,
      hidden: 0,
      capped: fitting.length > this.settings.maxCandidates,
      steps: [],
      alternatives: [],
    });
  }

  advance(from: Candidates, seen: ObservedStep): MatchOutcome {
    const known = from.next.get(seen);
    if (known) return known;
    const came = this.advanceUncached(from, seen);
    from.next.set(seen, came);
    return came;
  }

  /** Advances without looking at what is remembered. */
  advanceUncached(from: Candidates, seen: ObservedStep): MatchOutcome {
    return this.toOutcome(this.findPaths(from.states, seen), seen);
  }

  /** The same, told in full and not remembered; with other freedom if it is given. */
  findPaths(
    from: readonly SpecState[],
    seen: ObservedStep,
    freedom = this.settings,
  ): MatchingPaths {
    return findMatchingPaths(this.states, from, seen, freedom);
  }

  /** Every set that is remembered, in the order in which they were met. */
  cachedSets(): Iterable<Candidates> {
    return this.sets.values();
  }

  /** Forgets all but these sets; what is returned stands for them. */
  forget(kept: readonly Candidates[]): Candidates[] {
    this.sets.clear();
    this.views.clear();
    this.observedSteps.clear();
    this.hintParser.forget();
    this.states.retainOnly(new Set(kept.flatMap(({ states }) => states)));
    return kept.map(({ states }) => this.internCandidates(states));
  }

  private toOutcome(
    { ends, capped, steps, alternatives: ways }: MatchingPaths,
    seen?: ObservedStep,
  ): MatchOutcome {
    if (capped) return CAPPED;
    if (ends.length === 0) return NO_MATCH;
    for (const at of ends) {
      const invariants = this.states.findViolatedInvariants(at);
      if (invariants.length > 0) return { kind: "broken", at, invariants };
    }
    const actions = [...new Set(steps.map(({ action }) => action.index))];
    const hinted = seen?.does.alternatives ?? [];
    const sure = ways.map((way) => new Set(hinted[way].map(({ action }) => action.index)));
    const certain = actions.filter(
      (action) => sure.length > 0 && sure.every((way) => way.has(action)),
    );
    const namesAction = !seen?.does.isUnobserved && hinted.some((way) => way.length > 0);
    const isInformative =
      seen !== undefined && (namesAction || !isBlank(seen.before) || !isBlank(seen.after));
    return { kind: "matched", to: this.internCandidates(ends), actions, certain, isInformative };
  }

  private internCandidates(ends: readonly SpecState[]): Candidates {
    const states = [...ends].sort((one, other) => one.index - other.index);
    const key = states.map(({ index }) => index).join();
    const known = this.sets.get(key);
    if (known) return known;
    const set = { index: this.nextIndex++, states, next: new Map() };
    this.sets.set(key, set);
    return set;
  }

  private resolveSettings({
    hidden = [],
    maxHidden = 2,
    eager = false,
    candidates = 4_096,
  }: TrackerOptions): MatchSettings {
    if (!Number.isInteger(maxHidden) || maxHidden < 0)
      throw new SpecError(`maxHidden: expected a whole number, got ${maxHidden}.`);
    if (!(candidates >= 1))
      throw new SpecError(`candidates: expected a positive number, got ${candidates}.`);
    const wanted = hidden.map((name) => this.hintParser.expectAction(String(name), "hidden"));
    return {
      hidden: wanted,
      maxHidden: wanted.length === 0 ? 0 : maxHidden,
      eager,
      maxCandidates: candidates,
    };
  }
}

/** Invariants alone are asked of what was observed: what the spec promises of steps and runs is its check's matter. */
const listInvariantNames = (instance: Instance<AnySpec>): string[] =>
  Object.entries(instance?.spec?.invariants ?? {})
    .filter(([, invariant]) => (invariant as { when?: boolean }).when !== false)
    .map(([name]) => name);
