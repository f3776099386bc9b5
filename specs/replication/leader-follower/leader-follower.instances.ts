// Instances of the three replication modes, each with as many crashes as it tolerates and with one more, and their mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { leaderFollower } from "./high-water-mark.ts";

export { leaderFollower };

const instance = instancesOf(import.meta.url);
const three = { replicas: 3, writes: 2, epochs: 2 };

export const synchronous = instance(
  leaderFollower,
  { mode: "synchronous", ...three, down: 2 },
  { name: "synchronous", expect: { states: 4_352, generated: 15_161, depth: 20 } },
);
export const semi = instance(
  leaderFollower,
  { mode: "semi-synchronous", ...three, down: 1 },
  { name: "semi-synchronous", expect: { states: 5_269, generated: 14_586, depth: 20 } },
);
export const threeLeaders = instance(
  leaderFollower,
  { mode: "semi-synchronous", ...three, epochs: 3, down: 1 },
  { name: "three-leaders", expect: { states: 15_494, generated: 44_542, depth: 24 } },
);

const [one, two] = semi.spec.state.replica.keys.values;

export const asynchronous = instance(
  leaderFollower,
  { mode: "asynchronous", ...three, down: 2, leaderStays: true },
  { name: "asynchronous", expect: { states: 405, generated: 1_690, depth: 13 } },
);
export const asyncLoses = instance(
  leaderFollower,
  { mode: "asynchronous", ...three, down: 1 },
  {
    name: "asynchronous-leader-lost",
    expect: { verdict: "violated", breaks: "acknowledgedSurvives", states: 140, generated: 228, depth: 5 },
  },
);
export const semiLoses = instance(
  leaderFollower,
  { mode: "semi-synchronous", ...three, down: 2 },
  {
    name: "semi-synchronous-two-lost",
    expect: { verdict: "violated", breaks: "acknowledgedSurvives", states: 641, generated: 1_427, depth: 7 },
  },
);
export const syncStops = instance(
  leaderFollower,
  { mode: "synchronous", ...three, down: 1, leaderStays: true },
  {
    name: "synchronous-slow-follower",
    expect: { verdict: "violated", breaks: "answers", states: 168, generated: 551, depth: 13 },
  },
);
export const semiAnswers = instance(
  leaderFollower,
  { mode: "semi-synchronous", ...three, down: 1, leaderStays: true },
  { name: "semi-synchronous-slow-follower", expect: { states: 280, generated: 1_011, depth: 13 } },
);

/** The first two leaders each crashed with an unreplicated write. Both have restarted, and the second is the leader. */
export const divergence = instance(
  leaderFollower,
  { mode: "semi-synchronous", replicas: 3, writes: 3, epochs: 4, down: 1 },
  {
    name: "divergence",
    expect: { states: 11_400, generated: 32_182, depth: 23 },
    outOfReach: ["allAcknowledged"],
    init: {
      replica: (r) => ({
        up: true,
        log: r === one ? [{ epoch: 1, write: 1 }] : r === two ? [{ epoch: 2, write: 2 }] : [],
        following: false,
        highWaterMark: 0,
      }),
      leader: two,
      epoch: 2,
      client: { sent: 2, acknowledged: [] },
    },
  },
);

/** Kafka's bug in the first scenario of KIP-101: a follower restarts, truncates too much, and is elected. */
export const highWaterMark = instance(
  leaderFollower,
  { mode: "synchronous", replicas: 2, writes: 1, epochs: 2, down: 1, truncation: "high-water mark" },
  {
    name: "high-water-mark",
    expect: { verdict: "violated", breaks: "acknowledgedSurvives", states: 147, generated: 254, depth: 9 },
  },
);

export const larger = instance(
  leaderFollower,
  { mode: "semi-synchronous", replicas: 3, writes: 3, epochs: 3, down: 1 },
  { name: "larger", default: false, expect: { states: 88_068, generated: 254_420, depth: 28 } },
);

export const anyoneLeads = mutant(semi, "any replica that is up takes over", {
  actions: { failOver: { guard: { mostAdvanced: () => true } } },
  breaks: "acknowledgedSurvives",
  after: 5,
});

/** As in figure 8 of the Raft paper. */
export const countsOldEntries = mutant(divergence, "an entry of an earlier leader is acknowledged", {
  actions: {
    leaderAcknowledges: {
      guard: { ofThisEpoch: (s, { write }) => s.leader !== null && s.replica[s.leader].log.some((e) => e.write === write) },
    },
  },
  breaks: "acknowledgedSurvives",
  after: 8,
});

export const copiesAtOnce = mutant(divergence, "a follower copies without truncating its log first", {
  actions: {
    followerCopies: { guard: { following: (s, { r }) => s.leader !== null && s.leader !== r && s.replica[r].up } },
  },
  breaks: "logsMatch",
  after: 2,
  also: ["acknowledgedSurvives"],
});

export const keepsItsLog = mutant(semi, "nobody truncates a log", {
  actions: {
    followerTruncates: {
      effect: (s, { r }) => {
        s.replica[r].following = true;
      },
    },
  },
  breaks: "unacknowledgedIsLost",
});

export const oldLeaderOnly = mutant(semi, "only the first leader takes writes", {
  actions: { leaderAppends: { guard: (s) => s.leader !== null && s.epoch === 1 && s.client.sent < 2 } },
  breaks: "nextLeaderServes",
  also: ["deadlock"],
});

export const oneAcknowledgment = mutant(semi, "a client is answered once", {
  actions: { leaderAcknowledges: { guard: { once: (s) => s.client.acknowledged.size === 0 } } },
  breaks: "allAcknowledged",
});

export const flappingFollowers = mutant(semiAnswers, "a follower that is now and then down need never copy", {
  fairness: { leaderAcknowledges: "weak", followerTruncates: { strong: ["r"] }, followerCopies: { weak: ["r"] } },
  breaks: "answers",
  after: 7,
});
