import type { Chooser } from "../../../../impl/runtime/simulator/tape.ts";
import type { Database } from "../../../../impl/services/database/client/open.ts";
import type { Timing } from "../../../../impl/services/database/client/timing.ts";

export interface Client extends Database {
  /** It does nothing any more, as after `kill -9`. */
  die(): void;
}

/** Nodes of a database, in memory or as processes, and what goes wrong with them. */
export interface Cluster {
  readonly draw: Chooser;
  readonly time: Timing;
  client(): Client;
  /** Lets time pass until it is done. */
  until<T>(done: Promise<T>): Promise<T>;
  /** No more faults from here on. */
  heal(): Promise<void>;
}
