// Compiles `breaks` into one variable and ordinary guards and actions.
//
// With `actions: { socket }`, the variable `socketState` holds a link for each client and server (links.ts). An action whose
// `params` are `socket.clientOpens` gains the condition `clientOpens`, and its effect first opens the link. An event that no action
// takes gets one that does nothing else, such as `socketClientOpens`. One that receives from a server gains `connectionOpen`.

import { addCondition, isGenerated, isWellFormed, mapValues, markGenerated } from "../generated.ts";
import { describeGuard, IMPLICIT_ACTION, markGeneratedFairness, markPartEffect } from "../process-metadata.ts";
import {
  listCrashingProcesses,
  listMessageParameters,
  listProcesses,
  listReceivedTypes,
  type Processes,
} from "../running-processes.ts";
import { SpecError } from "../spec-error.ts";
import {
  CONNECTION_EVENTS,
  type ConnectionEvent,
  createEventParams,
  findBreaks,
  getConnectionEvent,
  getLearningEnd,
} from "./breaks.ts";
import { connectCrash, connectEffect } from "./connected-effects.ts";
import { type Connections, createLinksType, getLink, LINK_STEPS } from "./links.ts";
import { findRoute, isConnected, isMember, mayGoDown, sharesProcesses, validateRoutes } from "./routes.ts";

type Untyped = any;

export const capitalize = (event: ConnectionEvent): string => event[0].toUpperCase() + event.slice(1);

/** A mutant may have replaced the type of a variable with one that stands for it. */
const findVariable = ({ state }: Untyped, type: unknown): string | undefined =>
  Object.keys(state).find((name) => state[name] === type || state[name]?.standsFor === type);

const isEnd = ({ client, server }: Pick<Connections, "client" | "server">, keys: unknown): boolean =>
  sharesProcesses(client, keys) || sharesProcesses(server, keys);

/** Lists the maps of clients and servers that `running` or `crashes` has a test for. */
const listStoppable = (spec: Untyped, ends: Pick<Connections, "client" | "server">): Processes[] => {
  const listed = spec.running === undefined ? [] : listProcesses(spec);
  const others = listCrashingProcesses(spec).filter(({ variable }) => !listed.some((one) => one.variable === variable));
  return [...listed, ...others].filter(({ keys }) => isEnd(ends, keys));
};

/** Returns undefined for a spec without `breaks`. The spec may be compiled or not. */
export const getConnections = (spec: Untyped): Connections | undefined => {
  const declaration = findBreaks(spec);
  if (declaration === undefined) return undefined;
  const { name, network } = declaration;
  const networkVariable = findVariable(spec, network);
  if (networkVariable === undefined)
    throw new SpecError(
      `${spec.name}.${name}: breaks was given a network that is not a variable of the spec. Add it to state.`,
    );
  const written = Object.values<Untyped>(spec.actions).filter((action) => !isGenerated(action) && action?.when !== false);
  const stoppable = listStoppable(spec, declaration);
  return {
    ...declaration,
    variable: `${name}State`,
    networkVariable,
    handled: CONNECTION_EVENTS.filter((event) => written.some((action) => getConnectionEvent(action) === event)),
    isRunning: (s, end, pair) =>
      stoppable.every(
        ({ variable, keys, isRunning }) => !isMember(keys, declaration[end], pair[end]) || isRunning(s[variable][pair[end]]),
      ),
  };
};

/** Says what real connections can do, and those of a spec cannot. */
export const listConnectionAssumptions = (spec: Untyped): string[] => {
  const connections = getConnections(spec);
  if (connections === undefined) return [];
  const limit = connections.handled.includes("serverCloses") ? ", and has at most one whose close it has yet to see" : "";
  return [
    `both ends learn of each break; no socket is half closed or accepted after a newer one, and a server uses no socket that it has replaced${limit}`,
  ];
};

