// What the server knows of a connection.
import type { Version } from "./answer.ts";
import type { Words } from "./command-reader.ts";
import type { Watched } from "./store.ts";

export interface Transaction {
  readonly commands: Words[];
  cost: number;
  /** A command was refused, so that none will be done. */
  isBroken: boolean;
}

export interface Session {
  readonly id: number;
  readonly address: string;
  readonly since: number;
  version: Version;
  name: string;
  /** After MULTI: commands that wait for EXEC. */
  transaction: Transaction | undefined;
  watched: Watched[];
  /** The client has said goodbye. */
  isOver: boolean;
}

export const newSession = (id: number, address: string): Session => ({
  ...{ id, address, since: Date.now(), version: 2, name: "" },
  ...{ transaction: undefined, watched: [], isOver: false },
});
