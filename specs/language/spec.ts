// A spec is one literal. TypeScript infers its types from `state` and `actions`, and checks every other member against them.
import type { Among, Domain } from "./domain.ts";
import type { Drawn } from "./network.ts";
import type { Abstract, Obligation } from "./property.ts";
import type { Fields, Initial, Nothing, Read, Seen, Verbatim, Write } from "./type.ts";

/** The values of a parameter: a domain, an array, the messages of a network, or the part of a domain that the state offers. */
export type Param<S, P, N extends keyof P> =
  | { readonly of: Domain<P[N]>; readonly from: (state: Seen<S>, args: Omit<P, N>) => Iterable<Verbatim<P[N]>> }
  | Among<P[N]>
  | Drawn<P[N]>;

type Condition<S, P> = (state: Seen<S>, args: Args<P>) => boolean;
export interface Action<S, P> {
  /** `false` leaves the action out, for example `when: constants.lossy ?? false`. */
  readonly when?: boolean;
  /** The process that acts: the name of a parameter, or a function of the arguments. */
  readonly by?: NoInfer<keyof P> | ((args: Args<P>) => PropertyKey);
  /** `true` for what the protocol does not do itself: a fault, a client, a clock. */
  readonly environment?: boolean;
  /**
   * The action is tried with every choice of these values. Each parameter ranges over a domain (`n: Node`), an array (`[1, 2, 5]`),
   * the messages that a network can deliver now (`m: network.any("Ask")`), or what the state offers
   * (`n: { of: Node, from: (s) => s.waiting }`).
   */
  readonly params?: { readonly [N in keyof P]: Param<S, P, N> };
  /**
   * Whether the action is possible in this state: `(s, { n }) => s.node[n].state === "idle"`. It only reads. Several conditions can
   * have names, `{ idle: (s, { n }) => ..., free: (s) => ... }`, and must all hold.
   */
  readonly guard?: Condition<S, P> | Readonly<Record<string, Condition<S, P>>>;
  /** What the action does to the state: `(s, { n }) => { s.node[n].state = "waiting"; }`. What it does not change stays as it is. */
  readonly effect: (draft: Write<S>, args: Args<P>) => Nothing;
}

/**
 * Several initial states, one for each choice of the parameters.
 *
 * ```ts
 * init: { params: { first: Node }, state: ({ first }) => ({ token: first, network: [] }) },
 * ```
 */
export interface Choice<S, Q> {
  /** The values to choose from, as in an action. */
  readonly params: { readonly [N in keyof Q]: Among<Q[N]> };
  /** The initial state for one choice. */
  readonly state: (args: Args<Q>) => Initial<S>;
}

/** Made by `ids`. Members of `orderedIds` can be told apart, so they are not symmetric. */
type Symmetric = Domain<any> & { readonly ordered?: false };

type Named<K extends string, F> = Readonly<Record<K, F>>;
type StateHolds<S> = (state: Read<S>) => boolean;
type StepHolds<S, A> = (before: Read<S>, after: Read<S>, action: Step<A>) => boolean;

export interface Definition<
  S extends Fields,
  A,
  Q,
  I extends string,
  T extends string,
  W extends string,
  R extends string,
  L extends string,
> {
  /** The protocol's name, with which its instances begin: `two-phase-commit/3`. */
  readonly name: string;
  /** The variables and their types: `{ node: mapOf(Node, record({ ... })), network }`. */
  readonly state: S;
  /**
   * The value of every variable at the start, or `{ params, state }` for several initial states. The value given to a map is that of
   * every key, or a function of the key: `node: (n) => ({ state: n === first ? "with" : "without" })`.
   */
  readonly init: Initial<NoInfer<S>> | Choice<NoInfer<S>, Q>;
  /** What can happen, each action by its name. */
  readonly actions: { readonly [K in keyof A]: Action<NoInfer<S>, A[K]> };
  /** Hold in every reachable state. Name each by what holds: `mutualExclusion: (s) => ...`. */
  readonly invariants?: Named<I, StateHolds<NoInfer<S>>>;
  /** Hold for every step: `(before, after, action) => after.term >= before.term`. */
  readonly steps?: Named<T, StepHolds<NoInfer<S>, NoInfer<A>>>;
  /** Must hold in some reachable state, because a spec in which nothing happens is safe. */
  readonly witnesses?: Named<W, StateHolds<NoInfer<S>>>;
  /** Other specs that this one implements: `refinement(instance, (s) => the other's state)`. */
  readonly refines?: Named<R, (state: Read<NoInfer<S>>) => Abstract>;
  /** Hold for every fair run: `eventually(p)`, `leadsTo(p, q)`, `infinitelyOften(p)`, `eventuallyAlways(p)`. */
  readonly liveness?: Named<L, (state: Read<NoInfer<S>>) => Obligation>;
  /** Which actions are not put off for ever, for example `{ deliver: "weak" }`. Without it a run may stop anywhere. */
  readonly fairness?: { readonly [K in keyof NoInfer<A>]?: Fair<A[K]> };
  /** Actions of which it is enough that one is taken, for example `[{ weak: ["enter", "leave"] }]`. */
  readonly fairTogether?: readonly FairTogether<NoInfer<A>>[];
  /** Ids that can be exchanged. With `--symmetry`, states that differ only by such an exchange count as one. */
  readonly symmetric?: readonly Symmetric[];
  /** States in which nothing more needs to happen. Any other state without a next step is a deadlock. */
  readonly terminal?: StateHolds<NoInfer<S>>;
}

