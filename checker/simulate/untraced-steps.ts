// Actions whose recipes cannot be remembered: their guards and effects are run, every time.

import { drawn, offeredBy } from "../engines/compiled/kernel/arguments-at.ts";
import { checkedActions } from "../engines/compiled/memo/checked-actions.ts";
import { LOADED, writeBack } from "../engines/compiled/state/accessors/array-faces.ts";
import { facesOf } from "../engines/compiled/state/accessors/faces.ts";
import type { Layout } from "../engines/compiled/state/encoding/layout.ts";
import { clearLosses } from "../engines/compiled/state/encoding/losses.ts";
import { rethrowingCaught } from "../engines/compiled/state/encoding/uncatchable.ts";
import { current, Refusal, refuseReturned } from "../engines/compiled/state/encoding/words.ts";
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
  const { seen: view, draft } = facesOf(layout.root, current);
  const offered = offeredBy(model);

  const take = (action: ModelAction, args: Args): void => {
    const seen = action.upon === undefined ? view : view[action.upon];
    for (const { holds } of action.conditions) {
      const answer: unknown = rethrowingCaught(() => holds(seen, args));
      if (answer !== true && answer !== false)
        throw new Refusal(`the guard gave ${String(answer)} instead of true or false`);
      if (!answer) return;
    }
    clearLosses();
    const returned = rethrowingCaught(() =>
      action.effect(action.upon === undefined ? draft : draft[action.upon], args),
    );
    if (returned !== undefined) refuseReturned(returned);
    if (LOADED.length !== 0) writeBack();
    done[action.index]({ name: action.name, args: Object.freeze(args) });
  };

  return checkedActions(model, layout, current).map((action) => {
    const draws = action.parameters.map((parameter) => drawn(parameter, view));
    const valuesOf = (
      { source }: Parameter,
      i: number,
      earlier: Args,
      messages: readonly unknown[][],
    ): readonly unknown[] => {
      if (source.kind === "domain") return source.values;
      return source.kind === "drawn"
        ? messages[i]
        : rethrowingCaught(() => offered(action.index, i, view, { ...earlier }));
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
