// Instances of Zab with successive leaders, and mutants that its properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { zab } from "./zab-recovery.ts";

export { zab };

const instance = instancesOf(import.meta.url);

/** A state in which no leader can act is not a bug, because a real cluster would start another epoch. */
const bounds = () => ({ deadlockAllowed: "the epochs have run out" });

export const succession = instance(
  zab,
  { servers: 3, proposals: [2, 1] },
  { name: "succession", symmetry: true, bounds, expect: { states: 9_810, generated: 36_307, depth: 30 } },
);
/** A committed transaction must survive two leader changes, even though the second leader commits nothing. */
export const twoSuccessions = instance(
  zab,
  { servers: 3, proposals: [1, 0, 0] },
  { name: "two-successions", symmetry: true, bounds, expect: { states: 28_301, generated: 92_607, depth: 24 } },
);
export const twoBusySuccessions = instance(
  zab,
  { servers: 3, proposals: [1, 1, 1] },
  {
    name: "two-busy-successions",
    default: false,
    symmetry: true,
    bounds,
    expect: { states: 252_957, generated: 912_014, depth: 38 },
  },
);

/** Each of two leaders proposes one transaction. */
export const strict = instance(
  zab,
  { servers: 3, proposals: [1, 1], strict: true },
  { name: "strict", symmetry: true, bounds, expect: { states: 1_180, generated: 3_681, depth: 23 } },
);
/** The first leader proposes two transactions, which may arrive out of order. */
export const strictPipeline = instance(
  zab,
  { servers: 3, proposals: [2, 0], strict: true },
  { name: "strict-pipeline", symmetry: true, bounds, expect: { states: 3_479, generated: 12_437, depth: 23 } },
);

/** Refines the replicated log, and makes progress although the third server may stop at any time. */
export const refined = instance(
  zab,
  { servers: 3, proposals: [1, 1], refines: true, live: true },
  { name: "refined", bounds, expect: { states: 6_586, generated: 20_564, depth: 23 } },
);
/** With an even number of servers, half of them is not a majority. */
export const twoServers = instance(
  zab,
  { servers: 2, proposals: [2, 1], refines: true, live: true },
  { name: "two-servers", bounds, outOfReach: ["dropped"], expect: { states: 1_056, generated: 2_543, depth: 22 } },
);

const [first, second, third] = strict.spec.state.server.keys.values;
const inEpoch = (epoch: number) => ({ acceptedEpoch: epoch, currentEpoch: epoch, delivered: [] });

/**
 * Starts with two different histories of the same length. Only the first server has the transaction of epoch 0. The second
 * leads epoch 1 without it, and is the only server with that epoch's transaction. One more leader follows.
 */
export const strictDivergence = instance(
  zab,
  { servers: 3, proposals: [1, 1, 0], strict: true },
  {
    name: "strict-divergence",
    bounds,
    init: {
      server: (server) => {
        if (server === first) return { ...inEpoch(0), history: [{ epoch: 0, number: 1 }] };
        return { ...inEpoch(1), history: server === second ? [{ epoch: 1, number: 1 }] : [] };
      },
      messages: [
        { type: "Propose", epoch: 0, number: 1 },
        { type: "Ack", epoch: 0, number: 1, from: first },
        { type: "NewEpoch", epoch: 1, leader: second },
        { type: "AckEpoch", epoch: 1, from: second, currentEpoch: 0, last: { epoch: 0, number: 0 } },
        { type: "AckEpoch", epoch: 1, from: third, currentEpoch: 0, last: { epoch: 0, number: 0 } },
        { type: "NewLeader", epoch: 1, history: [] },
        { type: "AckLeader", epoch: 1, from: second },
        { type: "AckLeader", epoch: 1, from: third },
        { type: "Propose", epoch: 1, number: 1 },
        { type: "Ack", epoch: 1, number: 1, from: second },
      ],
    },
    outOfReach: ["allDelivered"],
    expect: { states: 2_680, generated: 7_951, depth: 17 },
  },
);

// ZooKeeper has had both of the following bugs: ZOOKEEPER-4646 and ZOOKEEPER-4643.

export const acknowledgesEarly = mutant(twoSuccessions, "a server acknowledges a new leader before its history is on disk", {
  actions: { writeEpoch: { guard: { hasHistory: () => true } } },
  breaks: "leaderHasDelivered",
  after: 15,
  also: ["deliveredIsOnMajority", "electableHasDelivered", "followerHasHistory"],
});

export const epochFirst = mutant(twoSuccessions, "a server writes the new epoch to disk before the history", {
  actions: {
    writeHistory: {
      effect: (s, { server, m }) => {
        s.server[server].currentEpoch = m.epoch;
      },
    },
    writeEpoch: {
      guard: {
        isNew: (s, { server, m }) => !s.messages.has({ type: "AckLeader", epoch: m.epoch, from: server }),
        hasHistory: () => true,
      },
      effect: (s, { server, m }) => {
        s.server[server].currentEpoch = m.epoch;
        s.server[server].history = [...m.history];
        s.messages.add({ type: "AckLeader", epoch: m.epoch, from: server });
      },
    },
  },
  breaks: "leaderHasDelivered",
  after: 15,
  also: ["deliveredIsOnMajority", "electableHasDelivered"],
});

export const anyHistory = mutant(succession, "a leader does not compare its history with those of the others", {
  actions: {
    newLeader: { guard: { mostRecent: (s, { m }) => s.messages.where({ type: "AckEpoch", epoch: m.epoch }).length > 1 } },
  },
  breaks: "leaderHasDelivered",
  after: 11,
  also: ["totalOrder", "deliveredIsOnMajority", "electableHasDelivered"],
});

