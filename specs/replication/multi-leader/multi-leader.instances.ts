// Instances of both conflict resolution rules, with and without concurrent writes and clock skew, and their mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { getAndPut } from "./get-and-put.ts";
import { latest, multiLeader } from "./multi-leader.ts";

export { multiLeader };

const instance = instancesOf(import.meta.url);

export const vectors = instance(
  multiLeader,
  { rule: "version vectors", replicas: 3, writes: 2 },
  { name: "version-vectors", expect: { states: 172, generated: 508, depth: 6 } },
);
export const two = instance(
  multiLeader,
  { rule: "version vectors", replicas: 2, writes: 3 },
  { name: "two-replicas", expect: { states: 97, generated: 161, depth: 7 } },
);

/** One of two concurrent writes is lost. */
export const lastWriter = instance(
  multiLeader,
  { rule: "last writer wins", replicas: 2, writes: 2 },
  { name: "last-writer-wins", expect: { verdict: "violated", breaks: "nothingIsLost", states: 17, generated: 19, depth: 4 } },
);
/** Without concurrent writes or clock skew, no write is lost. */
export const inTurn = instance(
  multiLeader,
  { rule: "last writer wins", replicas: 3, writes: 2, inTurn: true },
  { name: "in-turn", expect: { states: 76, generated: 232, depth: 6 } },
);
/** If a clock is ahead, even a write that follows another is dropped by the replica that accepts it. */
export const clockAhead = instance(
  multiLeader,
  { rule: "last writer wins", replicas: 2, writes: 2, inTurn: true, ahead: 2 },
  { name: "clock-ahead", expect: { verdict: "violated", breaks: "nothingIsLost", states: 13, generated: 13, depth: 4 } },
);

const [first, second] = vectors.spec.state.replica.keys.values;
/** An initial state with two versions of a title, written at two of three replicas at clock times 100 and 101. */
const titles = {
  replica: (r: typeof first) => ({
    versions:
      r === first
        ? [{ write: 1, time: 100, by: 0, vector: [1, 0, 0], cart: [1] }]
        : r === second
          ? [{ write: 2, time: 101, by: 1, vector: [0, 1, 0], cart: [2] }]
          : [],
  }),
  written: 2,
};
export const titlesByTime = instance(
  multiLeader,
  { rule: "last writer wins", replicas: 3, writes: 2, clock: 100 },
  {
    name: "titles-by-time",
    init: titles,
    expect: { verdict: "violated", breaks: "nothingIsLost", states: 4, generated: 5, depth: 2 },
  },
);
/** Both titles are kept, until a third write replaces them at a replica that has both. */
export const titlesByVector = instance(
  multiLeader,
  { rule: "version vectors", replicas: 3, writes: 3, clock: 100 },
  { name: "titles-by-vector", expect: { states: 237, generated: 933, depth: 6 }, init: titles },
);

export const larger = instance(
  multiLeader,
  { rule: "version vectors", replicas: 3, writes: 4 },
  { name: "larger", expect: { states: 30_286, generated: 135_484, depth: 11 } },
);

/** The first replica's clock is one tick ahead, so two writes can have the same time. */
export const sameTime = instance(
  multiLeader,
  { rule: "last writer wins", replicas: 2, writes: 2, inTurn: true, ahead: 1 },
  { name: "same-time", expect: { states: 15, generated: 21, depth: 5 } },
);

// Clients that get and put in separate steps.

/** Two clients put at one replica. The second write's vector dominates that of the first, which its client has not seen. */
export const plainVectors = instance(
  getAndPut,
  { rule: "version vectors", replicas: 2, writes: 3, clients: 2 },
  { name: "get-and-put", expect: { verdict: "violated", breaks: "nothingIsLost", states: 13, generated: 27, depth: 3 } },
);
export const dotted = instance(
  getAndPut,
  { rule: "version vectors", replicas: 2, writes: 3, clients: 2, dotted: true },
  { name: "dotted", expect: { states: 1_345, generated: 3_703, depth: 10 } },
);
/** One more client and one more write. */
export const dottedLarger = instance(
  getAndPut,
  { rule: "version vectors", replicas: 2, writes: 4, clients: 3, dotted: true },
  { name: "dotted-larger", default: false, expect: { states: 135_473, generated: 446_025, depth: 13 } },
);

export const keepsLatest = mutant(two, "of two siblings the later one is kept", {
  actions: {
    replicaSends: {
      effect: (s, { from, to }) => {
        s.replica[to].versions.assign(latest([...s.replica[to].versions, ...s.replica[from].versions]));
      },
    },
  },
  breaks: "nothingIsLost",
  after: 3,
  also: ["siblings"],
});

export const takesNoOther = mutant(two, "a replica that holds a version takes no other", {
  actions: {
    replicaSends: {
      effect: (s, { from, to }) => {
        if (s.replica[to].versions.size === 0) s.replica[to].versions.assign(s.replica[from].versions);
      },
    },
  },
  breaks: "converges",
  after: 3,
  also: ["siblings"],
});

export const forgetsToStore = mutant(two, "a write is acknowledged and not stored", {
  actions: {
    clientWrites: {
      effect: (s) => {
        s.written++;
      },
    },
  },
  breaks: "writesTakeEffect",
  after: 1,
  also: ["nothingIsLost", "siblings", "allMerged"],
});

export const waits = mutant(two, "clients write in turn", {
  actions: {
    clientWrites: {
      guard: {
        informed: (s, { r }) => s.written === 0 || s.replica[r].versions.some(({ write }) => write === s.written),
      },
    },
  },
  breaks: "siblings",
});

export const writesOnce = mutant(two, "clients write once", {
  actions: { clientWrites: { guard: { more: (s) => s.written === 0 } } },
  breaks: "allMerged",
  also: ["siblings", "deadlock"],
});

export const keepsOwnOnTie = mutant(sameTime, "a replica ignores a version with the same time as its own", {
  actions: {
    replicaSends: {
      effect: (s, { from, to }) => {
        const isTie = s.replica[from].versions.every((sent) => s.replica[to].versions.some(({ time }) => time === sent.time));
        if (!isTie) sameTime.spec.actions.replicaSends.effect(s, { from, to });
      },
    },
  },
  breaks: "converges",
  after: 3,
});

export const claimsUnread = mutant(dotted, "a put gets the context of its replica, not that of its client", {
  actions: {
    clientPuts: {
      effect: (s, args) => {
        const cart = [...s.client[args.c].cart];
        dotted.spec.actions.clientGets.effect(s, args);
        s.client[args.c].cart = cart;
        dotted.spec.actions.clientPuts.effect(s, args);
      },
    },
  },
  breaks: "nothingIsLost",
  after: 2,
  also: ["noFalseConflicts"],
});

export const ignoresContext = mutant(dotted, "a put ignores its client's context", {
  actions: {
    clientPuts: {
      effect: (s, args) => {
        s.client[args.c].context = [0, 0];
        dotted.spec.actions.clientPuts.effect(s, args);
      },
    },
  },
  breaks: "noFalseConflicts",
  after: 3,
});

export const reusesDot = mutant(dotted, "a replica forgets how many writes it has accepted", {
  actions: {
    clientPuts: {
      effect: (s, args) => {
        s.replica[args.r].accepted = 0;
        dotted.spec.actions.clientPuts.effect(s, args);
      },
    },
  },
  breaks: "nothingIsLost",
  after: 3,
});
