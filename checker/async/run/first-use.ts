// Finds the first line of the user's code that uses something, such as a timer or a random number.

import type { SourceLocation } from "../result.ts";
import { findUserCallSite } from "../sandbox/call-site.ts";

/** Reading the stack is slow, and a library may be the only user in thousands of schedules. */
const MAX_LOOKUPS = 200;

export class FirstUse {
  at: SourceLocation | undefined;
  #lookups = 0;

  /** Call it at each use. */
  note(): void {
    if (this.at === undefined && this.#lookups++ < MAX_LOOKUPS) this.at = findUserCallSite();
  }
}
