// The runs of a simulation stop at `faultsWithin`, like at any other bound. With the option `liveness`, some more
// go on beyond it, and get the search that `check` makes when it has no proof (engines/real/rising-runs.ts).
import {
  CalmGraph,
  createCalmSteps,
  listPositions,
  type Position,
} from "../engines/real/calm-graph.ts";
import { RandomCalmRuns } from "../engines/real/random-calm-runs.ts";
import { RisingRuns } from "../engines/real/rising-runs.ts";
import { selectBounded } from "../engines/real/terms.ts";
import type { Model } from "../model/definition/model.ts";
import { listNumberFields, type NumberField } from "../model/state/numbers.ts";
import { createRandom } from "../platform/random.ts";
import type { Finding } from "../search/search.ts";

/** A search from one run's faults costs about as much as this many runs. */
const RUNS_PER_START = 10;
/** Each batch has a graph of its own, which limits the memory. */
const STARTS_PER_BATCH = 10;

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
    const rising = new RisingRuns(graph, findTerms(model, graph, positions));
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
  return selectBounded(model, rising, states);
};
