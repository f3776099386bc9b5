/**
 * Fragmentation: a relation is divided by rows, by columns or by both, and the fragments are stored at several sites. Here
 * the fragments change while the relation is in use, and every intermediate state is a correct fragmentation as well.
 *
 * A fragmentation is correct if it satisfies three rules. Completeness: each value is in some fragment. Disjointness: no value
 * is in two. Reconstruction: the fragments can be combined into the original relation. A catalogue lists which site has which
 * values. A new fragment is first copied to its site, together with the keys of its rows, and updates also reach the copies.
 * Then the catalogue atomically replaces the old sites with the new one, and the old sites delete their values.
 *
 * Programs that name only the relation do not notice the change (fragmentation transparency). Programs that name a fragment,
 * but not its site, continue to work if the fragment only moves (location transparency). Programs that name the site stop
 * working.
 *
 * Source:     Özsu and Valduriez, "Principles of Distributed Database Systems", chapter on distributed database design, for
 *             the three rules and for horizontal, vertical and hybrid fragmentation.
 * Simplified: There is one catalogue, and all queries use it. An update reaches all copies in one step, and a value is
 *             read and copied in one step. Sites do not fail.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { mapOf, oneOf, type Read, range, record, setOf, spec, tuple, when } from "../../language/index.ts";
import { isComplete, isDisjoint, isReconstructed, type Rows } from "./fragments.ts";

/** A fragment holds some columns of some rows. */
export interface Fragment {
  readonly site: string;
  readonly rows: readonly string[];
  readonly columns: readonly string[];
}

export interface Fragmentation {
  readonly sites: readonly string[];
  readonly rows: readonly string[];
  readonly columns: readonly string[];
  readonly before: readonly Fragment[];
  readonly after: readonly Fragment[];
  /** How existing programs refer to the data: by relation, by fragment or by site. */
  readonly programsName?: "relation" | "fragment" | "site";
}

export const fragmentation = (constants: Fragmentation) => {
  if (constants.programsName !== undefined)
    expectOneOf("programsName", constants.programsName, ["relation", "fragment", "site"]);
  const Site = oneOf(...constants.sites);
  const RowKey = oneOf(...constants.rows);
  const Column = oneOf(...constants.columns);
  const Cell = tuple(RowKey, Column);
  const New = range(0, constants.after.length - 1);

  const state = {
    /** The catalogue: the values that queries look for at each site. */
    listed: mapOf(Site, setOf(Cell)),
    site: mapOf(
      Site,
      record({
        /** Without the keys of its rows, a fragment cannot be combined with others. */
        keys: setOf(RowKey),
        holds: setOf(Cell),
        /** The values that have missed an update. */
        stale: setOf(Cell),
      }),
    ),
  };
  type State = Read<typeof state>;
  interface At {
    readonly row: string;
    readonly column: string;
  }

  const siteIn = (fragments: readonly Fragment[], { row, column }: At): string =>
    fragments.find(({ rows, columns }) => rows.includes(row) && columns.includes(column))?.site ?? constants.sites[0];
  const target = (at: At) => siteIn(constants.after, at);
  const isListed = (s: State, site: string, { row, column }: At) => s.listed[site].has([row, column]);
  const isHeld = (s: State, site: string, { row, column }: At) => s.site[site].holds.has([row, column]);
  const cells = RowKey.values.flatMap((row) => Column.values.map((column) => ({ row, column })));
  const cellsOf = ({ rows, columns }: Fragment) => cells.filter((at) => rows.includes(at.row) && columns.includes(at.column));
  const initially = (site: string) => cells.filter((at) => siteIn(constants.before, at) === site);

  /** The original relation, and the fragments that queries find. */
  const relation: Rows = RowKey.values.map((key) => ({ key, ...Object.fromEntries(Column.values.map((c) => [c, "latest"])) }));
  const fragments = (s: State): Rows[] =>
    Site.values.map((site) =>
      RowKey.filter((row) => Column.some((column) => isListed(s, site, { row, column }))).map((row) => ({
        ...(s.site[site].keys.has(row) ? { key: row } : {}),
        ...Object.fromEntries(
          Column.filter((column) => isListed(s, site, { row, column })).map((column) => [
            column,
            isHeld(s, site, { row, column }) && !s.site[site].stale.has([row, column]) ? "latest" : "old",
          ]),
        ),
      })),
    );

  return spec({
    name: "fragmentation",

    state,

    init: {
      listed: (site) => initially(site).map(({ row, column }) => [row, column] as const),
      site: (site) => ({
        keys: RowKey.filter((row) => initially(site).some((at) => at.row === row)),
        holds: initially(site).map(({ row, column }) => [row, column] as const),
        stale: [],
      }),
    },

    actions: {
      copy: {
        params: { row: RowKey, column: Column },
        guard: (s, at) => !isHeld(s, target(at), at),
        effect: (s, at) => {
          const site = s.site[target(at)];
          site.keys.add(at.row);
          site.holds.add([at.row, at.column]);
        },
      },

      /** The catalogue is updated, so that queries find the fragment at its new site. */
      list: {
        params: { fragment: New },
        guard: {
          copied: (s, { fragment }) => cellsOf(constants.after[fragment]).every((at) => isHeld(s, target(at), at)),
          moves: (s, { fragment }) => cellsOf(constants.after[fragment]).some((at) => !isListed(s, target(at), at)),
        },
        effect: (s, { fragment }) => {
          for (const at of cellsOf(constants.after[fragment])) {
            for (const site of Site) s.listed[site].remove([at.row, at.column]);
            s.listed[target(at)].add([at.row, at.column]);
          }
        },
      },

      drop: {
        params: { site: Site, row: RowKey, column: Column },
        by: "site",
        guard: {
          held: (s, { site, ...at }) => isHeld(s, site, at),
          moved: (s, { site, ...at }) => !isListed(s, site, at) && target(at) !== site,
        },
        effect: (s, { site, row, column }) => {
          s.site[site].holds.remove([row, column]);
          s.site[site].stale.remove([row, column]);
          if (!s.site[site].holds.some(([other]) => other === row)) s.site[site].keys.remove(row);
        },
      },

      /** An update reaches the site that the catalogue lists, and the site that the value is moving to. */
      update: {
        params: { row: RowKey, column: Column },
        effect: (s, at) => {
          for (const site of Site)
            if (isHeld(s, site, at) && !isListed(s, site, at) && target(at) !== site)
              s.site[site].stale.add([at.row, at.column]);
        },
      },
    },

    invariants: {
      /** Every value is in some listed fragment. */
      complete: (s) => isComplete(relation, fragments(s), "key"),
      /** No value is in two listed fragments. */
      disjoint: (s) => isDisjoint(relation, fragments(s), "key"),
      /** The listed fragments combine into the relation, with its latest values. */
      reconstructed: (s) => isReconstructed(relation, fragments(s), "key"),

      /** Existing programs still find all values of each fragment. */
      programsGoOn: when(constants.programsName !== undefined, (s) =>
        constants.before.every((fragment) => {
          const finds = (site: string) => cellsOf(fragment).every((at) => isListed(s, site, at));
          if (constants.programsName === "site") return finds(fragment.site);
          return constants.programsName === "fragment"
            ? Site.some(finds)
            : cellsOf(fragment).every((at) => Site.some((site) => isListed(s, site, at)));
        }),
      ),
    },

    witnesses: {
      /** Every value is listed at its new site. */
      migrated: (s) => cells.every((at) => isListed(s, target(at), at)),
    },
  });
};
