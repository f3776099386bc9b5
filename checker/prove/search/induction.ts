// Induction. A set of facts holds in every run if each holds initially, and after every step from a
// state in which all of them hold.
import type { Expr } from "../logic/terms.ts";
import * as T from "../logic/terms.ts";
import type { Tables } from "../logic/universe.ts";
import type { Fact, Step, System } from "../system/system.ts";

/** A step of a finite instance. The state before it need not be reachable. */
export interface Counterexample {
  readonly before: Tables;
  readonly after: Tables;
}

export interface Failure {
  readonly fact: Fact;
  readonly step: Step;
  readonly assumed: readonly Fact[];
  /** Missing if the solver gave up, or was asked about all sizes. */
  readonly counterexample?: Counterexample | undefined;
}

/** The assumed facts that a proof used, or else what there is instead of a proof. */
export type Outcome = { readonly used: readonly Fact[] } | Pick<Failure, "counterexample">;

/** Maps the outermost quantifiers. `isSome` tells an existential one from a universal one. */
export const mapQuantifiers = (
  t: Expr,
  map: (quantifier: T.Term, isSome: boolean) => Expr,
  isSome = true,
): Expr => {
  if (!T.isTerm(t)) return t;
  if (t.op === "not") return T.not(mapQuantifiers(t.args[0], map, !isSome));
  if (t.op === "and") return T.all(t.args.map((arg) => mapQuantifiers(arg, map, isSome)));
  return t.op === "exists" ? map(t, isSome) : t;
};

/** Replaces the outer existential variables by free ones. */
export const nameWitnesses = (term: Expr): Expr =>
  mapQuantifiers(term, (t, isSome) =>
    isSome ? nameWitnesses(T.substitute(t.args[0], t.vars, t.vars.map(T.copyVariable))) : t,
  );

export abstract class Induction {
  /** For each fact and step, the facts that its proof used. */
  readonly #proofs = new Map<Fact, Map<Step, readonly Fact[]>>();

  constructor(readonly system: System) {}

  /** Shows that the step cannot break the fact. `preferred` has the facts that are needed anyway. */
  protected abstract refute(
    fact: Fact,
    step: Step,
    assumed: readonly Fact[],
    preferred: readonly Fact[],
  ): Promise<Outcome>;

  /** Proves the goals and those lemmas that they turn out to need. Returns these facts. */
  async prove(
    lemmas: readonly Fact[],
    goals: readonly Fact[] = this.system.goals,
  ): Promise<Fact[] | Failure> {
    const available = [...goals, ...lemmas].filter(({ holds }) => holds !== undefined);
    const needed = new Set(goals);
    for (const fact of needed)
      for (const step of this.system.steps) {
        const proofs = T.ensure(this.#proofs, fact, () => new Map());
        if (!proofs.get(step)?.every((other) => available.includes(other))) {
          const assumed = step.kind === "init" ? [] : available;
          const preferred = assumed.filter((other) => needed.has(other));
          const isTrivial = fact.getViolation(step) === false;
          const outcome = isTrivial
            ? { used: [] }
            : await this.refute(fact, step, assumed, preferred);
          if (!("used" in outcome)) return { fact, step, assumed, ...outcome };
          proofs.set(step, outcome.used);
        }
        for (const other of proofs.get(step)!) needed.add(other);
      }
    return [...needed];
  }
}
