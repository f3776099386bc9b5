// `quorate ask database`: each command is a transaction of its own, or changes the ranges.

import { natural, type z } from "../kit/fields.ts";
import { clusterCommands } from "../kit/log/cluster-commands.ts";
import { TransactionFailed } from "../services/database/client/errors.ts";
import type { Database } from "../services/database/client/open.ts";
import { connectDatabase } from "../services/database/embedded.ts";
import { row } from "../services/database/schema.ts";
import type { Service } from "./kit-commands.ts";

const { key } = row.shape;
const value = row.shape.value.unwrap().describe("text of up to 65536 UTF-16 units");
const rangeStart = key.describe("the first key of the range");

const commands = {
  get: { key },
  put: { key, value },
  delete: { key },
  list: {
    prefix: key.optional().describe("what the keys begin with"),
    from: key.optional().describe("the first key"),
    until: key.optional().describe("the key after the last one"),
    most: natural.min(1).max(10_000).default(100).describe("rows at most"),
  },
  ranges: {},
  split: { key: key.describe("where the second range begins") },
  merge: { key: rangeStart.describe("the first key of the second range") },
  move: { key: rangeStart, to: natural.describe("number of the shard") },
  members: {},
  "add-member": clusterCommands["add-member"],
  "remove-member": clusterCommands["remove-member"],
};

type Fields = Readonly<Record<string, never>>;

const createHandlers = (
  db: Database,
): Record<keyof typeof commands, (fields: Fields) => Promise<object>> => {
  const ranges = async (change?: Promise<void>): Promise<object> => {
    await change;
    return { type: "ranges", ranges: await db.ranges() };
  };
  const members = async (change?: Promise<void>): Promise<object> => {
    await change;
    return { type: "members", members: await db.members() };
  };
  return {
    get: async ({ key }) => ({ type: "value", value: await db.transaction((tx) => tx.get(key)) }),
    put: ({ key, value }) => awaitCommit(db.transaction((tx) => tx.put(key, value))),
    delete: ({ key }) => awaitCommit(db.transaction((tx) => tx.delete(key))),
    list: async (wanted) => ({ type: "rows", rows: await db.transaction((tx) => tx.list(wanted)) }),
    ranges: () => ranges(),
    split: ({ key }) => ranges(db.split(key)),
    merge: ({ key }) => ranges(db.merge(key)),
    move: ({ key, to }) => ranges(db.move(key, to)),
    members: () => members(),
    "add-member": ({ id, address }) => members(db.addMember(id, address)),
    "remove-member": ({ id }) => members(db.removeMember(id)),
  };
};

const awaitCommit = async (transaction: Promise<void>): Promise<object> => {
  await transaction;
  return { type: "committed" };
};

/** What went wrong, as an answer. */
const errorToAnswer = (error: unknown): object => {
  if (error instanceof RangeError) return { type: "refused", why: error.message };
  if (!(error instanceof TransactionFailed)) throw error;
  return { type: error.outcome === "unknown" ? "unknown" : "refused", why: error.message };
};

export const databaseService: Service = {
  name: "database",
  commands: commands as Record<string, Record<string, z.ZodType>>,
  connect: (options) => {
    const db = connectDatabase(options);
    const calls = Object.entries(createHandlers(db)).map(([name, call]) => [
      name,
      (fields: object) => call(fields as Fields).catch(errorToAnswer),
    ]);
    return { ...Object.fromEntries(calls), close: db.close };
  },
};
