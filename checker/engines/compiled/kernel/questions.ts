import type { Model } from "../../../model/definition/model.ts";
import type { Question } from "../memo/question.ts";

/** What is asked as a state is expanded. Unless it is a bound, a question holds if there is nothing to report. */
export interface Questions {
  readonly allow: readonly Question[];
  readonly steps: readonly Question[];
  readonly within: readonly Question[];
  /** Of a successor beyond the bounds. */
  readonly outside: readonly Question[];
  /** Of a successor within them, given which witnesses were reached and which premises have held. */
  inside(witnessed: readonly boolean[], premisesHeld: Uint8Array): readonly Question[];
  /** Of a state in which the protocol can do nothing. */
  readonly terminal: Question;
}

export type ByKind = Readonly<
  Record<"allow" | "steps" | "within" | "invariant" | "witness", Question[]>
>;

export const questionsOf = (
  { invariants }: Model,
  { allow, steps, within, invariant, witness }: ByKind,
  terminal: Question,
  view: unknown,
): Questions => ({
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
