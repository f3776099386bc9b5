import { SpecError } from "../../specs/language/spec-error.ts";
import { replay } from "../check/replay.ts";
import { explainError } from "../engines/compiled/search/failure.ts";
import { decode } from "../engines/compiled/state/encoding/decode.ts";
import type { Model } from "../model/definition/model.ts";
import { DEADLOCK } from "../model/definition/properties.ts";
import { listLossyNetworks } from "../model/state/leaves.ts";
import type { PlainState } from "../model/state/plain-state.ts";
import type { PropertyKind, PropertyResult, Trace } from "../result.ts";
import { buildTrace, type TraceClaim } from "../trace/build-trace.ts";
import type { ShrunkRun } from "./shrink.ts";
import type { SimulateResult, SimulationStop } from "./simulate-result.ts";
import type { FailingRun, Simulator } from "./simulator.ts";
import { ENABLED_ONLY, type RunFailure } from "./state-space.ts";

interface SimulationEnd {
  readonly ending: SimulationStop;
  readonly seconds: number;
  readonly empty: SimulateResult;
  /** Of a run that was found, the short one; undefined when it did not come to the same again. */
  readonly shrunk: ShrunkRun | undefined;
}

/** What is to be said of runs that came to some end. */
export const buildSimulateResult = (
  model: Model,
  simulator: Simulator,
  { ending, seconds, empty, shrunk }: SimulationEnd,
): SimulateResult => {
  const covered = { ...empty, ...summarizeRuns(model, simulator, seconds) };
  if (simulator.failingRun !== undefined)
    return { ...covered, ...describeFailure(model, simulator, simulator.failingRun, shrunk) };
  const stopped = ending === "time" || ending === "interrupted" ? { stoppedBy: ending } : {};
  const shown = simulator.shown === undefined ? {} : { shown: simulator.shown.trace() };
  return { ...covered, verdict: "incomplete", ...shown, ...stopped };
};

const summarizeRuns = (
  model: Model,
  simulator: Simulator,
  seconds: number,
): Partial<SimulateResult> => {
  const { statistics: tally, space: terrain } = simulator;
  const { actionCounts: taken, witnessCounts: witnessed, runs, steps, longest } = tally;
  const { depth, nothing, bounds } = tally.ends;
  const { within, allow } = terrain.cut;
  return {
    runs,
    steps,
    longest,
    distinct: terrain.distinct,
    seconds,
    stepsPerSecond: seconds > 0 ? Math.round(steps / seconds) : 0,
    ended: { depth, nothing, bounds },
    cut: Object.fromEntries([
      ...model.within.map(({ name }, i) => [name, within[i]]),
      ...model.allow.map(({ name }, i) => [name, allow[i]]),
      ...listLossyNetworks(model.variables).map(({ name }, i) => [
        name,
        simulator.successors.losses[i],
      ]),
    ]),
    actions: Object.fromEntries(model.actions.map(({ name }, i) => [name, taken[i]])),
    offeredOnly: model.actions
      .filter((_, i) => terrain.actionStatus[i] === ENABLED_ONLY && taken[i] === 0)
      .map(({ name }) => name),
    witnesses: Object.fromEntries(model.witnesses.map(({ name }, i) => [name, witnessed[i]])),
    properties: listPropertyResults(model, simulator),
  };
};

const listPropertyResults = (
  model: Model,
  { statistics: tally, failingRun: broken }: Simulator,
): Record<string, PropertyResult> => {
  const promised = (kind: PropertyKind, name: string): [string, PropertyResult] => {
    const isBroken = broken?.failure.kind === kind && broken.failure.property === name;
    return [name, { kind, verdict: isBroken ? toVerdict(broken.failure) : "incomplete" }];
  };
  return Object.fromEntries([
    ...model.invariants.map(({ name }) => promised("invariant", name)),
    ...model.steps.map(({ name }) => promised("step", name)),
    ...model.witnesses.map(({ name }, i): [string, PropertyResult] => {
      return [
        name,
        { kind: "witness", verdict: tally.witnessCounts[i] > 0 ? "verified" : "incomplete" },
      ];
    }),
    ...model.refinements.map(({ name }) => promised("refinement", name)),
    ...model.liveness.map(({ name }) => promised("liveness", name)),
    ...(model.deadlock ? [promised("deadlock", DEADLOCK)] : []),
  ]);
};

const toVerdict = ({ kind }: RunFailure): "violated" | "deadlocked" | "error" => {
  if (kind === "deadlock") return "deadlocked";
  return kind === "error" || kind === "witness" ? "error" : "violated";
};

/** The run into a breach, made short, as the reference engine takes it again. */
const describeFailure = (
  model: Model,
  simulator: Simulator,
  found: FailingRun,
  run: ShrunkRun | undefined,
): Partial<SimulateResult> => {
  if (run === undefined) return describeUnreproducible(model, found);
  const { states, breach = found.failure } = simulator.statesOn(run, found.failure);
  const plain = states.map((words) => decode(simulator.layout.root, words));
  const shown = {
    found: {
      run: found.number,
      actions: found.run.steps.length,
      shown: run.steps.length,
      isShortest: run.isShortest,
      ...(run.isUnfinished ? { stoppedBy: "interrupted" as const } : {}),
    },
  };
  const verdict = toVerdict(breach);
  const { kind, property } = breach;
  if (kind === "error") return { ...shown, verdict, ...describeSpecError(model, breach, plain) };
  const violations = [buildConfirmedTrace(model, plain, { verdict, kind, property })];
  if (kind !== "witness") return { ...shown, verdict, violations };
  const message = `${model.target} declares the witness ${property} out of reach, and ${run.steps.length} actions reach it. Take it off outOfReach.`;
  return { ...shown, verdict, violations, message };
};

/** What the same steps do not come to again is no matter of the spec's state alone; of an error the words are all there is. */
const describeUnreproducible = (
  model: Model,
  { number, failure: breach }: FailingRun,
): Partial<SimulateResult> => {
  if (breach.kind === "error" && breach.thrown instanceof SpecError)
    return { verdict: "error", message: breach.thrown.message };
  const what =
    breach.kind === "error"
      ? `an error came (${String(breach.thrown)})`
      : `${breach.property} was broken`;
  throw new SpecError(
    `${model.target}: ${what} in run ${number}, and not when the same steps were taken again. Recipes and properties may depend on the state and on what they are given alone.`,
  );
};

const buildConfirmedTrace = (
  model: Model,
  states: readonly PlainState[],
  shown: TraceClaim,
): Trace => {
  const trace = buildTrace(model, states, shown);
  const { confirmed, message } = replay(trace, model.instance);
  if (!confirmed)
    throw new Error(
      `internal error in ${model.target}: a violation is not confirmed: ${message} Please report it with the spec.`,
    );
  return trace;
};

/** The error as its author should read it, and the run into it, where one can be shown. */
const describeSpecError = (
  model: Model,
  { thrown, throwingAction: at = -1, words }: RunFailure,
  states: readonly PlainState[],
): Partial<SimulateResult> => {
  const place = at >= 0 ? `${model.spec.name}.${model.actions[at].name}` : model.spec.name;
  const isExpanded = words === undefined || states.length > 1;
  const error: SpecError = explainError(
    thrown,
    model,
    place,
    states[states.length - 1],
    isExpanded,
  );
  try {
    return {
      message: error.message,
      violations: [buildTrace(model, states, { verdict: "error", error: error.message })],
    };
  } catch {
    // Where no run can be shown the message must do.
    return { message: error.message };
  }
};
