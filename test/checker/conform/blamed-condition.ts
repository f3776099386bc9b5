// Measures whether a divergence leads with the condition that the code broke.
//
// A mutant of the catalogue that weakens a guard plays the faulty code. Its counterexample has a
// step that the real spec forbids, so the reference engine can tell which conditions are broken.
// Inference starts before that step, and sees the states without their networks, as in a table's
// view. If the step only sends a message, the run diverges later, at a step that needs the message.
import { Approximation } from "../../../checker/conform/approximation.ts";
import type { Divergence } from "../../../checker/conform/divergence.ts";
import { explainDivergence } from "../../../checker/conform/explain-divergence.ts";
import { Inference } from "../../../checker/conform/hints.ts";
import { EMPTY_VIEW, getStateParts, Tracker } from "../../../checker/conform/tracker.ts";
import { argumentsFromJson, stateFromJson } from "../../../checker/model/semantics/json.ts";
import { findFailedCondition } from "../../../checker/model/semantics/step.ts";
import type { PlainState } from "../../../checker/model/state/plain-state.ts";
import { EMPTY_CONFORMANCE_CONTEXT } from "../../../checker/report/context.ts";
import { explainDivergence as formatReasons } from "../../../checker/report/divergence-text.ts";
import type { AnySpec, Mutant } from "../../../specs/language/index.ts";
import { checkQuickly } from "../../support/check-quickly.ts";

const MAX_STATES = 20_000;

export interface Blame {
  /** Such as `vote.notVoted`, or `the message of commit`. */
  readonly cause: string;
  /** What the report names first, in the same form. */
  readonly blamed: string;
}

/** Returns undefined if no short search breaks a guard, or if the cause of the divergence is not known. */
export const findBlame = async (mutant: Mutant<AnySpec>): Promise<Blame | undefined> => {
  const { violations } = await checkQuickly(mutant, {
    properties: [mutant.breaks],
    states: MAX_STATES,
    workers: 1,
    engine: "compiled",
  });
  const [trace] = violations;
  if (trace === undefined) return undefined;
  const tracker = new Tracker(mutant.base);
  const { model } = tracker;
  // A mutant may switch on an action that the instance lacks.
  if (trace.steps.slice(1).some(({ action }) => !model.actions.some(({ name }) => name === action)))
    return undefined;
  const states = trace.steps.map(({ state }) => stateFromJson(model.variables, state));
  const steps = trace.steps.slice(1).map((step, i) => {
    const action = model.actions.find(({ name }) => name === step.action)!;
    const args = argumentsFromJson(action, step.args);
    return { action, failed: findFailedCondition(model, action, states[i], args) };
  });
  const first = steps.findIndex(({ failed }) => failed);
  const divergence = first < 0 ? undefined : followViews(tracker, states.slice(first));
  if (divergence === undefined) return undefined;
  const { action, failed } = steps[first + divergence.omitted];
  const blamed = nameFirstCause(divergence);
  if (failed) return { cause: `${action.name}.${failed.name ?? "guard"}`, blamed };
  const takesMessage = action.parameters.some(({ source }) => source.kind === "drawn");
  return takesMessage ? { cause: `the message of ${action.name}`, blamed } : undefined;
};

const followViews = (tracker: Tracker, [initial, ...later]: readonly PlainState[]) => {
  const { model } = tracker;
  const parts = getStateParts(model).parts.map(([, part]) => part);
  const networks = parts.filter(({ schema }) => schema.kind === "network");
  const shown = parts.filter((part) => !networks.includes(part));
  const approximation = networks.length > 0 ? new Approximation(model, networks) : undefined;
  if (approximation) approximation.isThorough = true;
  const hints = tracker.parseHints(new Inference([], !approximation, { approximation }), "");
  let start = tracker.resumeAt(initial);
  for (const [omitted, state] of later.entries()) {
    const view = Object.fromEntries(shown.map(({ path }) => [path, state[path]]));
    const observed = tracker.internStep(hints, EMPTY_VIEW, tracker.internView(view, ""));
    const outcome = tracker.advance(start, observed);
    const steps = [{ action: "sync", args: {}, observed }];
    if (outcome.kind === "none")
      return explainDivergence(tracker, { omitted, first: EMPTY_VIEW, start, steps }, outcome);
    if (outcome.kind !== "matched") break;
    start = outcome.to;
  }
  return undefined;
};

const nameFirstCause = (divergence: Divergence): string => {
  const lines = formatReasons(divergence, EMPTY_CONFORMANCE_CONTEXT);
  const line = lines.find((one) => !one.startsWith("no step")) ?? "nothing";
  const [action] = line.split("(");
  if (line.includes("cannot have sent")) return `the message of ${action}`;
  const disabled = / is disabled: (?:(\w+): )?/.exec(line);
  return disabled ? `${action}.${disabled[1] ?? "guard"}` : line;
};
