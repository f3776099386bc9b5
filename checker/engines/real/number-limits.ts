// Finds a limit that the spec's own code puts on a term, such as the guard `ballot + 2 <= 10`.
//
// Such a limit ends a duel in the model, although the real system would go on. It shows in the fact that a
// protocol only compares its terms, so a step does the same if all of them are raised by the same amount:
//
//     raised by     0        1        …     7         8
//     outbid        1 -> 3   2 -> 4   …     8 -> 10   disabled
//
// So this takes a step of a real state, and repeats it with ever higher terms. Two patterns are no limit. A step
// that is different at once, such as the first election, happens only once. And with `view % 3`, it is the same
// again and again.

import { ignoreSpecErrors } from "../../model/call-spec.ts";
import {
  type Arguments,
  getParameterSchema,
  type Model,
  type ModelAction,
} from "../../model/definition/model.ts";
import { listChildSchemas, type ScalarSchema, type Schema } from "../../model/schema/schema.ts";
import { liftFaultBound } from "../../model/semantics/fault-bound.ts";
import { applyOrCut, CutStep } from "../../model/semantics/overflow.ts";
import { isActionEnabled } from "../../model/semantics/step.ts";
import {
  listNumberFields,
  listOwnNumbers,
  type NumberField,
  readHighest,
} from "../../model/state/numbers.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import { getStateKey } from "../../model/state/state-key.ts";
import type { Permutation } from "../../model/symmetry/permutation.ts";
import { permuteArguments, permuteState } from "../../model/symmetry/permute.ts";
import { recordStateReads } from "../../trace/explain/state-reads.ts";

/** The most nodes that may take turns by a number, as in `view % nodes`. */
const MAX_PERIOD = 8;

export interface SampleStep {
  readonly action: ModelAction;
  readonly args: Arguments;
  readonly before: PlainState;
}

/** One guess at which numbers are terms. */
interface TermTypes {
  readonly ranges: readonly ScalarSchema[];
  readonly fields: readonly NumberField[];
  /** Whether the first value stands for "none", and so is not raised. */
  readonly keepsFirst: boolean;
}

const getEnd = (range: ScalarSchema): number => listOwnNumbers(range).at(-1)!;

const listRanges = (schema: Schema): ScalarSchema[] =>
  listOwnNumbers(schema).length > 1
    ? [schema as ScalarSchema]
    : listChildSchemas(schema).flatMap(listRanges);

/** The last values wrap around to the first ones, so the caller must see that none is in use. */
const createShift = ({ ranges, keepsFirst }: TermTypes, distance: number): Permutation =>
  new Map(
    ranges.map((range) => {
      const images = [...range.values.keys()];
      const moved = images
        .filter((i) => typeof range.values[i] === "number")
        .slice(Number(keepsFirst));
      for (const [at, i] of moved.entries()) images[i] = moved[(at + distance) % moved.length];
      return [range, images];
    }),
  );

/** Says for each distance whether a step does the same. It is undefined where the types leave no room to tell. */
type Pattern = readonly (boolean | undefined)[];

const isPeriodic = (pattern: Pattern): boolean =>
  pattern
    .slice(1, MAX_PERIOD + 1)
    .some((_, i) =>
      pattern.slice(i + 1).every((isSame, at) => isSame === undefined || isSame === pattern[at]),
    );

export class NumberLimits {
  readonly #model: Model;
  readonly #guesses: readonly TermTypes[];

