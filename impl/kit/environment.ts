// Everything that a running node reads apart from its inputs: the clocks, random ids and its limits.
// The supervisor and the snapshot transfers get these only from here, so a simulation can run the
// same code as a server, reproducibly and with limits that a few requests reach.
import type { RetentionLimits } from "./retention.ts";
import type { SizeLimits } from "./size-limits.ts";

export interface Clock {
  /** Returns milliseconds since an arbitrary moment. This time never goes back. */
  monotonicMs(): number;
  /** Returns whole milliseconds since 1970. This time may be wrong, and may jump. */
  wallMs(): number;
}

export interface NodeEnvironment {
  readonly clock: Clock;
  /** Returns an id that no other call returns, on any node. */
  createId(): string;
  readonly sizes: Readonly<SizeLimits>;
  readonly retention: Readonly<RetentionLimits>;
  /** The members that are running on a disk that this node refuses. */
  readonly refusedDisks?: { has(member: string): boolean };
}
