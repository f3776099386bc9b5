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
import { listMembers } from "../real/bit-sets.ts";
import {
  findNumberLimit,
  type NumberLimit,
  type SampleStep,
  selectBounded,
} from "../real/number-limits.ts";
import type { MergedGraph } from "./merged-graph.ts";
import type { MergedSteps } from "./merged-steps.ts";
import type { Move, StepGraph } from "./step-graph.ts";

const STATES_BETWEEN_PAUSES = 64;
/** A kind of step is an action, with the types of its messages and whether it raises a term. */
const MAX_SAMPLES_OF_HEIGHT = 4;
/** The first terms are often special, as when 0 means "none yet", so each kind is sampled at several heights. */
const MAX_HEIGHTS_OF_KIND = 8;
const STATES_FOR_READS = 32;

/** Collects those facts from merged graphs. */
export class Headroom {
  /** The numbers that the bound reads, and that are higher just beyond it than anywhere within. */
  terms: readonly NumberField[] = [];
  readonly #model: Model;
  readonly #steps: MergedSteps;
  #highestWithin: readonly number[] = [];
  readonly #samples = new Map<string, Map<number, Map<number, SampleStep>>>();

  constructor(model: Model, steps: MergedSteps) {
    this.#model = model;
    this.#steps = steps;
  }

  /** Call this first, with the graph within the bound. */
  *findTerms(inner: StepGraph): Generator<void, void> {
    const fields = listNumberFields(this.#steps.variables);
    const within = yield* this.#measure(inner.merged, fields, true);
    const beyond = yield* this.#measure(inner.merged, fields, false);
    const { table } = inner.merged;
    const states = Array.from({ length: STATES_FOR_READS }, (_, i) =>
      this.#steps.toRealState(table.copy(Math.floor((i * table.count) / STATES_FOR_READS))),
    );
    const rising = fields.filter((_, i) => beyond.highest[i] > within.highest[i]);
    this.terms = selectBounded(this.#model, rising, states);
    this.#highestWithin = this.terms.map((term) => within.highest[fields.indexOf(term)]);
    yield* this.addGraph(inner);
  }

  /** The value of each term from which a recovery starts, at most. */
  get highestWithin(): number[] {
    return [...this.#highestWithin];
  }

  /** Takes samples of the graph's steps, and returns the highest value of each term in it. */
  *addGraph(graph: StepGraph): Generator<void, number[]> {
    const { highest, sums } = yield* this.#measure(graph.merged, this.terms, true);
    const sampled = new Map(graph.moves.map((move) => [move, new Set<number>()]));
    for (let state = 0; this.terms.length > 0 && state < graph.states; state++) {
      if (state % STATES_BETWEEN_PAUSES === 0) yield;
      for (let edge = graph.offsets[state]; edge < graph.offsets[state + 1]; edge++) {
        const [move, target] = [graph.getMove(edge), graph.targets[edge]];
        const mayRaise = Number(target === CUT || sums[target] > sums[state]);
        const [known, key] = [sampled.get(move)!, 2 * sums[state] + mayRaise];
        if (move.type === "fault" || known.has(key)) continue;
        if (graph.isIdle(state, edge)) continue;
        known.add(key);
        this.#addSample(graph.merged.table.copy(state), move, sums[state], mayRaise);
      }
    }
    return highest;
  }

  findLimit(highest: readonly number[]): Generator<void, NumberLimit | undefined> {
    const samples = [...this.#samples.values()]
      .flatMap((ofKind) => [...ofKind.values()])
      .flatMap((ofHeight) => [...ofHeight.values()]);
    const { terms, highestWithin } = this;
    return findNumberLimit({ model: this.#model, terms, highestWithin, samples }, highest);
  }

  #addSample(source: Int32Array, move: Move, height: number, mayRaise: number): void {
    const { instance, sent } = move;
    const { messages } = this.#steps.hidden.edits;
    const sentTypes = listMembers(sent).map((message) => messages[message].value.type);
    const receivedTypes = instance.messages.map((message) => messages[message].value.type);
    const kind = `${instance.action} ${mayRaise} ${receivedTypes} ${[...new Set(sentTypes)]}`;
    if (!this.#samples.has(kind)) this.#samples.set(kind, new Map());
    const ofKind = this.#samples.get(kind)!;
    if (!ofKind.has(height) && ofKind.size < MAX_HEIGHTS_OF_KIND) ofKind.set(height, new Map());
    const samples = ofKind.get(height);
    if (samples === undefined || samples.size >= MAX_SAMPLES_OF_HEIGHT) return;
    samples.set(instance.number, this.#steps.toRealStep(source, instance));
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
