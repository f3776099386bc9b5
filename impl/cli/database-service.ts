// `quorate ask database`. Each command runs as one transaction, or manages ranges or members.

import { natural, type z } from "../kit/fields.ts";
import { clusterCommands, newMemberFields } from "../kit/log/cluster-commands.ts";
import { TransactionFailed } from "../services/database/client/errors.ts";
import type { Database } from "../services/database/client/open.ts";
import { connectDatabase } from "../services/database/embedded.ts";
import { row } from "../services/database/schema.ts";
import type { Service } from "./kit-commands.ts";

const key = row.shape.key.describe("name of the key");
const value = row.shape.value.unwrap().describe("text of up to 65536 UTF-16 units");
const rangeStart = key.describe("the first key of the range");

const commands = {
  get: { key },
  put: { key, value },
  delete: { key },
  list: {
    prefix: key.optional().describe("only keys with this prefix"),
    from: key.optional().describe("start at this key"),
    until: key.optional().describe("stop before this key"),
    most: natural.min(1).optional().describe("maximum number of rows (default: all)"),
  },
  ranges: {},
  split: { key: key.describe("the first key of the new range") },
  merge: { key: rangeStart.describe("the first key of the second range") },
  move: { key: rangeStart, to: natural.describe("number of the target shard") },
  members: {},
  "add-member": { ...newMemberFields, force: clusterCommands["add-member"].force },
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
    list: async (range) => {
      const rows = await db.transaction((tx) => tx.list(range));
      return { type: "rows", rows, more: rows.more };
    },
    ranges: () => ranges(),
    split: ({ key }) => ranges(db.split(key)),
    merge: ({ key }) => ranges(db.merge(key)),
    move: ({ key, to }) => ranges(db.move(key, to)),
    members: () => members(),
    "add-member": ({ id, address, force }) => members(db.addMember(id, address, { force })),
    "remove-member": ({ id, force }) => members(db.removeMember(id, { force })),
  };
};

const awaitCommit = async (transaction: Promise<void>): Promise<object> => {
  await transaction;
  return { type: "committed" };
};

/** Turns an expected error into an answer to print, and rethrows any other. */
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
