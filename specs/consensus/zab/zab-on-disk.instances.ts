// Small instances of the spec in which long runs of Zab are followed, and mutants that its properties catch.
import { type Id, ids, instancesOf, mutant, type Read } from "../../language/index.ts";
import { isAtLeast } from "../../prefixes.ts";
import { zabOnDisk } from "./zab-on-disk.ts";

export { zabOnDisk };

const instance = instancesOf(import.meta.url);

/** A state in which no leader can act is not a bug, because a real cluster would start another epoch. */
const bounds = () => ({ deadlockAllowed: "the epochs have run out" });

export const succession = instance(
  zabOnDisk,
  { servers: 3, epochs: 2, transactions: 1 },
  { name: "succession", symmetry: true, bounds, expect: { states: 6_082, generated: 25_926, depth: 26 } },
);
export const twoServers = instance(
  zabOnDisk,
  { servers: 2, epochs: 3, transactions: 1, restarts: true },
  { name: "two-servers", symmetry: true, bounds, expect: { states: 6_540, generated: 41_876, depth: 27 } },
);
/** The second leader's history can be adopted in two parts. */
export const twoParts = instance(
  zabOnDisk,
  { servers: 2, epochs: 2, transactions: 2 },
  { name: "two-parts", symmetry: true, bounds, expect: { states: 1_028, generated: 2_634, depth: 22 } },
);
export const restarts = instance(
  zabOnDisk,
  { servers: 3, epochs: 2, transactions: 2, restarts: true },
  { name: "restarts", default: false, symmetry: true, bounds, expect: { states: 956_875, generated: 13_168_551, depth: 33 } },
);
/** A third leader takes over from servers whose synchronization with the second has not finished. */
export const twoSuccessions = instance(
  zabOnDisk,
  { servers: 3, epochs: 3, transactions: 1 },
  {
    name: "two-successions",
    default: false,
    symmetry: true,
    bounds,
    expect: { states: 431_144, generated: 1_959_787, depth: 37 },
  },
);

// Instances that refine the replicated log. Those with three servers start from a prepared state, to stay small.

export const refined = instance(
  zabOnDisk,
  { servers: 2, epochs: 2, transactions: 1, restarts: true, refines: true },
  { name: "refined", symmetry: true, bounds, expect: { states: 496, generated: 2_988, depth: 21 } },
);

/** Transactions of one epoch differ, so their order matters. */
export const twoCommands = instance(
  zabOnDisk,
  { servers: 2, epochs: 2, transactions: 2, values: 2, refines: true },
  { name: "two-commands", symmetry: true, bounds, expect: { states: 4_628, generated: 11_976, depth: 22 } },
);
/** Clients submit two commands, and may retry them with the next leader. */
export const requests = instance(
  zabOnDisk,
  { servers: 2, epochs: 2, transactions: 2, values: 2, refines: true, requests: true },
  { name: "requests", symmetry: true, bounds, expect: { states: 4_941, generated: 14_050, depth: 27 } },
);

const [s1, s2, s3] = ids("server", 3).values;

/**
 * Builds the state in which each of the given servers has led one epoch, with the second server as its follower. Each leader has
 * stored one transaction that nobody else has.
 */
const stateAfter = (...leaders: readonly Id<"server">[]) => ({
  server: (p: Id<"server">) => {
    const isLeader = leaders.includes(p);
    const epoch = p === s2 ? leaders.length : leaders.indexOf(p) + 1;
    const history = isLeader ? [{ epoch, value: 0 }] : [];
    return {
      acceptedEpoch: epoch,
      currentEpoch: epoch,
      history,
      acknowledged: history.length,
      saved: 0,
      isLeader,
      delivered: [],
    };
  },
  epoch: (epoch: number) => {
    const leader = leaders.at(epoch - 1);
    const quorum = leader === undefined ? [] : [leader, s2];
    // The next leader joined this epoch too, or the second server would have been more recent than it.
    const synchronized = [...quorum, ...leaders.slice(epoch, epoch + 1)];
    return {
      promisers: synchronized,
      recency: (p: Id<"server">) => ({ currentEpoch: quorum.includes(p) ? epoch - 1 : 0, lastEpoch: 0, length: 0 }),
      start: leader === undefined ? null : 0,
      history: leader === undefined ? [] : [{ epoch, value: 0 }],
      stored: (p: Id<"server">) => (p === leader ? 1 : synchronized.includes(p) ? 0 : null),
      committed: 0,
    };
  },
});

