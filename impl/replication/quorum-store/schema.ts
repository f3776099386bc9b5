// Names for the types that follow from the declaration.
import { distinctNodes, intervalSetting, wholeNumber } from "../../kit/config.ts";
import { natural, z } from "../../kit/fields.ts";
import type { Frozen, Schema, Union } from "../../kit/schema.ts";
import type { NodeId } from "../../runtime/core.ts";

// What the store's nodes say, keep, are asked and answer, and how they are set up.

const text = z.string();
const key = text.describe("the key");
const flag = z.literal(true).optional();

/** An operation of a coordinator. `start` tells it from those with the same number before the coordinator restarted. */
const op = z.object({ start: natural, number: natural });
/** The counter orders writes that follow each other. The rest names the write, so that no two have the same version. */
export const version = z.object({
  counter: natural,
  node: text,
  start: natural,
  operation: natural,
});
/** The value of a deleted key is empty. Earlier releases take it for an empty text. */
export const copy = z.object({ version, value: text, deleted: flag });
/** The replica takes no copy older than this. */
const promised = version.optional();
/** The key before the first one that is meant. */
const after = text.nullable();
/** The sender lost its disk, with what it had promised, and has not caught up yet. */
const joining = flag;

const quorum = natural.min(1).optional();
const r = quorum.describe("number of replicas to read from (default: as configured at the node)");
const w = quorum.describe(
  "number of replicas that must store the value (default: as configured at the node)",
);
const writeBack = z
  .boolean()
  .optional()
  .describe("whether w replicas store the value before it is returned");
const readRepair = z
  .boolean()
  .optional()
  .describe("whether replicas that lack the value are sent it");

const retry = z.object({
  /** How long an answer is waited for. */
  milliseconds: intervalSetting(150, 300),
  /** How often each of an operation's two phases is tried again before its client is told. */
  times: wholeNumber(0).default(4),
});
const limits = z.object({
  /** In UTF-16 units, as is `value`. */
  key: wholeNumber(1).default(256),
  value: wholeNumber(1).default(65_536),
  /** How many operations a node coordinates at a time. */
  operations: wholeNumber(1).default(1_000),
  /** How many writes it remembers at least, twice as many at most: one that is asked for again is not done again. */
  writes: wholeNumber(1).default(10_000),
  /** How many keys, and how many units of values, a message carries that catches up; one value at least. */
  chunk: z
    .object({ keys: wholeNumber(1), units: wholeNumber(1) })
    .default({ keys: 256, units: 262_144 }),
  /** After so many records the log starts over with what is held, or after twice as many as that takes, if they are more. */
  log: wholeNumber(1).default(10_000),
});

export const quorumStoreSchema = {
  config: {
    /** All replicas, this one among them. Every one coordinates, too. */
    nodes: distinctNodes("a quorum store needs one replica at least"),
    writeBack: writeBack
      .default(true)
      .describe(
        "whether a get waits until a write quorum has stored the value it returns; with overlapping quorums this makes gets linearizable",
      ),
    readRepair: readRepair
      .default(true)
      .describe("whether a get updates, without waiting, the replicas that have an older value"),
    catchUp: z
      .boolean()
      .default(true)
      .describe("whether a node that starts asks the others for what it has missed"),
    retry: retry
      .prefault({})
      .describe("how long to wait for replicas and how often to retry, as JSON"),
    limits: limits.prefault({}).describe("limits on sizes and counts, as JSON"),
  },
  messages: {
    /** What do you hold? With `claim`: take no older copy from now on. Earlier releases ignore that, and promise nothing. */
    Ask: { op, key, claim: version.optional() },
    /** `outbid`: the claim, or what was to be stored, is older than what was promised. */
    Answer: { op, copy: copy.nullable(), promised, outbid: z.enum(["claim", "store"]).optional() },
    /** Keep this, unless you hold something newer, and tell me. */
    Store: { op, key, copy },
    Stored: { op },
    /** As Store, but nobody waits. */
    Repair: { key, copy },
    /** Which versions do you hold? To catch up, or with `range` for a client's `list`. */
    List: { after, range: z.object({ op, prefix: text }).optional(), joining },
    Versions: {
      after,
      versions: z.object({ key, version, deleted: flag }).array(),
      more: z.boolean(),
      joining,
      op: op.optional(),
    },
    Pull: { keys: key.array() },
    /** Of some of the keys at least, as many as a message may carry. */
    Copies: { copies: z.object({ key, copy: copy.nullable() }).array() },
  },
  records: {
    /** The node has begun to coordinate again: no version or operation of an earlier start comes again. */
    Started: { start: natural },
    Copy: { key, copy, promised },
    Promised: { key, version },
    /** The node takes the place of one that lost its disk, and coordinated fewer times than `start`. */
    Joining: { start: natural },
    /** It has all again that it may have stored. */
    Joined: {},
    /** No other node sees the version before this is durable, so the request is the same write whenever it is asked again. */
    Write: { session: text, seq: natural, version, digest: text },
  },
  commands: {
    get: { key, r, w, writeBack, readRepair },
    put: { key, value: text.describe("the new value"), r, w },
    delete: { key, r, w },
    cas: {
      key,
      expected: text.nullable().describe("the value that it must have; without it, none"),
      value: text.nullable().describe("the new value; without it, the key is deleted"),
      ...{ r, w },
    },
    /** Keys that have a value, in order. One that is changed meanwhile may be among them or not. */
    list: {
      prefix: text.optional().describe("what the keys begin with"),
      after: text.optional().describe("the key before the first one"),
      most: natural.min(1).max(10_000).optional().describe("keys at most (default: 100)"),
    },
  },
  results: {
    written: { version },
    /** Null where nothing was written, or the key was deleted. */
    value: { value: text.nullable(), version: version.nullable() },
    /** Nothing was changed, since this is the value. */
    different: { value: text.nullable() },
    keys: { keys: key.array() },
    /** The value may have been written, or may still be. */
    unknown: { why: text },
    /** Nothing was written. */
    unavailable: { why: text },
    /** The command makes no sense, and will not later. */
    refused: { why: text },
  },
  timers: { operation: { number: natural }, catchUp: {} },
} satisfies Schema;

/** A node tells itself that messages of another may have been `Missed`. That never comes from outside. */
export type Message = Frozen<
  Union<typeof quorumStoreSchema.messages> | { type: "Missed"; node: NodeId }
>;
export type StoreRecord = Frozen<Union<typeof quorumStoreSchema.records>>;
export type Command = Frozen<Union<typeof quorumStoreSchema.commands>>;
export type Result = Frozen<Union<typeof quorumStoreSchema.results>>;

export type OperationId = Extract<Message, { type: "Ask" }>["op"];
export type KeyVersion = Extract<Message, { type: "Versions" }>["versions"][number];
export type KeyCopy = Extract<Message, { type: "Copies" }>["copies"][number];

export type Put = Extract<Command, { type: "put" }>;
export type Delete = Extract<Command, { type: "delete" }>;
export type Get = Extract<Command, { type: "get" }>;
export type Cas = Extract<Command, { type: "cas" }>;
export type List = Extract<Command, { type: "list" }>;
export type KeyCommand = Exclude<Command, List>;
/** What asks for one key. */
export type KeyRequest = Readonly<{ session: string; seq: number; command: KeyCommand }>;
