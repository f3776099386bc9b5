import type { Given } from "../../kit/client.ts";
import { type CommonStartOptions, start } from "../../kit/start.ts";
import { createGroupClient } from "./client/asking.ts";
import { type Database, openDatabase } from "./client/open.ts";
import { database } from "./database.ts";

/** Where the node stands, and the settings of the database. */
export type DatabaseOptions = CommonStartOptions & Given<typeof database.schema.config>;

export interface RunningDatabase extends Database {
  /** Where the node listens: `host:port`. */
  readonly at: string;
}

/** Starts a node of the database in this program. Rejects as `start` does. */
export const startDatabase = async (options: DatabaseOptions): Promise<RunningDatabase> => {
  const fields = Object.keys(database.schema.config) as (keyof typeof options)[];
  const config = Object.fromEntries(
    fields.flatMap((field) => (options[field] === undefined ? [] : [[field, options[field]]])),
  );
  const { node, close } = await start(database, { ...options, config });
  const ask = createGroupClient((command) => node.request(command as never, options.timeoutMs));
  const { host, port } = node.address;
  return { ...openDatabase(ask, { close, isolation: options.isolation }), at: `${host}:${port}` };
};
