// Says what to do about a bound that cuts off steps that must happen.
//
// If the step raises a term, a guard in place of the bound is no remedy. A correct election then gets stuck in
// its last term, and a duel ends there. `faultsWithin` has neither fault.
import { ignoreSpecErrors } from "../../model/call-spec.ts";
import type { Arguments, Model, ModelAction } from "../../model/definition/model.ts";
import { runWithoutLimits } from "../../model/schema/bounds.ts";
import { applyOrCut, CutStep, findBound } from "../../model/semantics/overflow.ts";
import { isActionEnabled, listArguments } from "../../model/semantics/step.ts";
import { listNumberFields } from "../../model/state/numbers.ts";
import { createPlainRecord, type PlainState } from "../../model/state/plain-state.ts";
import { CUT } from "../state-graph.ts";
import type { ExploredGraph } from "./explored-graph.ts";

const MAX_EXAMINED_STEPS = 200;

interface Step {
  readonly action: ModelAction;
  readonly args: Arguments;
  readonly before: PlainState;
}

/** A step that a bound of `within` cuts off, because it raises a number. */
export interface RisingStep {
  readonly action: ModelAction;
  readonly number: string;
}

/** Returns the first such step among a few. */
export const findRisingStep = (model: Model, steps: Iterable<Step>): RisingStep | undefined => {
  let count = 0;
  for (const step of steps) {
    const number = ignoreSpecErrors(() => findRaisedNumber(model, step));
    if (number !== undefined) return { action: step.action, number };
    if (++count === MAX_EXAMINED_STEPS) break;
  }
  return undefined;
};

const findRaisedNumber = (model: Model, { action, args, before }: Step): string | undefined => {
  if (!isActionEnabled(model, action, before, args)) return undefined;
  const result = applyOrCut(model, action, before, args);
  const after = result instanceof CutStep ? result.after : result;
  const findKind = (state: PlainState) =>
    findBound(model, before, state, { name: action.name, args })?.kind;
  const [name] = runWithoutLimits(() => {
    if (findKind(after) !== "within") return undefined;
    // A step that overfills the network may also raise a number, which is then beside the point.
    const isToBlame = ({ name }: Model["variables"][number]) =>
      findKind(createPlainRecord({ ...after, [name]: before[name] })) === undefined;
    const variables = model.variables.filter(({ schema }) => schema.kind !== "network");
    const blamed = variables.filter(isToBlame);
    return listNumberFields(blamed).find((one) => one.readHighest(after) > one.readHighest(before));
  });
  return name?.name;
};

/** Examines one state for each kind of fair step that is cut off. */
export const findRisingCut = (
  model: Model,
  { graph: { states, offsets, targets, labels: labelOf }, labels, search }: ExploredGraph,
): RisingStep | undefined => {
  function* listCutSteps(): Generator<Step> {
    const isOpen = labels.fairness().constraintsOf.map((own) => own.length > 0);
    for (let state = 0; state < states; state++) {
      for (let edge = offsets[state]; edge < offsets[state + 1]; edge++) {
        if (targets[edge] !== CUT || !isOpen[labelOf[edge]]) continue;
        isOpen[labelOf[edge]] = false;
        const [action, before] = [
          model.actions[labels.actionOf(labelOf[edge])],
          search.stateAt(state),
        ];
        for (const args of listArguments(model, action, before)) yield { action, args, before };
      }
    }
  }
  return findRisingStep(model, listCutSteps());
};

export const adviseOnBound = (rising: RisingStep | undefined): string => {
  if (rising === undefined)
    return "Change the spec so that it keeps within them, or assume less fairness";
  const { action, number } = rising;
  if (action.clock) return `Stop the clock ${action.name} with a guard instead`;
  return `${action.name} raises ${number}, so write faultsWithin in place of within, and give that number about six spare values`;
};
