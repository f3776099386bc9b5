// Instances of Lamport's mutual exclusion with two and three processes, and its mutants.
import { type Bounds, instancesOf, mutant, range, unordered } from "../../language/index.ts";
import { lamportMutex } from "./lamport-mutex.ts";

export { lamportMutex };

const instance = instancesOf(import.meta.url);

/** Bounds the clocks, like ClockConstraint in LamportMutex.tla. */
const bounds = ({ maxClock }: { readonly maxClock: number }): Bounds<ReturnType<typeof lamportMutex>> => ({
  within: { clock: (s) => Object.values<{ readonly clock: number }>(s.process).every(({ clock }) => clock <= maxClock) },
});

export const two = instance(
  lamportMutex,
  { processes: 2, maxClock: 4 },
  { name: "2", expect: { states: 401, generated: 787, depth: 28 }, bounds },
);

/** Three processes, with clocks just high enough for one of them to enter. */
export const threeShort = instance(
  lamportMutex,
  { processes: 3, maxClock: 4 },
  { name: "3-short", bounds, expect: { states: 70_472, generated: 276_114, depth: 41 } },
);
/** The counts match TLC's for MCLamportMutex.cfg (tlaplus/Examples, lamport_mutex/manifest.json). */
export const three = instance(
  lamportMutex,
  { processes: 3, maxClock: 6 },
  { name: "3", default: false, expect: { states: 724_274, generated: 2_729_079, depth: 61 }, bounds },
);

/** Every process makes two requests. No bound cuts off the search, so liveness can be checked. */
export const live = instance(
  lamportMutex,
  { processes: 2, maxClock: 6, requests: 2 },
  { name: "live", expect: { states: 392, generated: 661, depth: 25 } },
);

const { keys: Process } = two.spec.state.process;

// The order of requests.

const [, , third] = threeShort.spec.state.process.keys.values;

/** A process hears of a request from a third one, whose message has no clock. It asks later, and still enters first. */
export const laterFirst = instance(
  lamportMutex,
  { processes: 3, maxClock: 4, causality: true },
  {
    name: "later-request-first",
    bounds,
    expect: { verdict: "violated", breaks: "causalOrder", states: 29_257, generated: 87_972, depth: 18 },
  },
);
/** With a clock in every message, as in the paper, the earlier request is granted first. */
export const allStamped = instance(
  lamportMutex,
  { processes: 3, maxClock: 5, stamps: "all", causality: true },
  {
    name: "all-stamped",
    bounds,
    allow: { thirdNeverAsks: (_before, _after, { name, args }) => name !== "ask" || args.p !== third },
    expect: { states: 7_636, generated: 30_295, depth: 40 },
  },
);
/** The same rule, at the size of `later-request-first`. Any process may ask at any time. */
export const allStampedLarger = instance(
  lamportMutex,
  { processes: 3, maxClock: 4, stamps: "all", causality: true },
  { name: "all-stamped-larger", default: false, bounds, expect: { states: 84_524, generated: 322_316, depth: 34 } },
);

export const ignoresStamp = mutant(allStamped, "a process ignores the clock of an acknowledgement", {
  actions: {
    receiveAcknowledgement: {
      effect: (s, { m }) => {
        const { clock } = s.process[m.to];
        allStamped.spec.actions.receiveAcknowledgement.effect(s, { m });
        s.process[m.to].clock = clock;
      },
    },
  },
  breaks: "causalOrder",
  after: 18,
});

/**
 * The shortest counterexample is often described in six steps. Here it takes two more, because entering is a separate step
 * after the last acknowledgement.
 */
export const overtaking = mutant(live, "messages overtake one another", {
  networks: {
    network: unordered({
      between: Process,
      messages: { Request: { clock: range(0, 7) }, Acknowledge: {}, Release: {} },
      atMost: 12,
    }),
  },
  breaks: "mutualExclusion",
  after: 8,
  also: ["oldestEnters"],
});

export const tiesUnbroken = mutant(two, "of two requests with the same clock each goes first", {
  actions: {
    enter: {
      guard: {
        first: (s, { p }) =>
          Process.every((q) => {
            const { request } = s.process[p];
            return q === p || request[q] === 0 || request[p] <= request[q];
          }),
      },
    },
  },
  breaks: "mutualExclusion",
  after: 8,
  also: ["oldestEnters"],
});

export const entersUnheard = mutant(live, "a process enters before all have acknowledged its request", {
  actions: { enter: { guard: { acknowledgedByAll: (s, { p }) => s.process[p].acknowledged.size > 0 } } },
  breaks: "oldestEnters",
  after: 3,
  also: ["mutualExclusion"],
});

export const clockStands = mutant(live, "a clock does not advance beyond the request that it receives", {
  actions: {
    acknowledge: {
      effect: (s, { m }) => {
        s.process[m.to].request[m.from] = m.clock;
        s.network.reply(m, { type: "Acknowledge" });
      },
    },
  },
  breaks: "oldestEnters",
  after: 5,
  also: ["mutualExclusion"],
});

export const staysInside = mutant(live, "a process need not leave", {
  fairness: {
    acknowledge: { weak: ["m"] },
    receiveAcknowledgement: { weak: ["m"] },
    forget: { weak: ["m"] },
    enter: { weak: ["p"] },
  },
  breaks: "enters",
  after: 7,
});

export const neverAcknowledges = mutant(two, "requests are not acknowledged", {
  actions: { acknowledge: { when: false } },
  breaks: "entered",
  also: ["deadlock"],
});

export const asksAlone = mutant(two, "a process asks only when no other does", {
  actions: { ask: { guard: { allowed: (s, { p }) => Process.every((q) => q === p || s.process[q].request[q] === 0) } } },
  breaks: "tied",
});
