// Faults: actions of the environment, each made from the variable that it changes.

import type { Domain } from "./domain.ts";
import { suggestion } from "./nearest.ts";
import type { Drawn, Flight, Network } from "./network.ts";
import { SpecError } from "./spec-error.ts";
import type { MapOf } from "./state.ts";
import type { AnyType, Fields, Nothing } from "./type.ts";

type Schema = AnyType & {
  readonly fields: Fields;
  readonly keys: { readonly values: readonly PropertyKey[] };
  readonly values: Schema;
};

/** Gives `holder[name]`, part of a draft, an initial value in the form of `init`. */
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

/** An action for any spec with the variable that it changes: its guard and effect are given this variable, not the whole state. */
export interface Fault<P> {
  readonly environment: true;
  readonly fault: string;
  readonly upon: AnyType;
  readonly params: { readonly [N in keyof P]: Domain<P[N]> | Drawn<P[N]> };
  readonly guard?: (held: any, args: any) => boolean;
  readonly effect: (held: any, args: any) => Nothing;
}

type InFlight<M> = Network<M, Flight<M>>;

/** The network loses a message: `lose: loses(network)`. */
export const loses = <M>(network: InFlight<M>): Fault<{ message: M }> => ({
  environment: true,
  fault: "loses",
  upon: network,
  params: { message: network.any() },
  effect: (flight: Flight<M>, { message }) => void flight.consume(message),
});

/** The network repeats a message, up to `copies` in flight: `repeat: duplicates(network, { copies: 2 })`. */
export const duplicates = <M>(network: InFlight<M>, limits: { copies: number }): Fault<{ message: M }> => {
  const copies = limits?.copies;
  if (!Number.isInteger(copies) || copies < 1)
    throw new SpecError(`duplicates: expected copies to be a whole number of at least 1, got ${String(copies)}`);
  return {
    environment: true,
    fault: "duplicates",
    upon: network,
    params: { message: network.any() },
    guard: (flight: Flight<M>, { message }) => flight.copies(message) < copies,
    effect: (flight: Flight<M>, { message }) => void flight.send(message),
  };
};

type Process<K, I> = MapOf<K, any, any, I, any>;

const resets = <K extends PropertyKey>(fault: string, processes: Process<K, any>, volatile: object): Fault<{ process: K }> => {
  const { fields = {} } = (processes.values ?? {}) as unknown as { fields?: Fields };
  if (typeof volatile !== "object" || volatile === null)
    throw new SpecError(
      `${fault}: expected the fields that a crash changes and their values, for example { up: false }, got ${String(volatile)}`,
    );
  const stranger = Object.keys(volatile).find((field) => !Object.hasOwn(fields, field));
  // If the ids are given instead of their map, the spec says so.
  if (stranger !== undefined && processes.kind === "map")
    throw new SpecError(
      `${fault}: unknown field "${stranger}" of a process; ${suggestion(stranger, Object.keys(fields), "fields")}`,
    );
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
 * A running process stops: the named fields take these values, and all others keep theirs. The way up again is an action of yours.
 *
 * ```ts
 * const node = mapOf(Node, record({ up: boolean, term: range(0, 3) })); // before the spec; in it state: { node }
 * crash: crashes(node, (n) => n.up, { up: false }),
 * ```
 */
export const crashes = <K extends PropertyKey, R, I>(
  processes: MapOf<K, R, any, I, any>,
  running: (process: NoInfer<R>) => boolean,
  volatile: Partial<NoInfer<I>>,
): Fault<{ process: K }> => {
  if (typeof running !== "function")
    throw new SpecError(
      "crashes: expected a function that says which processes run: crashes(node, (n) => n.up, { up: false })",
    );
  return { ...resets("crashes", processes, volatile), guard: (held, { process }) => running(held[process]) };
};

/** A process stops and starts again in one step: the named fields take these values, and all others keep theirs. */
export const restarts = <K extends PropertyKey, I>(
  processes: MapOf<K, any, any, I, any>,
  volatile: Partial<NoInfer<I>>,
): Fault<{ process: K }> => resets("restarts", processes, volatile);