/**
 * The first and third servers each have a transaction that nobody else has, and try to lead epochs 3 and 4. Only `currentEpoch`
 * keeps the first from committing a transaction that the third would overwrite.
 */
export const fourEpochs = instance(
  zabOnDisk,
  { servers: 3, epochs: 4, transactions: 1, refines: true },
  {
    name: "four-epochs",
    init: stateAfter(s1, s3),
    allow: { candidates: (_before, _after, { name, args }) => name !== "newEpoch" || args.p === (args.e === 3 ? s1 : s3) },
    bounds,
    expect: { states: 33_102, generated: 162_442, depth: 30 },
  },
);

/** The third server takes over from the first, and its history may be shorter than its follower's. */
export const shorterHistory = instance(
  zabOnDisk,
  { servers: 3, epochs: 2, transactions: 2, refines: true },
  {
    name: "shorter-history",
    init: stateAfter(s1),
    allow: {
      candidate: (_before, _after, { name, args }) => name !== "newEpoch" || args.p === s3,
      partition: (_before, _after, { name, args }) => name !== "ackEpoch" || args.p !== s1,
    },
    bounds,
    expect: { states: 4_026, generated: 23_022, depth: 20 },
  },
);

/** The first server joins the third's epoch with a transaction that the third lacks, and gets the history in parts. */
export const conflict = instance(
  zabOnDisk,
  { servers: 3, epochs: 3, transactions: 2, refines: true },
  {
    name: "conflict",
    init: stateAfter(s1, s3),
    allow: {
      candidate: (_before, _after, { name, args }) => name !== "newEpoch" || args.p === s3,
      idleSecond: (_before, _after, { args }) => args.p !== s2,
    },
    bounds,
    outOfReach: ["everyoneDelivers"],
    expect: { states: 3_123, generated: 18_403, depth: 19 },
  },
);

/** The third server joins epoch 2 with the first, and may lead epoch 3 with the second before it has synchronized. */
export const interruptedSync = instance(
  zabOnDisk,
  { servers: 3, epochs: 3, transactions: 2, refines: true },
  {
    name: "interrupted-sync",
    init: stateAfter(s1),
    allow: {
      candidates: (_before, _after, { name, args }) => name !== "newEpoch" || args.p === (args.e === 2 ? s1 : s3),
      followers: (_before, _after, { name, args }) => name !== "ackEpoch" || args.p === (args.e === 2 ? s3 : s2),
    },
    bounds,
    expect: { states: 11_044, generated: 67_602, depth: 25 },
  },
);

const always = () => true;

export const anyLeader = mutant(succession, "a leader does not compare its history with those of its followers", {
  actions: { newLeader: { guard: { mostRecent: always } } },
  breaks: "leaderHasCommitted",
  after: 12,
  also: ["totalOrder"],
});
export const epochFirst = mutant(interruptedSync, "a server writes the new epoch before it has the history", {
  actions: { writeEpoch: { guard: { hasHistory: always } } },
  breaks: "leaderHasCommitted",
  after: 9,
  also: ["totalOrder", "acknowledgedIsKept", "replicatedLog"],
});
export const truncatesFirst = mutant(twoServers, "a server truncates its history before it has the leader's", {
  actions: { writeHistory: { guard: { keepsAcknowledged: always } } },
  breaks: "leaderHasCommitted",
  after: 17,
  also: ["totalOrder"],
});
export const commitsAlone = mutant(twoParts, "a leader commits without a majority", {
  actions: { commit: { guard: { stored: always } } },
  breaks: "totalOrder",
  after: 14,
  also: ["leaderHasCommitted"],
});
export const deliversBackwards = mutant(twoParts, "a server delivers a batch of transactions in reverse order", {
  actions: {
    deliver: {
      effect: (s, { p, upTo }) => {
        const { acceptedEpoch, delivered } = s.server[p];
        delivered.push(...s.epoch[acceptedEpoch].history.slice(delivered.length, upTo).reverse());
      },
    },
  },
  breaks: "primaryOrder",
  after: 18,
  also: ["totalOrder"],
});
export const neverDelivers = mutant(twoParts, "no server delivers anything", {
  actions: { deliver: { when: false } },
  breaks: "everyoneDelivers",
});

