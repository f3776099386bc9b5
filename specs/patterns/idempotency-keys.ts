/**
 * Idempotency keys: a payment provider retries a webhook until it gets an answer, and each payment must be credited once.
 *
 * It is tempting to rely on looking the key up. Two deliveries of one event then both find nothing, and both credit it. The key
 * needs a unique index, which lets only one of them insert it. If the key is inserted first, the second delivery waits for the
 * first and does no work. If it is inserted last, the second delivery fails there, and its credit is rolled back.
 *
 * That still leaves two different events to race on the balance. Under read committed, reading it and writing it back loses an
 * update, so the increment must be one statement.
 *
 * Source:     Written for this catalogue, after the pattern that is commonly known by this name.
 * Simplified: There is one account, and every payment is worth 1. Keys never expire.
 */
import { boolean, database, ids, mapOf, oneOf, program, range, setOf } from "../language/index.ts";

export interface IdempotencyKeys {
  readonly events: number;
  readonly handlers: number;
  /** Whether the key is inserted first, under a unique index. Otherwise it is looked up first and inserted last. */
  readonly insertsFirst: boolean;
  /** Whether a key that is inserted last has a unique index too. */
  readonly uniqueIndex?: boolean;
  /** Whether the balance is raised by `SET balance = balance + 1`. Otherwise it is read and then written. */
  readonly atomicIncrement: boolean;
  /** Whether a payment can arrive before its account has been created. */
  readonly lateAccount?: boolean;
}

export const idempotencyKeys = ({
  events,
  handlers,
  insertsFirst,
  uniqueIndex = false,
  atomicIncrement,
  lateAccount = false,
}: IdempotencyKeys) => {
  const Event = ids("event", events);
  const Handler = ids("handler", handlers);
  const Money = range(0, events + 1);

  return program({
    name: "idempotency-keys",

    state: { answered: setOf(Event) },
    init: { answered: [] },
    parts: {
      db: database({
        by: Handler,
        tables: { keys: mapOf(Event, boolean), balance: mapOf(oneOf("shop"), Money) },
        init: { keys: false, balance: 0 },
      }),
    },

    processes: (process) => ({
      handler: process({
        each: Handler,
        locals: { event: Event, seen: Money },
        crashes: true,
        loop: {
          deliver: { choose: { event: Event }, guard: (s, me) => !s.answered.has(me.event) },
          checkKey: {
            guard: (_, me) => me.db.canLock("keys", me.event),
            effect: (_, me) => {
              if (me.db.select("keys", me.event)) return me.goto("respond");
              if (insertsFirst) me.db.update("keys", me.event, true);
            },
          },
          /** Until its first credit, the account may not exist. The handler then fails, so that the provider retries. */
          findAccount: {
            when: lateAccount,
            choose: { exists: boolean },
            guard: (_, me) => me.exists || me.db.peek("balance", "shop") === 0,
            effect: (_, me) => {
              if (me.exists) return;
              me.db.rollback();
              me.goto("deliver");
            },
          },
          readBalance: {
            when: !atomicIncrement,
            effect: (_, me) => {
              me.seen = me.db.select("balance", "shop");
            },
          },
          writeBalance: {
            guard: (_, me) => me.db.canLock("balance", "shop"),
            effect: (_, me) => {
              const balance = atomicIncrement ? me.db.select("balance", "shop") : me.seen;
              me.db.update("balance", "shop", balance + 1);
            },
          },
          /** If another delivery has inserted the key since the lookup, the credit is rolled back. */
          insertKey: {
            when: !insertsFirst && uniqueIndex,
            guard: (_, me) => me.db.canLock("keys", me.event),
            effect: (_, me) => {
              if (!me.db.select("keys", me.event)) return me.db.update("keys", me.event, true);
              me.db.rollback();
              me.goto("respond");
            },
          },
          commit: (_, me) => {
            if (!insertsFirst) me.db.update("keys", me.event, true);
            me.db.commit();
          },
          respond: {
            choose: { arrives: boolean },
            effect: (s, me) => {
              if (me.arrives) s.answered.add(me.event);
            },
          },
        },
      }),
    }),

    symmetric: [Event, Handler],

    terminal: (s) => s.answered.size === events,

    invariants: {
      /** Every event that has a key was credited exactly once. */
      creditedOnce: (s) => s.db.balance.shop === Event.count((e) => s.db.keys[e]),

      /** The provider stops retrying only after the event is stored. */
      answeredIsStored: (s) => s.answered.every((e) => s.db.keys[e]),
    },

    witnesses: {
      /** Every event is answered. */
      allAnswered: (s) => s.answered.size === events,
    },
  });
};
