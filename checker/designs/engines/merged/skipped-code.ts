// Runs the code that the merged graph has skipped, such as the callback of `s.network.some(…)`.
//
// The proofs hold whatever that code returns, but the exact search would report an error in it. So once
// the graph is complete, each callback is run in each merged state, on every message that any step sends.
// Some code stays out of reach: what follows a loop over the network or over some of its messages, and the queries of
// step properties, of `allow` and of goals.
import type { Arguments, Model } from "../../../core/model/definition/model.ts";
import { requireBooleanResult } from "../compiled/memo/memoized-predicates.ts";
import { discardArrays } from "../compiled/state/accessors/array-accessors.ts";
import { toPredicate } from "./hidden-model.ts";
import { createNetworkReads, mayReturn, type SpecPredicate } from "./hidden-state.ts";
import type { MergedGraph } from "./merged-graph.ts";
import type { MergedSteps } from "./merged-steps.ts";
import type { Message } from "./network-edits.ts";

const STATES_BETWEEN_PAUSES = 16;

/** The code that only real steps have run, and so not in every state. */
export interface SampledCode {
  /** The actions whose guards have such code. */
  readonly guards: Set<string>;
  /** Whether a property, a bound or `terminal` has. */
  hasProperties: boolean;
}

/** Lists all code that the graph has skipped so far. */
export const listSkippedCode = (model: Model, steps: MergedSteps | undefined): SampledCode => {
  if (steps === undefined) return { guards: new Set(), hasProperties: false };
  const { guardReads, propertyReads, stepReads, boundReads, goalReads } = steps.hidden;
  const actions = model.actions.filter(({ index }) => guardReads[index].hasSkippedCode);
  return {
    guards: new Set(actions.map(({ name }) => name)),
    hasProperties: [propertyReads, stepReads, boundReads, ...goalReads].some(
      (one) => one.hasSkippedCode,
    ),
  };
};

interface Probe {
  /** The action whose guard it runs. It is undefined for a property. */
  readonly action?: string;
  /** It applies where these messages may be in flight. */
  readonly messages: readonly number[];
  readonly appliesBeyondBounds?: boolean;
  readonly conditions: readonly SpecPredicate[];
  readonly args?: Arguments;
}

/** The result of running the skipped code: what remains, and the states in which some of it throws. */
export interface SkippedCodeReport {
  readonly remaining: SampledCode;
  readonly failures: readonly number[];
}

/** Returns a function that runs the code in a state. It returns true if some question had too many answers to try. */
const createRun = (
  { conditions, args }: Probe,
  { hidden }: MergedSteps,
  possible: readonly Message[],
): ((state: unknown) => boolean) => {
  // No run of this predicate returns true, so all combinations of answers are tried.
  const holds = (state: unknown): boolean => {
    for (const condition of conditions)
      if (!requireBooleanResult(condition.holds(state, args))) break;
    return false;
  };
  return mayReturn(true, {
    holds,
    code: conditions.flatMap(({ code }) => code),
    states: 1,
    networks: hidden.networks,
    reads: createNetworkReads(),
    possible,
  });
};

const listPropertyProbes = (model: Model): Probe[] => {
  const createProbe = (holds: SpecPredicate["holds"], appliesBeyondBounds: boolean): Probe => ({
    messages: [],
    appliesBeyondBounds,
    conditions: [toPredicate(holds)],
  });
  return [
    ...[...model.invariants, ...model.within].map(({ holds }) => createProbe(holds, true)),
    ...model.witnesses.map(({ holds }) => createProbe(holds, false)),
    ...(model.terminal ? [createProbe(model.terminal, false)] : []),
  ];
};

const listGuardProbes = (steps: MergedSteps): Probe[] =>
  [...steps.unprompted, ...steps.receivers.flat()]
    .filter(({ action }) => steps.hidden.guardReads[action].hasSkippedCode)
    .map(({ action, step, messages }) => ({
      action: step.name,
      messages,
      conditions: steps.hidden.guards[action],
      args: step.args,
    }));

/**
 * The run on all messages can be memoized. If it throws, that may be on a message which cannot be in
 * flight in this state, so it is repeated with only the state's own. The state must be loaded.
 */
const memoizeRun = (probe: Probe, steps: MergedSteps, graph: MergedGraph) => {
  const { messages } = steps.hidden.edits;
  const runOnAll = steps.memoize("a query of the network", createRun(probe, steps, messages));
  return (state: number): boolean => {
    try {
      return runOnAll();
    } catch {
      discardArrays();
      const own = messages.filter((_, message) => graph.sets.has(state, message));
      return createRun(probe, steps, own)(steps.toRealState(graph.table.copy(state)));
    }
  };
};

export function* runSkippedCode(
  model: Model,
  steps: MergedSteps,
  graph: MergedGraph,
): Generator<void, SkippedCodeReport> {
  const { propertyReads, stepReads, boundReads, goalReads } = steps.hidden;
  const hasProperties = propertyReads.hasSkippedCode || boundReads.hasSkippedCode;
  const probes = [
    ...(hasProperties ? listPropertyProbes(model) : []),
    ...listGuardProbes(steps),
  ].map((probe) => ({ ...probe, run: memoizeRun(probe, steps, graph) }));
  const remaining: SampledCode = {
    guards: new Set(),
    hasProperties:
      stepReads.hasSkippedCode ||
      (boundReads.hasSkippedCode && model.allow.length > 0) ||
      goalReads.some(({ hasSkippedCode }) => hasSkippedCode),
  };
  const failures: number[] = [];
  for (let state = 0; probes.length > 0 && state < graph.table.count; state++) {
    const isWithinBounds = graph.isWithinBounds(state);
    graph.load(state);
    try {
      for (const { action, messages, appliesBeyondBounds, run } of probes) {
        if (!isWithinBounds && !appliesBeyondBounds) continue;
        if (!messages.every((message) => graph.sets.has(state, message)) || !run(state)) continue;
        if (action === undefined) remaining.hasProperties = true;
        else remaining.guards.add(action);
      }
    } catch {
      discardArrays();
      failures.push(state);
    }
    if (state % STATES_BETWEEN_PAUSES === 0) yield;
  }
  return { remaining, failures };
}
