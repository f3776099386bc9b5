/**
 * Consistency levels with open clients: any number of them, in either data center, read any number of times and write in any
 * order. Only the number of writes is limited.
 *
 * The levels are those of consistency-levels.ts. With several writes, a replica keeps the one with the highest timestamp, so the
 * guarantees also depend on where timestamps come from. Cassandra takes them from the clock of the client or the coordinator. If
 * those clocks disagree, a later write can lose to an earlier one, whatever the levels.
 *
 * Source:     consistency-levels.ts; DataStax, "Query timestamps in Cassandra drivers".
 * Simplified: A version stands for a write's timestamp and value, and no two writes have the same one. A read takes one step.
 *             A client stays in its data center. The replicas of a data center are alike, so they are only counted.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { registerMonitor, WATCHED } from "../../histories/register-monitor.ts";
import { type GuardState, mapOf, oneOf, optional, range, setOf, spec } from "../../language/index.ts";
import { isCounted, LEVELS, type Level, quorumSize } from "./levels.ts";

export interface OpenConsistencyLevels {
  readonly write: Level;
  readonly read: Level;
  /** Enables read repair: before a read returns, it writes its result to the replicas that it queried. */
  readonly repair?: boolean;
  /** The number of replicas in each data center (default: 3). */
  readonly replicas?: number;
  /** The number of writes of all clients together. */
  readonly writes: number;
  /**
   * Where a write gets its timestamp (default: `synchronized`).
   * - `synchronized`: from a perfect clock, so that a write that begins later has a higher one.
   * - `skewed`: from clocks that disagree, so that it may be any.
   * - `queried`: the write first reads at its own level, and takes any timestamp above what it finds.
   */
  readonly timestamps?: "synchronized" | "skewed" | "queried";
}

export const openConsistencyLevels = (constants: OpenConsistencyLevels) => {
  const { write, read, writes, repair = false, replicas = 3, timestamps = "synchronized" } = constants;
  expectOneOf("write", write, LEVELS);
  expectOneOf("read", read, LEVELS);
  expectOneOf("timestamps", timestamps, ["synchronized", "skewed", "queried"]);
  const Center = oneOf("east", "west");
  /** `near` stands for all other clients in the watched client's data center, and `far` for all in the other one. */
  const Client = oneOf(WATCHED, "near", "far");
  const monitor = registerMonitor(writes);
  const { Version } = monitor;
  const Written = range(1, writes);

  const state = {
    /** How many replicas in each data center hold each version. */
    holding: mapOf(Center, mapOf(Version, range(0, replicas))),
    /** The writes that have begun. Each is sent to every replica. */
    sent: setOf(Written),
    /** The client that is waiting for each write. */
    writer: mapOf(Written, optional(Client)),
    ...monitor.state,
  };
  type State = GuardState<typeof state>;

  /** The watched client does one thing at a time. Among the others, one is always free. */
  const idle = (s: State, { client }: { readonly client: string }) =>
    client !== WATCHED || Written.every((version) => s.writer[version] !== WATCHED);

  /** Counts the replicas that hold a matching version, among those whose response would count. */
  const countReplicas = (s: State, level: Level, client: string | null, matches: (version: number) => boolean) => {
    const centers = Center.values.filter((center) => isCounted(level, client === "far" ? "west" : "east", center));
    const counts = centers.flatMap((center) => Version.values.filter(matches).map((version) => s.holding[center][version]));
    return counts.reduce((sum, count) => sum + count, 0);
  };
  const hasQuorum = (s: State, level: Level, client: string | null, matches: (version: number) => boolean) =>
    countReplicas(s, level, client, matches) >= quorumSize(level, replicas);

  return spec({
    name: "consistency-levels",

    state,

    init: { holding: () => (version: number) => (version === 0 ? replicas : 0), sent: [], writer: null, ...monitor.init },

    actions: {
      clientWrites: {
        params: { client: Client, version: Written },
        guard: {
          idle,
          unused: (s, { version }) => !s.sent.has(version),
          timestamp: (s, { client, version }) => {
            if (timestamps === "synchronized") return version === s.sent.size + 1;
            return timestamps === "skewed" || hasQuorum(s, write, client, (held) => held < version);
          },
        },
        effect: (s, { client, version }) => {
          s.sent.add(version);
          s.writer[version] = client;
          monitor.beginWrite(s, client, version);
        },
      },

      /** A replica replaces an older version with a write that it receives, from the writer or through read repair. */
      replicaUpdates: {
        params: { center: Center, held: Version, version: Written },
        guard: {
          newer: (_s, { held, version }) => version > held,
          sent: (s, { version }) => s.sent.has(version),
          exists: (s, { center, held }) => s.holding[center][held] > 0,
        },
        effect: (s, { center, held, version }) => {
          s.holding[center][held]--;
          s.holding[center][version]++;
        },
      },

      /** A replica that has a higher timestamp acknowledges the write too. */
      clientIsAcknowledged: {
        params: { version: Written },
        guard: {
          storing: (s, { version }) => s.writer[version] !== null,
          enough: (s, { version }) => hasQuorum(s, write, s.writer[version], (held) => held >= version),
        },
        effect: (s, { version }) => {
          s.writer[version] = null;
          monitor.acknowledge(s, version);
        },
      },

      /** A read returns the newest version of the replicas that it asks. With repair, they must all have stored it first. */
      clientReads: {
        params: { client: Client, version: Version },
        guard: {
          idle,
          found: (s, { client, version }) => countReplicas(s, read, client, (held) => held === version) > 0,
          enough: (s, { client, version }) =>
            hasQuorum(s, read, client, (held) => (repair ? held === version : held <= version)),
        },
        effect: (s, { client, version }) => monitor.read(s, client, version),
      },
    },

    invariants: {
      /** A client that has written does not read an older value afterwards. */
      readYourWrites: (s) => monitor.readYourWrites(s),
      /** A client never reads an older value after a newer one. */
      monotonicReads: (s) => monitor.monotonicReads(s),
      /** Each operation appears to take effect at a single point between its call and its return. */
      linearizable: (s) => monitor.linearizable(s),
    },

    witnesses: {
      /** A client reads the last write of another. */
      seen: (s) => s.monitor.lastRead === writes && s.monitor.replaced.size === 0,
    },
  });
};
