// What the nodes of a store with sloppy quorums say and keep.
import { clock } from "../../kit/clock.ts";
import { interval, name, natural, node as nodeName, text, z } from "../../kit/fields.ts";
import type { Node, RequestId } from "../../kit/protocol.ts";
import { schema } from "../../kit/schema.ts";

const key = name(1_024);
const value = text(65_536);
/** Of two copies the later one counts; `by` is the request that has written it. */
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
    copies: natural.min(1).default(3).describe("nodes that keep a key, in each data centre"),
    centres: z
      .string()
      .regex(/^([^=,]+=[^=,]+(,[^=,]+=[^=,]+)*)?$/, "expected node=centre,node=centre")
      .default("")
      .describe("the data centre of each node, as a=east,b=east,c=west; left out, there is one"),
    sloppy: z
      .boolean()
      .default(true)
      .describe("whether other nodes stand in for replicas that do not answer"),
    patience: interval(500, 500).describe("milliseconds in which a replica can answer"),
    handoff: interval(1_000, 2_000).describe(
      "milliseconds after which a node tries again to hand off what it keeps for others",
    ),
  },
  messages: {
    Read: { id, key },
    Found: { id, copy },
    Store: { id, key, copy },
    /** Keep it for this replica. */
    StandIn: { id, key, copy, replica: nodeName },
    /** The replica has it, or somebody stands in. */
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
    /** Too few have answered. A write may have happened, or happen yet. */
    unknown: {},
  },
  timers: { patience: { id }, handoff: {} },
});

export type Copy = z.infer<typeof copy>;

/** A client's request at the node that it asked: first replicas are read, then written. */
export interface Operation {
  readonly request: RequestId;
  readonly key: string;
  readonly level: z.infer<typeof level>;
  /** Null for a read. */
  readonly write: { readonly value: string | null; readonly now: number } | null;
  phase: "read" | "write";
  /** The latest copy that was found; then the one that is written. */
  copy: Copy;
  /** All that have answered hold it. */
  isEverywhere: boolean;
  /** The replicas that have answered, or for which others stand in. */
  answered: string[];
  /** Who was asked to stand in. */
  asked: string[];
  isDone: boolean;
}

export interface SloppyQuorumState {
  // On disk.
  copies: Record<string, Copy>;
  /** What this node keeps for others, by replica and by key. */
  hints: Record<string, Record<string, Copy>>;
  /** Lost in a crash. */
  operations: Record<string, Operation>;
}

export type SloppyQuorumNode = Node<typeof sloppyQuorumSchema, SloppyQuorumState>;
export const NO_COPY: Copy = { value: null, time: 0, by: "" };
export const isLater = (one: Copy, other: Copy): boolean =>
  one.time > other.time || (one.time === other.time && one.by > other.by);
