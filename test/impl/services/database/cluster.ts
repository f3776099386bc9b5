import type { Chooser } from "../../../../impl/runtime/simulator/tape.ts";
import type { Database } from "../../../../impl/services/database/client/open.ts";
import type { Timing } from "../../../../impl/services/database/client/timing.ts";

export interface Client extends Database {
  /** Stops the client without cleanup, like `kill -9`. */
  die(): void;
}

/** A database cluster with fault injection, in memory or as processes. */
export interface Cluster {
  readonly draw: Chooser;
  readonly time: Timing;
  client(): Client;
  /** Runs the cluster until the promise settles. */
  until<T>(done: Promise<T>): Promise<T>;
  /** Stops injecting faults. */
  heal(): Promise<void>;
}
