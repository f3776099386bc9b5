import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Arguments, Model } from "../definition/model.ts";
import { statePredicates, stepPredicates } from "../definition/predicates.ts";
import { build } from "../semantics/build.ts";
import type { PlainState } from "../semantics/plain.ts";
import { applied, argumentsOf, enabled } from "../semantics/step.ts";
import { sourceSchema } from "../semantics/step-text.ts";
import { ADVICE, saysElse, stepAsymmetric } from "./asymmetric.ts";
import { type Exchange, exchangesOf, neighboursOf } from "./exchange.ts";
import { exchangedTextOf, exchangedTexts } from "./exchanged-text.ts";
import { knownByObject } from "./known-by-object.ts";
import type { Mirror } from "./mirror.ts";
import { NOBODY, type Permutation } from "./permutation.ts";
import { permuted } from "./permuted-state.ts";
import { StateTurns } from "./state-turns.ts";

/** A step from a state. */
export interface Taken {
  readonly action: number;
  readonly args: Arguments;
  readonly after: PlainState;
}

/** What is the same of two states, the first of them with ids exchanged, exactly when they are the same. */
export type KeyOf = (state: PlainState, permutation: Permutation) => string;

/**
 * Whether a spec is symmetric: what can be done in a state can be done with two ids exchanged in the state with
 * these exchanged, leads to the state with these exchanged, and every property says the same of both. Throws a SpecError that names
 * what is not so.
 */
export class SymmetryCheck {
  readonly #model: Model;
  readonly #exchanges: readonly Exchange[];
  readonly #neighbours: readonly Exchange[];
  readonly #mirrors: readonly Mirror[];
  readonly #ofStates: ReturnType<typeof statePredicates>;
  readonly #ofSteps: ReturnType<typeof stepPredicates>;
  readonly #states: StateTurns;
  readonly #imageOf: (state: PlainState, permutation: Permutation) => PlainState;
  readonly #keyOf: KeyOf;
  /** What was asked of the spec to hold against each other: all steps from so many states, or one; and so many choices of arguments. */
  readonly compared = { states: 0, steps: 0, choices: 0 };

