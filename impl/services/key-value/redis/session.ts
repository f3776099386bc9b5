// What the server knows of a connection.
import type { RespVersion } from "./answer.ts";
import type { CommandArgs } from "./command-reader.ts";
import type { WatchedKey } from "./store.ts";

export interface Transaction {
  readonly commands: CommandArgs[];
  cost: number;
  /** A command was refused, so that none will be done. */
  isBroken: boolean;
}

export interface Session {
  readonly id: number;
  readonly address: string;
  readonly since: number;
  version: RespVersion;
  name: string;
  /** After MULTI: commands that wait for EXEC. */
  transaction: Transaction | undefined;
  watched: WatchedKey[];
  /** The client has said goodbye. */
  isOver: boolean;
}

export const createSession = (id: number, address: string): Session => ({
  ...{ id, address, since: Date.now(), version: 2, name: "" },
  ...{ transaction: undefined, watched: [], isOver: false },
});
