// Runs an author's effect in a spec that has connections. What it writes into a dead connection vanishes, and a process that it
// stops loses its connections.

import { markWrapper } from "../generated.ts";
import { INSPECT } from "../inspect.ts";
import { WRITTEN_UPON } from "../process-metadata.ts";
import type { Processes } from "../running-processes.ts";
import { SpecError } from "../spec-error.ts";
import { type Connections, isWritable, type LinkStep, stopEnd } from "./links.ts";
import { findRoute, isConnected, isMember, isToSelf, isValidEnvelope } from "./routes.ts";

type Untyped = any;

/** An effect of a spec with `breaks`. A report can pass a third argument, to learn which messages vanish. */
export type ConnectedEffect = (s: Untyped, args: Untyped, onVanished?: (message: unknown) => void) => unknown;

/** Marks the state that an author's effect is given. */
const CONNECTED = Symbol.for("quorate.connectedState");

/** Returns a view of `part` whose members come from `getMember`. The target is empty, because `part` may be frozen. */
const interceptReads = (part: Untyped, getMember: (name: PropertyKey) => unknown): Untyped =>
  new Proxy(
    { [INSPECT]: () => part },
    {
      get: (_, name) => getMember(name),
      set: (_, name, value) => Reflect.set(part, name, value),
      deleteProperty: (_, name) => Reflect.deleteProperty(part, name),
      has: (_, name) => name in part,
      ownKeys: () => Reflect.ownKeys(part),
      getPrototypeOf: () => Reflect.getPrototypeOf(part),
      getOwnPropertyDescriptor: (_, name) =>
        Object.hasOwn(part, name) ? { get: () => getMember(name), enumerable: true, configurable: true } : undefined,
    },
  );

const isDeliverable = (connections: Connections, s: Untyped, message: Untyped): boolean => {
  if (!isValidEnvelope(connections, message) || isToSelf(connections, message)) return true;
  const route = findRoute(connections, message);
  if (route !== undefined) return isWritable(connections, s, route);
  throw new SpecError(
    `${message.type} is sent between two processes that have no connection. Check its from and to, and the client, the server and connects of breaks.`,
  );
};

const connectNetwork = (connections: Connections, s: Untyped, onVanished?: (message: unknown) => void): Untyped => {
  const network = s[connections.networkVariable];
  const send = (message: Untyped): unknown =>
    isDeliverable(connections, s, message) ? network.send(message) : void onVanished?.(message);
  const reply = (request: Untyped, response: Untyped): unknown => {
    const message = { ...response, from: request?.to, to: request?.from };
    if (isDeliverable(connections, s, message)) return network.reply(request, response);
    onVanished?.(message);
    return network.consume(request);
  };
  return interceptReads(network, (name) => {
    if (name === "send") return send;
    if (name === "reply") return reply;
    const member = network[name];
    return typeof member === "function" && name !== "constructor" ? member.bind(network) : member;
  });
};

/** Breaks all connections of a process that has stopped. `keys` is the domain that its id comes from. */
const stopProcess = (connections: Connections, s: Untyped, keys: unknown, id: unknown): void => {
  const { client: Client, server: Server } = connections;
  const stop = (end: "client" | "server", pair: { client: unknown; server: unknown }): void => {
    if (isConnected(connections, pair)) stopEnd(connections, s, end, pair);
  };
  if (isMember(Client, keys, id)) for (const server of Server.values) stop("client", { client: id, server });
  if (isMember(Server, keys, id)) for (const client of Client.values) stop("server", { client, server: id });
};

const listRunning = ({ variable, keys, isRunning }: Processes, s: Untyped): unknown[] =>
  keys.values.filter((id: PropertyKey) => isRunning(s[variable][id]));

/**
 * @param stoppable The maps of processes that have connections, and a test of whether they run.
 * @param step What the action does to its connection, before the author's effect.
 */
export const connectEffect = (
  connections: Connections,
  stoppable: readonly Processes[],
  effect: (s: Untyped, args: Untyped) => unknown,
  step: LinkStep | undefined,
): ConnectedEffect => {
  const connected: ConnectedEffect = (s, args, onVanished) => {
    // The effect of a mutant or a variant may call the one that it replaces.
    if (s[CONNECTED] === true) return effect(s, args);
    step?.take(connections, s, args);
    // An effect can only stop the processes of a map that it touches, so the others are not read.
    const runningBefore = new Map<Processes, unknown[]>();
    const view = interceptReads(s, (name) => {
      if (name === CONNECTED) return true;
      if (name === connections.networkVariable) return connectNetwork(connections, s, onVanished);
      const processes = stoppable.find(({ variable }) => variable === name);
      if (processes !== undefined && !runningBefore.has(processes)) runningBefore.set(processes, listRunning(processes, s));
      return s[name];
    });
    const returned = effect(view, args);
    for (const [processes, before] of runningBefore) {
      const after = listRunning(processes, s);
      for (const id of before) if (!after.includes(id)) stopProcess(connections, s, processes.keys, id);
    }
    return returned;
  };
  return markWrapper(connected, effect);
};

/** `crashes` and `restarts` are given only their map, which is named `variable`. The result is given the whole state. */
export const connectCrash = (
  connections: Connections,
  variable: string,
  { upon, guard, effect, ...fault }: Untyped,
): object => {
  const widen = (holds: Untyped) => markWrapper((s: Untyped, args: Untyped) => holds(s[variable], args), holds);
  const crash = (s: Untyped, args: Untyped): unknown => {
    const returned = effect(s[variable], args);
    stopProcess(connections, s, upon.keys, args.process);
    return returned;
  };
  const conditions = () => Object.fromEntries(Object.entries(guard).map(([name, holds]) => [name, widen(holds)]));
  return {
    ...fault,
    ...(guard !== undefined && { guard: typeof guard === "function" ? widen(guard) : conditions() }),
    effect: markWrapper(crash, effect),
    [WRITTEN_UPON]: upon,
  };
};
