// What the nodes of a store that is partitioned by hash say and keep.
import { interval, name, natural, node as nodeName, text, z } from "../../kit/fields.ts";
import type { Node } from "../../kit/protocol.ts";
import { schema } from "../../kit/schema.ts";
import { hashText } from "../hash.ts";

export const SLOTS = 256;
export const slotOf = (key: string): number => hashText(key) % SLOTS;

const key = name(1_024).describe("its hash says where the row is");
const sort = text(1_024);
const value = text(65_536);
export const slot = natural.max(SLOTS - 1);
const rows = z.array(z.object({ sort, value }));
/** All rows of a key, in order. */
const partition = z.object({ key, rows });
/** The moves of a slot are numbered from 1. */
const move = natural;
const slotStatus = z.object({
  /** Who had the slot after that move. There may have been later ones. */
  owner: nodeName,
  move,
  /** The next move, if this node takes part in it. `count` keys have arrived, and `key` is on its way. */
  transfer: z
    .object({
      role: z.enum(["offers", "exports", "imports"]),
      peer: nodeName,
      count: natural,
      key: key.nullable(),
    })
    .nullable(),
});

const row = { key, sort: sort.default("").describe("orders the rows of a key") };
export const rowCommands = {
  get: row,
  put: { ...row, value },
  delete: row,
  list: {
    key,
    from: sort.default("").describe("the first sort key"),
    until: sort.optional().describe("the sort key after the last one"),
    most: natural.min(1).default(100).describe("rows at most"),
  },
};
/** Only as the answer `ask` gave it, for the same key. */
const redirected = move.optional();

export const hashPartitioningSchema = schema({
  config: {
    again: interval(500, 1_000).describe("milliseconds after which a message is sent again"),
  },
  messages: {
    Import: { slot, move },
    /** The next key after `count` others. Null when all have arrived. */
    Key: { slot, move, count: natural, partition: partition.nullable() },
    Imported: { slot, move, count: natural },
    Owner: { slot, move, owner: nodeName },
    Noted: { slot, move },
  },
  records: {
    Row: { key, sort, value: value.nullable() },
    /** With it a key arrives, or leaves if it has no rows. */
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
    rows: { rows },
    /** The slot is where it was to go. */
    arrived: {},
    /** The owner of each slot as far as this node knows, and where the nodes are. */
    table: { owners: z.array(nodeName), addresses: z.record(nodeName, z.string()) },
    /** Ask that node for this slot from now on. */
    moved: { to: nodeName },
    /** Ask that node this once. */
    ask: { to: nodeName, redirected: move },
    /** It is on its way. Ask again. */
    moving: {},
    refused: { why: z.string() },
  },
  timers: { again: {} },
});

export type Row = z.infer<typeof rows>[number];
export type SlotStatus = z.infer<typeof slotStatus>;

export interface HashPartitioningState {
  /** In the order of their names. */
  readonly nodes: readonly string[];
  // On disk, by slot.
  places: Record<number, SlotStatus>;
  keys: Record<number, Record<string, Row[]>>;
  /** Lost in a crash: by slot, who may not know that it has moved here. */
  untold: Record<number, string[]>;
}
export type PartitionNode = Node<typeof hashPartitioningSchema, HashPartitioningState>;

/** At first each node has an equal range of the slots. */
export const getSlotStatus = ({ places, nodes }: HashPartitioningState, slot: number): SlotStatus =>
  places[slot] ?? {
    owner: nodes[Math.floor((slot * nodes.length) / SLOTS)],
    move: 0,
    transfer: null,
  };

export const getRows = ({ keys }: HashPartitioningState, key: string): Row[] =>
  keys[slotOf(key)]?.[key] ?? [];
