/**
 * Kafka's truncation by high watermark: a restarted follower drops an acknowledged message, and then becomes the leader.
 *
 * The leader acknowledges a message, and moves its high watermark past it, when all in-sync replicas have it. A follower
 * learns the new watermark only from its next fetch. Before Kafka 0.11, a restarted follower truncated its log to its own,
 * older watermark and fetched the rest again. If the leader failed before that, the follower became the leader without the
 * message. KIP-101 tagged messages with the epoch of their leader. A follower asks where its last epoch ends in the leader's
 * log, and truncates there. That still loses a message if the leader never saw that epoch, as `kafka-truncation/kip-101` shows.
 * Since KIP-279, in Kafka 2.0, the leader also says which epoch it has found, and the follower asks until both have that epoch.
 *
 * Source:     KIP-101, "Alter Replication Protocol to use Leader Epoch rather than High Watermark for Truncation", scenario 1,
 *             https://cwiki.apache.org/confluence/display/KAFKA/KIP-101+-+Alter+Replication+Protocol+to+use+Leader+Epoch+rather+than+High+Watermark+for+Truncation
 *             and KIP-279, "Fix log divergence between leader and follower after fast leader fail over", as implemented by
 *             `getOffsetTruncationState` in Kafka's AbstractFetcherThread.scala.
 * Simplified: There are two replicas, always in sync. A message is identified by its epoch and its offset, and a broker knows
 *             only the epochs of its messages. A request and its reply are one step. Both brokers learn of a new leader at
 *             once, so the fencing of stale leaders that KIP-320 added is not needed.
 */
import { expectOneOf } from "../expect-one-of.ts";
import { boolean, ghost, type Id, ids, listOf, mapOf, range, record, spec } from "../language/index.ts";
import { isPrefix } from "../prefixes.ts";

export interface KafkaTruncation {
  /** Followers truncate by leader epoch, not by high watermark. */
  readonly fixed: boolean;
  /** The rule by which they do so (default: "KIP-279"). */
  readonly fix?: "KIP-101" | "KIP-279";
  readonly epochs?: number;
  /** The maximum length of a log. */
  readonly messages?: number;
}

/** A log holds the epoch of each message. */
type Log = readonly number[];

/** Returns the last epoch of a log that is at most `epoch`, or 0 if there is none, and the offset at which it ends. */
const findEpochEnd = (log: Log, epoch: number) => {
  const offset = log.findLastIndex((each) => each <= epoch) + 1;
  return { epoch: offset === 0 ? 0 : log[offset - 1], offset };
};

export const kafkaTruncation = ({ fixed, fix = "KIP-279", epochs = 3, messages = 2 }: KafkaTruncation) => {
  expectOneOf("fix", fix, ["KIP-101", "KIP-279"]);
  const Broker = ids("broker", 2);
  const [first, second] = Broker.values;
  const otherThan = (b: Id<"broker">) => (b === first ? second : first);
  const Epoch = range(1, epochs);
  const log = listOf(Epoch, { atMost: messages });

  /** Returns where a follower truncates its log after one request to the leader, and whether it must ask again. */
  const findTruncation = (follower: { readonly log: Log; readonly highWatermark: number }, leaderLog: Log) => {
    if (!fixed) return { offset: follower.highWatermark, asksAgain: false };
    const reply = findEpochEnd(leaderLog, follower.log.at(-1) ?? 0);
    if (fix === "KIP-101") return { offset: reply.offset, asksAgain: false };
    const own = findEpochEnd(follower.log, reply.epoch);
    if (own.epoch !== reply.epoch) return { offset: own.offset, asksAgain: true };
    return { offset: Math.min(own.offset, reply.offset), asksAgain: false };
  };

  return spec({
    name: "kafka-truncation",

    state: {
      broker: mapOf(
        Broker,
        record({
          log,
          highWatermark: range(0, messages),
          /** The broker has restarted, and must truncate its log before it fetches. */
          mustTruncate: boolean,
        }),
      ),
      leader: Broker,
      epoch: Epoch,
      history: ghost({ acknowledged: log }),
    },

    init: {
      broker: { log: [], highWatermark: 0, mustTruncate: false },
      leader: first,
      epoch: 1,
      history: { acknowledged: [] },
    },

    actions: {
      produce: {
        environment: true,
        guard: (s) => s.broker[s.leader].log.length < messages,
        withoutBound: () => true,
        effect: (s) => {
          s.broker[s.leader].log.push(s.epoch);
        },
      },

      /** The follower fetches, which reports its log length to the leader. The reply carries the previous high watermark. */
      fetch: {
        guard: { ready: (s) => !s.broker[otherThan(s.leader)].mustTruncate },
        effect: (s) => {
          const leader = s.broker[s.leader];
          const follower = s.broker[otherThan(s.leader)];
          const oldWatermark = leader.highWatermark;
          if (follower.log.length > leader.highWatermark) {
            leader.highWatermark = follower.log.length;
            s.history.acknowledged = leader.log.slice(0, leader.highWatermark);
          }
          follower.log.push(...leader.log.slice(follower.log.length));
          follower.highWatermark = oldWatermark;
        },
      },

      truncate: {
        guard: { restarted: (s) => s.broker[otherThan(s.leader)].mustTruncate },
        effect: (s) => {
          const follower = s.broker[otherThan(s.leader)];
          const { offset, asksAgain } = findTruncation(follower, s.broker[s.leader].log);
          follower.log = follower.log.slice(0, offset);
          follower.mustTruncate = asksAgain;
        },
      },

      // The environment.

      restartFollower: {
        role: "fault",
        environment: true,
        effect: (s) => {
          s.broker[otherThan(s.leader)].mustTruncate = true;
        },
      },

      /** The leader restarts, and the other broker takes over. */
      failOver: {
        role: "fault",
        environment: true,
        guard: (s) => s.epoch < epochs,
        withoutBound: () => true,
        effect: (s) => {
          s.broker[s.leader].mustTruncate = true;
          s.leader = otherThan(s.leader);
          s.broker[s.leader].mustTruncate = false;
          s.epoch++;
        },
      },
    },

    invariants: {
      /** The leader has every acknowledged message. */
      acknowledgedIsKept: (s) => isPrefix(s.history.acknowledged, s.broker[s.leader].log),
    },

    witnesses: {
      /** Messages of two epochs are acknowledged. */
      goesOn: (s) => s.history.acknowledged.length === 2 && s.history.acknowledged[0] !== s.history.acknowledged[1],
    },
  });
};