  /** Given what tells states with ids exchanged apart: their texts, unless there is something quicker. */
  constructor(
    model: Model,
    mirrors: readonly Mirror[],
    keyOf: KeyOf = exchangedTexts(model.variables),
  ) {
    this.#model = model;
    this.#mirrors = mirrors;
    this.#imageOf = knownByObject((state, permutation) =>
      permuted(model.variables, state, permutation),
    );
    this.#keyOf = keyOf;
    this.#exchanges = exchangesOf(model.symmetric);
    this.#neighbours = neighboursOf(model.symmetric);
    this.#states = new StateTurns(this.#exchanges);
    this.#ofStates = statePredicates(model);
    this.#ofSteps = stepPredicates(model);
  }

  /** The initial states as a set are symmetric. */
  initial(): void {
    const { variables, initials, spec } = this.#model;
    const states = initials.map((initial) => build(variables, initial, `${spec.name}: init`));
    const texts = new Set(states.map((state) => this.#keyOf(state, NOBODY)));
    for (const mirror of this.#mirrors) mirror.initial();
    for (const { permutation, said } of this.#exchanges) {
      if (states.every((state) => texts.has(this.#keyOf(state, permutation)))) continue;
      throw new SpecError(
        `${spec.name}: init is not symmetric: it changes when ${said} are exchanged. ${ADVICE}`,
      );
    }
  }

  /** Exchanges ids in a state whose turn it is; the steps from it may be known. */
  state(state: PlainState, steps?: readonly Taken[]): void {
    const exchanges = this.#states.next();
    if (exchanges.length === 0) return;
    const here = steps ?? this.#taken(state);
    for (const mirror of this.#mirrors) mirror.state(state);
    for (const exchange of exchanges) this.#exchange(state, here, exchange);
  }

  /** Exchanges ids in every state that this one becomes by that. */
  orbit(state: PlainState): void {
    const steps = new Map<string, readonly Taken[]>();
    const from = (one: PlainState): readonly Taken[] => {
      const key = this.#keyOf(one, NOBODY);
      const known = steps.get(key) ?? this.#taken(one);
      steps.set(key, known);
      return known;
    };
    for (const one of this.#orbitOf(state)) {
      for (const mirror of this.#mirrors) mirror.state(one);
      for (const exchange of this.#neighbours)
        this.#exchange(one, from(one), exchange, () =>
          from(this.#imageOf(one, exchange.permutation)),
        );
    }
  }

  /** The same of properties of states and bounds alone. */
  properties(state: PlainState): void {
    for (const one of this.#orbitOf(state))
      for (const { permutation, said } of this.#neighbours)
        this.#properties(one, this.#imageOf(one, permutation), said);
  }

  *#orbitOf(state: PlainState): Iterable<PlainState> {
    const met = new Set<string>();
    const next = [state];
    for (let one = next.pop(); one !== undefined; one = next.pop()) {
      const key = this.#keyOf(one, NOBODY);
      if (met.has(key)) continue;
      met.add(key);
      yield one;
      for (const { permutation } of this.#neighbours) next.push(this.#imageOf(one, permutation));
    }
  }

  /** Exchanges these ids in a state. */
  exchange(state: PlainState, exchange: Exchange): void {
    this.#exchange(state, this.#taken(state), exchange);
  }

  #exchange(
    state: PlainState,
    here: readonly Taken[],
    { permutation, said }: Exchange,
    thereFrom?: () => readonly Taken[],
  ): void {
    const { actions, spec } = this.#model;
    const isFixed = this.#isFixed(state, permutation);
    const image = isFixed ? state : this.#imageOf(state, permutation);
    if (!isFixed) this.#properties(state, image, said);
    for (const mirror of this.#mirrors) {
      if (!mirror.isSame(state, image, permutation))
        throw saysElse(`${spec.name}: the mapping of ${mirror.name}`, said);
    }
    const there = isFixed ? here : (thereFrom?.() ?? this.#taken(image));
    const twins = new Map(there.map((taken) => [this.#text(taken, NOBODY), taken]));
    for (const taken of here) {
      const twin = twins.get(this.#text(taken, permutation));
      if (twin === undefined)
        throw stepAsymmetric(this.#model, actions[taken.action], taken.args, said);
      this.#stepProperties(state, taken, image, twin, said);
    }
    for (const { name, index } of actions) {
      const [times, without] = [there, here].map(
        (all) => all.filter(({ action }) => action === index).length,
      );
      if (times !== without)
        throw new SpecError(
          `${spec.name}.${name} is not symmetric: with ${said} exchanged it can be taken ${times} times, and ${without} times without. ${ADVICE}`,
        );
    }
  }

  /** Whether the state stays the same: nothing need then be asked of it again. */
  #isFixed(state: PlainState, permutation: Permutation): boolean {
    return this.#keyOf(state, permutation) === this.#keyOf(state, NOBODY);
  }

  #taken(state: PlainState): Taken[] {
    const model = this.#model;
    this.compared.states++;
    return model.actions.flatMap((action) => {
      const choices = argumentsOf(model, action, state);
      const possible = choices.filter((args) => enabled(model, action, state, args));
      this.compared.choices += choices.length;
      this.compared.steps += possible.length;
      return possible.map((args) => ({
        action: action.index,
        args,
        after: applied(model, action, state, args),
      }));
    });
  }

  /** The step with ids exchanged, in its arguments and in the state that it leads to, as a text. */
  #text({ action, args, after }: Taken, permutation: Permutation): string {
    const given = this.#model.actions[action].parameters.map(({ name, source }) =>
      exchangedTextOf(sourceSchema(source), args[name], permutation),
    );
    return `${action}|${given.join("|")}|${this.#keyOf(after, permutation)}`;
  }

  #properties(state: PlainState, image: PlainState, said: string): void {
    for (const { name, holds } of this.#ofStates) {
      if (Boolean(holds(state)) !== Boolean(holds(image)))
        throw saysElse(`${this.#model.spec.name}: ${name}`, said);
    }
  }

  #stepProperties(
    before: PlainState,
    taken: Taken,
    image: PlainState,
    twin: Taken,
    said: string,
  ): void {
    const { spec, actions } = this.#model;
    const { name } = actions[taken.action];
    for (const property of this.#ofSteps) {
      const one = Boolean(property.holds(before, taken.after, { name, args: taken.args }));
      const other = Boolean(property.holds(image, twin.after, { name, args: twin.args }));
      if (one !== other) throw saysElse(`${spec.name}: ${property.name}`, said);
    }
  }
}
