// Faults: ready-made actions of the environment, each built from the variable that it changes.

import { equal } from "../equal.ts";
import { replaceMapLiterals } from "../map-literal.ts";
import { suggestion } from "../nearest.ts";
import { describeGuard, IS_RUNNING } from "../process-metadata.ts";
import { SpecError } from "../spec-error.ts";
import type { Domain } from "../types/domain.ts";
import type { InFlightMessages, MessageParameter, Network } from "../types/network.ts";
import type { MapOf } from "../types/state.ts";
import type { AnyType, Fields, Nothing } from "../types/type.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";

type Schema = AnyType & {
  readonly fields: Fields;
  readonly keys: { readonly values: readonly PropertyKey[] };
  readonly values: Schema;
};

/** Resets `holder[name]`, a part of a draft, to a value given in the form of `init`. */
export const initialise = (type: AnyType, holder: any, name: PropertyKey, value: any): void => {
  const schema = type as Schema;
  switch (schema.kind) {
    case "record":
    case "ghost":
      for (const [field, of] of Object.entries(schema.fields)) initialise(of, holder[name], field, value[field]);
      return;
    case "map":
      for (const key of schema.keys.values) {
        initialise(schema.values, holder[name], key, typeof value === "function" ? value(key) : value);
      }
      return;
    case "set":
      holder[name].assign(value);
      return;
    case "list":
      holder[name] = [...value];
      return;
    default:
      holder[name] = value;
  }
};

/** An action of the environment that changes one variable. It fits any spec that has this variable. */
export interface Fault<P> {
  /** A fault is always a step of the environment. */
  readonly environment: true;
  /** The kind of fault, such as `"loses"`. */
  readonly fault: string;
  /** The type of the variable that it changes. */
  readonly upon: AnyType;
  /** The parameters, as in an action. */
  readonly params: { readonly [N in keyof P]: Domain<P[N]> | MessageParameter<P[N]> };
  /** The guard. It is given the variable, not the whole state. */
  readonly guard?: (held: any, args: any) => boolean;
  /** The effect. It is given the variable, not the whole state. */
  readonly effect: (held: any, args: any) => Nothing;
}

type InFlight<M> = Network<M, InFlightMessages<M>>;

/** A fault in which the network loses a message that could arrive next: `lose: loses(network)`. */
export const loses = <M>(network: InFlight<M>): Fault<{ message: M }> => ({
  environment: true,
  fault: "loses",
  upon: network,
  params: { message: network.any() },
  effect: (flight: InFlightMessages<M>, { message }) => void flight.consume(message),
});

const TRIES_BOTH_PLACES = Symbol.for("quorate.triesBothPlaces");

/**
 * Whether this is a `duplicates` of an `ordered` network that leaves open where its copy goes. The checker then adds the parameter
 * `inPlace`. It is not among the fault's `params`, because an author may replace those to narrow the messages.
 */
export const triesBothPlaces = (action: object): boolean => Reflect.get(action, TRIES_BOTH_PLACES) === true;

/**
 * Puts a copy before the first message of a queue, by sending the whole queue again behind it. Ids of different kinds are equal
 * numbers, so other queues may be sent again too. That leaves them as they were.
 */
export const duplicateInPlace = (flight: InFlightMessages<any>, { message }: { message: any }): undefined => {
  const queued = flight.filter(({ from, to }) => equal(from, message.from) && equal(to, message.to));
  for (const waiting of queued) flight.consume(waiting);
  flight.send(message);
  for (const waiting of queued) flight.send(waiting);
};

export const duplicateAnywhere = (flight: InFlightMessages<any>, args: { message: any; inPlace?: boolean }): undefined =>
  args.inPlace ? duplicateInPlace(flight, args) : void flight.send(args.message);

/**
 * A fault in which the network duplicates a message, up to `copies` in flight: `repeat: duplicates(network, { copies: 2 })`.
 *
 * On an `ordered` network, `inPlace: true` turns the queue A, B into A, A, B, as when a link or a broker delivers again.
 * `inPlace: false` turns it into A, B, A, as when the sender resends. By default both can happen.
 */
