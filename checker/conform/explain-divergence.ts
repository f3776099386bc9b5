// A run that the spec cannot follow, told in full: the steps before, and why not the last one.

import { SpecError } from "../../specs/language/spec-error.ts";
import type { GuardCondition } from "../model/definition/model.ts";
import { argumentsToJson, stateToJson } from "../model/semantics/json.ts";
import { enabled, findFailedCondition, listArguments } from "../model/semantics/step.ts";
import type { Json } from "../result.ts";
import type {
  Attempt,
  Candidate,
  Divergence,
  DivergenceClass,
  FailedGuard,
  MatchedStep,
  NamedStep,
} from "./divergence.ts";
import type { ExpectedAction } from "./hints.ts";
import { matchesObservation, type ObservedValues } from "./observation.ts";
import {
  formatExpectedAction,
  listDifferences,
  toJsonOrText,
  toNamedStep,
  toObservedFields,
} from "./observation-json.ts";
import type { MatchingPaths, ObservedStep } from "./path-search.ts";
import type { SpecState, SpecStateCache } from "./spec-state-cache.ts";
import type { Candidates, MatchOutcome, Tracker } from "./tracker.ts";

// Why a state that the spec may be in does not lead to what was observed.

const MAX_FAILED_GUARDS = 4;
const MAX_SOURCE_LENGTH = 300;

/** Those that come nearest to what was observed, best first. */
export const findClosestCandidates = (
  states: SpecStateCache,
  from: readonly SpecState[],
  seen: ObservedStep,
  most: number,
): readonly Candidate[] =>
  from
    .map((at) => ({ at, attempts: tryHints(states, at, seen) }))
    .map(({ at, attempts }) => ({
      at,
      attempts,
      far: Math.min(...attempts.map(measureDistance), MAX_DISTANCE),
    }))
    .sort((one, other) => one.far - other.far || one.at.index - other.at.index)
    .slice(0, most)
    .map(({ at, attempts }) => ({
      state: stateToJson(states.model.variables, at.state),
      enabled: listEnabledSteps(states, at),
      attempts,
    }));

/** What each hint comes to. Where nothing is known of what was done, only what could have been. */
export const tryHints = (
  states: SpecStateCache,
  at: SpecState,
  seen: ObservedStep,
): readonly Attempt[] => {
  const attempts = seen.does.alternatives.map((way) => tryAlternative(states, at, way, seen));
  return seen.does.isUnobserved
    ? attempts.filter(({ outcome }) => outcome.kind === "after" || outcome.kind === "before")
    : attempts;
};

const tryAlternative = (
  states: SpecStateCache,
  start: SpecState,
  way: readonly ExpectedAction[],
  seen: ObservedStep,
): Attempt => {
  const texts = way.map(formatExpectedAction);
  const before = listDifferences(seen.before, start.state);
  if (before.length > 0) return { way: texts, outcome: { kind: "before", differences: before } };
  let ends: readonly { readonly at: SpecState; readonly args: NamedStep["args"] }[] = [
    { at: start, args: {} },
  ];
  for (const [stuck, wanted] of way.entries()) {
    const next = ends.flatMap(({ at }) =>
      states
        .stepsFrom(at, wanted)
        .map(({ to, action, args }) => ({ at: to, args: argumentsToJson(action, args) })),
    );
    if (next.length === 0)
      return { way: texts, stuck, outcome: explainDisabled(states, ends[0].at, wanted) };
    ends = next;
  }
  const [best] = ends
    .map(({ at, args }) => ({ args, differences: listDifferences(seen.after, at.state) }))
    .sort((one, other) => one.differences.length - other.differences.length);
  return { way: texts, outcome: { kind: "after", ...best } };
};

const explainDisabled = (
  states: SpecStateCache,
  at: SpecState,
  wanted: ExpectedAction,
): Attempt["outcome"] => {
  const offered = states.listArguments(at, wanted);
  if (offered.length === 0) return { kind: "no-arguments" };
  const refusals = offered.flatMap((args): FailedGuard[] => {
    const condition = findFailedCondition(states.model, wanted.action, at.state, args);
    return condition === undefined
      ? []
      : [{ args: argumentsToJson(wanted.action, args), ...describeCondition(condition) }];
  });
  return { kind: "refused", refusals: refusals.slice(0, MAX_FAILED_GUARDS) };
};

const describeCondition = ({
  name,
  holds,
}: GuardCondition): Pick<FailedGuard, "condition" | "text"> => {
  const text = String(holds).replace(/\s+/g, " ");
  const short =
    text.length > MAX_SOURCE_LENGTH ? `${text.slice(0, MAX_SOURCE_LENGTH - 3)}...` : text;
  return name === undefined ? { text: short } : { condition: name, text: short };
};