/** Returns an action that does nothing, for each event that the author's actions leave alone. */
export const createImplicitHandlers = (spec: Untyped, connections: Connections): Record<string, object> => {
  const entries = CONNECTION_EVENTS.filter((event) => !connections.handled.includes(event)).map((event) => {
    const name = `${connections.name}${capitalize(event)}`;
    if (name in spec.actions) throw new SpecError(`${spec.name}: breaks adds the action ${name}. Rename your own.`);
    const effect = () => {};
    markPartEffect(effect);
    return [name, markGenerated({ params: createEventParams(connections, event), effect, [IMPLICIT_ACTION]: () => ({}) })];
  });
  return Object.fromEntries(entries);
};

/** Reports quote the source of a condition, so they get its words. */
const describeCondition = (holds: (s: Untyped, args: Untyped) => boolean, enabledIf: string): object =>
  Object.assign(describeGuard(holds, enabledIf), { toString: () => enabledIf });

/** A server may write as soon as it has accepted a connection, but the client reads only once it is open. */
const awaitOpen = (location: string, connections: Connections, action: Untyped): Untyped => {
  const received = listMessageParameters(action)
    .filter(([, message]) => message.network === connections.network)
    .filter(([, message]) => listReceivedTypes(message).some((type) => mayGoDown(connections, type)))
    .map(([name]) => name);
  if (received.length === 0) return action;
  const holds = (s: Untyped, args: Untyped): boolean =>
    received.every((name) => {
      const route = findRoute(connections, args[name]);
      return route?.sender !== "server" || getLink(connections, s, route).phase === "open";
    });
  return addCondition(
    location,
    "breaks",
    action,
    "connectionOpen",
    describeCondition(holds, "the client's connection is open"),
  );
};

const compileAction = (spec: Untyped, connections: Connections, name: string, action: Untyped): Untyped => {
  // The checker reports a malformed action.
  if (!isWellFormed(action) || typeof action.effect !== "function") return action;
  if (action.upon !== undefined) {
    const variable = findVariable(spec, action.upon);
    const stopsEnd = ["crashes", "restarts"].includes(action.fault) && isEnd(connections, action.upon.keys);
    return stopsEnd && variable !== undefined ? connectCrash(connections, variable, action) : action;
  }
  const location = `${spec.name}.${name}`;
  const event = getConnectionEvent(action);
  const kind = name === connections.name ? "breaks" : event;
  const step = kind === undefined ? undefined : LINK_STEPS[kind];
  const effect = connectEffect(connections, listStoppable(spec, connections), action.effect, step);
  const connected = awaitOpen(location, connections, { ...action, effect });
  if (kind === undefined || step === undefined) return connected;
  const holds = (s: Untyped, args: Untyped) => isConnected(connections, args) && step.isEnabled(connections, s, args);
  const named = event === undefined ? connected : { by: getLearningEnd(event), ...connected };
  return addCondition(location, "breaks", named, kind, describeCondition(holds, step.enabledIf));
};

/** The events are members of the fault only so that its author can reach them. */
const omitEvents = (fault: Untyped): object => {
  const action = { ...fault };
  for (const event of CONNECTION_EVENTS) delete action[event];
  return action;
};

/** Compiles a spec that has `breaks`, as its author wrote it. */
export const compileConnections = (spec: Untyped): Untyped => {
  const connections = getConnections(spec) as Connections;
  const { name, variable } = connections;
  validateRoutes(`${spec.name}.${name}`, connections);
  if (variable in spec.state) throw new SpecError(`${spec.name}: breaks adds the variable ${variable}. Rename your own.`);
  const implicit = createImplicitHandlers(spec, connections);
  // Of two shortest counterexamples the search shows the one with earlier actions, so there the break comes as late as it can.
  const { [name]: fault, ...others } = spec.actions;
  const actions = { ...implicit, ...others, [name]: omitEvents(fault) };
  const isFairByEntry = !spec.assumeProgress && (spec.fairness ?? spec.fairTogether) !== undefined;
  const fairness = mapValues(implicit, () => markGenerated(markGeneratedFairness({ weak: ["client", "server"] })));
  return {
    ...spec,
    state: { ...spec.state, [variable]: createLinksType(connections) },
    actions: mapValues(actions, (action, key) => compileAction(spec, connections, key, action)),
    ...(isFairByEntry && { fairness: { ...fairness, ...spec.fairness } }),
  };
};
