// A ready-made part: a lock that expires.

import { type Part, readSharedOption, requireDomain } from "../part.ts";
import { StepError } from "../processes/step-error.ts";
import { type Domain, optional } from "../types/domain.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";

/** The queries on a lease that both guards and effects can call. */
export interface LeaseReads {
  /** Whether nobody holds it. */
  isFree(): boolean;
  /** Whether this process holds it now. Testing it in the step that writes assumes that one store has the lease and the data. */
  isMine(): boolean;
}

/** The operations on a lease that effects can call. */
export interface LeaseWrites {
  /** Takes the lease, which must be free. */
  acquire(): void;
  /** Frees the lease if this process still holds it. */
  release(): void;
  /** Frees the lease whoever holds it. Any process can call this. */
  revoke(): void;
}

/**
 * A lock that can expire at any time without its holder noticing, which covers all pauses and clock errors. After a crash it
 * stays held until it expires.
 */
export const lease = <Id>(options: {
  /** The processes that can hold it. */
  readonly by: Domain<Id>;
  /** Lets processes of different kinds that have the same id act as one client. */
  readonly shared?: boolean;
}): Part<{ holder: Domain<Id | null> }, LeaseReads, LeaseWrites, { Expires: unknown }> => {
  rejectUnknownMembers("lease", options, ["by", "shared"]);
  requireDomain("lease: by", options?.by);
  const free = (lock: { holder: Id | null }): void => {
    lock.holder = null;
  };
  return {
    by: options.by,
    shared: readSharedOption("lease", options),
    isHeldBy: (lock, id) => lock.holder === id,
    fields: { holder: optional(options.by) },
    init: { holder: null },
    actions: {
      Expires: { role: "timeout", enabledIf: "the lease is held", guard: (lock) => lock.holder !== null, effect: free },
    },
    getCallTypes: () => ({}),
    open: (lock, client) => ({
      reads: { isFree: () => lock.holder === null, isMine: () => lock.holder === client.id() },
      writes: {
        acquire: () => {
          if (lock.holder !== null) throw new StepError("the lease is held. Guard the step with isFree().");
          lock.holder = client.id();
        },
        release: () => {
          if (lock.holder === client.id()) free(lock);
        },
        revoke: () => free(lock),
      },
    }),
  };
};
