// Fairness: which steps a run does not put off for ever.
import type { Args, Step } from "./step.ts";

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