  /** `terms` are the numbers that cross `faultsWithin`. */
  constructor(model: Model, terms: readonly NumberField[]) {
    this.#model = { ...liftFaultBound(model), skipsAudits: true };
    const schemas = [
      ...model.variables.map(({ schema }) => schema),
      ...model.actions.flatMap((one) => one.parameters.map((p) => getParameterSchema(p.source))),
    ];
    const all = [...new Set(schemas.flatMap(listRanges))];
    const ofTerms = all.filter((range) => terms.some(({ schema }) => schema === range));
    // A spec may write `range(0, 9)` anew for each field that holds a term.
    const alike = all.filter((range) => ofTerms.some((one) => getEnd(one) === getEnd(range)));
    const selections = alike.length > ofTerms.length ? [ofTerms, alike] : [ofTerms];
    this.#guesses = selections.flatMap((ranges) => {
      const isTerm = ({ schema }: NumberField) => ranges.includes(schema as ScalarSchema);
      const fields = listNumberFields(model.variables).filter(isTerm);
      return fields.length === 0
        ? []
        : [false, true].map((keepsFirst) => ({ ranges, fields, keepsFirst }));
    });
  }

  /** Returns the highest term at which the step still does the same, if that is below `highest`. */
  findLimit(step: SampleStep, highest: number): number | undefined {
    const after = this.#take(step);
    if (after === undefined || after instanceof CutStep) return undefined;
    const tests = this.#guesses.map((types) => this.#createTest(types, step, after));
    if (tests.some(({ start, isSameAt }) => !(start < highest) || isSameAt(highest) !== false))
      return undefined;
    const limits: number[] = [];
    for (const { start, end, isSameAt } of tests) {
      const length = Math.min(end, highest + MAX_PERIOD) - start + 1;
      const pattern = Array.from({ length }, (_, i) => isSameAt(start + i));
      if (isPeriodic(pattern)) return undefined;
      const distance = pattern.lastIndexOf(true, highest - start);
      if (distance > 0) limits.push(start + distance);
    }
    return limits.length > 0 ? Math.max(...limits) : undefined;
  }

  /** `isSameAt` raises the terms until the highest one, which is at `start`, has that value. */
  #createTest(types: TermTypes, { action, args, before }: SampleStep, after: PlainState) {
    const { variables } = this.#model;
    const start = readHighest(types.fields, before);
    const end = Math.min(...types.ranges.map(getEnd));
    const rise = readHighest(types.fields, after) - start;
    const isSameAt = (term: number): boolean | undefined => {
      if (term > end) return undefined;
      const shift = createShift(types, term - start);
      const found = this.#take({
        action,
        args: permuteArguments(action, args, shift),
        before: permuteState(variables, before, shift),
      });
      if (term + rise > end) return found instanceof CutStep ? undefined : false;
      if (found === undefined || found instanceof CutStep) return false;
      const expected = permuteState(variables, after, shift);
      return getStateKey(variables, found) === getStateKey(variables, expected);
    };
    // A state without any term shows nothing, just as one whose terms are the highest already.
    return { start: Number.isFinite(start) ? start : Number.POSITIVE_INFINITY, end, isSameAt };
  }

  /** Returns undefined if the step is disabled, or if the spec throws in this made-up state. */
  #take({ action, args, before }: SampleStep): PlainState | CutStep | undefined {
    const model = this.#model;
    return ignoreSpecErrors(() =>
      isActionEnabled(model, action, before, args)
        ? applyOrCut(model, action, before, args)
        : undefined,
    );
  }
}

/** What keeps a number from rising further. */
export interface NumberLimit {
  readonly field: NumberField;
  /** The action that stops working above `end`. Without one, the type ends there. */
  readonly action?: string;
  readonly end: number;
}

/** Selects the numbers that `faultsWithin` reads. Another one, such as a backoff, may rise with them, and rightly stop. */
export const selectBounded = (
  model: Model,
  fields: readonly NumberField[],
  states: readonly PlainState[],
): NumberField[] => {
  const { holds } = model.within.at(-1)!;
  const reads = states.flatMap((state) => recordStateReads(model, (watch) => holds(watch(state))));
  // In a name such as `node[].term`, `[]` stands for any key of the path.
  const isRead = ({ name }: NumberField) => {
    const parts = name.split(/\.|(?=\[)/);
    return reads.some(({ path }) => path.every((one, i) => parts[i] === one || parts[i] === "[]"));
  };
  return fields.filter(isRead);
};

interface TermFacts {
  readonly model: Model;
  readonly terms: readonly NumberField[];
  readonly highestWithin: readonly number[];
  readonly samples: readonly SampleStep[];
}

/** Returns a limit that a recovery may have met, if it has raised the terms to these values. */
export function* findNumberLimit(
  { model, terms, highestWithin, samples }: TermFacts,
  highest: readonly number[],
): Generator<void, NumberLimit | undefined> {
  const limits = new NumberLimits(model, terms);
  const top = Math.max(...highest);
  for (const sample of samples) {
    const end = limits.findLimit(sample, top);
    if (end !== undefined)
      return { field: terms[highest.indexOf(top)], action: sample.action.name, end };
    yield;
  }
  const field = terms.find(({ end }, i) => 3 * (end - highest[i]) < end - highestWithin[i]);
  return field && { field, end: field.end };
}
