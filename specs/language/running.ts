// Compiles the `running` member of a spec into ordinary guards and actions, so that no engine needs to know about it.
//
// With `running: { node: (n) => n.up }`, an action with `by: "n"` gains the condition `nodeRunning`, which is `s.node[n].up`.
// One that receives `m` gains `s.node[m.to].up`. The action `networkDiscards` consumes the messages for a node that is down.

import { describeGuard, IMPLICIT_ACTION, markGeneratedFairness, markPartEffect, UNNAMED_GUARD } from "./process-metadata.ts";
import {
  createMissingByError,
  findActor,
  findOverlap,
  isDown,
  lacksBy,
  listMessageParameters,
  listProcesses,
  listReceivedTypes,
  type Processes,
} from "./running-processes.ts";
import { SpecError } from "./spec-error.ts";

type Untyped = any;

/** Marks what this file adds, so that a mutant or a derived spec can be compiled again. */
const GENERATED = Symbol.for("quorate.generatedByRunning");

/** Whether `running` has added this action, condition or entry of `fairness`. */
export const isAddedByRunning = (member: Untyped): boolean => member?.[GENERATED] === true;

const removeGenerated = (named: object): Untyped =>
  Object.fromEntries(Object.entries(named).filter(([, member]) => !isAddedByRunning(member)));

/** The name of the condition that `running` adds for a map of processes. */
export const nameRunningCondition = (variable: string): string => `${variable}Running`;

/** Whether `running` has added the condition with this name. */
export const isRunningCondition = (spec: object, name: string | undefined): boolean =>
  Object.keys((spec as Untyped).running ?? {}).some((variable) => name === nameRunningCondition(variable));

export const hasRunningCondition = (action: Untyped): boolean =>
  typeof action?.guard === "object" && Object.values(action.guard ?? {}).some(isAddedByRunning);

/** Returns the action as its author wrote it. */
const removeCondition = (action: Untyped): Untyped => {
  if (!hasRunningCondition(action)) return action;
  const { guard, ...members } = action;
  const written = removeGenerated(guard);
  const names = Object.keys(written);
  if (names.length === 0) return members;
  return { ...members, guard: names.join() === UNNAMED_GUARD ? written[UNNAMED_GUARD] : written };
};

/** Returns the actions without all that `running` has added. */
export const getWrittenActions = ({ actions, running }: Untyped): Untyped =>
  running === undefined
    ? actions
    : Object.fromEntries(Object.entries(removeGenerated(actions)).map(([name, action]) => [name, removeCondition(action)]));

const addCondition = (location: string, action: Untyped, all: readonly Processes[], askForBy: () => never): Untyped => {
  // The checker reports a malformed action or guard.
  if (typeof action !== "object" || action === null) return action;
  const written = typeof action.guard === "function" ? { [UNNAMED_GUARD]: action.guard } : (action.guard ?? {});
  if (typeof written !== "object") return action;
  // Only a run shows whether an inferred `by` is right. So a check asks for all in one error, and any other use fails here.
  if (lacksBy(action, all)) {
    const condition = Object.assign(() => askForBy(), { [GENERATED]: true });
    return { ...action, guard: { [nameRunningCondition(all[0].variable)]: condition, ...written } };
  }
  const actor = findActor(location, action, all);
  if (actor === undefined) return action;
  const name = nameRunningCondition(actor.processes.variable);
  if (name in written) throw new SpecError(`${location}: running adds the condition ${name}. Rename your own.`);
  const holds = (s: Untyped, args: Untyped) => !isDown(actor, s, actor.getId(args));
  // Reports quote the source of a condition, so they get the author's test.
  const condition = Object.assign(holds, { [GENERATED]: true, toString: () => String(actor.processes.isRunning) });
  return { ...action, guard: { [name]: condition, ...written } };
};

/** Lists the types of message that an action takes even while their receiver is down, as when a connection is refused. */
const listHandledTypes = (network: Untyped, actions: object): string[] =>
  Object.values<Untyped>(actions)
    .filter((action) => action?.role === "recovery" || (action?.evenIfDown === true && !action.environment))
    .filter((action) => action.when !== false)
    .flatMap(listMessageParameters)
    .flatMap(([, message]) =>
      message.network === network || message.network === network.standsFor ? listReceivedTypes(message) : [],
    );

/** Returns undefined if the network has no messages for these processes. */
const createDiscard = (variable: string, network: Untyped, all: readonly Processes[], actions: object): Untyped => {
  const handled = listHandledTypes(network, actions);
  const types = Object.keys(network.shapes).filter((type) => !handled.includes(type));
  const receivers = types.flatMap((type) =>
    all.flatMap((processes) => {
      const overlap = findOverlap(processes, network.shapes[type].to);
      return overlap === "all" || overlap === "some" ? [{ type, processes, mayBeOther: overlap === "some" }] : [];
    }),
  );
  if (receivers.length === 0) return undefined;
  const guard = (s: Untyped, { m }: Untyped) => receivers.some((one) => m.type === one.type && isDown(one, s, m.to));
  const effect = (s: Untyped, { m }: Untyped) => void s[variable].consume(m);
  markPartEffect(effect);
  return {
    params: { m: network.any(...types.filter((type) => receivers.some((one) => one.type === type))) },
    guard: describeGuard(guard, "the receiver is down"),
    effect,
    [GENERATED]: true,
    [IMPLICIT_ACTION]: () => ({}),
  };
};

/** Returns the members that replace those of the spec. A spec without `running` stays as it is. */
export const compileRunning = (spec: Untyped): object => {
  const { name, state, running, fairness, fairTogether, assumeProgress } = spec;
  if (running === undefined || typeof spec.actions !== "object") return {};
  const all = listProcesses(spec);
  const written = getWrittenActions(spec);
  const askForBy = (): never => {
    const names = Object.keys(written).filter((key) => lacksBy(written[key], all));
    throw createMissingByError(spec, names, all);
  };
  const actions = Object.fromEntries(
    Object.keys(written).map((key) => [key, addCondition(`${name}.${key}`, written[key], all, askForBy)]),
  );
  const fair = removeGenerated(fairness ?? {});
  for (const [variable, network] of Object.entries<Untyped>(state)) {
    if (network?.kind !== "network" || network.discipline === "sent") continue;
    const discard = createDiscard(variable, network, all, written);
    if (discard === undefined) continue;
    const key = `${variable}Discards`;
    if (key in actions) throw new SpecError(`${name}: running adds the action ${key}. Rename your own.`);
    actions[key] = discard;
    // Otherwise a message for a process that is down could block an ordered queue, or fill the network, forever.
    if (!assumeProgress && !(key in fair)) fair[key] = markGeneratedFairness({ weak: ["m"], [GENERATED]: true });
  }
  return { actions, ...((fairness ?? fairTogether) !== undefined && { fairness: fair }) };
};
