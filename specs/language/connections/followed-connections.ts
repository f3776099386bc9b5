// The form of a spec with `breaks` that real code is compared with.
//
// There the simulator has the connections, and decides what arrives. So this form has no links and no break. The four events
// are messages of a network of their own, which the simulator delivers to the end that learns of them:
//
//     resume: { params: socket.clientOpens, ... }   becomes   resume: { params: { event: socketEvents.any("ClientOpens") }, ... }

import { getWrittenSpec, mapValues, markGenerated, markWrapper } from "../generated.ts";
import { compileRunning } from "../running.ts";
import { SpecError } from "../spec-error.ts";
import { boolean } from "../types/domain.ts";
import { unordered } from "../types/network.ts";
import { type ConnectionEvent, getConnectionEvent, getLearningEnd } from "./breaks.ts";
import { capitalize, createImplicitHandlers, getConnections } from "./compile-connections.ts";
import type { Connections } from "./links.ts";

type Untyped = any;

/** The type of the message that stands for an event. */
export const nameEventMessage = (event: ConnectionEvent): string => capitalize(event);

export interface FollowedConnections {
  /** The name of the fault. */
  readonly name: string;
  /** The spec for following code. */
  readonly definition: Untyped;
}

const createEventNetwork = ({ client, server }: Connections): Untyped => {
  const [up, down] = [
    { from: client, to: server },
    { from: server, to: client },
  ];
  const messages = { ServerOpens: up, ClientOpens: down, ClientCloses: down, ServerCloses: { ...up, replaced: boolean } };
  return unordered({ messages, atMost: 1 });
};

/** Turns an action that reacts to an event into one that receives it from `events`, which is named `variable`. */
const receiveEvent = (location: string, action: Untyped, events: Untyped, variable: string): Untyped => {
  const event = getConnectionEvent(action);
  if (event === undefined) return action;
  const { by: _by, params, guard, effect, faultWhen, withoutBound, ...members } = action;
  if ("event" in params) throw new SpecError(`${location}: breaks adds the parameter event. Rename your own.`);
  const toWritten = ({ event: { from, to, replaced }, ...args }: Untyped) => ({
    ...args,
    ...(getLearningEnd(event) === "client" ? { client: to, server: from } : { client: from, server: to }),
    ...(event === "serverCloses" && { replaced }),
  });
  const adapt = (written: Untyped): Untyped =>
    typeof written === "function"
      ? markWrapper((s: Untyped, args: Untyped) => written(s, toWritten(args)), written)
      : mapValues(written, adapt);
  const own = Object.entries<Untyped>(params)
    .filter(([name]) => !["client", "server", "replaced"].includes(name))
    .map(([name, param]) => [name, typeof param?.from === "function" ? { ...param, from: adapt(param.from) } : param]);
  const receive = (s: Untyped, args: Untyped): unknown => {
    s[variable].consume(args.event);
    return effect(s, toWritten(args));
  };
  return {
    ...members,
    by: (args: Untyped) => args.event.to,
    params: { event: events.any(nameEventMessage(event)), ...Object.fromEntries(own) },
    ...(guard && { guard: adapt(guard) }),
    ...(withoutBound && { withoutBound: adapt(withoutBound) }),
    ...(faultWhen && { faultWhen: (args: Untyped) => faultWhen(toWritten(args)) }),
    effect: markWrapper(receive, effect),
  };
};

/** Returns undefined for a spec without `breaks`. */
export const getFollowedConnections = (spec: object): FollowedConnections | undefined => {
  const connections = getConnections(spec);
  if (connections === undefined) return undefined;
  const { name } = connections;
  // Code is not compared with fairness, whose entries may name the parameters that are replaced here.
  const { fairness: _fairness, fairTogether: _together, finitelyOften: _finite, ...written } = getWrittenSpec(spec);
  const [events, variable] = [createEventNetwork(connections), `${name}Events`];
  if (variable in written.state) throw new SpecError(`${written.name}: breaks adds the variable ${variable}. Rename your own.`);
  const { [name]: _fault, ...actions } = { ...written.actions, ...createImplicitHandlers(written, connections) };
  const definition = compileRunning({
    ...written,
    state: { ...written.state, [variable]: markGenerated(events) },
    actions: mapValues(actions, (action, key) => receiveEvent(`${written.name}.${key}`, action, events, variable)),
  });
  return { name, definition };
};
