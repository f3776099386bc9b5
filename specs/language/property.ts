// Helpers for properties that are more than a predicate.
// Each returns a bare function: only then does the compiler wait until it knows the spec's state.
import type { Among } from "./domain.ts";
import { PredicateError, requireBoolean } from "./predicate.ts";

export type Holds<S> = (state: S) => boolean;

/**
 * An invariant with a premise: `implies((s) => s.granted !== null, (s) => ...)`. The checker says if the premise never held. Inside a
 * predicate write `!a || b`.
 */
export const implies = <S>(premise: Holds<S>, conclusion: Holds<S>): ((state: S) => boolean) => {
  if (typeof premise !== "function" || typeof conclusion !== "function") {
    throw new PredicateError(
      "implies: expected two functions of the state, in place of an invariant: implies((s) => ..., (s) => ...). Inside a predicate write !a || b",
    );
  }
  return Object.assign((state: S) => !said("the premise", premise, state) || conclusion(state), { premise, conclusion });
};

const said = <S>(what: string, holds: Holds<S>, state: S): boolean => requireBoolean(what, holds(state));

/** An optional property: `when(constants.live ?? false, eventually(...))`. `false` leaves it out. */
export const when = <A extends unknown[], R>(
  condition: boolean,
  holds: ((...args: A) => R) & { readonly when?: boolean },
): ((...args: A) => R) => Object.assign((...args: A) => holds(...args), holds, { when: condition && (holds.when ?? true) });

/** What one state contributes to a liveness property: whether it raises the demand, and whether it meets it. */
export interface Obligation {
  readonly kind: "eventually" | "leadsTo" | "infinitelyOften" | "eventuallyAlways";
  readonly raised: boolean;
  readonly met: boolean;
}

/** Every fair run reaches a state in which this holds. */
export const eventually =
  <S>(met: Holds<S>): ((state: S) => Obligation) =>
  (state) => ({ kind: "eventually", raised: true, met: said("what meets it", met, state) });

/** Whenever the first holds, the second holds then or later: `leadsTo((s) => isWaiting(s), (s) => isServed(s))`. */
export const leadsTo =
  <S>(raised: Holds<S>, met: Holds<S>): ((state: S) => Obligation) =>
  (state) => ({ kind: "leadsTo", raised: said("what raises it", raised, state), met: said("what meets it", met, state) });

/** In every fair run this holds again and again. */
export const infinitelyOften =
  <S>(met: Holds<S>): ((state: S) => Obligation) =>
  (state) => ({ kind: "infinitelyOften", raised: true, met: said("what meets it", met, state) });

/** In every fair run this holds always from some point on. */
export const eventuallyAlways =
  <S>(met: Holds<S>): ((state: S) => Obligation) =>
  (state) => ({ kind: "eventuallyAlways", raised: true, met: said("what meets it", met, state) });

/**
 * A liveness property for each value of a domain by itself. A failing run says for which value.
 *
 * ```ts
 * served: forEach(Node, (n) => leadsTo((s) => s.node[n] === "waiting", (s) => s.node[n] === "served")),
 * ```
 */
export const forEach = <V, S>(
  domain: Among<V>,
  promised: (value: V) => (state: S) => Obligation,
): ((state: S) => Obligation) => {
  const alone = (): never => {
    throw new PredicateError("forEach is for liveness properties: served: forEach(Node, (n) => leadsTo(...))");
  };
  return Object.assign(alone, { domain, promised });
};

declare const abstract: unique symbol;
/** A state of another spec; only a refinement makes one. */
export interface Abstract {
  readonly state: unknown;
  readonly [abstract]: true;
}
