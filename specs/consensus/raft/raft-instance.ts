// Helpers that create Raft instances with their bounds and, for instances that target one bug, a given initial state.
import {
  type AnySpec,
  type Bounds,
  type Fields,
  type Initial,
  type Instance,
  type InstanceOptions,
  ids,
  instancesOf,
  type Mutant,
  type Mutation,
  mutant,
  type Spec,
} from "../../language/index.ts";
import { durable, volatile } from "./raft.ts";
import { type Actions, type Constants, type Property, raft, type Schema } from "./variants/raft-variants.ts";

type Raft = ReturnType<typeof raft>;
type Options = InstanceOptions<Raft>;
/** A server's state in the form that `init` takes. */
type InitialServer = Initial<Schema["server"]["values"]["fields"]>;

/** A predicate for `allow`, which decides whether a step may be taken. */
export type Allowed = Extract<NonNullable<Options["allow"]>, (...args: never) => unknown>;

/** raft.instances.ts exports every instance, wherever it is declared. */
const instanceOf = instancesOf(import.meta.url.replace("raft-instance.", "raft.instances."));

/**
 * A state with more than `inFlight` messages in flight is checked but not explored further. So runs that need more messages at
 * once are not covered, nor are later terms, longer logs or more servers.
 */
const bounds = ({ inFlight }: Constants): Bounds<Raft> => ({
  within: { inFlight: (s) => s.network.size <= inFlight },
  deadlockAllowed: "the terms have run out",
});

export const instance = (constants: Constants, options: Options = {}) => instanceOf(raft, constants, { bounds, ...options });

/** Returns `mutant` for the instances of one variant. Their guards and effects then see the fields that the variant adds. */
export const mutantsOf =
  <S extends Fields>(_variant: (...args: never) => { readonly state: S }) =>
  (base: Instance<Raft>, name: string, mutation: Mutation<Spec<S, Actions, Property>>): Mutant<Raft> =>
    mutant<AnySpec, unknown>(base, name, mutation);

export const [s1, s2, s3, s4, s5] = ids("server", 5).values;
const [value] = ids("value", 1).values;

/** Builds a log from the terms of its entries. */
export const log = (...terms: number[]) => terms.map((term) => ({ term, value }));

/** Builds an initial state in the middle of a run, from each server's non-default fields and the leader of each term. */
export const situation = (servers: readonly Partial<InitialServer>[], leaders: Readonly<Record<number, typeof s1>>) => ({
  server: (i: typeof s1) => ({ ...durable, ...volatile, ...servers[[s1, s2, s3, s4, s5].indexOf(i)] }),
  network: [],
  history: { leaders: (term: number) => (term in leaders ? [leaders[term]] : []), committed: [] },
});
