/**
 * A store whose keys are spread over the nodes by their hash. The hash selects a slot, and each slot has one owner. Keys are compound:
 * all rows of a key are on one node, in the order of their sort keys.
 *
 * A slot moves while requests run. The old owner answers for the keys that it still holds, and redirects requests for any other to the
 * new owner. That one answers redirected requests only, until all keys have arrived. `router.ts` follows the redirections.
 *
 * Source:     Redis Cluster Specification, on live reconfiguration and on MOVED and ASK redirection.
 * Spec:       specs/partitioning/hash-partitioning.ts, for one slot. There a key moves in one step; here its requests wait meanwhile.
 *             Here the next move may begin before the last owner has heard that its own has ended.
 * Simplified: The nodes are fixed. Each row is on one node only.
 */
import { dictionary } from "../../kit/fields.ts";
import { inParts, protocol } from "../../kit/protocol.ts";
import type { Union } from "../../kit/schema.ts";
import { announceOwnership, migrationHandlers, sendPending } from "./migration.ts";
import {
  getRows,
  getSlotStatus,
  type HashPartitioningState,
  hashPartitioningSchema,
  type PartitionNode,
  type Row,
  SLOTS,
  slotOf,
} from "./schema.ts";

type Result = Union<(typeof hashPartitioningSchema)["results"]>;

/** Of one key, which moves in one message. */
const MAX_ROWS_PER_KEY = 10_000;
const MAX_UNITS_PER_KEY = 1_000_000;

export const hashPartitioning = protocol(
  { name: "hash-partitioning", version: 1, schema: hashPartitioningSchema },
  {
    initial: ({ nodes }): HashPartitioningState => ({
      nodes: [...nodes].sort(),
      places: {},
      keys: {},
      untold: {},
    }),
    start: (node) => {
      for (const [slot, { owner }] of Object.entries(node.state.places))
        if (owner === node.self) announceOwnership(node, Number(slot));
      node.expireIn({ type: "again" }, node.config.again);
    },

    apply: {
      Row: (state, { key, sort, value }) =>
        storeRows(state, key, withRow(getRows(state, key), sort, value)),
      Place: (state, { slot, place, partition }) => {
        state.places[slot] = place;
        if (partition !== undefined) storeRows(state, partition.key, partition.rows);
      },
    },
    ...inParts<HashPartitioningState, Union<(typeof hashPartitioningSchema)["records"]>>({
      first: ({ places }) =>
        Object.entries(places).map(([slot, place]) => ({
          type: "Place",
          slot: Number(slot),
          place,
        })),
      names: ({ keys }) => Object.values(keys).flatMap((some) => Object.keys(some)),
      part: (state, key) =>
        getRows(state, key).map(({ sort, value }) => ({ type: "Row", key, sort, value })),
    }),

    serve: {
      get: (node, { key, sort, redirected }, request) => {
        const value = getRows(node.state, key).find((row) => row.sort === sort)?.value ?? null;
        node.reply(request, findRedirect(node, key, redirected) ?? { type: "value", value });
      },
      list: (node, { key, from, until, most, redirected }, request) => {
        const rows = getRows(node.state, key).filter(
          ({ sort }) => from <= sort && (until === undefined || sort < until),
        );
        node.reply(
          request,
          findRedirect(node, key, redirected) ?? { type: "rows", rows: rows.slice(0, most) },
        );
      },
      put: (node, { key, sort, value, redirected }, request) =>
        node.reply(
          request,
          findRedirect(node, key, redirected) ?? writeRow(node, key, sort, value),
        ),
      delete: (node, { key, sort, redirected }, request) =>
        node.reply(request, findRedirect(node, key, redirected) ?? writeRow(node, key, sort, null)),
      move: (node, { slot, to }, request) => node.reply(request, beginMigration(node, slot, to)),
      table: (node, _, request) => {
        const owners = Array.from(
          { length: SLOTS },
          (_each, slot) => getSlotStatus(node.state, slot).owner,
        );
        node.reply(request, { type: "table", owners, addresses: node.config.addresses ?? {} });
      },
    },

    receive: migrationHandlers,

    expire: {
      again: (node) => {
        for (const slot of Object.keys(node.state.places)) sendPending(node, Number(slot));
        node.expireIn({ type: "again" }, node.config.again);
      },
    },
    standing: ({ keys, places }) => ({
      role: "owner",
      also: {
        keys: Object.values(keys).reduce((sum, some) => sum + Object.keys(some).length, 0),
        "slots moving": Object.values(places).filter(({ transfer }) => transfer !== null).length,
      },
    }),
  },
);

/** Undefined if this node answers for the key. */
const findRedirect = (
  { state, self }: PartitionNode,
  key: string,
  redirected: number | undefined,
): Result | undefined => {
  const { owner, move, transfer } = getSlotStatus(state, slotOf(key));
  // A redirection of an earlier move says nothing of where the key is now.
  if (transfer?.role === "imports" && redirected === move + 1) return undefined;
  if (owner !== self) return { type: "moved", to: owner };
  if (transfer?.role !== "exports") return undefined;
  if (transfer.key === key) return { type: "moving" };
  return getRows(state, key).length > 0
    ? undefined
    : { type: "ask", to: transfer.peer, redirected: move + 1 };
};

const withRow = (rows: readonly Row[], sort: string, value: string | null): Row[] => [
  ...rows.filter((row) => row.sort < sort),
  ...(value === null ? [] : [{ sort, value }]),
  ...rows.filter((row) => row.sort > sort),
];

const storeRows = ({ keys }: HashPartitioningState, key: string, rows: Row[]): void => {
  const slot = slotOf(key);
  keys[slot] ??= dictionary();
  if (rows.length === 0) delete keys[slot][key];
  else keys[slot][key] = rows;
};

const writeRow = (node: PartitionNode, key: string, sort: string, value: string | null): Result => {
  const rows = withRow(getRows(node.state, key), sort, value);
  if (
    rows.length > MAX_ROWS_PER_KEY ||
    rows.reduce((sum, row) => sum + row.sort.length + row.value.length, 0) > MAX_UNITS_PER_KEY
  )
    return {
      type: "refused",
      why: `key: it is full; a key has up to ${MAX_ROWS_PER_KEY} rows, of ${MAX_UNITS_PER_KEY} UTF-16 units in all`,
    };
  node.append({ type: "Row", key, sort, value });
  return { type: "written" };
};

const beginMigration = (node: PartitionNode, slot: number, to: string): Result => {
  const { state, self } = node;
  if (!state.nodes.includes(to))
    return {
      type: "refused",
      why: `to: ${JSON.stringify(to)} is none of the nodes: ${state.nodes.join(", ")}`,
    };
  const place = getSlotStatus(state, slot);
  if (place.owner !== self) return { type: "moved", to: place.owner };
  if (place.transfer !== null) return { type: "moving" };
  if (to === self) return { type: "arrived" };
  node.append({
    type: "Place",
    slot,
    place: { ...place, transfer: { role: "offers", peer: to, count: 0, key: null } },
  });
  sendPending(node, slot);
  return { type: "moving" };
};
