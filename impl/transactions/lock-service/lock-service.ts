/**
 * A lock service with leases and fencing tokens, as a state machine. On Raft it survives the loss
 * of any minority of its nodes. A protected resource must reject every token that is smaller than
 * one it has seen.
 *
 * The clocks of nodes and clients need not agree. So a lease ends when another client states that it
 * has waited out the lease's whole length, by its own clock, since it learned of the lease. The
 * holder counts from before its request, so its lease ends first if both clocks run at the same
 * rate. If they do not, the tokens still protect the data. A node's clock matters only for the
 * first token of a new or restored service. That token comes from the time, so that it is above all
 * that a resource may have seen from an earlier service.
 *
 * Source: Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File
 *         Cache Consistency", 1989; Burrows, "The Chubby Lock Service for Loosely-Coupled
 *         Distributed Systems", 2006, for the tokens (sequencers).
 * Spec:   specs/transactions/lock-service/lock-service.ts, in which a lease may end at any time.
 */
import { z } from "zod";
import { trustBuiltInReads } from "../../kit/built-in-machines.ts";
import { clock } from "../../kit/clock.ts";
import { dictionary, name as nameField, natural } from "../../kit/fields.ts";
import { isEarlierRestore, skipIssuedNumbers } from "../../kit/restored-numbers.ts";
import { replicated } from "../../kit/state-machine.ts";

const name = nameField(1_024).describe("name of the lock");
const token = natural.describe("fencing token, as returned by acquire");
const milliseconds = z.int().min(1);

interface Lock {
  readonly token: number;
  /** The current lease's number. It starts equal to the token, and each renewal changes it. */
  lease: number;
  readonly milliseconds: number;
}

interface LockService {
  /** The locks that are held, by name. */
  locks: Record<string, Lock>;
  /** The last lease number. All locks share this counter, so free locks need no state. */
  lease: number;
  /** Set from a restore, or from the start of a new service, until the next lease. */
  isRestored?: true;
}

const MAX_LEASES_PER_MS = 1_000;

/** Version 1, whose tokens begin at 1. Old logs replay under it. */
const version1 = replicated({
  name: "lock-service",
  commands: {
    acquire: {
      name,
      milliseconds: milliseconds.default(30_000).describe("length of the lease"),
      waited: natural
        .optional()
        .describe("lease number from a `held` result, once you have waited out its whole length"),
      now: clock,
    },
    renew: { name, token, now: clock },
    release: { name, token },
    holder: { name },
  },
  results: {
    /** The client holds the lock for this long, counted from before it sent the request. */
    granted: { token, milliseconds },
    /** Another client holds the lock. Wait this long, then retry with `lease` as `waited`. */
    held: { lease: natural, milliseconds },
    free: {},
    /** The token is not that of the current holder. */
    lost: {},
  },
  reads: ["holder"],
  initial: (): LockService => ({ locks: dictionary(), lease: 0 }),
  afterRestore: (service, origin) => {
    if (!isEarlierRestore(origin)) service.isRestored = true;
  },
  apply: {
    acquire: (service, { name, milliseconds, waited, now }) => {
      const lock = getLock(service, name);
      // A lease that was renewed in the meantime has a different number.
      if (lock !== undefined && lock.lease !== waited) return heldResult(lock);
      const token = issueLease(service, now);
      service.locks[name] = { token, lease: token, milliseconds };
      return { type: "granted", token, milliseconds };
    },
    renew: (service, { name, token, now }) => {
      const lock = getLock(service, name);
      if (lock?.token !== token) return { type: "lost" };
      lock.lease = issueLease(service, now);
      return { type: "granted", token, milliseconds: lock.milliseconds };
    },
    release: (service, { name, token }) => {
      if (getLock(service, name)?.token !== token) return { type: "lost" };
      delete service.locks[name];
      return { type: "free" };
    },
    holder: (service, { name }) => {
      const lock = getLock(service, name);
      return lock === undefined ? { type: "free" } : heldResult(lock);
    },
  },
});

/** A state machine of locks with leases and fencing tokens. Run it as `raft(lockService)`. */
export const lockService: typeof version1 = {
  ...version1,
  version: 2,
  previous: version1,
  migrate: (service: LockService) =>
    service.lease === 0 ? { ...service, isRestored: true } : service,
  initial: () => ({ ...version1.initial(), isRestored: true }),
};

trustBuiltInReads(lockService);

const getLock = ({ locks }: LockService, name: string): Lock | undefined => locks[name];

const issueLease = (service: LockService, nowMs: number | undefined): number => {
  if (service.isRestored) {
    service.lease = skipIssuedNumbers(service.lease, nowMs, MAX_LEASES_PER_MS);
    delete service.isRestored;
  }
  return ++service.lease;
};

const heldResult = ({
  lease,
  milliseconds,
}: Lock): { type: "held"; lease: number; milliseconds: number } => ({
  type: "held",
  lease,
  milliseconds,
});
