// Chooses how a query runs: the way that moves the fewest bytes between sites.
import { countFilterBytes, FALSE_POSITIVE_RATE, isHashable } from "./bloom-filter.ts";
import type { MeasuredRelation, Portion } from "./measure.ts";
import type { JoinEdge, Relation } from "./relation.ts";
import type { StrategyName } from "./strategies.ts";

export interface Move {
  readonly from: string;
  readonly to: string;
  readonly what: string;
  readonly bytes: number;
}

/** The sites of a relation learn which values another one has, and keep only rows that match. */
export interface Reducer {
  readonly from: Relation;
  readonly to: Relation;
  readonly columns: JoinEdge["columns"];
  readonly by: "ids" | "filter";
  /** How many values there are. */
  readonly values: number;
}

export interface Plan {
  readonly strategy: StrategyName;
  readonly reducers: readonly Reducer[];
  /** The sites that join their own rows, and the relations that are sent to all of them. */
  readonly local?: { readonly sites: readonly string[]; readonly sent: readonly Relation[] };
  /** As far as it is known beforehand. */
  readonly moves: readonly Move[];
  readonly bytes: number;
}

const withTotalBytes = (plan: Omit<Plan, "bytes">): Plan => ({
  ...plan,
  bytes: plan.moves.reduce((sum, { bytes }) => sum + bytes, 0),
});
const sumBytes = ({ portions }: MeasuredRelation): number =>
  portions.reduce((sum, { bytes }) => sum + bytes, 0);
const sumRows = ({ portions }: MeasuredRelation): number =>
  portions.reduce((sum, { rows }) => sum + rows, 0);

/** What is left of relation `b`, if only rows that match the selected ones of `a` are kept. */
const estimateSemiJoin = (
  a: MeasuredRelation,
  b: MeasuredRelation,
  [left, right]: JoinEdge["columns"],
  kept = 1,
) => {
  const [values, others] = [a.distinct.get(left.join())!, b.distinct.get(right.join())!];
  const selected = values.selected * kept;
  return {
    values: selected,
    bytes: values.bytes,
    fraction: Math.min(1, selected / Math.max(1, values.all, others.all)),
  };
};

const findJoinColumns = (
  edges: readonly JoinEdge[],
  a: Relation,
  b: Relation,
): JoinEdge["columns"] | undefined => {
  const edge = edges.find(({ between }) => a !== b && between.includes(a) && between.includes(b));
  return edge === undefined || edge.between[0] === a
    ? edge?.columns
    : [edge.columns[1], edge.columns[0]];
};

const getColumnTypes = ({ reference }: Relation, columns: readonly string[]) =>
  columns.map((name) => reference.table.typeOf[name]);

/** All rows that may matter go to the site that needs the answer. Small relations first tell larger ones what they have. */
export const planGather = (
  strategy: StrategyName,
  all: readonly MeasuredRelation[],
  edges: readonly JoinEdge[],
  at: string,
  by?: Reducer["by"],
): Plan => {
  const moves: Move[] = [];
  const reducers: Reducer[] = [];
  const kept = new Map<Relation, number>();
  const done: MeasuredRelation[] = [];
  for (const b of [...all].sort((x, y) => sumBytes(x) - sumBytes(y))) {
    const away = b.portions.filter(({ site }) => site !== at);
    const choices = done.flatMap((a) => {
      const columns = findJoinColumns(edges, a.relation, b.relation);
      if (
        columns === undefined ||
        (by === "filter" &&
          !isHashable(
            getColumnTypes(a.relation, columns[0]),
            getColumnTypes(b.relation, columns[1]),
          ))
      )
        return [];
      return [{ a, columns, ...estimateSemiJoin(a, b, columns, kept.get(a.relation)) }];
    });
    const [best] = choices.sort((x, y) => x.fraction - y.fraction);
    if (by !== undefined && best !== undefined && away.length > 0) {
      const { a, columns, values, fraction } = best;
      reducers.push({ from: a.relation, to: b.relation, columns, by, values });
      for (const from of a.portions)
        for (const to of away.filter(({ site }) => site !== from.site)) {
          const ids = (values * from.rows) / sumRows(a);
          const what = `${by === "ids" ? "values" : "filter"} of ${a.relation.name}.${columns[0]}`;
          const bytes = by === "ids" ? ids * best.bytes : countFilterBytes(values);
          moves.push({ from: from.site, to: to.site, what, bytes });
        }
      kept.set(
        b.relation,
        by === "ids" ? fraction : fraction + (1 - fraction) * FALSE_POSITIVE_RATE,
      );
    }
    for (const { site, bytes } of away)
      moves.push({
        from: site,
        to: at,
        what: b.relation.name,
        bytes: bytes * (kept.get(b.relation) ?? 1),
      });
    done.push(b);
  }
  return withTotalBytes({ strategy, reducers, moves });
};

/** What the sites would return: numbers for some groups, or joined rows. */
export interface SiteOutput {
  readonly groups?: number | undefined;
  readonly columns: number;
}

/** The sites of one relation join their own rows. What is not stored with these is sent to all of them. */
export const planJoinAtSites = (
  driving: MeasuredRelation,
  all: readonly MeasuredRelation[],
  edges: readonly JoinEdge[],
  at: string,
  returned: SiteOutput,
): Plan => {
  const sites = driving.portions.length === 0 ? [at] : driving.portions.map(({ site }) => site);
  const near = new Set([driving.relation]);
  for (let size = 0; size < near.size; ) {
    size = near.size;
    for (const { between, columns } of edges)
      if (between.some((each) => near.has(each)) && isCollocated(between, columns))
        for (const each of between) near.add(each);
  }
  const sent = all.filter(({ relation }) => !near.has(relation));
  const moves: Move[] = sent.flatMap(({ relation, portions }) =>
    portions.flatMap(({ site: from, bytes }) =>
      sites.filter((to) => to !== from).map((to) => ({ from, to, what: relation.name, bytes })),
    ),
  );
  const fractions = all.map((each) => {
    const columns = findJoinColumns(edges, each.relation, driving.relation);
    return columns === undefined ? 1 : estimateSemiJoin(each, driving, columns).fraction;
  });
  const width = all.reduce((sum, each) => sum + sumBytes(each) / Math.max(1, sumRows(each)), 0);
  const answer = ({ rows }: Portion) => {
    const joined = rows * fractions.reduce((product, fraction) => product * fraction, 1);
    return returned.groups === undefined
      ? joined * width
      : Math.min(returned.groups, Math.max(1, joined)) * returned.columns * 8;
  };
  for (const portion of driving.portions)
    if (portion.site !== at)
      moves.push({ from: portion.site, to: at, what: "answers", bytes: answer(portion) });
  return withTotalBytes({
    strategy: moves.some(({ what }) => what !== "answers") ? "broadcast" : "collocated",
    reducers: [],
    local: { sites, sent: sent.map(({ relation }) => relation) },
    moves,
  });
};

/** Rows that match in these columns are stored at the same site. */
const isCollocated = (between: JoinEdge["between"], columns: JoinEdge["columns"]): boolean => {
  const [a, b] = between.map(({ reference: { table }, fragments }, i): readonly string[] => {
    const isWhole = fragments.length === table.fragments.length;
    if (!isWhole || columns[i].length > 1) return [];
    const [column] = columns[i];
    const own = table.key.length === 1 && table.key[0] === column ? [table.name] : [];
    return table.placedBy?.column === column ? [...own, table.placedBy.owner] : own;
  });
  return a.some((owner) => b.includes(owner));
};
