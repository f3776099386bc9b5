import type { GuardCondition, Model, ModelAction } from "../model/definition/model.ts";
import type { PlainState } from "../model/semantics/plain.ts";
import { argumentsToJson } from "../model/semantics/state-json.ts";
import { argumentsOf, findFailedCondition } from "../model/semantics/step.ts";
import type { DisabledAction, Why } from "../result.ts";

/** Why nothing of the protocol can happen: what refuses each of its actions. That the environment could go on is worth a word. */
export const explainDeadlock = (model: Model, state: PlainState): Why => {
  const environment: {
    readonly action: ModelAction;
    readonly args: ReturnType<typeof argumentsToJson>;
  }[] = [];
  const refused = model.actions.flatMap((action) => {
    const by = new Map<GuardCondition, number>();
    const choices = argumentsOf(model, action, state);
    for (const args of choices) {
      const condition = findFailedCondition(model, action, state, args);
      if (condition === undefined)
        environment.push({ action, args: argumentsToJson(action, args) });
      else by.set(condition, (by.get(condition) ?? 0) + 1);
    }
    if (action.environment) return [];
    return choices.length === 0
      ? [{ action: action.name, choices: 0 }]
      : [...by].map((one) => describeFailedGuard(action, ...one));
  });
  return {
    because: [],
    ...(environment.length === 0
      ? {}
      : { environment: environment.map(({ action, args }) => ({ action: action.name, args })) }),
    refused,
  };
};

const describeFailedGuard = (
  { name }: ModelAction,
  condition: GuardCondition,
  choices: number,
): DisabledAction => ({
  action: name,
  ...(condition.name === undefined ? {} : { condition: condition.name }),
  text: String(condition.holds),
  choices,
});
