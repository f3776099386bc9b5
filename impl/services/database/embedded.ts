import { type ClientOptions, connect, type Given } from "../../kit/client.ts";
import { type CommonStartOptions, start } from "../../kit/start.ts";
import { createGroupClient } from "./client/group-client.ts";
import { type Database, openDatabase } from "./client/open.ts";
import { database } from "./database.ts";
import type { Isolation } from "./directory.ts";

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

export interface ConnectOptions extends ClientOptions {
  /** What the program relies on: a database of another isolation refuses everything. */
  readonly isolation?: Isolation;
}

/** Asks the nodes of a database that run elsewhere. */
export const connectDatabase = ({ isolation, ...options }: ConnectOptions): Database => {
  const { close, ...calls } = connect(database, options);
  const ask = createGroupClient(({ type, ...fields }) => calls[type](fields as never));
  return openDatabase(ask, { close, isolation });
};
