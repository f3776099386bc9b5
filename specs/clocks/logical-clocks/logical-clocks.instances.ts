// Instances of Lamport clocks, vector clocks and hybrid logical clocks, and their mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { eventsOf, hybridClock, logicalClocks } from "./logical-clocks.ts";

export { logicalClocks };

const instance = instancesOf(import.meta.url);

const TWO = { clock: "lamport", nodes: 2, events: 2 } as const;
const HYBRID = { clock: "hybrid", nodes: 2, events: 2, time: 1 } as const;

export const lamport = instance(logicalClocks, TWO, { name: "lamport", expect: { states: 38, generated: 53, depth: 5 } });
export const vector = instance(
  logicalClocks,
  { ...TWO, clock: "vector" },
  { name: "vector", expect: { states: 38, generated: 53, depth: 5 } },
);
export const hybrid = instance(logicalClocks, HYBRID, { name: "hybrid", expect: { states: 427, generated: 751, depth: 7 } });

export const three = instance(
  logicalClocks,
  { clock: "vector", nodes: 3, events: 2 },
  { name: "vector-3", expect: { states: 971, generated: 2_053, depth: 7 } },
);

/** Lamport clocks also order concurrent events, so a smaller timestamp does not imply happened-before. */
export const converse = instance(
  logicalClocks,
  { ...TWO, promised: "converse" },
  { name: "lamport-converse", expect: { verdict: "violated", breaks: "lessIsBefore", states: 20, generated: 25, depth: 4 } },
);

export const larger = instance(
  logicalClocks,
  { clock: "vector", nodes: 3, events: 3 },
  { name: "larger", default: false, expect: { states: 65_461, generated: 168_010, depth: 10 } },
);

const lamportEvents = eventsOf(TWO);
const hybridEvents = eventsOf(HYBRID);

export const withoutOne = mutant(lamport, "a receiver takes the greater stamp, without adding one", {
  actions: {
    receive: {
      effect: (s, { n, m }) => {
        lamportEvents.happen(s, n, [Math.max(s.node[n].stamp[0], m.stamp[0])], m.event);
      },
    },
  },
  breaks: "beforeIsLess",
  after: 2,
});

export const countsAll = mutant(vector, "a receiver adds one for the sender, too", {
  actions: {
    receive: {
      effect: (s, { n, m }) => {
        lamportEvents.happen(
          s,
          n,
          s.node[n].stamp.map((count, i) => Math.max(count, m.stamp[i]) + 1),
          m.event,
        );
      },
    },
  },
  breaks: "lessIsBefore",
  after: 3,
});

export const runsAhead = mutant(hybrid, "a hybrid clock counts in its physical part", {
  actions: {
    send: {
      effect: (s, { n }) => {
        const stamp = [Math.max(s.node[n].stamp[0], s.node[n].physical) + 1, 0];
        s.messages.add({ type: "Message", event: hybridEvents.happen(s, n, stamp), stamp });
      },
    },
  },
  breaks: "nearPhysicalTime",
  after: 1,
});

export const ignoresTime = mutant(hybrid, "a hybrid clock never reads physical time", {
  actions: {
    send: {
      effect: (s, { n }) => {
        const stamp = hybridClock.next(s.node[n].stamp, undefined, 0, 0);
        s.messages.add({ type: "Message", event: hybridEvents.happen(s, n, stamp), stamp });
      },
    },
    receive: {
      effect: (s, { n, m }) => {
        hybridEvents.happen(s, n, hybridClock.next(s.node[n].stamp, m.stamp, 0, 0), m.event);
      },
    },
  },
  breaks: "notBehindPhysicalTime",
  after: 2,
});

export const allLost = mutant(lamport, "no message arrives", {
  actions: { receive: { when: false } },
  breaks: "heardOfAll",
});

export const oneNode = mutant(lamport, "a node sends only what follows from all that has happened", {
  actions: {
    send: { guard: (s, { n }) => s.node[n].done < 2 && s.messages.size === 0 },
    receive: { guard: { left: (s, { n }) => s.node[n].done === 0 } },
  },
  breaks: "concurrent",
  also: ["heardOfAll", "deadlock"],
});

export const sendsSameStamp = mutant(lamport, "a sender does not advance its clock", {
  actions: {
    send: {
      effect: (s, { n }) => {
        const stamp = [...s.node[n].stamp];
        s.messages.add({ type: "Message", event: lamportEvents.happen(s, n, stamp), stamp });
      },
    },
  },
  breaks: "beforeIsLess",
  after: 2,
});

const vectorEvents = eventsOf({ ...TWO, clock: "vector" });

export const doesNotMerge = mutant(vector, "a receiver ignores the vector of the message", {
  actions: {
    receive: {
      effect: (s, { n, m }) => {
        vectorEvents.happen(s, n, vectorEvents.nextStamp(s, n), m.event);
      },
    },
  },
  breaks: "beforeIsLess",
  after: 2,
});

export const withoutCounter = mutant(hybrid, "a hybrid clock leaves its counter at 0 when it receives", {
  actions: {
    receive: {
      effect: (s, { n, m }) => {
        const [time] = hybridEvents.nextStamp(s, n, m.stamp);
        hybridEvents.happen(s, n, [time, 0], m.event);
      },
    },
  },
  breaks: "beforeIsLess",
  after: 2,
});
