// Says if "no deadlock" rests on a fault. Only `environment: true` keeps an action from counting as
// progress, so a fault without it hides the states in which nothing else can happen.
import { ignoreSpecErrors } from "../model/call-spec.ts";
import type { Model, ModelAction } from "../model/definition/model.ts";
import { canProtocolAct, isWaitingForClock } from "../model/semantics/clocks.ts";
import { PropertyEvaluator } from "../model/semantics/property-evaluator.ts";
import type { PlainState } from "../model/state/plain-state.ts";
import { runInSlices } from "../search/run-search.ts";
import type { Search } from "../search/search.ts";
import type { Confirmation } from "./evidence.ts";
import type { Pass } from "./self-checks.ts";
import { MAX_FINISH_CHECK_STATES } from "./self-checks.ts";

const STATES_BETWEEN_PAUSES = 256;

const mayHideDeadlock = ({ environment, role, faultWhen }: ModelAction): boolean =>
  !environment && (role === "fault" || faultWhen !== undefined);

/** Returns the action as it would be if its faults did not count as progress. */
const discountFaults = (action: ModelAction): ModelAction => {
  const { role, faultWhen, conditions } = action;
  if (role === "fault") return { ...action, environment: true };
  if (faultWhen === undefined) return action;
  return {
    ...action,
    conditions: [...conditions, { name: undefined, holds: (_, args) => !faultWhen(args) }],
  };
};

/** Lists the faults that are enabled in the first state that would be a deadlock without them. */
function* findHidingFaults(model: Model, search: Search): Generator<number, ModelAction[]> {
  const faultless = { ...model, actions: model.actions.map(discountFaults) };
  const evaluator = new PropertyEvaluator({ ...model, refinements: [] });
  // The search did not call `terminal` where a fault is enabled, so it may throw there.
  const isDeadlock = (state: PlainState) =>
    !canProtocolAct(faultless, state) &&
    !ignoreSpecErrors(() => evaluator.isTerminal(state)) &&
    !isWaitingForClock(faultless, state);
  const reliable = model.actions.filter(
    (action) => !action.environment && !mayHideDeadlock(action),
  );
  const graph = search.createLazyGraph(reliable.map(({ index }) => index));
  for (let index = 0; index < graph.states; index++) {
    if (index % STATES_BETWEEN_PAUSES === 0) yield 0;
    if (graph.hasStep(index, () => true)) continue;
    const state = search.stateAt(index);
    if (!isDeadlock(state)) continue;
    const enabled = model.actions.filter((action) =>
      canProtocolAct({ ...model, actions: [action] }, state),
    );
    // If none is, then a clock leads to a state in which one is.
    if (enabled.length > 0) return enabled;
  }
  return [];
}

const formatNames = (actions: readonly ModelAction[]): string =>
  actions.map(({ name }) => name).join(", ");

/** A step of a process cannot belong to the environment, so the advice is about actions. */
const ADVICE = "An action with environment: true does not count as progress";

/**
 * Adds a line to the `assumptions` of a verified result. Without a `search` that has all states at
 * hand, or at a limit, the line says only that a fault may hide a deadlock.
 */
export const noteHiddenDeadlock = async (pass: Pass): Promise<Confirmation> => {
  const { model, options, evidence, search, isReduced } = pass;
  const suspects = model.actions.filter(mayHideDeadlock);
  if (!model.deadlock || suspects.length === 0) return {};
  const scan =
    search && !isReduced && search.states <= MAX_FINISH_CHECK_STATES
      ? await runInSlices(search, () => findHidingFaults(model, search), {
          limits: options,
          elapsedSeconds: evidence.seconds,
          getBytes: (bytes) => bytes,
        })
      : undefined;
  // A step with `faultWhen` nearly always has another outcome, so it is named only on evidence.
  const faults = scan?.value ?? suspects.filter(({ role }) => role === "fault");
  if (faults.length === 0) return {};
  const claim = scan?.value
    ? `"no deadlock" rests on a fault (${formatNames(faults)}): in some state, nothing else makes progress`
    : `"no deadlock" may rest on a fault (${formatNames(faults)}); that was not decided`;
  return { assumptions: [`${claim}. ${ADVICE}`] };
};
