/**
 * Redlock without fencing tokens: a paused client writes after its lock has passed to another client.
 *
 * Redlock is a lock over several independent Redis servers. A client holds it after setting its key on a majority of them,
 * until the keys expire. The client can check that it still holds the lock before it writes, but it can be paused between
 * the check and the write. Meanwhile the keys expire, a second client acquires the lock and writes, and then the first client
 * writes too. The storage could reject that write if it came with a fencing token, a number that increases each time the lock
 * is granted. But independent servers have no such number, so the published fix is to replace Redlock. The fixed version takes
 * the lock from servers that agree by consensus, as ZooKeeper's do, and that number their grants. The storage rejects a write
 * whose token is lower than one it has already seen.
 *
 * Source:     Kleppmann, "How to do distributed locking", 2016,
 *             https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html
 * Simplified: Each client acquires the lock once and writes once. Keys can expire at any time, since pauses are unbounded. In the
 *             fixed version, consensus is one step that changes all servers, which keep the name `redis`.
 */
import { type Id, ids, listOf, mapOf, oneOf, optional, range, record, spec, type Write, when } from "../language/index.ts";

export interface Redlock {
  /** Replaces Redlock with a lock service that uses consensus and issues fencing tokens. */
  readonly fixed: boolean;
  readonly servers?: number;
  readonly clients?: number;
}

export const redlock = ({ fixed, servers = 3, clients = 2 }: Redlock) => {
  const Redis = ids("redis", servers);
  const Client = ids("client", clients);
  const Token = range(0, Client.size);

  const state = {
    redis: mapOf(Redis, record({ key: optional(Client) })),
    /** `holding`: the client has checked that it holds the lock, and is about to write. */
    client: mapOf(Client, record({ phase: oneOf("waiting", "holding", "done"), token: Token })),
    /** The number of times the lock was granted. Redlock has no such counter, so there only the invariant uses the tokens. */
    taken: Token,
    /** The tokens of the writes, in order. */
    storage: record({ writes: listOf(Token, { atMost: Client.size }) }),
  };

  /** Returns the servers that change along with `r`: all of them with consensus, and no other in Redlock. */
  const listAffected = (r: Id<"redis">) => (fixed ? Redis.values : [r]);

  const issueToken = (s: Write<typeof state>, c: Id<"client">) => {
    s.taken++;
    s.client[c].token = s.taken;
  };

  return spec({
    name: "redlock",

    state,

    init: { redis: { key: null }, client: { phase: "waiting", token: 0 }, taken: 0, storage: { writes: [] } },

    actions: {
      setKey: {
        params: { c: Client, r: Redis },
        by: "c",
        guard: {
          waiting: (s, { c }) => s.client[c].phase === "waiting" && s.client[c].token === 0,
          free: (s, { r }) => s.redis[r].key === null,
        },
        effect: (s, { c, r }) => {
          for (const server of listAffected(r)) s.redis[server].key = c;
          if (fixed) issueToken(s, c);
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
          s.client[c].phase = "holding";
          if (!fixed) issueToken(s, c);
        },
      },

      write: {
        params: { c: Client },
        by: "c",
        guard: {
          holding: (s, { c }) => s.client[c].phase === "holding",
          current: (s, { c }) => !fixed || s.storage.writes.every((token) => token <= s.client[c].token),
        },
        effect: (s, { c }) => {
          s.storage.writes.push(s.client[c].token);
          s.client[c].phase = "done";
        },
      },

      // The environment.

      expire: {
        role: "timeout",
        environment: true,
        params: { r: Redis },
        guard: (s, { r }) => s.redis[r].key !== null,
        effect: (s, { r }) => {
          for (const server of listAffected(r)) s.redis[server].key = null;
        },
      },
    },

    /** A client is done when its write is rejected. */
    terminal: () => true,

    invariants: {
      /** Each write comes from a later grant of the lock than the write before it. */
      writesInOrder: (s) => s.storage.writes.every((token, i) => i === 0 || token > s.storage.writes[i - 1]),
    },

    steps: {
      /** The service gives the lock to another client only after the current lease has expired. */
      oneLease: when(fixed, (before, after) =>
        Redis.every((r) => before.redis[r].key === null || [null, before.redis[r].key].includes(after.redis[r].key)),
      ),
    },

    witnesses: {
      bothWrite: (s) => s.storage.writes.length === Client.size,
    },
  });
};
