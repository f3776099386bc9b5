// Instances in which a service ignores an early cancellation, or records it.
import { instancesOf, mutant } from "../language/index.ts";
import { saga } from "./saga.ts";

export { saga };

const instance = instancesOf(import.meta.url);

export const lateRequest = instance(
  saga,
  { services: ["stock", "payment"], tombstones: false },
  { name: "late-request", expect: { verdict: "violated", breaks: "allOrNothing", states: 22, generated: 36, depth: 6 } },
);
export const fixed = instance(
  saga,
  { services: ["stock", "payment"], tombstones: true },
  { name: "fixed", expect: { states: 78, generated: 249, depth: 15 } },
);
export const separateLog = instance(
  saga,
  { services: ["stock", "payment"], tombstones: true, logsSeparately: true },
  { name: "separate-log", expect: { states: 108, generated: 353, depth: 16 } },
);
export const larger = instance(
  saga,
  { services: ["stock", "payment", "invoice", "shipping", "email"], tombstones: true },
  { name: "fixed-larger", expect: { states: 1106, generated: 6417, depth: 34 } },
);

export const undoesOne = mutant(fixed, "only the failed call is compensated", {
  actions: {
    compensate: {
      effect: (s) => {
        s.work[s.current] = "cancelled";
        s.status = "aborted";
      },
    },
  },
  breaks: "allOrNothing",
  after: 7,
});
export const waitsForever = mutant(fixed, "the orchestrator has no timeout", {
  actions: { awaitReply: { guard: (s, me) => !me.timedOut && s.work[s.current] === "applied" } },
  breaks: "ends",
  after: 3,
  also: ["deadlock"],
});
export const alwaysRefuses = mutant(fixed, "the services refuse every request", {
  actions: { handle: { effect: (s, me) => s.requests.remove(me.id) } },
  breaks: "completes",
});
export const trustsTimeout = mutant(fixed, "a call that timed out is not compensated", {
  actions: {
    awaitReply: {
      effect: (s, me) => {
        if (!me.timedOut && s.current === "stock") {
          s.current = "payment";
          me.goto("call");
        } else if (me.timedOut && s.current === "payment") {
          s.current = "stock";
          s.status = "compensating";
        } else {
          s.status = me.timedOut ? "aborted" : "completed";
          me.goto("done");
        }
      },
    },
  },
  breaks: "allOrNothing",
  after: 4,
});
export const losesLog = mutant(fixed, "the orchestrator forgets its progress in a crash", {
  actions: {
    readLog: {
      effect: (s) => {
        s.status = "running";
        s.current = "stock";
      },
    },
  },
  breaks: "allOrNothing",
  after: 11,
  also: ["ends"],
});
export const undoesTwice = mutant(separateLog, "a repeated compensation deletes the tombstone", {
  actions: {
    compensate: {
      effect: (s) => {
        s.work[s.current] = s.work[s.current] === "cancelled" ? "none" : "cancelled";
      },
    },
  },
  breaks: "allOrNothing",
  after: 9,
});
