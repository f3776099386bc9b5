// Why a state that the spec may be in does not lead to what was observed.
import type { GuardCondition } from "../model/definition/model.ts";
import { argumentsToJson, stateToJson } from "../model/semantics/state-json.ts";
import { argumentsOf, enabled, findFailedCondition } from "../model/semantics/step.ts";
import type { Attempt, Candidate, FailedGuard, NamedStep } from "./divergence.ts";
import type { ExpectedAction } from "./hinted.ts";
import type { ObservedStep } from "./paths.ts";
import type { SpecState, SpecStateCache } from "./spec-states.ts";
import { formatExpectedAction, listDifferences, toNamedStep } from "./texts.ts";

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
    argumentsOf(model, action, state)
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
