// Follows how high the terms rise beyond `faultsWithin`, and notices when a limit may be what stops them.
//
// Two proposers that outbid each other forever would pass if a guard gave them only ten ballots, because nobody
// can outbid the tenth. So a proof counts only if both of these hold:
//
// - The steps that it has seen still do the same at the highest term that it has reached (number-limits.ts).
// - The terms leave the last third of their spare values unused. Most limits are at the end of the type, and
//   this also catches those that the first test cannot see, such as one on the length of a list.
//
// Both are safeguards, and no part of the theorem, which is about the spec as it is written.
import type { Model } from "../../model/definition/model.ts";
import { listNumberFields, type NumberField } from "../../model/state/numbers.ts";
import { CUT } from "../../search/state-graph.ts";
import type { MergedGraph } from "./merged-graph.ts";
import type { MergedSteps } from "./merged-steps.ts";
import { NumberLimits, type SampleStep } from "./number-limits.ts";
import type { Move, StepGraph } from "./step-graph.ts";

const STATES_BETWEEN_PAUSES = 64;
/** A kind of step is an action, with the types of its messages and whether it raises a term. */
const MAX_SAMPLES_OF_KIND = 8;

/** What keeps a number from rising further. */
export interface NumberLimit {
  readonly field: NumberField;
  /** The action that stops working above `end`. Without one, the type ends there. */
  readonly action?: string;
  readonly end: number;
}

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

/** Collects those facts from merged graphs. */
export class Headroom {
  /** The numbers that are higher just beyond the bound than anywhere within it. */
  terms: readonly NumberField[] = [];
  readonly #model: Model;
  readonly #steps: MergedSteps;
  #highestWithin: readonly number[] = [];
  readonly #samples = new Map<string, Map<number, SampleStep>>();

  constructor(model: Model, steps: MergedSteps) {
    this.#model = model;
    this.#steps = steps;
  }

  /** Call this first, with the graph within the bound. */
  *findTerms(inner: StepGraph): Generator<void, void> {
    const fields = listNumberFields(this.#steps.variables);
    const within = yield* this.#measure(inner.merged, fields, true);
    const beyond = yield* this.#measure(inner.merged, fields, false);
    const isTerm = (_: unknown, i: number) => beyond.highest[i] > within.highest[i];
    this.terms = fields.filter(isTerm);
    this.#highestWithin = within.highest.filter(isTerm);
    yield* this.addGraph(inner);
  }

  /** The value of each term from which a recovery starts, at most. */
  get highestWithin(): number[] {
    return [...this.#highestWithin];
  }

  /** Takes samples of the graph's steps, and returns the highest value of each term in it. */
  *addGraph(graph: StepGraph): Generator<void, number[]> {
    const { highest, sums } = yield* this.#measure(graph.merged, this.terms, true);
    const sampled = [new Set<Move>(), new Set<Move>()];
    for (let state = 0; this.terms.length > 0 && state < graph.states; state++) {
      if (state % STATES_BETWEEN_PAUSES === 0) yield;
      for (let edge = graph.offsets[state]; edge < graph.offsets[state + 1]; edge++) {
        const [move, target] = [graph.getMove(edge), graph.targets[edge]];
        const mayRaise = Number(target === CUT || sums[target] > sums[state]);
        if (move.repeats === "never" || sampled[mayRaise].has(move)) continue;
        if (graph.isIdle(state, edge)) continue;
        sampled[mayRaise].add(move);
        this.#addSample(graph.merged, state, move, mayRaise);
      }
    }
    return highest;
  }

  findLimit(highest: readonly number[]): Generator<void, NumberLimit | undefined> {
    const samples = [...this.#samples.values()].flatMap((ofKind) => [...ofKind.values()]);
    const { terms, highestWithin } = this;
    return findNumberLimit({ model: this.#model, terms, highestWithin, samples }, highest);
  }

  #addSample(graph: MergedGraph, state: number, move: Move, mayRaise: number): void {
    const { instance, sent } = move;
    const { messages } = this.#steps.hidden.edits;
    const sentTypes = messages.flatMap(({ value }, i) =>
      (sent >> BigInt(i)) & 1n ? [value.type] : [],
    );
    const receivedTypes = instance.messages.map((message) => messages[message].value.type);
    const kind = `${instance.action} ${mayRaise} ${receivedTypes} ${[...new Set(sentTypes)]}`;
    if (!this.#samples.has(kind)) this.#samples.set(kind, new Map());
    const samples = this.#samples.get(kind)!;
    if (samples.size >= MAX_SAMPLES_OF_KIND || samples.has(instance.number)) return;
    samples.set(instance.number, this.#steps.toRealStep(graph.table.copy(state), instance));
  }

  /** Reads some numbers in the states that are within the bounds of a graph, or in the others. */
  *#measure(graph: MergedGraph, fields: readonly NumberField[], isWithin: boolean) {
    const highest = fields.map(() => Number.NEGATIVE_INFINITY);
    const sums = new Float64Array(graph.table.count);
    for (let state = 0; fields.length > 0 && state < sums.length; state++) {
      if (state % STATES_BETWEEN_PAUSES === 0) yield;
      if (graph.isWithinBounds(state) !== isWithin) continue;
      const decoded = this.#steps.decode(graph.table.copy(state));
      for (const [i, field] of fields.entries()) {
        const value = field.readHighest(decoded);
        highest[i] = Math.max(highest[i], value);
        sums[state] += Math.max(0, value);
      }
    }
    return { highest, sums };
  }
}
