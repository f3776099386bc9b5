/**
 * A hash-partitioned store. A key's hash selects a slot, and each slot has one owner. A key can
 * have many rows, which all live on one node, ordered by their sort keys.
 *
 * A slot can migrate while requests run. The old owner serves the keys that it still holds, and
 * redirects other requests to the new owner. Until all keys have arrived, the new owner serves only
 * redirected requests.
 *
 * This file serves requests. migration.ts moves slots, router.ts is the client that follows
 * redirections, and schema.ts declares messages and state.
 *
 * Source:     Redis Cluster Specification, on live reconfiguration and MOVED and ASK redirection.
 * Spec:       specs/partitioning/hash-partitioning/slot-migration.ts, for one slot.
 * Simplified: The nodes are fixed. Rows are not replicated.
 */
import { dictionary } from "../../kit/fields.ts";
import { inParts, protocol } from "../../kit/protocol.ts";
import type { Union } from "../../kit/schema.ts";
import { defineLimit } from "../../runtime/limit.ts";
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

/** A key is limited in rows and in UTF-16 units, because it migrates in a single message. */
export const MAX_ROWS_PER_KEY = defineLimit("hash-partitioning.maxRowsPerKey", 10_000, { tiny: 1 });
export const MAX_UNITS_PER_KEY = defineLimit("hash-partitioning.maxUnitsPerKey", 1_000_000, {
  tiny: 6,
});

/** A store that spreads keys over its nodes by hash. Use `connectRouter` as its client. */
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
      Place: (state, { slot, place: status, partition }) => {
        state.places[slot] = status;
        if (partition !== undefined) storeRows(state, partition.key, partition.rows);
      },
    },
    ...inParts<HashPartitioningState, Union<(typeof hashPartitioningSchema)["records"]>>({
      first: ({ places }) =>
        Object.entries(places).map(([slot, status]) => ({
          type: "Place",
          slot: Number(slot),
          place: status,
        })),
      names: ({ keys }) => Object.values(keys).flatMap((slotKeys) => Object.keys(slotKeys)),
      part: (state, key) =>
        getRows(state, key).map(({ sort, value }) => ({ type: "Row", key, sort, value })),
    }),

    serve: {
      get: (node, { key, sort, redirected }, request) => {
        const value = getRows(node.state, key).find((row) => row.sort === sort)?.value ?? null;
        node.reply(request, findRedirect(node, key, redirected) ?? { type: "value", value });
      },
      list: (node, { key, from, until, most: limit, redirected }, request) => {
        const rows = getRows(node.state, key).filter(
          ({ sort }) => from <= sort && (until === undefined || sort < until),
        );
        node.reply(
          request,
          findRedirect(node, key, redirected) ?? { type: "rows", rows: rows.slice(0, limit) },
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
    status: ({ keys, places }) => ({
      role: "owner",
      also: {
        keys: Object.values(keys).reduce((sum, slotKeys) => sum + Object.keys(slotKeys).length, 0),
        "slots moving": Object.values(places).filter(({ transfer }) => transfer !== null).length,
      },
    }),
  },
);

/** Returns the redirection or `moving` reply for a key, or undefined if this node serves it. */
const findRedirect = (
  { state, self }: PartitionNode,
  key: string,
  redirected: number | undefined,
): Result | undefined => {
  const { owner, move, transfer } = getSlotStatus(state, slotOf(key));
  // Accept only a redirection from the current migration. An older one may be wrong by now.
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
    rows.length > MAX_ROWS_PER_KEY.value ||
    rows.reduce((sum, row) => sum + row.sort.length + row.value.length, 0) > MAX_UNITS_PER_KEY.value
  )
    return {
      type: "refused",
      why: `key: the key is full; a key holds at most ${MAX_ROWS_PER_KEY.value} rows, of ${MAX_UNITS_PER_KEY.value} UTF-16 units in all`,
    };
  node.append({ type: "Row", key, sort, value });
  return { type: "written" };
};

const beginMigration = (node: PartitionNode, slot: number, to: string): Result => {
  const { state, self } = node;
  if (!state.nodes.includes(to))
    return {
      type: "refused",
      why: `to: ${JSON.stringify(to)} is not one of the nodes: ${state.nodes.join(", ")}`,
    };
  const status = getSlotStatus(state, slot);
  if (status.owner !== self) return { type: "moved", to: status.owner };
  if (status.transfer !== null) return { type: "moving" };
  if (to === self) return { type: "arrived" };
  node.append({
    type: "Place",
    slot,
    place: { ...status, transfer: { role: "offers", peer: to, count: 0, key: null } },
  });
  sendPending(node, slot);
  return { type: "moving" };
};
