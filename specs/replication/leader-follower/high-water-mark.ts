/**
 * Leader-follower replication with truncation by high-water mark, which loses acknowledged writes.
 *
 * The protocol is that of leader-follower.ts, except that a follower does not compare epochs with its leader. It truncates its
 * log to its high-water mark, the prefix that it knows enough replicas have stored. It learns the mark from the leader, and so
 * later than the client is acknowledged. A follower that restarts in between drops an acknowledged write, and may then become
 * leader.
 *
 * Source:     Apache Kafka, KIP-101, 2017, scenario 1. lessons/kafka-truncation.ts has the flaw in its smallest form.
 * Simplified: The mark survives a crash. An older mark would only truncate more.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { mapOf, range, record, spec } from "../../language/index.ts";
import { initOf, variantOf, withFields } from "../../variant.ts";
import { type PlainLeaderFollower, plainLeaderFollower } from "./leader-follower.ts";

export interface LeaderFollower extends PlainLeaderFollower {
  /** How a follower decides where to truncate its log. Kafka used the high-water mark before version 0.11. */
  readonly truncation?: "epoch" | "high-water mark";
}

export const leaderFollower = (constants: LeaderFollower) => {
  const { truncation = "epoch" } = constants;
  expectOneOf("truncation", truncation, ["epoch", "high-water mark"]);
  const byEpoch = truncation === "epoch";
  const plain = plainLeaderFollower(constants);
  const { leaderAcknowledges, followerTruncates, followerCopies } = plain.actions;
  const Replica = plain.state.replica.keys;

  const Copy = record({
    ...plain.state.replica.values.fields,
    /** The length of the log prefix known to be stored by enough replicas. Truncation by epoch does not need it. */
    highWaterMark: range(0, byEpoch ? 0 : constants.writes),
  });

  const withMarks = spec({
    name: "leader-follower",

    state: { ...plain.state, replica: mapOf(Replica, Copy) },

    init: { ...initOf(plain), replica: withFields(initOf(plain).replica, { highWaterMark: 0 }) },

    actions: {
      ...plain.actions,

      leaderAcknowledges: {
        ...leaderAcknowledges,
        params: { write: range(1, constants.writes) },
        effect: (s, { write }) => {
          leaderAcknowledges.effect(s, { write });
          if (!byEpoch) s.replica[s.leader!].highWaterMark = s.replica[s.leader!].log.findIndex((e) => e.write === write) + 1;
        },
      },

      followerTruncates: {
        ...followerTruncates,
        params: { r: Replica },
        effect: (s, { r }) => {
          if (byEpoch) return followerTruncates.effect(s, { r });
          s.replica[r].log.length = s.replica[r].highWaterMark;
          s.replica[r].following = true;
        },
      },

      /** The follower copies the next entry, if there is one, and learns the leader's high-water mark. */
      followerCopies: {
        params: { r: Replica },
        by: "r",
        guard: {
          ...followerCopies.guard,
          behind: (s, { r }) =>
            s.replica[r].log.length < s.replica[s.leader!].log.length ||
            s.replica[r].highWaterMark < s.replica[s.leader!].highWaterMark,
        },
        effect: (s, { r }) => {
          const { log, highWaterMark } = s.replica[s.leader!];
          if (s.replica[r].log.length < log.length) followerCopies.effect(s, { r });
          s.replica[r].highWaterMark = Math.min(highWaterMark, s.replica[r].log.length);
        },
      },
    },

    fairness: plain.fairness!,

    terminal: plain.terminal!,
  });

  return variantOf(plain, withMarks);
};
