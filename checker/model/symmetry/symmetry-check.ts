import { SpecError } from "../../../specs/language/spec-error.ts";
import {
  type Arguments,
  getParameterSchema,
  listStatePredicates,
  listStepPredicates,
  type Model,
  type ModelAction,
} from "../definition/model.ts";
import { applyAction, enabled, formatStep, listArguments } from "../semantics/step.ts";
import { buildState } from "../state/build-state.ts";
import type { PlainState } from "../state/plain-state.ts";
import {
  IDENTITY_PERMUTATION,
  type IdSwap,
  listAdjacentSwaps,
  listSwaps,
  memoizeByPermutation,
  type Permutation,
} from "./permutation.ts";
import { permuteState } from "./permute.ts";
import { createPermutedKeyCache, getPermutedValueKey } from "./permuted-key.ts";

export const ASYMMETRY_ADVICE =
  "Treat them alike there, take them off symmetric, or search without symmetry.";

/** What says something else of a state or a step when two ids are exchanged. */
export const createAsymmetricResultError = (what: string, said: string): SpecError =>
  new SpecError(
    `${what} is not symmetric: it says something else when ${said} are exchanged. ${ASYMMETRY_ADVICE}`,
  );

/** What cannot be done, or does something else, when two ids are exchanged. */
export const createAsymmetricStepError = (
  model: Model,
  action: ModelAction,
  args: Arguments,
  said: string,
): SpecError =>
  new SpecError(
    `${formatStep(model, action, args)} is not symmetric: with ${said} exchanged, in the state and in the arguments, it cannot be taken, or leads elsewhere. ${ASYMMETRY_ADVICE}`,
  );

/** No run of the spec does what was found up to symmetry: something tells ids apart that no sample came upon. */
export const createAsymmetricTraceError = (
  { spec }: Model,
  property: string | undefined,
): SpecError =>
  new SpecError(
    property === undefined
      ? `${spec.name} is not symmetric: a run that was found up to symmetry is none of the spec's. ${ASYMMETRY_ADVICE}`
      : `${spec.name}: ${property} is not symmetric: at the end of a run it says something else when ids are exchanged. ${ASYMMETRY_ADVICE}`,
  );

/** Any two ids are exchanged, up to so many pairs, in so many states, then two in so many, and later two in one of so many. */
const MAX_SWAPS_PER_STATE = 8;
const STATES_WITH_ALL_SWAPS = 3;
const STATES_WITH_ONE_SWAP = 21;
const SAMPLE_INTERVAL = 13;

/** Which ids are exchanged in the first state, the second, and so on: now these, now others. */
export class SwapSchedule {
  readonly #exchanges: readonly IdSwap[];
  #states = 0;

  constructor(exchanges: readonly IdSwap[]) {
    this.#exchanges = exchanges;
  }

  next(): readonly IdSwap[] {
    const nth = this.#states++;
    if (nth < STATES_WITH_ALL_SWAPS) return this.#exchanges.slice(0, MAX_SWAPS_PER_STATE);
    if (
      this.#exchanges.length === 0 ||
      (nth >= STATES_WITH_ALL_SWAPS + STATES_WITH_ONE_SWAP && nth % SAMPLE_INTERVAL !== 0)
    )
      return [];
    return [this.#exchanges[nth % this.#exchanges.length]];
  }
}

/** A spec that is refined, seen through the mapping: it must be symmetric, too, in the ids that it shares. */
export interface RefinementSymmetry {
  readonly name: string;
  /** Throws a SpecError when its initial states are not symmetric. */
  checkInitialStates(): void;
  /** Throws a SpecError when, where this state stands for one whose turn it is, ids cannot be exchanged there. */
  checkState(state: PlainState): void;
  /** Whether the mapping leads from a state with ids exchanged to the other spec's state with these exchanged. */
  isMappingSymmetric(state: PlainState, exchanged: PlainState, permutation: Permutation): boolean;
}

/** A step from a state. */
export interface EnabledStep {
  readonly action: number;
  readonly args: Arguments;
  readonly after: PlainState;
}

/** What is the same of two states, the first of them with ids exchanged, exactly when they are the same. */
export type PermutedKeyFunction = (state: PlainState, permutation: Permutation) => string;

/**
 * Whether a spec is symmetric: what can be done in a state can be done with two ids exchanged in the state with
 * these exchanged, leads to the state with these exchanged, and every property says the same of both. Throws a SpecError that names
 * what is not so.
 */
export class SymmetryCheck {
  readonly #model: Model;
  readonly #exchanges: readonly IdSwap[];
  readonly #neighbours: readonly IdSwap[];
  readonly #mirrors: readonly RefinementSymmetry[];
  readonly #ofStates: ReturnType<typeof listStatePredicates>;
  readonly #ofSteps: ReturnType<typeof listStepPredicates>;
  readonly #states: SwapSchedule;
  readonly #imageOf: (state: PlainState, permutation: Permutation) => PlainState;
  readonly #keyOf: PermutedKeyFunction;
  /** What was asked of the spec to hold against each other: all steps from so many states, or one; and so many choices of arguments. */
  readonly compared = { states: 0, steps: 0, choices: 0 };

