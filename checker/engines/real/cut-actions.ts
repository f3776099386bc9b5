// Finds an action that is enabled within the bounds, but that a counter cuts off every time.
import { keepProperties } from "../../model/definition/keep-properties.ts";
import { type Arguments, FAULT_BOUND, type Model } from "../../model/definition/model.ts";
import { applyOrCut, CutStep, findBound } from "../../model/semantics/overflow.ts";
import { isActionEnabled, listArguments } from "../../model/semantics/step.ts";
import type { PlainState } from "../../runner/state/plain-state.ts";
import { CURRENT } from "../compiled/state/encoding/words.ts";
import { RealSteps } from "./real-steps.ts";
import { StateTable } from "./state-table.ts";

const MAX_STATES = 500_000;

export interface CutActions {
  /** The actions of which no step stays within the bounds, and some step crosses that of the counters. */
  readonly names: readonly string[];
  /** Whether that holds for all states, and not only for those that were searched. */
  readonly isCertain: boolean;
}

/** `candidates` are indices of actions. Most searches soon see a step of each, and end there. */
export function* findCutActions(
  model: Model,
  candidates: readonly number[],
): Generator<void, CutActions> {
  const real = new RealSteps({ ...keepProperties(model, () => false), skipsAudits: true });
  const table = new StateTable(real.layout.words);
  const unseen = new Set(candidates);
  /** For each action, a state in which some bound cuts it off. */
  const cutIn = new Map<number, number>();
  const queue: number[] = [];
  let states = 0;
  const add = (words: Int32Array): void => {
    if (table.add(words) === states) queue.push(states++);
  };
  yield* real.listInitialStates();
  real.initials.forEach(add);
  // It takes the oldest and the newest state in turn, so that it also gets deep soon.
  let first = 0;
  for (let turn = 0; first < queue.length && unseen.size > 0 && states < MAX_STATES; turn++) {
    const state = turn % 2 === 0 ? queue[first++] : queue.pop()!;
    table.load(state, CURRENT);
    real.expand(
      () => [table.copy(state)],
      (action) => {
        unseen.delete(action);
        add(real.copyCurrent());
      },
      (action) => void (cutIn.has(action) || cutIn.set(action, state)),
    );
    yield;
  }
  const names = [...unseen]
    .filter((action) => cutIn.has(action))
    .filter((action) => isCutByCounter(model, action, real.decode(table.copy(cutIn.get(action)!))))
    .map((action) => model.actions[action].name);
  return { names, isCertain: first === queue.length };
}

/** The author may well keep an action out with `within` or `allow`. */
const isCutByCounter = (model: Model, index: number, before: PlainState): boolean => {
  const action = model.actions[index];
  const findCut = (args: Arguments): CutStep | undefined => {
    const after = applyOrCut(model, action, before, args);
    return after instanceof CutStep
      ? after
      : findBound(model, before, after, { name: action.name, args });
  };
  return listArguments(model, action, before).some(
    (args) => isActionEnabled(model, action, before, args) && findCut(args)?.bound === FAULT_BOUND,
  );
};