/** None of them is taken: what the implementation did not do may lead beyond the bounds that the spec's variables have. */
const listEnabledSteps = ({ model }: SpecStateCache, { state }: SpecState): readonly NamedStep[] =>
  model.actions.flatMap((action) =>
    listArguments(model, action, state)
      .filter((args) => enabled(model, action, state, args))
      .map((args) => toNamedStep(action, args)),
  );

const MAX_DISTANCE = 1_000_000;

/** A step that can be taken is nearer than one that cannot, and a state that stays as it is, is further than one that moves. */
const measureDistance = ({ way, stuck = 0, outcome }: Attempt): number => {
  switch (outcome.kind) {
    case "after":
      return (way.length === 0 ? 10_000 : 0) + outcome.differences.length;
    case "before":
      return 20_000 + outcome.differences.length;
    case "refused":
      return 1_000 - stuck;
    case "no-arguments":
      return 2_000 - stuck;
  }
};

/** A step as it was seen, by the name that the implementation gives it. */
export interface LabeledStep {
  readonly action: string;
  readonly args: unknown;
  readonly observed: ObservedStep;
}

/** A run as far as it is remembered. */
export interface ObservedRun {
  readonly omitted: number;
  readonly first: ObservedValues;
  /** Where the spec may have been at its beginning; undefined when no initial state fits. */
  readonly start: Candidates | undefined;
  readonly steps: readonly LabeledStep[];
}

const MAX_CANDIDATES_SHOWN = 3;

/** The run, whose last step (or whose beginning, when it has none) led to this. */
export const explainDivergence = (
  tracker: Tracker,
  run: ObservedRun,
  came: MatchOutcome,
): Divergence => {
  const { steps, start } = run;
  const common = {
    schema: 1 as const,
    target: tracker.model.target,
    omitted: run.omitted,
    start: toObservedFields(run.first),
  };
  const last = steps.at(-1);
  if (last === undefined || start === undefined)
    return { ...common, run: [], ...explainInitialMismatch(tracker, run.first, came) };
  const prefix = steps.slice(0, -1);
  const { told, at } = describeSteps(tracker, start, prefix);
  const { observed: seen } = last;
  return {
    ...common,
    run: told,
    step: {
      ...labelToJson(last),
      before: toObservedFields(seen.before),
      seen: toObservedFields(seen.after),
    },
    candidates: at.states.length,
    closest: findClosestCandidates(tracker.states, at.states, seen, MAX_CANDIDATES_SHOWN),
    fitting: came.kind === "none" ? findFittingSteps(tracker, at.states, seen) : [],
    ...diagnoseLastStep(tracker, run, at, came),
  };
};

/** The run after which the implementation itself failed. */
export const explainThrown = (
  tracker: Tracker,
  run: ObservedRun & { readonly start: Candidates },
  error: Error,
): Divergence => {
  const { told, at } = describeSteps(tracker, run.start, run.steps);
  const stack = error.cause instanceof Error ? error.cause.stack : undefined;
  return {
    schema: 1,
    target: tracker.model.target,
    class: "threw",
    omitted: run.omitted,
    start: toObservedFields(run.first),
    run: told,
    candidates: at.states.length,
    closest: [],
    fitting: [],
    threw: { message: error.message, ...(stack === undefined ? {} : { stack }) },
  };
};

const labelToJson = ({
  action,
  args,
}: LabeledStep): { readonly action: string; readonly args: Json } => ({
  action,
  args: toJsonOrText(args),
});

type Diagnosis = Pick<Divergence, "class" | "hidden" | "broken" | "cap">;

const explainInitialMismatch = (
  tracker: Tracker,
  first: ObservedValues,
  came: MatchOutcome,
): Diagnosis & Pick<Divergence, "candidates" | "closest" | "fitting"> => {
  const initials = tracker.states.initial();
  const nothing = tracker.parseHints("stutter", "the beginning");
  const look: ObservedStep = { index: -1, does: nothing, before: first, after: first };
  const shown = findClosestCandidates(tracker.states, initials, look, MAX_CANDIDATES_SHOWN).map(
    (candidate) => ({
      ...candidate,
      enabled: [],
    }),
  );
  return {
    candidates: initials.length,
    closest: shown,
    fitting: [],
    ...diagnoseOutcome(tracker, came, "initial-mismatch"),
  };
};

