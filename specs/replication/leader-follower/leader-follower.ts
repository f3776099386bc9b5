/**
 * Leader-follower replication: one replica, the leader, accepts all writes and appends them to its log. The followers copy the
 * log, and one takes over when the leader fails.
 *
 * The mode determines when a write is acknowledged. A synchronous leader waits for every follower, a semi-synchronous leader
 * waits for one, and an asynchronous leader does not wait. An acknowledged write therefore survives, respectively, the loss of
 * all replicas but one, the loss of any one replica, or only as long as the leader stays up.
 *
 * When the leader crashes, the most up-to-date live replica takes over: the one whose last entry has the highest epoch, with
 * ties going to the longest log. Each leader has its own epoch and tags its entries with it. A replica that starts to follow a
 * leader first truncates its log to the prefix that it shares with the leader, and then copies the rest.
 *
 * Source:     Kleppmann, "Designing Data-Intensive Applications", 2017, chapter 5, for the three modes; Apache Kafka, KIP-101,
 *             "Alter Replication Protocol to use Leader Epoch rather than High Watermark for Truncation", 2017, for epochs and
 *             for what went wrong before them (high-water-mark.ts); KIP-279, 2018, which corrects its rule for truncation.
 * Simplified: A reliable service detects crashes and appoints the next leader (the Raft spec needs no such service). A
 *             follower's fetch, the leader's response and the follower's disk write are one step, and the leader immediately
 *             knows what a follower has stored. A follower finds the shared prefix in one step; lessons/kafka-truncation.ts
 *             has the requests by which Kafka finds it. The log survives a crash.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { outagesOf } from "../../faults.ts";
import { boolean, ids, listOf, mapOf, optional, type Read, range, record, setOf, spec } from "../../language/index.ts";
import { eventuallyAlways, implies, when } from "../../language/property.ts";
import { isAtLeast, sharedLength } from "../../prefixes.ts";

export interface PlainLeaderFollower {
  readonly mode: "synchronous" | "semi-synchronous" | "asynchronous";
  readonly replicas: number;
  readonly writes: number;
  /** The maximum number of successive leaders. */
  readonly epochs: number;
  /** How many replicas can be down at the same time. */
  readonly down: number;
  /** Only followers crash. */
  readonly leaderStays?: boolean;
}

type Log = readonly { readonly epoch: number; readonly write: number }[];
const holds = (log: Log, write: number) => log.some((entry) => entry.write === write);
const rankOf = (log: Log) => [log.at(-1)?.epoch ?? 0, log.length];
const match = (one: Log, other: Log) => {
  const last = one.findLastIndex((entry, i) => i < other.length && entry.epoch === other[i].epoch);
  return one.every((entry, i) => i > last || (entry.epoch === other[i].epoch && entry.write === other[i].write));
};