export const newServers = mutant(succession, "a leader asks a new set of servers, of which the old leader knows nothing", {
  actions: {
    newLeader: {
      guard: {
        mostRecent: (s, { m }) => s.messages.where({ type: "AckEpoch", epoch: m.epoch, from: m.leader }).length > 0,
      },
    },
  },
  breaks: "leaderHasDelivered",
  after: 11,
  also: ["totalOrder", "deliveredIsOnMajority", "electableHasDelivered"],
});

export const followsBoth = mutant(succession, "a server that has promised to follow a new leader still follows the old one", {
  actions: { ack: { guard: { follows: (s, { server, m }) => s.server[server].currentEpoch === m.epoch } } },
  breaks: "totalOrder",
  after: 15,
  also: ["leaderHasDelivered", "deliveredIsOnMajority", "electableHasDelivered"],
});

export const outOfOrder = mutant(succession, "a server takes proposals in whichever order they arrive", {
  actions: {
    ack: {
      guard: {
        inOrder: (s, { server, m }) => !s.messages.has({ type: "Ack", epoch: m.epoch, number: m.number, from: server }),
      },
    },
  },
  breaks: "primaryOrder",
  after: 5,
  also: ["totalOrder", "leaderHasDelivered", "deliveredIsOnMajority", "electableHasDelivered"],
});

export const neverDelivers = mutant(succession, "nobody delivers anything", {
  actions: { deliver: { when: false } },
  breaks: "everyoneDelivers",
  also: ["takenOver"],
});

export const forgetsMinority = mutant(succession, "a leader is only elected when all have the same history", {
  actions: {
    newLeader: {
      guard: {
        mostRecent: (s, { m }) => {
          const promises = s.messages.where({ type: "AckEpoch", epoch: m.epoch });
          return promises.length === 3 && promises.every(({ last }) => last.number === promises[0].last.number);
        },
      },
    },
  },
  breaks: "takenOver",
  also: ["dropped"],
});

export const waitsForAll = mutant(succession, "a leader waits for the promises of all servers", {
  actions: {
    newLeader: {
      guard: {
        mostRecent: (s, { m }) => {
          const { number } = s.server[m.leader].history.at(-1) ?? { number: 0 };
          const promises = s.messages.where({ type: "AckEpoch", epoch: m.epoch });
          return promises.length === 3 && promises.every(({ last }) => last.number <= number);
        },
      },
    },
  },
  breaks: "dropped",
});

export const deliversEarly = mutant(strict, "a server delivers a transaction as soon as it has it on disk", {
  actions: { deliver: { guard: (s, { server }) => s.server[server].delivered.length < s.server[server].history.length } },
  breaks: "deliveredIsOnMajority",
  after: 3,
  also: ["totalOrder", "leaderHasDelivered", "electableHasDelivered"],
});

export const keepsOwnHistory = mutant(strict, "a server acknowledges a new leader and keeps its own history", {
  actions: { writeEpoch: { guard: { hasHistory: () => true } } },
  breaks: "followerHasHistory",
  after: 7,
  also: ["totalOrder", "deliveredIsOnMajority", "electableHasDelivered"],
});

export const proposesEarly = mutant(strict, "a leader proposes before a majority has its history", {
  actions: { propose: { guard: { established: () => true } } },
  breaks: "establishedBeforeProposing",
  after: 1,
});

export const onlyFirstProposes = mutant(strict, "only the first leader proposes", {
  actions: { propose: { guard: { established: (_, { epoch }) => epoch === 0 } } },
  breaks: "allDelivered",
});

export const deliversBetweenWrites = mutant(strictDivergence, "a server delivers a new history before it has the new epoch", {
  actions: {
    deliver: {
      guard: (s, { server }) => {
        const { currentEpoch, history, delivered } = s.server[server];
        return delivered.length < history.length && history[delivered.length].epoch > currentEpoch;
      },
    },
  },
  breaks: "electableHasDelivered",
  after: 6,
  also: ["everyoneDelivers"],
});

export const losesCommitted = mutant(refined, "a server without a committed transaction becomes the leader", {
  actions: {
    newLeader: { guard: { mostRecent: (s, { m }) => s.messages.where({ type: "AckEpoch", epoch: m.epoch }).length > 1 } },
  },
  breaks: "replicatedLog",
  after: 13,
  also: ["totalOrder", "leaderHasDelivered", "deliveredIsOnMajority", "electableHasDelivered"],
});

export const halfCommits = mutant(twoServers, "the acknowledgements of half of the servers commit a transaction", {
  actions: {
    deliver: {
      guard: (s, { server }) => {
        const { currentEpoch, history, delivered } = s.server[server];
        const next = history.at(delivered.length);
        if (next === undefined || next.epoch > currentEpoch) return false;
        const acks =
          next.epoch === currentEpoch
            ? s.messages.where({ type: "Ack", ...next })
            : s.messages.where({ type: "AckLeader", epoch: currentEpoch });
        return acks.length * 2 >= twoServers.spec.state.server.keys.size;
      },
    },
  },
  breaks: "deliveredIsOnMajority",
  after: 3,
  also: ["replicatedLog"],
});

export const waitsForAllFollowers = mutant(refined, "a leader proposes only when all servers have its history", {
  actions: {
    propose: {
      guard: { established: (s, { epoch }) => epoch === 0 || s.messages.where({ type: "AckLeader", epoch }).length === 3 },
    },
  },
  breaks: "lastLeaderDelivers",
  after: 6,
});

export const withFiveServers = instance(
  zab,
  { servers: 5, proposals: [1, 1, 1] },
  {
    name: "five-servers",
    default: false,
    engine: "symbolic",
    bounds,
    expect: { states: 16_015_269_179, generated: 97_735_618_092 },
  },
);
