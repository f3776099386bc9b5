import type { Abandoned } from "./abandoned.ts";
import type { Asking } from "./asking.ts";
import type { Endings } from "./endings.ts";
import type { Routes } from "./routes.ts";
import type { Timing } from "./timing.ts";

/** What all transactions of a client share. */
export interface Surroundings {
  readonly ask: Asking;
  readonly time: Timing;
  readonly routes: Routes;
  readonly abandoned: Abandoned;
  readonly endings: Endings;
}
