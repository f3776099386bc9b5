/**
 * Kafka's truncation by high watermark: a restarted follower drops an acknowledged message, and then becomes the leader.
 *
 * The leader acknowledges a message, and moves its high watermark past it, when all in-sync replicas have it. A follower
 * learns the new watermark only from its next fetch. Before Kafka 0.11, a restarted follower truncated its log to its own,
 * older watermark and fetched the rest again. If the leader failed before that, the follower became the leader without the
 * message. Today messages carry the epoch of their leader, and a follower truncates only what the current leader does not
 * have.
 *
 * Source:     KIP-101, "Alter Replication Protocol to use Leader Epoch rather than High Watermark for Truncation", scenario 1,
 *             https://cwiki.apache.org/confluence/display/KAFKA/KIP-101+-+Alter+Replication+Protocol+to+use+Leader+Epoch+rather+than+High+Watermark+for+Truncation
 * Simplified: There are two replicas, always in sync. A message is identified by its epoch and its offset. A follower
 *             compares its log with the leader's in one step.
 */
import { boolean, ghost, type Id, ids, listOf, mapOf, range, record, spec } from "../language/index.ts";
import { isPrefix, sharedLength } from "../prefixes.ts";

export interface KafkaTruncation {
  readonly fixed: boolean;
  readonly epochs?: number;
  /** The maximum length of a log. */
  readonly messages?: number;
}

export const kafkaTruncation = ({ fixed, epochs = 3, messages = 2 }: KafkaTruncation) => {
  const Broker = ids("broker", 2);
  const [first, second] = Broker.values;
  const otherThan = (b: Id<"broker">) => (b === first ? second : first);
  const Epoch = range(1, epochs);
  const log = listOf(Epoch, { atMost: messages });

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
          const end = fixed ? sharedLength(follower.log, s.broker[s.leader].log) : follower.highWatermark;
          follower.log = follower.log.slice(0, end);
          follower.mustTruncate = false;
        },
      },

      // The environment.

      restartFollower: {
        environment: true,
        effect: (s) => {
          s.broker[otherThan(s.leader)].mustTruncate = true;
        },
      },

      /** The leader restarts, and the other broker takes over. */
      failOver: {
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
