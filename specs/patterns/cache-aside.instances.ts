// Instances without leases and with them.
import { instancesOf, mutant } from "../language/index.ts";
import { cacheAside } from "./cache-aside.ts";

export { cacheAside };

const instance = instancesOf(import.meta.url);

export const staleFill = instance(
  cacheAside,
  { readers: 2, writes: 2, leases: false },
  { name: "stale-fill", expect: { verdict: "violated", breaks: "noStaleCache", states: 63, generated: 106, depth: 6 } },
);
export const fixed = instance(
  cacheAside,
  { readers: 2, writes: 2, leases: true },
  { name: "fixed", proof: {}, expect: { states: 246, generated: 727, depth: 10 } },
);
export const expiring = instance(
  cacheAside,
  { readers: 2, writes: 2, leases: true, entriesExpire: true },
  { name: "expiring", expect: { states: 246, generated: 780, depth: 10 } },
);
export const lostDelete = instance(
  cacheAside,
  { readers: 1, writes: 2, leases: true, writerCrashes: true },
  { name: "lost-delete", expect: { verdict: "violated", breaks: "noStaleCache", states: 36, generated: 70, depth: 6 } },
);
export const larger = instance(
  cacheAside,
  { readers: 4, writes: 4, leases: true },
  { name: "fixed-larger", expect: { states: 31_438, generated: 157_033, depth: 18 } },
);

export const keepsLease = mutant(fixed, "the delete does not revoke the lease", {
  actions: {
    invalidate: {
      effect: (s) => {
        s.cached = null;
      },
    },
  },
  breaks: "noStaleCache",
  after: 5,
});
export const takesNoLease = mutant(fixed, "no reader takes the lease", {
  actions: { miss: { effect: () => {} } },
  breaks: "lastWriteCached",
});
/** The writer's two steps keep their names and swap their effects. */
export const deletesFirst = mutant(fixed, "the writer deletes the entry before it writes the database", {
  actions: {
    writeDb: {
      effect: (s, me) => {
        s.cached = null;
        me.lease.revoke();
      },
    },
    invalidate: {
      effect: (s) => {
        s.db++;
      },
    },
  },
  breaks: "noStaleCache",
  after: 5,
});
/** The reader's first two steps swap their effects, as if it read in a transaction that began before the miss. */
export const readsOldSnapshot = mutant(fixed, "a reader uses a snapshot from before its lease", {
  actions: {
    miss: {
      effect: (s, me) => {
        me.value = s.db;
      },
    },
    readDb: {
      effect: (_, me) => {
        if (me.lease.isFree()) me.lease.acquire();
      },
    },
  },
  breaks: "noStaleCache",
  after: 5,
});
