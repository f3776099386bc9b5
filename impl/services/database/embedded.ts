// The database's API for programs: run a node in this process, or connect to remote nodes.

import {
  CLIENT_OPTION_NAMES,
  type ClientOptions,
  type CommandInput,
  openRequests,
} from "../../kit/client.ts";
import { createNodeHandle, type NodeHandle } from "../../kit/node-handle.ts";
import { type CommonStartOptions, start } from "../../kit/start.ts";
import { pickStartOptions, START_OPTION_NAMES, warnOfMistakes } from "../../kit/start-options.ts";
import type { SessionOptions } from "../../kit/supervisor/session-limit.ts";
import type { Protocol } from "../../runtime/core.ts";
import { rejectUnknownOptions } from "../../runtime/unknown-options.ts";
import { createGroupClient } from "./client/group-client.ts";
import { type Database, openDatabase } from "./client/open.ts";
import { database } from "./database.ts";
import type { Isolation } from "./directory.ts";
import { ShardCountError } from "./shard-count.ts";

/**
 * Options of `startDatabase`: the node's identity, peers and folder, and the database's settings.
 */
export type DatabaseOptions = CommonStartOptions &
  SessionOptions &
  CommandInput<typeof database.schema.config>;

/** A client of the database whose node runs in this process. */
export interface RunningDatabase extends Database, Omit<NodeHandle<Protocol>, "close"> {
  /** The address at which the node listens, as `host:port`. */
  readonly at: string;
}

/** Starts a node of the database in this process. It rejects for the same reasons as `start`. */
export const startDatabase = async (options: DatabaseOptions): Promise<RunningDatabase> => {
  const fields = Object.keys(database.schema.config) as (keyof typeof options & string)[];
  // The database's settings are options of their own, so `config` would be ignored.
  const names = [...START_OPTION_NAMES.filter((name) => name !== "config"), ...fields];
  rejectUnknownOptions(options, names);
  const config = Object.fromEntries(
    fields.flatMap((field) => (options[field] === undefined ? [] : [[field, options[field]]])),
  );
  const startWith = (changes: object) =>
    start(database, { ...pickStartOptions(options), config: { ...config, ...changes } });
  const { node, close } = await startWith({}).catch((error: unknown) => {
    if (!(error instanceof ShardCountError)) throw error;
    // Programs may rely on a higher number being accepted, since even the default can be one.
    if (options.shards !== undefined) warnOfMistakes(options, [error.message]);
    return startWith({ shards: error.shards });
  });
  const groups = createGroupClient((command) => node.request(command as never, options.timeoutMs));
  const { host, port } = node.address;
  const client = openDatabase(groups, { close, isolation: options.isolation });
  return { ...client, ...createNodeHandle<Protocol>(node, client.close), at: `${host}:${port}` };
};

export interface ConnectOptions extends ClientOptions {
  /**
   * The isolation level that the program relies on. If the database has another, every call fails.
   */
  readonly isolation?: Isolation;
}

/** Connects to the nodes of a running database. */
export const connectDatabase = ({ isolation, ...options }: ConnectOptions): Database => {
  rejectUnknownOptions(options, [...CLIENT_OPTION_NAMES, "isolation"]);
  const { request, close } = openRequests(database, options);
  return openDatabase(createGroupClient(request), { close, isolation });
};
