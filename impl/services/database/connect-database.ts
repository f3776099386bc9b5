import { type ClientOptions, connect } from "../../kit/client.ts";
import { createGroupClient } from "./client/asking.ts";
import { type Database, openDatabase } from "./client/open.ts";
import { database } from "./database.ts";
import type { Isolation } from "./directory.ts";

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
