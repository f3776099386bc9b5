/**
 * What each isolation level forbids: cycles of dependencies, and mistakes that one transaction shows alone.
 *
 * Source: Adya, "Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed Transactions", MIT, 1999;
 *         Cerone and Gotsman, "Analysing Snapshot Isolation", PODC 2016, for the two snapshot levels.
 */
import type { Budget } from "../budget.ts";
import type { Isolation } from "../consistency.ts";
import {
  anyOf,
  componentsOf,
  type Edge,
  type Graph,
  shortestCycle,
  shortestWalk,
  type Walk,
} from "../graph.ts";
import { KIND, type Severity } from "./dependencies.ts";
import { type Search, searchCausalOrder, searchTimeline, withShortcuts } from "./version-search.ts";

interface Level {
  readonly mistakes: readonly Severity[];
  /** The shortest cycle that it forbids. */
  readonly cycle: (graph: Graph, budget: Budget) => readonly Edge[] | undefined;
  /** Absent if any topological order of the known dependencies is a valid version order. */
  readonly search?: Search;
}

const SEEN = KIND.ww | KIND.wr;
const ANY = SEEN | KIND.rw;
const IN_TIME = ANY | KIND.time | KIND.overwrote | KIND.missed;

const along = (walk: Walk) => (graph: Graph) => shortestCycle(graph, walk);

/** No two anti-dependencies follow one another. */
const NEVER_TWICE: Walk = {
  memories: 2,
  next: (wasMissed, kind) => {
    if (!(kind & ANY)) return -1;
    if (!(kind & KIND.rw)) return 0;
    return wasMissed ? -1 : 1;
  },
};

/** One anti-dependency at most: what follows it leads back without another. A cycle that it has no time for is left to the search. */
const withOneMissed = (graph: Graph, budget: Budget): readonly Edge[] | undefined => {
  const seen = shortestCycle(graph, anyOf(SEEN));
  if (seen) return seen;
  // Snapshot isolation forbids these cycles too, and is checked in linear time.
  if (!shortestCycle(graph, NEVER_TWICE, 1)) return undefined;
  const component = componentsOf(graph, anyOf(ANY));
  let best: readonly Edge[] | undefined;
  for (let at = 0; at < graph.edges && best?.length !== 2; at++) {
    const edge = graph.edge(at);
    if (edge.kind !== KIND.rw || component[edge.from] !== component[edge.to]) continue;
    if (!budget.spend()) break;
    const back = shortestWalk(
      graph,
      anyOf(SEEN),
      edge.to,
      (place) => place === edge.from,
      (place) => component[place] === component[edge.from],
    );
    if (back && (!best || back.length + 1 < best.length)) best = [edge, ...back];
  }
  return best;
};

const ALL_MISTAKES = ["always", "committed", "atomic"] as const;

const searchStrict = searchTimeline({ hasSnapshots: false, isRealTime: true });
const searchSerial = searchTimeline({ hasSnapshots: false, isRealTime: false });
const searchStrictSnapshots = searchTimeline({ hasSnapshots: true, isRealTime: true });
const searchSnapshots = searchTimeline({ hasSnapshots: true, isRealTime: false });

const serial: Level = {
  mistakes: ALL_MISTAKES,
  cycle: along(anyOf(ANY)),
  search: withShortcuts([searchStrict], searchSerial),
};

export const LEVELS: Readonly<Record<Isolation, Level>> = {
  "read-uncommitted": { mistakes: ["always"], cycle: along(anyOf(KIND.ww)) },
  "read-committed": { mistakes: ["always", "committed"], cycle: along(anyOf(SEEN)) },
  "parallel-snapshot-isolation": {
    mistakes: ALL_MISTAKES,
    cycle: withOneMissed,
    search: withShortcuts(
      [searchStrict, searchStrictSnapshots, searchSnapshots],
      searchCausalOrder,
    ),
  },
  "snapshot-isolation": {
    mistakes: ALL_MISTAKES,
    cycle: along(NEVER_TWICE),
    search: withShortcuts([searchStrict, searchStrictSnapshots], searchSnapshots),
  },
  // It differs from serializable in scans for rows alone, which these histories do not have.
  "repeatable-read": serial,
  serializable: serial,
  "strict-serializable": {
    mistakes: ALL_MISTAKES,
    cycle: along(anyOf(IN_TIME)),
    search: searchStrict,
  },
};
