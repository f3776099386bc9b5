// One batch of the search for a real run that does not recover, without any merged graph. Both a simulation and
// early-runs.ts repeat it.
import type { Model } from "../../model/definition/model.ts";
import { listNumberFields, type NumberField } from "../../model/state/numbers.ts";
import type { Finding } from "../../search/search.ts";
import { type CalmGraph, listPositions, type Position } from "./calm-graph.ts";
import { RandomCalmRuns } from "./random-calm-runs.ts";
import { RisingRuns } from "./rising-runs.ts";
import { selectBounded } from "./terms.ts";

/** Each batch has a graph of its own, which limits the memory. */
export const STARTS_PER_BATCH = 10;
/** A search costs far more than one calm run. So an early batch starts where a few of many runs recover worst. */
const CANDIDATES = 40;
const CHOSEN_STARTS = 2;

export interface BatchPlan {
  readonly seed: number;
  /** The most steps with faults. */
  readonly depth: number;
  /** An early batch runs beside a proof, so it is short, and reports nothing that the proof may see otherwise. */
  readonly effort: "early" | "quick" | "thorough";
}

/** A number that crosses `faultsWithin`, with the values that it has within that bound. */
export interface TermRange {
  readonly field: NumberField;
  readonly initial: number;
  readonly highest: number;
}

/** Searches from the ends of some random runs with faults. Returns a violation, or a finding with `rising`. */
export function* searchBatch(
  model: Model,
  graph: CalmGraph,
  { seed, depth, effort }: BatchPlan,
): Generator<void, Finding | undefined> {
  const random = new RandomCalmRuns(graph, seed);
  const { initials, starts, terms } = yield* sampleRuns(model, graph, random, depth);
  if (effort === "early" && initials.length > 0) {
    const ranked: { start: Position; failedWaits: number }[] = [];
    for (let i = 0; i < CANDIDATES; i++) {
      const start = yield* random.takeFaults(initials, depth);
      ranked.push({ start, failedWaits: yield* random.countFailedWaits(start) });
    }
    const worst = ranked.sort((a, b) => b.failedWaits - a.failedWaits).slice(0, CHOSEN_STARTS);
    // A duel may need an order of steps that no single run takes, so some other starts stay.
    starts.splice(0, STARTS_PER_BATCH - CHOSEN_STARTS, ...worst.map(({ start }) => start));
  }
  const fields = terms.map(({ field }) => field);
  const rising = new RisingRuns(graph, fields, { reportsGuards: effort !== "early" });
  return yield* rising.search(starts, effort === "thorough");
}

/** Takes some random runs. Returns where their faults have ended, and the terms that they show. */
export function* sampleRuns(
  model: Model,
  graph: CalmGraph,
  random: RandomCalmRuns,
  depth: number,
): Generator<void, { initials: Int32Array[]; starts: Position[]; terms: TermRange[] }> {
  const initials = graph.real.initials.filter((initial) => !graph.start([initial]).hasCrossed);
  const starts: Position[] = [];
  const positions: Position[] = [];
  for (let i = 0; i < STARTS_PER_BATCH && initials.length > 0; i++) {
    starts.push(yield* random.takeFaults(initials, i === 0 ? 0 : depth));
    positions.push(...listPositions(yield* random.goOnCalmly(starts[i])));
  }
  return { initials, starts, terms: findTerms(model, graph, positions) };
}

/** The terms are the numbers that some step across the bound raises above all values within it. */
const findTerms = (model: Model, graph: CalmGraph, positions: readonly Position[]): TermRange[] => {
  const within = positions.filter(({ hasCrossed }) => !hasCrossed);
  const beyond = within.flatMap((at) => graph.listNext(at)).filter((at) => at.hasCrossed);
  const findHighest = (field: NumberField, some: readonly Position[]) =>
    some.reduce((max, at) => Math.max(max, field.readHighest(graph.decode(at))), -1);
  const nodes = graph.model.variables.filter(({ schema }) => schema.kind !== "network");
  const rising = listNumberFields(nodes).filter(
    (field) => findHighest(field, beyond) > findHighest(field, within),
  );
  const states = beyond
    .slice(0, 1)
    .concat(within.slice(0, 1))
    .map((at) => graph.decode(at));
  const initials = within.filter(({ previous }) => previous === undefined);
  return selectBounded(model, rising, states).map((field) => ({
    field,
    initial: findHighest(field, initials),
    highest: findHighest(field, within),
  }));
};
