/**
 * What each isolation level forbids: cycles of dependencies, and mistakes that one transaction shows alone.
 *
 * Source: Adya, "Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed Transactions", MIT, 1999;
 *         Cerone and Gotsman, "Analysing Snapshot Isolation", PODC 2016, for the two snapshot levels.
 */
import type { Budget } from "../budget.ts";
import type { Isolation } from "../consistency.ts";
import {
  allowKinds,
  type Edge,
  type EdgeAutomaton,
  findComponents,
  findShortestCycle,
  findShortestPath,
  type Graph,
} from "../graph.ts";
import { KIND, type Severity } from "./dependencies.ts";
import { type Search, searchCausalOrder, searchTimeline, withShortcuts } from "./version-search.ts";

interface LevelRules {
  readonly severities: readonly Severity[];
  /** The shortest cycle that it forbids. */
  readonly cycle: (graph: Graph, budget: Budget) => readonly Edge[] | undefined;
  /** Absent if any topological order of the known dependencies is a valid version order. */
  readonly search?: Search;
}

const WW_OR_WR = KIND.ww | KIND.wr;
const DATA_EDGES = WW_OR_WR | KIND.rw;
const DATA_OR_TIME_EDGES = DATA_EDGES | KIND.time | KIND.overwrote | KIND.missed;

const createCycleFinder = (walk: EdgeAutomaton) => (graph: Graph) => findShortestCycle(graph, walk);

/** No two anti-dependencies follow one another. */
const NO_CONSECUTIVE_RW: EdgeAutomaton = {
  stateCount: 2,
  next: (wasMissed, kind) => {
    if (!(kind & DATA_EDGES)) return -1;
    if (!(kind & KIND.rw)) return 0;
    return wasMissed ? -1 : 1;
  },
};

/** One anti-dependency at most: what follows it leads back without another. A cycle that it has no time for is left to the search. */
const findSingleRwCycle = (graph: Graph, budget: Budget): readonly Edge[] | undefined => {
  const seen = findShortestCycle(graph, allowKinds(WW_OR_WR));
  if (seen) return seen;
  // Snapshot isolation forbids these cycles too, and is checked in linear time.
  if (!findShortestCycle(graph, NO_CONSECUTIVE_RW, 1)) return undefined;
  const component = findComponents(graph, allowKinds(DATA_EDGES));
  let best: readonly Edge[] | undefined;
  for (let at = 0; at < graph.edges && best?.length !== 2; at++) {
    const edge = graph.edge(at);
    if (edge.kind !== KIND.rw || component[edge.from] !== component[edge.to]) continue;
    if (!budget.spend()) break;
    const back = findShortestPath(
      graph,
      allowKinds(WW_OR_WR),
      edge.to,
      (place) => place === edge.from,
      (place) => component[place] === component[edge.from],
    );
    if (back && (!best || back.length + 1 < best.length)) best = [edge, ...back];
  }
  return best;
};

const ALL_SEVERITIES = ["always", "committed", "atomic"] as const;

const searchStrict = searchTimeline({ hasSnapshots: false, isRealTime: true });
const searchSerial = searchTimeline({ hasSnapshots: false, isRealTime: false });
const searchStrictSnapshots = searchTimeline({ hasSnapshots: true, isRealTime: true });
const searchSnapshots = searchTimeline({ hasSnapshots: true, isRealTime: false });

const SERIALIZABLE: LevelRules = {
  severities: ALL_SEVERITIES,
  cycle: createCycleFinder(allowKinds(DATA_EDGES)),
  search: withShortcuts([searchStrict], searchSerial),
};

export const LEVELS: Readonly<Record<Isolation, LevelRules>> = {
  "read-uncommitted": { severities: ["always"], cycle: createCycleFinder(allowKinds(KIND.ww)) },
  "read-committed": {
    severities: ["always", "committed"],
    cycle: createCycleFinder(allowKinds(WW_OR_WR)),
  },
  "parallel-snapshot-isolation": {
    severities: ALL_SEVERITIES,
    cycle: findSingleRwCycle,
    search: withShortcuts(
      [searchStrict, searchStrictSnapshots, searchSnapshots],
      searchCausalOrder,
    ),
  },
  "snapshot-isolation": {
    severities: ALL_SEVERITIES,
    cycle: createCycleFinder(NO_CONSECUTIVE_RW),
    search: withShortcuts([searchStrict, searchStrictSnapshots], searchSnapshots),
  },
  // It differs from serializable in scans for rows alone, which these histories do not have.
  "repeatable-read": SERIALIZABLE,
  serializable: SERIALIZABLE,
  "strict-serializable": {
    severities: ALL_SEVERITIES,
    cycle: createCycleFinder(allowKinds(DATA_OR_TIME_EDGES)),
    search: searchStrict,
  },
};
