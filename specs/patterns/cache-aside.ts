/**
 * Cache-aside: readers fill the cache on a miss, and a writer updates the database and then deletes the cached value.
 *
 * That looks safe, but a slow reader can fill the cache with a value that it read before the write. The stale value then stays
 * until the next write. So a miss takes a lease, the delete revokes it, and only its holder may fill the cache.
 *
 * Source:     Nishtala et al., "Scaling Memcache at Facebook", NSDI 2013, for leases against stale sets.
 * Simplified: There is one key and one writer, and values are version numbers. The cache keeps the lease, so it checks the
 *             lease and stores the value in one step. A write and its commit are one step.
 */
import { ids, lease, optional, program, range } from "../language/index.ts";

export interface CacheAside {
  readonly readers: number;
  readonly writes: number;
  /** Whether a reader needs a lease to fill the cache. */
  readonly leases: boolean;
  /** Whether the writer can crash between its two steps. The delete is then lost, unless it goes through an outbox. */
  readonly writerCrashes?: boolean;
  /** Whether the cache may drop its value at any time, because it has expired or is evicted. */
  readonly entriesExpire?: boolean;
}

export const cacheAside = ({ readers, writes, leases, writerCrashes = false, entriesExpire = false }: CacheAside) => {
  const Reader = ids("reader", readers);
  const Version = range(0, writes);

  return program({
    name: "cache-aside",

    state: { db: Version, cached: optional(Version) },
    init: { db: 0, cached: null },
    parts: { lease: lease({ by: Reader }) },

    boundConditions: ["writeDb.guard"],

    processes: (process) => ({
      reader: process({
        each: Reader,
        locals: { value: Version },
        loop: {
          miss: {
            guard: (s) => s.cached === null,
            effect: (_, me) => {
              if (leases && me.lease.isFree()) me.lease.acquire();
            },
          },
          readDb: (s, me) => {
            me.value = s.db;
          },
          fill: (s, me) => {
            if (!leases || me.lease.isMine()) s.cached = me.value;
            me.lease.release();
          },
        },
      }),

      writer: process({
        crashes: writerCrashes,
        loop: {
          writeDb: {
            guard: (s) => s.db < writes,
            effect: (s) => {
              s.db++;
            },
          },
          invalidate: (s, me) => {
            s.cached = null;
            me.lease.revoke();
          },
        },
      }),
    }),

    actions: {
      entryExpires: {
        when: entriesExpire,
        role: "timeout",
        environment: true,
        guard: (s) => s.cached !== null,
        effect: (s) => {
          s.cached = null;
        },
      },
    },

    symmetric: [Reader],

    terminal: (s) => s.db === writes && s.writer.at === "writeDb" && s.cached !== null,

    invariants: {
      /** Once the writer has invalidated the cache, it is empty or fresh. */
      noStaleCache: (s) => s.writer.at === "invalidate" || s.cached === null || s.cached === s.db,
    },

    witnesses: {
      /** The cache holds the last write. */
      lastWriteCached: (s) => s.cached === writes,
    },
  });
};
