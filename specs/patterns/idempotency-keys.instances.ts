// Instances with a race on the key, with a race on the balance, and with neither.
import { instancesOf, mutant } from "../language/index.ts";
import { idempotencyKeys } from "./idempotency-keys.ts";

export { idempotencyKeys };

const instance = instancesOf(import.meta.url);

/** The keys have no unique index. */
export const selectThenInsert = instance(
  idempotencyKeys,
  { events: 1, handlers: 2, insertsFirst: false, atomicIncrement: false },
  {
    name: "select-then-insert",
    expect: { verdict: "violated", breaks: "creditedOnce", states: 87, generated: 287, depth: 11 },
  },
);
export const lostUpdate = instance(
  idempotencyKeys,
  { events: 2, handlers: 2, insertsFirst: true, atomicIncrement: false },
  { name: "lost-update", expect: { verdict: "violated", breaks: "creditedOnce", states: 263, generated: 891, depth: 11 } },
);
export const fixed = instance(
  idempotencyKeys,
  { events: 2, handlers: 2, insertsFirst: true, atomicIncrement: true },
  { name: "fixed", expect: { states: 235, generated: 1047, depth: 14 } },
);
/** The steps are in the order of `select-then-insert`, but the keys have a unique index and the increment is atomic. */
export const insertsLast = instance(
  idempotencyKeys,
  { events: 2, handlers: 2, insertsFirst: false, uniqueIndex: true, atomicIncrement: true },
  { name: "insert-last", expect: { states: 489, generated: 2_087, depth: 17 } },
);
export const larger = instance(
  idempotencyKeys,
  { events: 3, handlers: 3, insertsFirst: true, atomicIncrement: true },
  { name: "fixed-larger", expect: { states: 10_914, generated: 76_132, depth: 21 } },
);
export const lateAccount = instance(
  idempotencyKeys,
  { events: 2, handlers: 2, insertsFirst: true, atomicIncrement: true, lateAccount: true },
  { name: "late-account", expect: { states: 289, generated: 1_291, depth: 16 } },
);

export const commitsKeyAlone = mutant(fixed, "the key is committed before the payment", {
  actions: {
    checkKey: {
      effect: (_, me) => {
        if (me.db.select("keys", me.event)) return me.goto("respond");
        me.db.update("keys", me.event, true);
        me.db.commit();
      },
    },
  },
  breaks: "creditedOnce",
  after: 2,
});
export const answersInProgress = mutant(fixed, "a retry is answered while the first delivery is still running", {
  actions: {
    checkKey: {
      guard: () => true,
      effect: (_, me) => {
        if (!me.db.canLock("keys", me.event) || me.db.select("keys", me.event)) return me.goto("respond");
        me.db.update("keys", me.event, true);
      },
    },
  },
  breaks: "answeredIsStored",
  after: 5,
});
export const neverAnswers = mutant(fixed, "no answer arrives", {
  actions: { respond: { guard: (_, me) => !me.arrives } },
  breaks: "allAnswered",
});
export const ignoresMissingAccount = mutant(lateAccount, "the key is committed although no account was credited", {
  actions: {
    findAccount: {
      effect: (_, me) => {
        if (!me.exists) me.goto("commit");
      },
    },
  },
  breaks: "creditedOnce",
  after: 4,
});
