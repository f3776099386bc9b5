// The settings, messages, log records and node state of the sloppy quorum store.
import { clock } from "../../kit/clock.ts";
import { interval, name, natural, node as nodeName, text, z } from "../../kit/fields.ts";
import type { Node, RequestId } from "../../kit/protocol.ts";
import { schema } from "../../kit/schema.ts";

const key = name(1_024).describe("name of the key");
const value = text(65_536).describe("text of up to 65536 UTF-16 units");
/** The copy with the later `time` wins. `by` is the id of the write, and breaks ties. */
const copy = z.object({ value: value.nullable(), time: natural, by: z.string() });
const id = z.string();
const level = z
  .enum(["one", "quorum", "all", "local-quorum"])
  .default("quorum")
  .describe(
    "replicas that must answer: one, quorum (a majority), all, or local-quorum (a majority in the node's data centre)",
  );

export const sloppyQuorumSchema = schema({
  config: {
    copies: natural.min(1).default(3).describe("number of replicas of a key in each data centre"),
    centres: z
      .string()
      .regex(/^([^=,]+=[^=,]+(,[^=,]+=[^=,]+)*)?$/, "expected node=centre,node=centre")
      .default("")
      .describe(
        "the data centre of each node, as in a=east,b=east,c=west; if empty, all share one",
      ),
    sloppy: z
      .boolean()
      .default(true)
      .describe("whether other nodes stand in for replicas that do not answer"),
    patience: interval(500, 500).describe("milliseconds to wait for a replica's answer"),
    handoff: interval(1_000, 2_000).describe(
      "milliseconds between attempts to hand hinted copies off to their replicas",
    ),
  },
  messages: {
    Read: { id, key },
    Found: { id, copy },
    Store: { id, key, copy },
    /** Asks the receiver to store the copy as a hint for `replica`. */
    StandIn: { id, key, copy, replica: nodeName },
    /** The copy is stored by `replica` or by its stand-in. */
    Stored: { id, replica: nodeName },
    HandOff: { key, copy },
    HandedOff: { key, by: z.string() },
  },
  records: {
    Stored: { key, copy },
    Hinted: { replica: nodeName, key, copy },
    HandedOff: { replica: nodeName, key },
  },
  commands: {
    get: { key, level },
    put: { key, value, level, now: clock },
    delete: { key, level, now: clock },
  },
  results: {
    value: { value: value.nullable() },
    written: {},
    /** Too few replicas answered. A write may have happened, or may still happen. */
    unknown: {},
  },
  timers: { patience: { id }, handoff: {} },
});

export type Copy = z.infer<typeof copy>;

/** A client's request at its coordinator, which first reads replicas and then writes to them. */
export interface Operation {
  readonly request: RequestId;
  readonly key: string;
  readonly level: z.infer<typeof level>;
  /** Null for a read. */
  readonly write: { readonly value: string | null; readonly now: number } | null;
  phase: "read" | "write";
  /** In the read phase, the latest copy found. In the write phase, the copy being written. */
  copy: Copy;
  /** Whether all replicas that answered hold the same copy. */
  isEverywhere: boolean;
  /** The replicas that have answered, directly or through a stand-in. */
  answered: string[];
  /** The nodes that were asked to stand in. */
  asked: string[];
  /** Whether the client has been answered. */
  isDone: boolean;
}

export interface SloppyQuorumState {
  // Durable.
  copies: Record<string, Copy>;
  /** The copies that this node holds for other replicas, by replica and key. */
  hints: Record<string, Record<string, Copy>>;
  /** Lost in a crash. */
  operations: Record<string, Operation>;
  /** By replica, the keys that this round of the handoff has yet to send. The last one is next. */
  unsentHints?: Record<string, string[]>;
}

export type SloppyQuorumNode = Node<typeof sloppyQuorumSchema, SloppyQuorumState>;
export const NO_COPY: Copy = { value: null, time: 0, by: "" };
export const isLater = (one: Copy, other: Copy): boolean =>
  one.time > other.time || (one.time === other.time && one.by > other.by);
