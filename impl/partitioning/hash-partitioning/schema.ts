// The settings, messages, log records, commands and state of the hash-partitioned store.

import { interval, name, natural, node as nodeName, text, z } from "../../kit/fields.ts";
import { type Paging, pageLimit, withMore } from "../../kit/paged-list.ts";
import type { Node } from "../../kit/protocol.ts";
import { refusalFields } from "../../kit/refusals.ts";
import { schema, type Tagged } from "../../kit/schema.ts";
import { hashText } from "../hash.ts";

export const SLOTS = 256;
/** Returns the slot of a key, from 0 to 255. */
export const slotOf = (key: string): number => hashText(key) % SLOTS;

const key = name(1_024).describe("partition key; its hash selects the node");
const sort = text(1_024);
const value = text(65_536).describe("text of up to 65536 UTF-16 units");
export const slot = natural.max(SLOTS - 1);
const rows = z.array(z.object({ sort, value }));
/** All rows of a key, in order. */
const partition = z.object({ key, rows });
/** The number of a migration. Each slot numbers its migrations from 1. */
const move = natural;
const slotStatus = z.object({
  /** The owner after migration `move`. There may have been later migrations. */
  owner: nodeName,
  move,
  /** The next migration, if this node is in it. `count` keys have arrived; `key` is in flight. */
  transfer: z
    .object({
      role: z.enum(["offers", "exports", "imports"]),
      peer: nodeName,
      count: natural,
      key: key.nullable(),
    })
    .nullable(),
});

/** All rows of a key fit into one message, so a list is one request, and shows one moment. */
const ROWS_IN_ONE_PAGE: Paging = {
  field: "rows",
  collect: ({ command, wanted, request }) =>
    request({ ...command, most: Math.min(wanted, Number.MAX_SAFE_INTEGER) } as Tagged),
};

const row = { key, sort: sort.default("").describe("sort key, which orders the rows of a key") };
export const rowCommands = {
  get: row,
  put: { ...row, value },
  delete: row,
  list: {
    key,
    from: sort.default("").describe("first sort key to list"),
    until: sort.optional().describe("sort key at which to stop, exclusive"),
    most: pageLimit(natural.min(1).default(100), ROWS_IN_ONE_PAGE),
  },
};
/** Set only to the value from an `ask` result for the same key. */
const redirected = move.optional();

export const hashPartitioningSchema = schema({
  config: {
    again: interval(500, 1_000).describe("milliseconds before an unanswered message is resent"),
  },
  messages: {
    /** The owner asks the receiver to import a slot. */
    Import: { slot, move },
    /** The key that follows `count` earlier ones. `partition` is null once all have arrived. */
    Key: { slot, move, count: natural, partition: partition.nullable() },
    Imported: { slot, move, count: natural },
    /** Announces a slot's new owner. Noted acknowledges it. */
    Owner: { slot, move, owner: nodeName },
    Noted: { slot, move },
  },
  records: {
    Row: { key, sort, value: value.nullable() },
    /** A slot's new status. `partition` adds a key atomically, or removes it if it has no rows. */
    Place: { slot, place: slotStatus, partition: partition.optional() },
  },
  commands: {
    get: { ...rowCommands.get, redirected },
    put: { ...rowCommands.put, redirected },
    delete: { ...rowCommands.delete, redirected },
    list: { ...rowCommands.list, redirected },
    move: { slot, to: nodeName },
    table: {},
  },
  results: {
    value: { value: value.nullable() },
    written: {},
    rows: withMore({ rows }),
    /** The slot has reached its destination. */
    arrived: {},
    /** The owner of each slot as far as this node knows, and the addresses of the nodes. */
    table: { owners: z.array(nodeName), addresses: z.record(nodeName, z.string()) },
    /** A permanent redirection: send all requests for this slot to that node. */
    moved: { to: nodeName },
    /** A one-time redirection: send only this request to that node. */
    ask: { to: nodeName, redirected: move },
    /** The key or slot is in flight. Retry later. */
    moving: {},
    refused: refusalFields,
  },
  timers: { again: {} },
});

export type Row = z.infer<typeof rows>[number];
export type SlotStatus = z.infer<typeof slotStatus>;

export interface HashPartitioningState {
  /** Sorted by name. */
  readonly nodes: readonly string[];
  // Durable, by slot.
  places: Record<number, SlotStatus>;
  keys: Record<number, Record<string, Row[]>>;
  /** Volatile: for each slot that moved here, the nodes that have not acknowledged that yet. */
  untold: Record<number, string[]>;
}
export type PartitionNode = Node<typeof hashPartitioningSchema, HashPartitioningState>;

/** Until a slot migrates, its owner follows from dividing the slots evenly among the nodes. */
export const getSlotStatus = ({ places, nodes }: HashPartitioningState, slot: number): SlotStatus =>
  places[slot] ?? {
    owner: nodes[Math.floor((slot * nodes.length) / SLOTS)],
    move: 0,
    transfer: null,
  };

export const getRows = ({ keys }: HashPartitioningState, key: string): Row[] =>
  keys[slotOf(key)]?.[key] ?? [];
