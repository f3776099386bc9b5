// Decides whether time may wait for a recovery. It may only where the author has bounded the outage.
//
// Say that a tick waits for a worker's heartbeat, and the worker is down. Only its restart lets time
// go on, so no outage outlasts a lease, although nobody has assumed that. The spec would pass unseen.
// A guard such as `s.downSince === null || s.now < s.downSince + 2` says so on purpose.
//
// To tell the two apart, this file lets the recovery happen, and then the other steps until a tick is
// enabled. It then puts back only what marks the outage, such as `up` or `downSince`. If that stops
// the clock again, time waits for the outage itself. If not, it was only waiting for the heartbeat.
import { mayNeverHappen } from "../../../specs/language/role.ts";
import { ignoreSpecErrors } from "../call-spec.ts";
import type { Arguments, Model, ModelAction } from "../definition/model.ts";
import { runWithoutLimits } from "../schema/bounds.ts";
import { listLeaves, type StateLeaf } from "../state/leaves.ts";
import type { PlainState } from "../state/plain-state.ts";
import { getValueKey } from "../state/state-key.ts";
import { editLeaf } from "./edit-leaf.ts";
import { applyAction, isActionEnabled, listArguments } from "./step.ts";
import { createTransitionSystem } from "./transition-system.ts";

/** If no tick is enabled within this many states after a recovery, time does not wait for it. */
const MAX_STATES_AFTER_RECOVERY = 10_000;

/** Recoveries that are a way to a goal only from some states. */
export interface AwaitedRecoveries {
  readonly actions: readonly ModelAction[];
  readonly isAwaitedIn: (state: PlainState) => boolean;
}

/** Returns undefined if the spec has no outages, for lack of faults or of recoveries. */
export const findAwaitedRecoveries = (
  model: Model,
  canTick: (state: PlainState) => boolean,
): AwaitedRecoveries | undefined => {
  const actions = model.actions.filter(({ role }) => role === "recovery");
  const hasFaults = model.actions.some(({ role, faultWhen }) => role === "fault" || faultWhen);
  if (actions.length === 0 || !hasFaults) return undefined;
  const isAwaitedIn = (state: PlainState): boolean => {
    const isEnabled = (action: ModelAction, args: Arguments) =>
      isActionEnabled(model, action, state, args);
    return tryActions(model, actions, state, isEnabled).some((recovered) =>
      // No run need reach these states, so the spec may throw there.
      ignoreSpecErrors(() => {
        let edited = findNextTick(model, recovered, canTick);
        if (edited === undefined) return false;
        for (const leaf of listOutageMarks(model, state, recovered))
          edited = editLeaf(model, edited, leaf, () => leaf.read(state));
        return !canTick(edited);
      }),
    );
  };
  return { actions, isAwaitedIn };
};

/** Returns the nearest state that enables a tick, without a fault on the way. */
const findNextTick = (
  model: Model,
  start: PlainState,
  canTick: (state: PlainState) => boolean,
): PlainState | undefined => {
  const actions = model.actions.filter(({ role }) => !mayNeverHappen(role));
  const { successors, key } = createTransitionSystem({ ...model, actions });
  // A map's iterator also visits the entries that are added during the loop.
  const reached = new Map([[key(start), start]]);
  for (const state of reached.values()) {
    if (canTick(state)) return state;
    if (reached.size > MAX_STATES_AFTER_RECOVERY) continue;
    for (const step of successors(state)) reached.set(key(step.state), step.state);
  }
  return undefined;
};

/** Lists the leaves that a recovery has changed, and that a fault would change back. */
const listOutageMarks = (model: Model, down: PlainState, recovered: PlainState): StateLeaf[] => {
  const differs = ({ schema, read }: StateLeaf, other: PlainState): boolean =>
    getValueKey(schema, read(recovered)) !== getValueKey(schema, read(other));
  const repaired = listLeaves(model.variables).filter(
    (leaf) => leaf.schema.kind !== "network" && differs(leaf, down),
  );
  // The guards and the ranges of the faults are ignored, since they may only limit their number.
  const [faults] = runWithoutLimits(() => tryActions(model, model.actions, recovered, isFault));
  const isDamaged = (leaf: StateLeaf): boolean =>
    faults.some(
      (broken) =>
        // A deadline that a fault clears has not come from that fault.
        (leaf.read(broken) !== null || leaf.read(down) === null) &&
        ignoreSpecErrors(() => differs(leaf, broken)),
    );
  const marks = repaired.filter(isDamaged);
  // A recovery that undoes no fault is awaited if it lets time go on by itself.
  return marks.length > 0 ? marks : repaired;
};

const isFault = ({ role, faultWhen }: ModelAction, args: Arguments): boolean =>
  role === "fault" || faultWhen?.(args) === true;

/** Lists the results of the selected steps, except for those that throw. */
const tryActions = (
  model: Model,
  actions: readonly ModelAction[],
  state: PlainState,
  isSelected: (action: ModelAction, args: Arguments) => boolean,
): PlainState[] =>
  actions.flatMap((action) =>
    (ignoreSpecErrors(() => listArguments(model, action, state)) ?? []).flatMap(
      (args) =>
        ignoreSpecErrors(() =>
          isSelected(action, args) ? [applyAction(model, action, state, args)] : [],
        ) ?? [],
    ),
  );
