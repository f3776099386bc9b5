import type { Model } from "../../../model/definition/model.ts";
import type { PredicateQuery } from "../memo/memoized-predicates.ts";

/** What is asked as a state is expanded. Unless it is a bound, a question holds if there is nothing to report. */
export interface KernelQueries {
  readonly allow: readonly PredicateQuery[];
  readonly steps: readonly PredicateQuery[];
  readonly within: readonly PredicateQuery[];
  /** Of a successor beyond the bounds. */
  readonly outside: readonly PredicateQuery[];
  /** Of a successor within them, given which witnesses were reached and which premises have held. */
  inside(witnessed: readonly boolean[], premisesHeld: Uint8Array): readonly PredicateQuery[];
  /** Of a state in which the protocol can do nothing. */
  readonly terminal: PredicateQuery;
}

export type QueriesByKind = Readonly<
  Record<"allow" | "steps" | "within" | "invariant" | "witness", PredicateQuery[]>
>;

export const buildQueries = (
  { invariants }: Model,
  { allow, steps, within, invariant, witness }: QueriesByKind,
  terminal: PredicateQuery,
  view: unknown,
): KernelQueries => ({
  allow,
  steps,
  within,
  outside: invariant,
  terminal,
  inside: (witnessed, premisesHeld) => [
    // An invariant reads all that its premise reads.
    ...invariant.map((question, i) => {
      const { premise } = invariants[i];
      return premise && !premisesHeld[i]
        ? { ...question, holds: () => question.holds(undefined) && !premise(view) }
        : question;
    }),
    ...witness
      .filter((_, i) => !witnessed[i])
      .map((question) => ({ ...question, holds: () => !question.holds(undefined) })),
  ],
});
