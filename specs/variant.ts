// How one essay builds on another.
import type { AnySpec, Fields, Initial, Spec } from "./language/index.ts";

/** A variant keeps all properties of the plain protocol, and adds its own. It must have the plain protocol's variables. */
export const variantOf = <S extends Fields, A, P extends string, More extends string>(
  plain: Omit<AnySpec, "properties"> & { readonly properties: readonly P[] },
  variant: Spec<S, A, More>,
): Spec<S, A, P | More> => {
  const merged = {
    invariants: { ...plain.invariants, ...variant.invariants },
    steps: { ...plain.steps, ...variant.steps },
    witnesses: { ...plain.witnesses, ...variant.witnesses },
    refines: { ...plain.refines, ...variant.refines },
    liveness: { ...plain.liveness, ...variant.liveness },
  };
  return { ...variant, ...merged, properties: Object.values(merged).flatMap(Object.keys) as (P | More)[] };
};

/** The initial state of a spec that has only one. */
export const initOf = <S extends Fields>(plain: { readonly state: S; readonly init: unknown }) => plain.init as Initial<S>;

/** The initial value of a map of records, to which a variant adds fields. */
export const withFields =
  <K, R extends object, const More>(initial: R | ((key: K) => R), more: More) =>
  (key: K): R & More => ({ ...(typeof initial === "function" ? initial(key) : initial), ...more });
