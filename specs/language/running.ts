// Compiles the `running` member of a spec into ordinary guards and actions, so that no engine needs to know about it.
//
// With `running: { node: (n) => n.up }`, an action with `by: "n"` gains the condition `nodeRunning`, which is `s.node[n].up`.
// One that receives `m` gains `s.node[m.to].up`. The action `networkDiscards` consumes the messages for a node that is down.

import { addCondition, isWellFormed, markGenerated } from "./generated.ts";
import { describeGuard, IMPLICIT_ACTION, markGeneratedFairness, markPartEffect } from "./process-metadata.ts";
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

/** The name of the condition that `running` adds for a map of processes. */
export const nameRunningCondition = (variable: string): string => `${variable}Running`;

/** Whether `running` has added the condition with this name. */
export const isRunningCondition = (spec: object, name: string | undefined): boolean =>
  Object.keys((spec as Untyped).running ?? {}).some((variable) => name === nameRunningCondition(variable));

const addRunningCondition = (location: string, action: Untyped, all: readonly Processes[], askForBy: () => never): Untyped => {
  // The checker reports a malformed action or guard.
  if (!isWellFormed(action)) return action;
  // Only a run shows whether an inferred `by` is right. So a check asks for all in one error, and any other use fails here.
  if (lacksBy(action, all))
    return addCondition(location, "running", action, nameRunningCondition(all[0].variable), () => askForBy());
  const actor = findActor(location, action, all);
  if (actor === undefined) return action;
  const holds = (s: Untyped, args: Untyped) => !isDown(actor, s, actor.getId(args));
  // Reports quote the source of a condition, so they get the author's test.
  const condition = Object.assign(holds, { toString: () => String(actor.processes.isRunning) });
  return addCondition(location, "running", action, nameRunningCondition(actor.processes.variable), condition);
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
  return markGenerated({
    params: { m: network.any(...types.filter((type) => receivers.some((one) => one.type === type))) },
    guard: describeGuard(guard, "the receiver is down"),
    effect,
    [IMPLICIT_ACTION]: () => ({}),
  });
};

/** The spec must not have been compiled yet. One without `running` stays as it is. */
export const compileRunning = (spec: Untyped): Untyped => {
  const { name, state, running, actions: written, fairness, fairTogether, assumeProgress } = spec;
  if (running === undefined) return spec;
  const all = listProcesses(spec);
  const askForBy = (): never => {
    const names = Object.keys(written).filter((key) => lacksBy(written[key], all));
    throw createMissingByError(spec, names, all);
  };
  const actions = Object.fromEntries(
    Object.keys(written).map((key) => [key, addRunningCondition(`${name}.${key}`, written[key], all, askForBy)]),
  );
  const fair = { ...fairness };
  for (const [variable, network] of Object.entries<Untyped>(state)) {
    if (network?.kind !== "network" || network.discipline === "sent") continue;
    const discard = createDiscard(variable, network, all, written);
    if (discard === undefined) continue;
    const key = `${variable}Discards`;
    if (key in actions) throw new SpecError(`${name}: running adds the action ${key}. Rename your own.`);
    actions[key] = discard;
    // Otherwise a message for a process that is down could block an ordered queue, or fill the network, forever.
    if (!assumeProgress && !(key in fair)) fair[key] = markGenerated(markGeneratedFairness({ weak: ["m"] }));
  }
  return { ...spec, actions, ...((fairness ?? fairTogether) !== undefined && { fairness: fair }) };
};
