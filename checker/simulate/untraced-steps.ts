// Actions whose recipes cannot be remembered: their guards and effects are run, every time.

import {
  createArgumentLister,
  createMessageLister,
} from "../engines/compiled/kernel/arguments-at.ts";
import { createCheckedActions } from "../engines/compiled/memo/checked-actions.ts";
import { LOADED_ARRAYS, writeBackArrays } from "../engines/compiled/state/accessors/array-faces.ts";
import { getAccessors } from "../engines/compiled/state/accessors/faces.ts";
import type { Layout } from "../engines/compiled/state/encoding/layout.ts";
import { clearLosses } from "../engines/compiled/state/encoding/losses.ts";
import { runAndRethrowCaught } from "../engines/compiled/state/encoding/uncatchable.ts";
import {
  currentStore,
  rejectEffectResult,
  SpecRuleError,
} from "../engines/compiled/state/encoding/words.ts";
import type { Model, ModelAction, Parameter } from "../model/definition/model.ts";
import type { EnabledStep } from "./offered-step.ts";

type Args = Record<string, unknown>;
type StepCallback = (step: EnabledStep) => void;

/** Of each action: takes it with all arguments from the state at hand, and calls `done` after each step, which must undo it. */
export const createUntracedActions = (
  model: Model,
  layout: Layout,
  done: readonly StepCallback[],
  isAt: (action: number) => void,
): (() => void)[] => {
  const { guardView: view, draft } = getAccessors(layout.root, currentStore);
  const offered = createArgumentLister(model);

  const take = (action: ModelAction, args: Args): void => {
    const seen = action.upon === undefined ? view : view[action.upon];
    for (const { holds } of action.conditions) {
      const answer: unknown = runAndRethrowCaught(() => holds(seen, args));
      if (answer !== true && answer !== false)
        throw new SpecRuleError(`the guard gave ${String(answer)} instead of true or false`);
      if (!answer) return;
    }
    clearLosses();
    const returned = runAndRethrowCaught(() =>
      action.effect(action.upon === undefined ? draft : draft[action.upon], args),
    );
    if (returned !== undefined) rejectEffectResult(returned);
    if (LOADED_ARRAYS.length !== 0) writeBackArrays();
    done[action.index]({ name: action.name, args: Object.freeze(args) });
  };

  return createCheckedActions(model, layout, currentStore).map((action) => {
    const draws = action.parameters.map((parameter) => createMessageLister(parameter, view));
    const valuesOf = (
      { source }: Parameter,
      i: number,
      earlier: Args,
      messages: readonly unknown[][],
    ): readonly unknown[] => {
      if (source.kind === "domain") return source.values;
      return source.kind === "drawn"
        ? messages[i]
        : runAndRethrowCaught(() => offered(action.index, i, view, { ...earlier }));
    };
    const choose = (i: number, earlier: Args, messages: readonly unknown[][]): void => {
      const parameter = action.parameters[i];
      if (parameter === undefined) return take(action, earlier);
      for (const value of valuesOf(parameter, i, earlier, messages))
        choose(i + 1, { ...earlier, [parameter.name]: value }, messages);
    };
    return () => {
      isAt(action.index);
      // Messages are drawn before any step is taken, since a step edits the state at hand.
      choose(
        0,
        {},
        draws.map((draw) => draw?.() ?? []),
      );
    };
  });
};