/** Compares histories by only some parts of their recency. */
const comparingOnly =
  (...parts: readonly ("currentEpoch" | "lastEpoch" | "length")[]) =>
  (s: Read<typeof refined.spec.state>, { p, quorum }: { p: Id<"server">; quorum: readonly Id<"server">[] }) => {
    const rank = (q: Id<"server">) => parts.map((part) => s.epoch[s.server[p].acceptedEpoch].recency[q][part]);
    return quorum.every((q) => isAtLeast(rank(p), rank(q)));
  };

export const ignoresCurrentEpoch = mutant(fourEpochs, "recency ignores the current epoch", {
  actions: { newLeader: { guard: { mostRecent: comparingOnly("lastEpoch", "length") } } },
  breaks: "replicatedLog",
  after: 13,
  also: ["totalOrder", "leaderHasCommitted"],
});

export const ignoresLength = mutant(shorterHistory, "recency ignores the length of a history", {
  actions: { newLeader: { guard: { mostRecent: comparingOnly("currentEpoch", "lastEpoch") } } },
  breaks: "replicatedLog",
  after: 16,
  also: ["totalOrder", "leaderHasCommitted"],
});

export const savesAhead = mutant(refined, "a server saves a snapshot of more than it has delivered", {
  actions: { saveSnapshot: { guard: { delivered: always } } },
  breaks: "savedIsDelivered",
  after: 1,
});

export const dropsAcknowledged = mutant(refined, "a late part of a history removes an acknowledged transaction", {
  actions: { writeHistory: { guard: { keepsAcknowledged: always } } },
  breaks: "acknowledgedIsKept",
  after: 11,
});

export const storesBackwards = mutant(twoCommands, "a server stores a batch of proposals in reverse order", {
  actions: {
    ack: {
      effect: (s, args) => {
        const { history } = s.server[args.p];
        const before = history.length;
        twoCommands.spec.actions.ack.effect(s, args);
        const batch = history.slice(before);
        // Only proposals of one epoch are sent together.
        if (batch.every(({ epoch }) => epoch === batch[0].epoch)) history.splice(before, batch.length, ...batch.reverse());
      },
    },
  },
  breaks: "replicatedLog",
  after: 15,
  also: ["totalOrder", "leaderHasCommitted", "acknowledgedIsKept"],
});

export const inventsCommand = mutant(requests, "a leader proposes another command than the one that it was sent", {
  actions: { propose: { effect: (s, { p }) => requests.spec.actions.propose.effect(s, { p, value: 1 }) } },
  breaks: "replicatedLog",
  after: 10,
});

export const proposesRetry = mutant(requests, "a leader looks for a retried command only among those that it has delivered", {
  actions: {
    propose: { guard: { notInLog: (s, { p, value }) => s.server[p].delivered.every((one) => one.value !== value) } },
  },
  breaks: "replicatedLog",
  after: 11,
});

export const halfIsQuorum = mutant(twoParts, "half of the servers are enough to end discovery, and to commit", {
  actions: {
    commit: {
      guard: {
        stored: (s, { p, upTo }) => {
          const { stored } = s.epoch[s.server[p].acceptedEpoch];
          const Server = twoParts.spec.state.server.keys;
          return Server.count((q) => (stored[q] ?? -1) >= upTo) * 2 >= Server.size;
        },
      },
    },
    newLeader: {
      guard: {
        promised: (s, { p, quorum }) =>
          quorum.length * 2 >= twoParts.spec.state.server.keys.size &&
          quorum.every((q) => s.epoch[s.server[p].acceptedEpoch].promisers.has(q)),
      },
    },
  },
  breaks: "leaderHasCommitted",
  after: 10,
  also: ["totalOrder"],
});
