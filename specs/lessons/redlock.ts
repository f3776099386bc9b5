/**
 * Redlock without fencing tokens: a paused client writes after its lock has passed to another client.
 *
 * Redlock is a lock over several independent Redis servers. A client holds it after setting its key on a majority of them,
 * until the keys expire. The client can check that it still holds the lock before it writes, but it can be paused between
 * the check and the write. Meanwhile the keys expire, a second client acquires the lock and writes, and then the first client
 * writes too. Redlock gives the storage no way to detect this. A fencing token does: it is a number that increases each time
 * the lock is acquired. The storage then rejects a write whose token is lower than one it has already seen.
 *
 * Source:     Kleppmann, "How to do distributed locking", 2016,
 *             https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html
 * Simplified: Each client acquires the lock once and writes once. Keys can expire at any time, since pauses are unbounded.
 */
import { ids, listOf, mapOf, oneOf, optional, range, record, spec } from "../language/index.ts";

export interface Redlock {
  readonly fixed: boolean;
  readonly servers?: number;
  readonly clients?: number;
}

export const redlock = ({ fixed, servers = 3, clients = 2 }: Redlock) => {
  const Redis = ids("redis", servers);
  const Client = ids("client", clients);
  const Token = range(0, Client.size);

  return spec({
    name: "redlock",

    state: {
      redis: mapOf(Redis, record({ key: optional(Client) })),
      /** `holding`: the client has checked that it holds the lock, and is about to write. */
      client: mapOf(Client, record({ phase: oneOf("waiting", "holding", "done"), token: Token })),
      /** The number of times the lock was acquired. Redlock itself has no such counter. */
      taken: Token,
      /** The tokens of the writes, in order. */
      storage: record({ writes: listOf(Token, { atMost: Client.size }) }),
    },

    init: { redis: { key: null }, client: { phase: "waiting", token: 0 }, taken: 0, storage: { writes: [] } },

    actions: {
      setKey: {
        params: { c: Client, r: Redis },
        by: "c",
        guard: { waiting: (s, { c }) => s.client[c].phase === "waiting", free: (s, { r }) => s.redis[r].key === null },
        effect: (s, { c, r }) => {
          s.redis[r].key = c;
        },
      },

      takeLock: {
        params: { c: Client },
        by: "c",
        guard: {
          waiting: (s, { c }) => s.client[c].phase === "waiting",
          majority: (s, { c }) => Redis.count((r) => s.redis[r].key === c) * 2 > Redis.size,
        },
        effect: (s, { c }) => {
          s.taken++;
          s.client[c].phase = "holding";
          s.client[c].token = s.taken;
        },
      },

      write: {
        params: { c: Client },
        by: "c",
        guard: {
          holding: (s, { c }) => s.client[c].phase === "holding",
          current: (s, { c }) => !fixed || s.storage.writes.every((token) => token < s.client[c].token),
        },
        effect: (s, { c }) => {
          s.storage.writes.push(s.client[c].token);
          s.client[c].phase = "done";
        },
      },

      // The environment.

      expire: {
        environment: true,
        params: { r: Redis },
        guard: (s, { r }) => s.redis[r].key !== null,
        effect: (s, { r }) => {
          s.redis[r].key = null;
        },
      },
    },

    /** A client is done when its write is rejected. */
    terminal: () => true,

    invariants: {
      /** No client writes after a client that acquired the lock later has written. */
      writesInOrder: (s) => s.storage.writes.every((token, i) => i === 0 || token > s.storage.writes[i - 1]),
    },

    witnesses: {
      bothWrite: (s) => s.storage.writes.length === Client.size,
    },
  });
};
