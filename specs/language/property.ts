// Helpers for properties that are more than a predicate: implications, optional properties and liveness.
//
// Each helper returns a bare function, because only then does the compiler defer inference until it knows the spec's state.

import { PredicateError, requireBoolean } from "./predicate.ts";
import type { ParameterValues } from "./types/domain.ts";

/** A predicate on states. */
export type Holds<S> = (state: S) => boolean;

/** The call that made a property. Reports quote it, because the property's own text is that of the helper. */
export interface HelperCall {
  readonly helper: string;
  /** Its last arguments, which are the user's functions. */
  readonly functions: readonly { readonly name: string }[];
}

const recordCall = (helper: string, ...functions: HelperCall["functions"]) => ({ madeBy: { helper, functions } });

export const getHelperCall = (property: unknown): HelperCall | undefined =>
  (property as { readonly madeBy?: HelperCall } | undefined)?.madeBy;

/**
 * An invariant with a premise: `implies((s) => s.granted !== null, (s) => ...)`. The checker reports it if the premise never
 * held. Inside a predicate, write `!a || b` instead.
 */
export const implies = <S>(premise: Holds<S>, conclusion: Holds<S>): ((state: S) => boolean) => {
  if (typeof premise !== "function" || typeof conclusion !== "function") {
    throw new PredicateError(
      "implies: expected two functions of the state. Use it as a whole invariant: implies((s) => ..., (s) => ...). Inside a predicate write !a || b",
    );
  }
  return Object.assign(
    (state: S) => !evaluate("the premise", premise, state) || conclusion(state),
    { premise, conclusion },
    recordCall("implies", premise, conclusion),
  );
};

/** Evaluates one of the predicates that a property is built from, and requires a boolean. */
const evaluate = <S>(role: string, holds: Holds<S>, state: S): boolean => {
  const result: unknown = holds(state);
  return typeof result === "boolean" ? result : requireBoolean(role, result);
};

/** An optional property: `when(constants.live ?? false, eventually(...))`. `false` leaves it out. */
export const when = <A extends unknown[], R>(
  condition: boolean,
  holds: ((...args: A) => R) & { readonly when?: boolean },
): ((...args: A) => R) =>
  Object.assign((...args: A) => holds(...args), recordCall("when", holds), holds, { when: condition && (holds.when ?? true) });

/** The result of evaluating a liveness property in one state. */
export interface Obligation {
  /** The temporal operator. */
  readonly kind: "eventually" | "leadsTo" | "infinitelyOften" | "eventuallyAlways";
  /** Whether the trigger of `leadsTo` holds. It is always true for the other operators. */
  readonly raised: boolean;
  /** Whether the goal holds. */
  readonly met: boolean;
}

/** A liveness property: every fair run reaches a state in which the predicate holds. */
export const eventually = <S>(met: Holds<S>): ((state: S) => Obligation) =>
  Object.assign(
    (state: S): Obligation => ({ kind: "eventually", raised: true, met: evaluate("the goal", met, state) }),
    recordCall("eventually", met),
  );

/**
 * A liveness property: whenever the trigger holds, the goal holds then or later. For example `leadsTo(isWaiting, isServed)`.
 */
export const leadsTo = <S>(raised: Holds<S>, met: Holds<S>): ((state: S) => Obligation) =>
  Object.assign(
    (state: S): Obligation => ({
      kind: "leadsTo",
      raised: evaluate("the trigger", raised, state),
      met: evaluate("the goal", met, state),
    }),
    recordCall("leadsTo", raised, met),
  );

/** A liveness property: in every fair run, the predicate holds infinitely often. */
export const infinitelyOften = <S>(met: Holds<S>): ((state: S) => Obligation) =>
  Object.assign(
    (state: S): Obligation => ({ kind: "infinitelyOften", raised: true, met: evaluate("the goal", met, state) }),
    recordCall("infinitelyOften", met),
  );

/** A liveness property: in every fair run, the predicate holds forever from some point on. */
export const eventuallyAlways = <S>(met: Holds<S>): ((state: S) => Obligation) =>
  Object.assign(
    (state: S): Obligation => ({ kind: "eventuallyAlways", raised: true, met: evaluate("the goal", met, state) }),
    recordCall("eventuallyAlways", met),
  );

/**
 * A property for the section `liveness`: from every reachable state, some run leads to a state in which the predicate holds. It
 * needs no fairness, and finds processes that poll or retry forever.
 *
 * ```ts
 * canBePaid: alwaysReachable((s) => s.order === "paid"),
 * ```
 */
export const alwaysReachable = <S>(met: Holds<S>): ((state: S) => Obligation) => {
  if (typeof met !== "function") throw new PredicateError("alwaysReachable: expected a function of the state");
  const alone = (): never => {
    throw new PredicateError(
      "alwaysReachable must be a whole liveness property: liveness: { canEnd: alwaysReachable((s) => ...) }",
    );
  };
  return Object.assign(
    alone,
    { reachable: infinitelyOften(met), toString: () => `alwaysReachable(${met})` },
    recordCall("alwaysReachable", met),
  );
};

/**
 * Checks a liveness property separately for each value of a domain. A counterexample names the value that fails.
 *
 * ```ts
 * served: forEach(Node, (n) => leadsTo((s) => s.node[n] === "waiting", (s) => s.node[n] === "served")),
 * ```
 */
export const forEach = <V, S>(
  domain: ParameterValues<V>,
  promised: (value: V) => (state: S) => Obligation,
): ((state: S) => Obligation) => {
  const alone = (): never => {
    throw new PredicateError("forEach is for liveness properties: served: forEach(Node, (n) => leadsTo(...))");
  };
  return Object.assign(alone, { domain, promised }, recordCall("forEach", promised));
};

declare const abstract: unique symbol;
/** The state of an abstract spec. Only `refinement` produces one. */
export interface Abstract {
  readonly state: unknown;
  readonly [abstract]: true;
}
