// Instances of client sessions, and mutants that run a request twice or report a false outcome.
import { instancesOf, mutant } from "../language/index.ts";
import { clientSessions } from "./client-sessions.ts";

export { clientSessions };

const instance = instancesOf(import.meta.url);

export const one = instance(
  clientSessions,
  { requests: 1 },
  { name: "one-request", expect: { states: 194, generated: 912, depth: 9 } },
);
/** The second request can overtake the first, and its result can be dropped before the first arrives. */
export const two = instance(
  clientSessions,
  { requests: 2 },
  { name: "two-requests", expect: { states: 12_099, generated: 91_039, depth: 17 } },
);

export const ignoresResults = mutant(one, "a repeat runs although its result is in the table", {
  actions: { execute: { guard: { noResult: () => true } } },
  breaks: "atMostOnce",
  after: 4,
});

export const ignoresDropped = mutant(one, "a request whose result was dropped counts as new", {
  actions: { execute: { guard: { notDropped: () => true } } },
  breaks: "atMostOnce",
  after: 5,
});

export const ignoresBirths = mutant(one, "an evicted session counts as new", {
  actions: { execute: { guard: { notEvicted: () => true } } },
  breaks: "atMostOnce",
  after: 5,
});

export const assumesDone = mutant(one, "a request of an evicted session is reported as done", {
  actions: { reportDone: { guard: (s, { seq }) => s.replies[seq].has("result") || s.replies[seq].has("evictedInLog") } },
  breaks: "doneHasRun",
  after: 5,
});

export const trustsAnyRefusal = mutant(one, "a request that was sent twice is reported as refused", {
  actions: { reportRefused: { guard: { sentOnce: () => true } } },
  breaks: "refusedNeverRuns",
  after: 6,
});

export const movesResent = mutant(one, "a request that was sent twice moves to a new session", {
  actions: { moveToNewSession: { guard: { sentOnce: () => true } } },
  breaks: "atMostOnce",
  after: 9,
  also: ["refusedNeverRuns"],
});

export const movesForwarded = mutant(one, "a request that was forwarded moves to a new session", {
  actions: {
    moveToNewSession: {
      guard: { neverForwarded: (s, { seq }) => s.replies[seq].has("evictedOnArrival") || s.replies[seq].has("evictedInLog") },
    },
  },
  breaks: "atMostOnce",
  after: 8,
  also: ["refusedNeverRuns"],
});

export const rejectsAllSessions = mutant(one, "no new session is accepted after an eviction", {
  actions: { execute: { guard: { notEvicted: (s, { birth }) => s.session[birth].known || s.minBirth === 0 } } },
  breaks: "doneInNewSession",
});
