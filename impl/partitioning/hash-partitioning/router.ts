// The client of the hash-partitioned store. It sends each request to the owner of the key's slot.
// Its slot table may be out of date, in which case the nodes redirect it.

import { setTimeout as sleep } from "node:timers/promises";
import type { CommandInput } from "../../kit/client.ts";
import { type Client, type ClientOptions, connect } from "../../kit/client.ts";
import { node, z } from "../../kit/fields.ts";
import { formatIssues, type Union } from "../../kit/schema.ts";
import { RequestFailed } from "../../runtime/tcp/request-failed.ts";
import { rejectUnknownOptions } from "../../runtime/unknown-options.ts";
import { hashPartitioning } from "./hash-partitioning.ts";
import { type hashPartitioningSchema, rowCommands, slot, slotOf } from "./schema.ts";

export const routerCommands = {
  ...rowCommands,
  slots: {},
  move: {
    first: slot.describe("first slot to move"),
    last: slot.optional().describe("last slot to move (default: the first)"),
    to: node.describe("name of the new owner"),
  },
};

type Result = Union<(typeof hashPartitioningSchema)["results"]>;
type RouterReply<T> = Promise<Extract<Result, { readonly type: T }>>;
type Fields<T extends keyof typeof routerCommands> = CommandInput<(typeof routerCommands)[T]>;
type Table = Extract<Result, { readonly type: "table" }>;
type Connection = Client<typeof hashPartitioningSchema>;

/** Consecutive slots with the same owner. */
export interface SlotRange {
  /** The first slot of the range. */
  readonly first: number;
  /** The last slot of the range, inclusive. */
  readonly last: number;
  /** The name of the node that owns the slots. */
  readonly owner: string;
}

/** A client of `hashPartitioning`. Calls reject with `RequestFailed` if refused or timed out. */
export interface Router {
  /** Reads a row. The value is null if there is no such row. */
  get(row: Fields<"get">): RouterReply<"value">;
  /** Writes a row. */
  put(row: Fields<"put">): RouterReply<"written">;
  /** Deletes a row. */
  delete(row: Fields<"delete">): RouterReply<"written">;
  /**
   * Lists all rows of one key, in the order of their sort keys. With `most`, it stops there, and
   * `more` says whether others follow.
   */
  list(rows: Fields<"list">): RouterReply<"rows">;
  /** Returns the owners of all slots, as far as the node in `options.at` knows them. */
  slots(): Promise<{ readonly type: "slots"; readonly ranges: readonly SlotRange[] }>;
  /** Moves slots to another node. Ranges split and merge as their owners change. */
  move(slots: Fields<"move">): RouterReply<"arrived">;
  /** Closes the connections to all nodes. */
  close(): Promise<void>;
}

/** Connects to a hash-partitioned store through any of its nodes. */
export const connectRouter = (options: ClientOptions): Router => {
  const seed = connect(hashPartitioning, options);
  const connections = new Map<string, Connection>();
  let table: Table | undefined;
  let isClosed = false;

  const connectionTo = ({ addresses }: Table, id: string): Connection => {
    // A single node may not know its own port, so keep using the first connection.
    if (isClosed || Object.keys(addresses).length === 1) return seed;
    if (!connections.has(id))
      connections.set(id, connect(hashPartitioning, { ...options, at: addresses[id] }));
    return connections.get(id) as Connection;
  };

  const route = async (
    slot: number,
    type: keyof typeof rowCommands | "move",
    fields: object,
  ): Promise<Result> => {
    const known = (table ??= (await seed.table()) as Table);
    const deadline = performance.now() + (options.timeoutMs ?? 10_000);
    let last: Result | undefined;
    for (let attempt = 0; performance.now() < deadline; attempt++) {
      const [to, redirection]: [string, object] =
        last?.type === "ask"
          ? [last.to, { redirected: last.redirected }]
          : [known.owners[slot], {}];
      try {
        last = await connectionTo(known, to)[type]({ ...fields, ...redirection } as never);
      } catch (error) {
        // Reload the table next time, since a former owner that is down cannot redirect.
        table = undefined;
        throw error;
      }
      if (last.type === "moved") known.owners[slot] = last.to;
      else if (last.type === "moving") await sleep(Math.min(2 ** attempt, 100));
      else if (last.type !== "ask") return last;
    }
    throw new RequestFailed(
      0,
      type === "move" ? "unknown" : "refused",
      `slot ${slot} is still moving`,
    );
  };

  // `String` only keeps hashing from throwing. The node rejects a key that is not a string.
  const byKey =
    (type: keyof typeof rowCommands) =>
    async (fields: { readonly key: string }, callOptions?: object): Promise<never> => {
      rejectUnknownOptions(callOptions, []);
      return route(slotOf(String(fields.key)), type, fields) as never;
    };

  return {
    get: byKey("get"),
    put: byKey("put"),
    delete: byKey("delete"),
    list: byKey("list"),
    slots: async () => ({
      type: "slots",
      ranges: toSlotRanges(((await seed.table()) as Table).owners),
    }),
    move: async (fields) => {
      const { data, error } = z.strictObject(routerCommands.move).safeParse(fields);
      if (error !== undefined) throw new RequestFailed(0, "refused", formatIssues(error));
      const { first, last = first, to } = data;
      if (last < first)
        throw new RequestFailed(0, "refused", `last: ${last} is before the first slot, ${first}`);
      for (let slot = first; slot <= last; slot++) await route(slot, "move", { slot, to });
      return { type: "arrived" };
    },
    close: async () => {
      isClosed = true;
      await Promise.all([seed, ...connections.values()].map((connection) => connection.close()));
    },
  };
};

const toSlotRanges = (owners: readonly string[]): SlotRange[] => {
  const firsts = [...owners.keys()].filter((slot) => owners[slot] !== owners[slot - 1]);
  return firsts.map((first, i) => ({
    first,
    last: (firsts[i + 1] ?? owners.length) - 1,
    owner: owners[first],
  }));
};
