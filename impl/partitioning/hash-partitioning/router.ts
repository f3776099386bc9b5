// A client that sends each request to the owner of its slot. Its table may be out of date: the nodes correct it.
import { setTimeout as sleep } from "node:timers/promises";
import type { Given } from "../../kit/client.ts";
import { type Client, type ClientOptions, connect } from "../../kit/client.ts";
import { node, z } from "../../kit/fields.ts";
import { formatIssues, type Union } from "../../kit/schema.ts";
import { RequestFailed } from "../../runtime/tcp/request-failed.ts";
import { hashPartitioning } from "./hash-partitioning.ts";
import { type hashPartitioningSchema, rowCommands, slot, slotOf } from "./schema.ts";

export const routerCommands = {
  ...rowCommands,
  slots: {},
  move: {
    first: slot.describe("the first slot that moves"),
    last: slot.optional().describe("the last one (default: the first)"),
    to: node.describe("name of the new owner"),
  },
};

type Result = Union<(typeof hashPartitioningSchema)["results"]>;
type RouterReply<T> = Promise<Extract<Result, { readonly type: T | "refused" }>>;
type Fields<T extends keyof typeof routerCommands> = Given<(typeof routerCommands)[T]>;
type Table = Extract<Result, { readonly type: "table" }>;
type Connection = Client<typeof hashPartitioningSchema>;

/** Successive slots with one owner. */
export interface SlotRange {
  readonly first: number;
  readonly last: number;
  readonly owner: string;
}

/** Calls reject with `RequestFailed` when there is no answer in time. */
export interface Router {
  get(row: Fields<"get">): RouterReply<"value">;
  put(row: Fields<"put">): RouterReply<"written">;
  delete(row: Fields<"delete">): RouterReply<"written">;
  list(rows: Fields<"list">): RouterReply<"rows">;
  slots(): Promise<{ readonly type: "slots"; readonly ranges: readonly SlotRange[] }>;
  /** Moving a part of a range splits it. Neighbours with the same owner merge. */
  move(slots: Fields<"move">): RouterReply<"arrived">;
  close(): Promise<void>;
}

export const connectRouter = (options: ClientOptions): Router => {
  const seed = connect(hashPartitioning, options);
  const connections = new Map<string, Connection>();
  let table: Table | undefined;
  let isClosed = false;

  const connectionTo = ({ addresses }: Table, id: string): Connection => {
    // A node that is alone need not know its own port.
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
    for (let turn = 0; performance.now() < deadline; turn++) {
      const [to, more]: [string, object] =
        last?.type === "ask"
          ? [last.to, { redirected: last.redirected }]
          : [known.owners[slot], {}];
      try {
        last = await connectionTo(known, to)[type]({ ...fields, ...more } as never);
      } catch (error) {
        // A former owner that is down cannot say where the slot is now.
        table = undefined;
        throw error;
      }
      if (last.type === "moved") known.owners[slot] = last.to;
      else if (last.type === "moving") await sleep(Math.min(2 ** turn, 100));
      else if (last.type !== "ask") return last;
    }
    throw new RequestFailed(
      0,
      type === "move" ? "unknown" : "refused",
      `slot ${slot} is still moving`,
    );
  };

  // The node refuses a key that is no text.
  const byKey = (type: keyof typeof rowCommands) => (fields: { readonly key: string }) =>
    route(slotOf(String(fields.key)), type, fields) as never;

  return {
    ...{ get: byKey("get"), put: byKey("put"), delete: byKey("delete"), list: byKey("list") },
    slots: async () => ({
      type: "slots",
      ranges: toSlotRanges(((await seed.table()) as Table).owners),
    }),
    move: async (fields) => {
      const { data, error } = z.strictObject(routerCommands.move).safeParse(fields);
      if (error !== undefined) return { type: "refused", why: formatIssues(error) };
      const { first, last = first, to } = data;
      if (last < first)
        return { type: "refused", why: `last: ${last} is before the first slot, ${first}` };
      for (let slot = first; slot <= last; slot++) {
        const answer = await route(slot, "move", { slot, to });
        if (answer.type === "refused") return answer;
      }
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
