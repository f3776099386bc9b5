// Which isolation levels a history of transactions keeps.

import type { Json } from "../../result.ts";
import type { Isolation } from "../consistency.ts";
import type { Violation } from "../history-result.ts";
import type { Model } from "../models.ts";
import type { Operation } from "../operation.ts";
import { Budget } from "../search/budget.ts";
import {
  allowKinds,
  type Edge,
  type EdgeAutomaton,
  findComponents,
  findShortestCycle,
  findShortestPath,
  type Graph,
} from "../search/graph.ts";
import {
  addRealTimeOrder,
  type Dependencies,
  type DirectAnomaly,
  KIND,
  type Severity,
} from "./dependencies.ts";
import { inferListDependencies } from "./list-append.ts";
import { inferRegisterDependencies } from "./rw-register.ts";
import { parseSteps } from "./steps.ts";
import {
  type Refutation,
  type Search,
  searchCausalOrder,
  searchTimeline,
  withShortcuts,
} from "./version-search.ts";

// What cycles of dependencies are called.

type WriterTest = (node: number) => boolean;

const KIND_NAMES = new Map<number, string>([
  [KIND.ww, "ww"],
  [KIND.wr, "wr"],
  [KIND.rw, "rw"],
  [KIND.time, "time"],
  [KIND.overwrote, "ww"],
  [KIND.missed, "rw"],
]);

export const formatKind = (kind: number): string => KIND_NAMES.get(kind) ?? "";

/** By the kinds in their order, from any edge on. */
const ANOMALY_PATTERNS: readonly (readonly [
  name: string,
  kinds: RegExp,
  holds?: (cycle: readonly Edge[], writes: WriterTest) => boolean,
])[] = [
  ["dirty write", /^ww( ww)+$/],
  ["dirty read", /^(?=.*wr)(ww|wr)( (ww|wr))+$/],
  ["lost update", /^rw ww$/, ([one, other]) => one.label === other.label],
  ["non-repeatable read", /^rw wr$/, ([one, other]) => one.label === other.label],
  ["read skew", /^rw wr$/],
  ["write skew", /^rw rw$/, ([one, other]) => one.label !== other.label],
  ["read-only anomaly", /^rw rw wr$/, ([{ from }], writes) => !writes(from)],
  [
    "long fork",
    /^rw wr rw wr$/,
    ([one, , other], writes) => !writes(one.from) && !writes(other.from),
  ],
  ["stale read", /^time rw$/],
];

/** The cycle, turned so that it begins as its name describes it. */
export const classifyCycle = (
  cycle: readonly Edge[],
  writes: WriterTest,
): { readonly name?: string; readonly cycle: readonly Edge[] } => {
  const turns = cycle.map((_, i) => [...cycle.slice(i), ...cycle.slice(0, i)]);
  for (const [name, kinds, holds = () => true] of ANOMALY_PATTERNS) {
    const turned = turns.find(
      (each) =>
        kinds.test(each.map(({ kind }) => formatKind(kind)).join(" ")) && holds(each, writes),
    );
    if (turned) return { name, cycle: turned };
  }
  return { cycle };
};

/**
 * What each isolation level forbids: cycles of dependencies, and mistakes that one transaction shows alone.
 *
 * Source: Adya, "Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed Transactions", MIT, 1999;
 *         Cerone and Gotsman, "Analysing Snapshot Isolation", PODC 2016, for the two snapshot levels.
 */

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

/** `undefined` means that the level holds, and "unknown" that the time ran out. */
type IsolationCheck = (
  level: Isolation,
  budget?: Budget,
) => Omit<Violation, "consistency"> | "unknown" | undefined;

/** Returns a function that decides whether some outcome of the timed-out transactions and some version order satisfy a level. */
export const createIsolationCheck = (
  operations: readonly Operation[],
  model: Model,
  place: (line: number) => string,
  initial: Json = null,
): IsolationCheck => {
  const infer = (allowsDirtyReads: boolean) =>
    (model === "list-append" ? inferListDependencies : inferRegisterDependencies)(operations, {
      locate: place,
      initial,
      allowsDirtyReads,
    });
  const committed = infer(false);
  addRealTimeEdges(committed);
  return (level, budget = Budget.unlimited()) => {
    const found = level === "read-uncommitted" ? infer(true) : committed;
    const rule = LEVELS[level];
    const mistake = found.anomalies.find(({ severity }) => rule.severities.includes(severity));
    if (mistake) return describeAnomaly(mistake);
    const cycle = rule.cycle(found.graph, budget);
    const writes = (node: number) =>
      parseSteps(found.transactions[node], model, place).some(({ does }) => does === "write");
    if (cycle) return describeCycle(found, classifyCycle(cycle, writes));
    const result = rule.search?.(found, budget);
    return typeof result === "object" ? describeRefutation(found, result) : result;
  };
};

const addRealTimeEdges = ({ transactions, graph }: Dependencies): void => {
  const inTime = transactions
    .map((_, node) => node)
    .sort((one, other) => transactions[one].start - transactions[other].start);
  addRealTimeOrder(
    inTime.map((node) => transactions[node]),
    (from, to) => graph.add(inTime[from], inTime[to], KIND.time, -1),
  );
};

const describeRefutation = (
  { transactions, unordered }: Dependencies,
  refutation: Refutation,
): Omit<Violation, "consistency"> => {
  const keys = refutation.keys.map((key) => unordered[key].key).sort();
  return {
    why: `every order of the writes${keys.length > 0 ? ` to ${keys.join(", ")}` : ""} leads to a cycle of dependencies`,
    operations: refutation.transactions
      .toSorted((one, other) => one - other)
      .map((node) => transactions[node]),
  };
};

const describeAnomaly = ({
  anomaly,
  why,
  operations,
  key,
}: DirectAnomaly): Omit<Violation, "consistency"> => ({
  anomaly,
  why,
  key: JSON.parse(key),
  operations: [...new Set(operations)],
});

const describeCycle = (
  { transactions, keys }: Dependencies,
  { name, cycle }: ReturnType<typeof classifyCycle>,
): Omit<Violation, "consistency"> => ({
  ...(name === undefined ? {} : { anomaly: name }),
  why: "each of these transactions must come before the next, and the last before the first",
  operations: cycle.map(({ from }) => transactions[from]),
  dependencies: cycle.map(({ from, to, kind, label: about }) => ({
    from: transactions[from].id,
    to: transactions[to].id,
    kind: formatKind(kind) as "ww" | "wr" | "rw" | "time",
    ...(about < 0 ? {} : { key: JSON.parse(keys[about]) }),
  })),
});