const diagnoseOutcome = (
  tracker: Tracker,
  came: MatchOutcome,
  otherwise: DivergenceClass,
): Diagnosis => {
  if (came.kind === "capped") return { class: "inconclusive", cap: tracker.settings.maxCandidates };
  if (came.kind === "broken") {
    const state = stateToJson(tracker.model.variables, came.at.state);
    return { class: "invariant-violated", broken: { invariants: came.invariants, state } };
  }
  return { class: otherwise };
};

const diagnoseLastStep = (
  tracker: Tracker,
  run: ObservedRun,
  at: Candidates,
  came: MatchOutcome,
): Diagnosis => {
  const hidden = came.kind === "none" ? tryOneMoreHiddenStep(tracker, run) : undefined;
  if (hidden) return { class: "needs-more-hidden", hidden };
  const last = run.steps.at(-1) as LabeledStep;
  return diagnoseOutcome(
    tracker,
    came,
    came.kind === "none" ? classifyMismatch(tracker, at.states, last.observed) : "inconclusive",
  );
};

/** Goes along the steps once more, and tells of each what it was to the spec. */
const describeSteps = (
  tracker: Tracker,
  start: Candidates,
  steps: readonly LabeledStep[],
): { told: MatchedStep[]; at: Candidates } => {
  let at = start;
  const told = steps.map((step): MatchedStep => {
    const paths = tracker.findPaths(at.states, step.observed);
    const came = tracker.advance(at, step.observed);
    if (came.kind === "matched") at = came.to;
    return {
      ...labelToJson(step),
      seen: toObservedFields(step.observed.after),
      as: listDistinctSteps(paths),
      stutter: paths.alternatives.some((way) => step.observed.does.alternatives[way].length === 0),
      candidates: at.states.length,
    };
  });
  return { told, at };
};

const listDistinctSteps = ({ steps }: MatchingPaths): readonly NamedStep[] => {
  const named = steps.map(({ action, args }) => toNamedStep(action, args));
  return [...new Map(named.map((step) => [JSON.stringify(step), step])).values()];
};

/** Whether the whole run fits when one hidden step more is allowed each time. */
const tryOneMoreHiddenStep = (
  tracker: Tracker,
  { start, steps }: ObservedRun,
): Divergence["hidden"] => {
  const { settings: freedom } = tracker;
  if (freedom.hidden.length === 0) return undefined;
  const more = { ...freedom, maxHidden: freedom.maxHidden + 1, eager: true };
  let at = (start as Candidates).states;
  let paths: MatchingPaths | undefined;
  for (const { observed: seen } of steps) {
    const from = at;
    paths = ignoreSpecErrors(() => tracker.findPaths(from, seen, more));
    if (paths === undefined || paths.ends.length === 0 || paths.capped) return undefined;
    at = paths.ends;
  }
  return paths && { needed: more.maxHidden, path: listDistinctSteps(paths) };
};

/** Steps that the run did not take may lead where the spec goes wrong, such as beyond a bound: they explain nothing then. */
const ignoreSpecErrors = <T>(look: () => T): T | undefined => {
  try {
    return look();
  } catch (error) {
    if (error instanceof SpecError) return undefined;
    throw error;
  }
};

/** By the hint that came furthest. That the spec does nothing comes last: it is always possible. */
const classifyMismatch = (
  tracker: Tracker,
  from: readonly SpecState[],
  seen: ObservedStep,
): DivergenceClass => {
  const attempts = from.flatMap((at) => tryHints(tracker.states, at, seen));
  const moving = attempts.filter(({ way }) => way.length > 0);
  if (moving.length === 0 && seen.does.isUnobserved) return "no-action-enabled";
  const kinds = new Set(
    (moving.length > 0 ? moving : attempts).map(({ outcome }: Attempt) => outcome.kind),
  );
  if (kinds.has("after")) return "post-mismatch";
  if (kinds.has("refused")) return "guard-false";
  return kinds.has("before") ? "pre-mismatch" : "no-action-enabled";
};

/** What else the spec could do that looks like it: then the mapping may be wrong, and not the implementation. */
const findFittingSteps = (
  tracker: Tracker,
  from: readonly SpecState[],
  seen: ObservedStep,
): readonly NamedStep[] => {
  const { model, states } = tracker;
  const found = from
    .filter(({ state }) => matchesObservation(seen.before, state))
    .flatMap((at) =>
      model.actions.flatMap(({ name }) => {
        const steps =
          ignoreSpecErrors(() => states.stepsFrom(at, tracker.expectAction(name))) ?? [];
        return steps
          .filter(({ to }) => matchesObservation(seen.after, to.state))
          .map(({ action, args }) => toNamedStep(action, args));
      }),
    );
  return [...new Map(found.map((step) => [JSON.stringify(step), step])).values()];
};
