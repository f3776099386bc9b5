// The runs of a simulation stop at `faultsWithin`, like at any other bound. With the option `liveness`, some more
// go on beyond it, and get the search that `check` makes when it has no proof (engines/real/rising-runs.ts).
import {
  CalmGraph,
  createCalmSteps,
  listPositions,
  type Position,
} from "../engines/real/calm-graph.ts";
import { findNumberLimit, type SampleStep, selectBounded } from "../engines/real/number-limits.ts";
import { RandomCalmRuns } from "../engines/real/random-calm-runs.ts";
import { RisingRuns } from "../engines/real/rising-runs.ts";
import type { Model } from "../model/definition/model.ts";
import { listNumberFields, type NumberField } from "../model/state/numbers.ts";
import { createRandom } from "../platform/random.ts";
import type { Finding } from "../search/search.ts";

/** A search from one run's faults costs about as much as this many runs. */
const RUNS_PER_START = 10;
/** Each batch has a graph of its own, which limits the memory. */
const STARTS_PER_BATCH = 10;
const SAMPLES_PER_ACTION = 24;

interface Plan {
  readonly seed: number;
  readonly runs: number;
  readonly depth: number;
}

/** Returns a violation, or a finding with `rising`. */
export function* searchBeyondBound(model: Model, plan: Plan): Generator<void, Finding | undefined> {
  const real = createCalmSteps(model);
  yield* real.listInitialStates();
  const cases = [...model.liveness.keys()].filter((i) => !model.liveness[i].isReachability);
  const batches = Math.max(cases.length, plan.runs / RUNS_PER_START / STARTS_PER_BATCH);
  for (let batch = 0; batch < batches && cases.length > 0; batch++) {
    const graph = new CalmGraph(model, real, cases[batch % cases.length]);
    const initials = real.initials.filter((initial) => !graph.start([initial]).hasCrossed);
    if (initials.length === 0) return undefined;
    const random = new RandomCalmRuns(graph, createRandom(plan.seed, batch).below(2 ** 30));
    const starts: Position[] = [];
    const positions: Position[] = [];
    for (let i = 0; i < STARTS_PER_BATCH; i++) {
      starts.push(yield* random.takeFaults(initials, i === 0 ? 0 : plan.depth));
      positions.push(...listPositions(yield* random.goOnCalmly(starts[i])));
    }
    const { terms, highestWithin } = findTerms(model, graph, positions);
    const samples = listSamples(graph, positions);
    const rising = new RisingRuns(graph, terms, (highest) =>
      findNumberLimit({ model, terms, highestWithin, samples }, highest),
    );
    const finding = yield* rising.search(starts, batch < cases.length);
    if (finding !== undefined) return finding;
  }
  return undefined;
}

/** The terms are the numbers that some step across the bound raises above all values within it. */
const findTerms = (model: Model, graph: CalmGraph, positions: readonly Position[]) => {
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
  const terms = selectBounded(model, rising, states);
  return { terms, highestWithin: terms.map((term) => findHighest(term, within)) };
};

const listSamples = (graph: CalmGraph, positions: readonly Position[]): SampleStep[] =>
  graph.model.actions.flatMap((action) =>
    positions
      .filter(({ step }) => step?.action === action.index)
      .slice(0, SAMPLES_PER_ACTION)
      .map(({ step, previous }) => ({ action, args: step!.args, before: graph.decode(previous!) })),
  );