export const plainLeaderFollower = (constants: PlainLeaderFollower) => {
  expectOneOf("mode", constants.mode, ["synchronous", "semi-synchronous", "asynchronous"]);
  const { leaderStays = false } = constants;
  const copiesNeeded = { synchronous: constants.replicas, "semi-synchronous": 2, asynchronous: 1 }[constants.mode];
  const Replica = ids("replica", constants.replicas);
  const Epoch = range(1, constants.epochs);
  const Write = range(1, constants.writes);

  const Copy = record({
    up: boolean,
    /** On disk. */
    log: listOf(record({ epoch: Epoch, write: Write }), { atMost: Write.size }),
    /** Whether the replica has truncated its log for the current leader, and so may copy entries. */
    following: boolean,
  });
  const state = {
    replica: mapOf(Replica, Copy),
    /** The current leader, or null after it has crashed. `epoch` is the epoch of the latest leader. */
    leader: optional(Replica),
    epoch: Epoch,
    /** The client has sent the writes numbered 1 to `sent`. */
    client: record({ sent: range(0, Write.size), acknowledged: setOf(Write) }),
  };
  type State = Read<typeof state>;

  const { up, fewerDownThan, restart } = outagesOf("replica", "r", Replica);
  const leaderLog = (s: State) => (s.leader === null ? [] : s.replica[s.leader].log);
  const isAllAnswered = (s: State) => s.client.acknowledged.size === s.client.sent;

  return spec({
    name: "leader-follower",

    state,

    init: {
      replica: { up: true, log: [], following: true },
      leader: Replica.values[0],
      epoch: 1,
      client: { sent: 0, acknowledged: [] },
    },

    actions: {
      // The leader accepts writes, and acknowledges each when enough replicas have stored it.

      leaderAppends: {
        guard: (s) => s.leader !== null && s.client.sent < constants.writes,
        withoutBound: (s) => s.leader !== null,
        effect: (s) => {
          s.client.sent++;
          s.replica[s.leader!].log.push({ epoch: s.epoch, write: s.client.sent });
        },
      },

      leaderAcknowledges: {
        params: { write: Write },
        guard: {
          once: (s, { write }) => !s.client.acknowledged.has(write),
          // The client of an earlier leader has lost its connection. Counting the copies of that leader's entry would also be
          // unsafe, because a log without the entry can be more up to date.
          ofThisEpoch: (s, { write }) => leaderLog(s).some((entry) => entry.write === write && entry.epoch === s.epoch),
          stored: (s, { write }) => Replica.count((r) => holds(s.replica[r].log, write)) >= copiesNeeded,
        },
        effect: (s, { write }) => s.client.acknowledged.add(write),
      },

      // A follower truncates its log once, and then copies entry by entry.

      followerTruncates: {
        params: { r: Replica },
        by: "r",
        guard: (s, { r }) => s.leader !== null && s.leader !== r && s.replica[r].up && !s.replica[r].following,
        effect: (s, { r }) => {
          s.replica[r].log.length = sharedLength(s.replica[r].log, leaderLog(s), (a, b) => a.epoch === b.epoch);
          s.replica[r].following = true;
        },
      },

      followerCopies: {
        params: { r: Replica },
        by: "r",
        guard: {
          following: (s, { r }) => s.leader !== null && s.leader !== r && s.replica[r].up && s.replica[r].following,
          behind: (s, { r }) => s.replica[r].log.length < leaderLog(s).length,
        },
        effect: (s, { r }) => {
          s.replica[r].log.push(leaderLog(s)[s.replica[r].log.length]);
        },
      },

      // Crashes and failover.

      replicaCrashes: {
        role: "fault",
        environment: true,
        params: { r: Replica },
        guard: { up, tolerated: fewerDownThan(constants.down), allowed: (s, { r }) => !leaderStays || s.leader !== r },
        effect: (s, { r }) => {
          s.replica[r].up = false;
          s.replica[r].following = false;
          if (s.leader === r) s.leader = null;
        },
      },

      /** A replica restarts as a follower, whatever its earlier role. */
      replicaRestarts: { ...restart, environment: true },

      failOver: {
        when: !leaderStays,
        params: { r: Replica },
        guard: {
          leaderless: (s) => s.leader === null && s.epoch < constants.epochs,
          up,
          mostAdvanced: (s, { r }) =>
            Replica.every((q) => !s.replica[q].up || isAtLeast(rankOf(s.replica[r].log), rankOf(s.replica[q].log))),
        },
        withoutBound: { leaderless: (s) => s.leader === null },
        effect: (s, { r }) => {
          s.leader = r;
          s.epoch++;
          for (const other of Replica) s.replica[other].following = false;
        },
      },
    },

    invariants: {
      /** The current leader has every acknowledged write. */
      acknowledgedSurvives: implies(
        (s) => s.leader !== null && s.client.acknowledged.size > 0,
        (s) => s.client.acknowledged.every((write) => holds(leaderLog(s), write)),
      ),

      /** If two logs have an entry with the same epoch at the same index, they are identical up to that index. */
      logsMatch: (s) => Replica.every((one) => Replica.every((other) => match(s.replica[one].log, s.replica[other].log))),
    },

    // Followers may crash repeatedly. A follower that is able to copy infinitely often eventually does.
    fairness: { leaderAcknowledges: "weak", followerTruncates: { strong: ["r"] }, followerCopies: { strong: ["r"] } },

    liveness: {
      /** Every write is eventually acknowledged, provided that the leader stays up. */
      answers: when(leaderStays, eventuallyAlways(isAllAnswered)),
    },

    witnesses: {
      /** Every write is acknowledged. */
      allAcknowledged: (s) => s.client.acknowledged.size === constants.writes,
      /** A follower has become leader, and a write that it accepted has been acknowledged. */
      nextLeaderServes: when(!leaderStays, (s) => leaderLog(s).some((e) => e.epoch > 1 && s.client.acknowledged.has(e.write))),
      /** An unacknowledged write has been lost. */
      unacknowledgedIsLost: when(!leaderStays, (s) =>
        Write.some((write) => write <= s.client.sent && Replica.every((r) => !holds(s.replica[r].log, write))),
      ),
    },

    /**
     * All writes have been sent, though some may be waiting for replicas that are down, or the last allowed leader has crashed.
     */
    terminal: (s) => s.client.sent === constants.writes || (s.leader === null && s.epoch === constants.epochs),
  });
};
