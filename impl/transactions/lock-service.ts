/**
 * A lock service with leases and fencing tokens, as a state machine that Raft carries: it survives the loss of any minority of its
 * nodes. What a lock protects has to refuse every token that is smaller than one it has seen.
 *
 * State machines have no clock, and those of clients need not agree. So a lease ends when another client says that it has waited for
 * it: it was told of the lease, and has since counted its whole length, by its own clock. The holder counts from before it asked, so
 * that its lease is over first, as long as the two clocks run equally fast. If they do not, the tokens still protect the data.
 *
 * Source: Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency", 1989; Burrows,
 *         "The Chubby Lock Service for Loosely-Coupled Distributed Systems", 2006, for the tokens (sequencers).
 * Spec:   specs/transactions/lock-service.ts. There a lease may end at any time.
 */
import { z } from "zod";
import { dictionary, name as nameField, natural } from "../kit/fields.ts";
import { replicated } from "../kit/state-machine.ts";

const name = nameField(1_024);
const token = natural.describe("the token that came with the lock");
const milliseconds = z.int().min(1);

interface Lock {
  readonly token: number;
  /** Each renewal is a new lease, with a number of its own. The first one's is the token. */
  lease: number;
  readonly milliseconds: number;
}

interface LockService {
  /** Those that are held. */
  locks: Record<string, Lock>;
  /** The last lease of any lock. As locks share the numbers, one that is free need not be remembered. */
  lease: number;
}

export const lockService = replicated({
  name: "lock-service",
  commands: {
    acquire: {
      name,
      milliseconds: milliseconds.default(30_000).describe("length of the lease"),
      waited: natural
        .optional()
        .describe("the lease that kept you out, if you have waited for its whole length since"),
    },
    renew: { name, token },
    release: { name, token },
    holder: { name },
  },
  results: {
    /** The lock is the client's for this long, counted from before it asked. */
    granted: { token, milliseconds },
    /** Another client has it. Wait for this long from now, then ask again, and name the lease as `waited`. */
    held: { lease: natural, milliseconds },
    free: {},
    /** The token is not the holder's, or no longer. */
    lost: {},
  },
  reads: ["holder"],
  initial: (): LockService => ({ locks: dictionary(), lease: 0 }),
  apply: {
    acquire: (service, { name, milliseconds, waited }) => {
      const lock = getLock(service, name);
      // A lease that was renewed meanwhile has another number.
      if (lock !== undefined && lock.lease !== waited) return heldResult(lock);
      const token = ++service.lease;
      service.locks[name] = { token, lease: token, milliseconds };
      return { type: "granted", token, milliseconds };
    },
    renew: (service, { name, token }) => {
      const lock = getLock(service, name);
      if (lock?.token !== token) return { type: "lost" };
      lock.lease = ++service.lease;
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

const getLock = ({ locks }: LockService, name: string): Lock | undefined => locks[name];

const heldResult = ({
  lease,
  milliseconds,
}: Lock): { type: "held"; lease: number; milliseconds: number } => ({
  ...{ type: "held", lease, milliseconds },
});