  /** Given what tells states with ids exchanged apart: their texts, unless there is something quicker. */
  constructor(
    model: Model,
    mirrors: readonly RefinementSymmetry[],
    keyOf: PermutedKeyFunction = createPermutedKeyCache(model.variables),
  ) {
    this.#model = model;
    this.#mirrors = mirrors;
    this.#imageOf = memoizeByPermutation((state, permutation) =>
      permuteState(model.variables, state, permutation),
    );
    this.#keyOf = keyOf;
    this.#exchanges = listSwaps(model.symmetric);
    this.#neighbours = listAdjacentSwaps(model.symmetric);
    this.#states = new SwapSchedule(this.#exchanges);
    this.#ofStates = listStatePredicates(model);
    this.#ofSteps = listStepPredicates(model);
  }

  /** The initial states as a set are symmetric. */
  checkInitialStates(): void {
    const { variables, initials, spec } = this.#model;
    const states = initials.map((initial) => buildState(variables, initial, `${spec.name}: init`));
    const texts = new Set(states.map((state) => this.#keyOf(state, IDENTITY_PERMUTATION)));
    for (const mirror of this.#mirrors) mirror.checkInitialStates();
    for (const { permutation, description: said } of this.#exchanges) {
      if (states.every((state) => texts.has(this.#keyOf(state, permutation)))) continue;
      throw new SpecError(
        `${spec.name}: init is not symmetric: it changes when ${said} are exchanged. ${ASYMMETRY_ADVICE}`,
      );
    }
  }

  /** Exchanges ids in a state whose turn it is; the steps from it may be known. */
  sampleState(state: PlainState, steps?: readonly EnabledStep[]): void {
    const exchanges = this.#states.next();
    if (exchanges.length === 0) return;
    const here = steps ?? this.#taken(state);
    for (const mirror of this.#mirrors) mirror.checkState(state);
    for (const exchange of exchanges) this.#exchange(state, here, exchange);
  }

  /** Exchanges ids in every state that this one becomes by that. */
  checkOrbit(state: PlainState): void {
    const steps = new Map<string, readonly EnabledStep[]>();
    const from = (one: PlainState): readonly EnabledStep[] => {
      const key = this.#keyOf(one, IDENTITY_PERMUTATION);
      const known = steps.get(key) ?? this.#taken(one);
      steps.set(key, known);
      return known;
    };
    for (const one of this.#orbitOf(state)) {
      for (const mirror of this.#mirrors) mirror.checkState(one);
      for (const exchange of this.#neighbours)
        this.#exchange(one, from(one), exchange, () =>
          from(this.#imageOf(one, exchange.permutation)),
        );
    }
  }

  /** The same of properties of states and bounds alone. */
  checkOrbitProperties(state: PlainState): void {
    for (const one of this.#orbitOf(state))
      for (const { permutation, description: said } of this.#neighbours)
        this.#properties(one, this.#imageOf(one, permutation), said);
  }

  *#orbitOf(state: PlainState): Iterable<PlainState> {
    const met = new Set<string>();
    const next = [state];
    for (let one = next.pop(); one !== undefined; one = next.pop()) {
      const key = this.#keyOf(one, IDENTITY_PERMUTATION);
      if (met.has(key)) continue;
      met.add(key);
      yield one;
      for (const { permutation } of this.#neighbours) next.push(this.#imageOf(one, permutation));
    }
  }

  /** Exchanges these ids in a state. */
  checkSwap(state: PlainState, exchange: IdSwap): void {
    this.#exchange(state, this.#taken(state), exchange);
  }

  #exchange(
    state: PlainState,
    here: readonly EnabledStep[],
    { permutation, description: said }: IdSwap,
    thereFrom?: () => readonly EnabledStep[],
  ): void {
    const { actions, spec } = this.#model;
    const isFixed = this.#isFixed(state, permutation);
    const image = isFixed ? state : this.#imageOf(state, permutation);
    if (!isFixed) this.#properties(state, image, said);
    for (const mirror of this.#mirrors) {
      if (!mirror.isMappingSymmetric(state, image, permutation))
        throw createAsymmetricResultError(`${spec.name}: the mapping of ${mirror.name}`, said);
    }
    const there = isFixed ? here : (thereFrom?.() ?? this.#taken(image));
    const twins = new Map(there.map((taken) => [this.#text(taken, IDENTITY_PERMUTATION), taken]));
    for (const taken of here) {
      const twin = twins.get(this.#text(taken, permutation));
      if (twin === undefined)
        throw createAsymmetricStepError(this.#model, actions[taken.action], taken.args, said);
      this.#stepProperties(state, taken, image, twin, said);
    }
    for (const { name, index } of actions) {
      const [times, without] = [there, here].map(
        (all) => all.filter(({ action }) => action === index).length,
      );
      if (times !== without)
        throw new SpecError(
          `${spec.name}.${name} is not symmetric: with ${said} exchanged it can be taken ${times} times, and ${without} times without. ${ASYMMETRY_ADVICE}`,
        );
    }
  }

  /** Whether the state stays the same: nothing need then be asked of it again. */
  #isFixed(state: PlainState, permutation: Permutation): boolean {
    return this.#keyOf(state, permutation) === this.#keyOf(state, IDENTITY_PERMUTATION);
  }

  #taken(state: PlainState): EnabledStep[] {
    const model = this.#model;
    this.compared.states++;
    return model.actions.flatMap((action) => {
      const choices = listArguments(model, action, state);
      const possible = choices.filter((args) => enabled(model, action, state, args));
      this.compared.choices += choices.length;
      this.compared.steps += possible.length;
      return possible.map((args) => ({
        action: action.index,
        args,
        after: applyAction(model, action, state, args),
      }));
    });
  }

  /** The step with ids exchanged, in its arguments and in the state that it leads to, as a text. */
  #text({ action, args, after }: EnabledStep, permutation: Permutation): string {
    const given = this.#model.actions[action].parameters.map(({ name, source }) =>
      getPermutedValueKey(getParameterSchema(source), args[name], permutation),
    );
    return `${action}|${given.join("|")}|${this.#keyOf(after, permutation)}`;
  }

  #properties(state: PlainState, image: PlainState, said: string): void {
    for (const { name, holds } of this.#ofStates) {
      if (Boolean(holds(state)) !== Boolean(holds(image)))
        throw createAsymmetricResultError(`${this.#model.spec.name}: ${name}`, said);
    }
  }

  #stepProperties(
    before: PlainState,
    taken: EnabledStep,
    image: PlainState,
    twin: EnabledStep,
    said: string,
  ): void {
    const { spec, actions } = this.#model;
    const { name } = actions[taken.action];
    for (const property of this.#ofSteps) {
      const one = Boolean(property.holds(before, taken.after, { name, args: taken.args }));
      const other = Boolean(property.holds(image, twin.after, { name, args: twin.args }));
      if (one !== other) throw createAsymmetricResultError(`${spec.name}: ${property.name}`, said);
    }
  }
}
