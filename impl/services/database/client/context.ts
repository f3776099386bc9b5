import type { AbandonedTransactions, BackgroundCleanup } from "./cleanup.ts";
import type { GroupClient } from "./group-client.ts";
import type { Routes } from "./routes.ts";
import type { Timing } from "./timing.ts";

/** What all transactions of a client share. */
export interface ClientContext {
  readonly ask: GroupClient;
  readonly time: Timing;
  readonly routes: Routes;
  readonly abandoned: AbandonedTransactions;
  readonly endings: BackgroundCleanup;
}