/** A spec, and the names of its properties. */
export interface Spec<S extends Fields, A, P extends string> extends Definition<S, A, any, any, any, any, any, any> {
  readonly properties: readonly P[];
}
export type AnySpec = Spec<any, any, any>;

/** Under this symbol a spec holds the call that declared it. Reports find its source by that, however the instance was made. */
export const DECLARED: unique symbol = Symbol.for("quorate.declared") as never;

/** Declares a protocol. All types are inferred from this one literal, so no function in it needs an annotation. */
export const spec = <
  S extends Fields,
  A,
  Q, // A property kind that is left out must name nothing: without `never` it would name every string.
  const I extends string = never,
  const T extends string = never,
  const W extends string = never,
  const R extends string = never,
  const L extends string = never,
>(
  definition: Definition<S, A, Q, I, T, W, R, L>,
): Spec<S, A, I | T | W | R | L> => {
  const { invariants, steps, witnesses, refines, liveness } = definition;
  const properties = [invariants, steps, witnesses, refines, liveness].flatMap((named) => Object.keys(named ?? {}));
  // The stack is written out only when somebody reads it.
  const declared = { [DECLARED]: new Error("declared here") };
  return { ...definition, ...declared, properties: properties as (I | T | W | R | L)[] };
};

/** The values that an action's parameters were given. */
export type Args<P> = { readonly [N in keyof P]: P[N] };

/** A step, as properties see it: the action's name, and its arguments, which the name determines. */
export type Step<A> = { [K in keyof A]: { readonly name: K; readonly args: Args<A[K]> } }[keyof A];

// Fairness: which steps a run does not put off for ever.

interface ArgumentFilter<P> {
  /** Limits it to some arguments: `({ n }) => n !== keeper`. */
  where?(args: Args<P>): boolean;
}

/**
 * How fair an action is. `"weak"`: if it is possible from some point on without interruption, it is taken. `"strong"`: if it is possible
 * again and again, it is taken. `{ weak: ["rm"] }` demands this for each `rm` by itself, so that no `rm` is passed over for ever. Only
 * steps that change the state count, as in TLA+.
 */
export type Fair<P> =
  | "weak"
  | "strong"
  | ({ readonly weak: readonly (keyof P)[] } & ArgumentFilter<P>)
  | ({ readonly strong: readonly (keyof P)[] } & ArgumentFilter<P>);

type ParameterOf<A> = { [K in keyof A]: keyof A[K] }[keyof A];

interface JointFairnessOptions<A> {
  /** Demands it for each choice of these parameters by itself. All of the actions must have them. */
  readonly each?: readonly ParameterOf<A>[];
  /** Limits it to some steps: `({ name, args }) => ...`. */
  where?(step: Step<A>): boolean;
}

/**
 * Several actions that are fair together, in TLA+ `WF(enter \/ leave)`: if one of them is always possible, one of them is taken.
 *
 * ```ts
 * fairTogether: [{ weak: ["enter", "leave"], each: ["n"] }],
 * ```
 */
export type FairTogether<A> =
  | ({ readonly weak: readonly (keyof A)[] } & JointFairnessOptions<A>)
  | ({ readonly strong: readonly (keyof A)[] } & JointFairnessOptions<A>);
