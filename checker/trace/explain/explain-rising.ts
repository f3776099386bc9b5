// Finds what repeats in the rounds of a run whose term keeps rising, and which messages come to nothing.
import type { Model, ModelAction } from "../../model/definition/model.ts";
import type { Untyped } from "../../model/schema/schema.ts";
import { argumentsToJson } from "../../model/semantics/json.ts";
import { listLeaves } from "../../model/state/leaves.ts";
import { getStateKey } from "../../model/state/state-key.ts";
import type { RisingNumber, ViolationExplanation } from "../../result.ts";
import type { Finding } from "../../search/search.ts";
import type { RunStep, SpecRun } from "../reconstruct-run.ts";
import { findLivenessCase } from "./explain-violation.ts";
import { explainWait } from "./explain-wait.ts";
import { listReceiverReads } from "./ignored-messages.ts";

/** Nodes may take turns, so the rounds need not be alike. This many of the last ones are compared. */
const COMPARED_ROUNDS = 4;

export const explainRising = (
  model: Model,
  { steps }: SpecRun,
  { property, choice, rising }: Finding,
): ViolationExplanation & { readonly rising: RisingNumber } => {
  const { rounds, number } = rising!;
  // The first round may only lead into the pattern, and the last one is cut short.
  const whole = rounds.slice(1).map((end, i) => ({ start: rounds[i], end }));
  const compared = whole.slice(whole.length > 2 ? 1 : 0).slice(-COMPARED_ROUNDS);
  const listSteps = ({ start, end }: (typeof whole)[number]) => steps.slice(start, end);
  const longest = compared.reduce((best, one) =>
    one.end - one.start >= best.end - best.start ? one : best,
  );
  const isRepeated = (action: ModelAction) =>
    2 * compared.filter((one) => listSteps(one).some((step) => step.action === action)).length >=
    compared.length;
  const round = listSteps(longest);
  const repeated = [...new Set(round.map(({ action }) => action))].filter(isRepeated);
  const refusedMessages = round.flatMap((step, i) => {
    if (!isRefusal(model, step, number)) return [];
    const { action, args } = step;
    const reads = listReceiverReads(model, step);
    const call = { action: action.name, args: argumentsToJson(action, args) };
    return { step: longest.start + i + 1, ...call, reads };
  });
  // A design may also refuse by a guard, which then shows just before the round ends.
  const goal = findLivenessCase(model, property, choice);
  const { blocked = [] } =
    refusedMessages.length > 0 ? {} : explainWait(model, [], round.at(-1)!.before, goal);
  const guards = blocked.filter(({ reads = [], usedUp }) => reads.length > 0 && !usedUp);
  return {
    because: [],
    ...(choice && { choice }),
    ...(guards.length > 0 && { blocked: guards }),
    rising: {
      ...rising!,
      example: [longest.start + 1, longest.end],
      repeated: repeated.map(({ name }) => name),
      refusedMessages,
    },
  };
};

/**
 * A receiver refuses a message if it keeps its state, whether it sends a refusal or not. So does one that
 * takes over the message's term but answers nothing, as a voter does who withholds its vote.
 */
const isRefusal = (model: Model, { action, before, after }: RunStep, number: string): boolean => {
  const received = action.parameters.filter(({ source }) => source.kind === "drawn").length;
  if (received === 0) return false;
  const networks = model.variables.filter(({ schema }) => schema.kind === "network");
  const nodes = model.variables.filter((variable) => !networks.includes(variable));
  if (getStateKey(nodes, before) === getStateKey(nodes, after)) return true;
  const countMessages = (state: Untyped) =>
    networks.reduce((sum, { name }) => sum + state[name].size, 0);
  const hasSent = countMessages(after) > countMessages(before) - received;
  const changesTerm = listLeaves(nodes).some(
    ({ group, read }) => group === number && read(before) !== read(after),
  );
  return changesTerm && !hasSent;
};
