/**
 * Leader-follower replication: one replica, the leader, takes all writes and appends them to its log. The followers copy the log,
 * and take over when the leader fails.
 *
 * The mode says when a client is told that its write is stored. A synchronous leader waits for every follower, a semi-synchronous
 * one for one follower, an asynchronous one for nobody. So an acknowledged write survives the loss of all replicas but one, the
 * loss of any one replica, or none: only as long as the leader is up.
 *
 * When the leader has crashed, the most advanced of the replicas that are up takes over: the one whose last entry has the latest
 * epoch, and of these the one with the longest log. Each leader has an epoch of its own and stamps its entries with it. A replica
 * that begins to follow a leader first truncates its log to where it agrees with the leader's, and then copies what follows.
 *
 * Source:     Kleppmann, "Designing Data-Intensive Applications", 2017, chapter 5, for the three modes; Apache Kafka, KIP-101,
 *             "Alter Replication Protocol to use Leader Epoch rather than High Watermark for Truncation", 2017, for epochs and
 *             for what went wrong before them (high-water-mark.ts).
 * Simplified: A service that does not fail detects a crash and appoints the next leader; the spec of raft does without one. A
 *             follower's request, the leader's answer and the follower's write to disk are one step, and the leader knows at once
 *             what a follower has stored. A crash keeps the log.
 */
import { outagesOf } from "../faults.ts";
import { boolean, ids, listOf, mapOf, optional, type Read, range, record, setOf, spec } from "../language/index.ts";
import { eventuallyAlways, implies, when } from "../language/property.ts";
import { isAtLeast, sharedLength } from "../prefixes.ts";

export interface PlainLeaderFollower {
  readonly mode: "synchronous" | "semi-synchronous" | "asynchronous";
  readonly replicas: number;
  readonly writes: number;
  /** How many leaders there can be, one after the other. */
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
  const { leaderStays = false } = constants;
  const copiesNeeded = { synchronous: constants.replicas, "semi-synchronous": 2, asynchronous: 1 }[constants.mode];
  const Replica = ids("replica", constants.replicas);
  const Epoch = range(1, constants.epochs);
  const Write = range(1, constants.writes);

  const Copy = record({
    up: boolean,
    /** On disk. */
    log: listOf(record({ epoch: Epoch, write: Write }), { atMost: Write.size }),
    /** It has truncated its log since it began to follow this leader, and may copy. */
    following: boolean,
  });
  const state = {
    replica: mapOf(Replica, Copy),
    /** Who leads, and since which epoch; nobody after a crash of the leader. */
    leader: optional(Replica),
    epoch: Epoch,
    /** The writes from 1 to `sent` were sent. */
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
      // The leader takes writes, and tells the client when enough replicas have stored them.

      leaderAppends: {
        guard: (s) => s.leader !== null && s.client.sent < constants.writes,
        effect: (s) => {
          s.client.sent++;
          s.replica[s.leader!].log.push({ epoch: s.epoch, write: s.client.sent });
        },
      },

      leaderAcknowledges: {
        params: { write: Write },
        guard: {
          once: (s, { write }) => !s.client.acknowledged.has(write),
          // The client of an earlier leader has lost its connection. Nor would it be safe to count copies of its entry: a log
          // without the entry can be the more advanced one.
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

      // Crashes, and what is done about them.

      replicaCrashes: {
        environment: true,
        params: { r: Replica },
        guard: { up, tolerated: fewerDownThan(constants.down), allowed: (s, { r }) => !leaderStays || s.leader !== r },
        effect: (s, { r }) => {
          s.replica[r].up = false;
          s.replica[r].following = false;
          if (s.leader === r) s.leader = null;
        },
      },

      /** It comes back as a follower, whatever it was. */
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
        effect: (s, { r }) => {
          s.leader = r;
          s.epoch++;
          for (const other of Replica) s.replica[other].following = false;
        },
      },
    },

    invariants: {
      /** Whoever leads has every write that a client was told to be stored. */
      acknowledgedSurvives: implies(
        (s) => s.leader !== null && s.client.acknowledged.size > 0,
        (s) => s.client.acknowledged.every((write) => holds(leaderLog(s), write)),
      ),

      /** Logs that have an entry of the same epoch at the same place are the same up to there. */
      logsMatch: (s) => Replica.every((one) => Replica.every((other) => match(s.replica[one].log, s.replica[other].log))),
    },

    // Followers may crash again and again, and each copies at last if it could again and again.
    fairness: { leaderAcknowledges: "weak", followerTruncates: { strong: ["r"] }, followerCopies: { strong: ["r"] } },

    liveness: {
      /** Every write is acknowledged at last, while the leader is up. */
      answers: when(leaderStays, eventuallyAlways(isAllAnswered)),
    },

    witnesses: {
      allAcknowledged: (s) => s.client.acknowledged.size === constants.writes,
      /** A follower has taken over, and a write of its own is acknowledged. */
      nextLeaderServes: when(!leaderStays, (s) => leaderLog(s).some((e) => e.epoch > 1 && s.client.acknowledged.has(e.write))),
      /** A write that nobody was told of is gone. */
      unacknowledgedIsLost: when(!leaderStays, (s) =>
        Write.some((write) => write <= s.client.sent && Replica.every((r) => !holds(s.replica[r].log, write))),
      ),
    },

    /** All is written, though what is not acknowledged may wait for replicas that are down; or there were enough leaders. */
    terminal: (s) => s.client.sent === constants.writes || (s.leader === null && s.epoch === constants.epochs),
  });
};