export const duplicates = <M>(
  network: InFlight<M>,
  limits: { copies: number; inPlace?: boolean },
): Fault<{ message: M; inPlace?: boolean }> => {
  const copies = limits?.copies;
  if (!Number.isInteger(copies) || copies < 1)
    throw new SpecError(`duplicates: expected copies to be a whole number of at least 1, got ${String(copies)}`);
  const { inPlace } = limits;
  if (inPlace !== undefined && typeof inPlace !== "boolean")
    throw new SpecError(`duplicates: expected inPlace to be true or false, got ${String(inPlace)}`);
  const isOrdered = network.discipline === "ordered";
  const hasChoice = isOrdered && inPlace === undefined && copies > 1;
  return {
    environment: true,
    fault: "duplicates",
    upon: network,
    params: { message: network.any() },
    guard: describeGuard(
      (flight: InFlightMessages<M>, { message }: { message: M }) => flight.copies(message) < copies,
      `fewer than ${copies} copies are in flight`,
    ),
    effect: (flight: InFlightMessages<M>, { message }) => void flight.send(message),
    ...(isOrdered && inPlace && { effect: duplicateInPlace }),
    ...(hasChoice && { effect: duplicateAnywhere, [TRIES_BOTH_PLACES]: true }),
  };
};

type Process<K, I> = MapOf<K, any, any, I, any>;

/** Creates a fault that resets some fields of one process. */
const createResetFault = <K extends PropertyKey>(
  fault: string,
  processes: Process<K, any>,
  given: object,
): Fault<{ process: K }> => {
  const { fields = {} } = (processes.values ?? {}) as unknown as { fields?: Fields };
  if (typeof given !== "object" || given === null)
    throw new SpecError(
      `${fault}: expected the fields that a crash changes and their values, for example { up: false }, got ${String(given)}`,
    );
  const unknown = Object.keys(given).find((field) => !Object.hasOwn(fields, field));
  // If the ids were passed instead of their map, the checker reports that later with a better message.
  if (unknown !== undefined && processes.kind === "map")
    throw new SpecError(
      `${fault}: unknown field "${unknown}" of a process; ${suggestion(unknown, Object.keys(fields), "fields")}`,
    );
  const volatile: object = replaceMapLiterals({ fields }, given);
  return {
    environment: true,
    fault,
    upon: processes,
    params: { process: processes.keys },
    effect: (held, { process }) => {
      for (const [field, value] of Object.entries(volatile)) initialise(fields[field], held[process], field, value);
    },
  };
};

/**
 * A fault in which a running process stops. The fields in `volatile` take the given values, and all others are kept. Write
 * recovery as an action of your own. With `{ atMost: 1 }`, no process stops while one is down already. It is an error
 * if a stopped process takes a step, so add `running` to the spec, or test the process in each guard.
 *
 * ```ts
 * const node = mapOf(Node, record({ up: boolean, term: range(0, 3) })); // used in the spec as state: { node }
 * crash: crashes(node, (n) => n.up, { up: false }),
 * ```
 */
export const crashes = <K extends PropertyKey, R, I>(
  processes: MapOf<K, R, any, I, any>,
  running: (process: NoInfer<R>) => boolean,
  volatile: Partial<NoInfer<I>>,
  limits: { atMost?: number } = {},
): Fault<{ process: K }> => {
  if (typeof running !== "function")
    throw new SpecError(
      "crashes: expected a function that tells whether a process is running: crashes(node, (n) => n.up, { up: false })",
    );
  if (typeof limits !== "object" || limits === null)
    throw new SpecError(`crashes: expected its last argument to be { atMost: 1 }, for example, got ${String(limits)}`);
  rejectUnknownMembers("crashes", limits, ["atMost"]);
  const { atMost } = limits;
  const fault = { ...createResetFault("crashes", processes, volatile), [IS_RUNNING]: running };
  if (atMost !== undefined) {
    if (!Number.isInteger(atMost) || atMost < 0)
      throw new SpecError(`crashes: expected atMost to be a whole number, got ${String(atMost)}`);
    const mayStop = (held: Record<K, R>, { process }: { process: K }) =>
      running(held[process]) && processes.keys.count((other) => !running(held[other])) < atMost;
    return { ...fault, guard: describeGuard(mayStop, `the process is running, and fewer than ${atMost} are down`) };
  }
  return {
    ...fault,
    guard: describeGuard((held: Record<K, R>, { process }: { process: K }) => running(held[process]), "the process is running"),
  };
};

/**
 * A fault in which a process stops and starts again in one step. The fields in `volatile` take the given values, and all others
 * are kept.
 */
export const restarts = <K extends PropertyKey, I>(
  processes: MapOf<K, any, any, I, any>,
  volatile: Partial<NoInfer<I>>,
): Fault<{ process: K }> => createResetFault("restarts", processes, volatile);
