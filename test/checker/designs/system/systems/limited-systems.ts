// Systems that behave differently beyond a limit which no run can reach. Each has a broken and a correct twin.
import {
  boolean,
  counter,
  implies,
  listOf,
  opaque,
  optional,
  partialMapOf,
  record,
  setOf,
  system,
} from "../../../../../checker/index.ts";
import type { Twin } from "./growing-systems.ts";

const MAX_SEEN = 2_000;
const config = { retries: { most: 500 }, batch: 64 * 1024 };

/** The table of ids is cleared when it is full, so a late copy is charged again. */
export const clearedTable = ({ isBroken }: Twin) => {
  const Order = opaque("order", 2);
  return system({
    name: "cleared-table",
    messages: { Charge: { from: "shop", to: "bank", order: Order } },
  })
    .node("shop", {
      requests: {
        buy: {
          args: { order: Order },
          effect: (me, { order }) => me.send("bank", { type: "Charge", order }),
        },
      },
    })
    .node("bank", {
      durable: { seen: setOf(Order), charges: partialMapOf(Order, counter(2)) },
      on: {
        Charge(me, { order }) {
          if (me.seen.has(order)) return;
          if (me.seen.size >= MAX_SEEN) {
            if (!isBroken) return;
            me.seen.clear();
          }
          me.seen.add(order);
          me.charges.set(order, (me.charges.get(order) ?? 0) + 1);
        },
      },
    })
    .spec({
      invariants: {
        chargedOnce: (s) => Order.every((order) => (s.bank.charges.get(order) ?? 0) <= 1),
        staysSmall: (s) => s.bank.seen.size <= 2_000,
      },
    });
};

const keepLast = <T>(list: readonly T[], most: number): T[] => list.slice(-most);

/** A helper gets the limit. The correct twin promises less, and its promise names the limit. */
export const slidingWindow = ({ isBroken }: Twin) => {
  const Event = opaque("event", 2);
  return system({ name: "sliding-window" })
    .node("app", {
      durable: { recent: listOf(Event, { atMost: 2 }), handled: setOf(Event) },
      requests: {
        hook: {
          args: { event: Event },
          guard: (me, { event }) => !me.recent.includes(event),
          effect(me, { event }) {
            me.recent = keepLast([...me.recent, event], 100_000);
            me.handled.add(event);
          },
        },
      },
    })
    .spec({
      invariants: {
        remembers: implies(
          (s) => isBroken || s.app.handled.size <= 100_000,
          (s) => s.app.recent.length === s.app.handled.size,
        ),
      },
    });
};

/** A flush takes one batch of the queue. The broken twin drops the rest. */
export const largeBatch = ({ isBroken }: Twin) => {
  const Job = opaque("job", 2);
  return system({ name: "large-batch" })
    .node("app", {
      durable: { queue: listOf(Job, { atMost: 2 }), added: counter(2), flushed: counter(2) },
      requests: {
        add: {
          args: { job: Job },
          effect(me, { job }) {
            me.queue.push(job);
            me.added++;
          },
        },
      },
      timers: {
        flush: {
          every: 100,
          effect(me) {
            const { batch: most } = config;
            const taken = Math.min(me.queue.length, most);
            me.flushed += taken;
            me.queue = isBroken ? [] : me.queue.slice(taken);
          },
        },
      },
    })
    .spec({ invariants: { losesNone: (s) => s.app.added === s.app.flushed + s.app.queue.length } });
};

/** The limit is on a count, and the caller is left waiting. */
export const manyRetries = ({ isBroken }: Twin) =>
  system({
    name: "many-retries",
    messages: { Call: { from: "worker", to: "service" }, Done: { from: "service", to: "worker" } },
  })
    .node("worker", {
      durable: { isAsked: boolean, isDone: boolean, tries: counter(2) },
      requests: { run: { effect: (me) => void (me.isAsked = true), until: (me) => me.isDone } },
      timers: {
        call: {
          every: 100,
          guard: (me) => me.isAsked && !me.isDone,
          effect(me) {
            if (me.tries < config.retries.most) me.tries += 1;
            else if (isBroken) return;
            me.send("service", { type: "Call" });
          },
        },
      },
      on: { Done: (me) => void (me.isDone = true) },
    })
    .node("service", { on: { Call: (me) => me.send("worker", { type: "Done" }) } })
    .spec({});

/** Every 10,000 entries go into a snapshot. The broken twin counts one too few. */
export const rareSnapshots = ({ isBroken }: Twin) =>
  system({ name: "rare-snapshots" })
    .node("log", {
      durable: { applied: counter(2), inSnapshot: counter(2), inTail: counter(2) },
      requests: {
        append: {
          effect(me) {
            me.applied = me.applied + 1;
            me.inTail = me.inTail + 1;
            if (me.applied % 10_000 !== 0) return;
            me.inSnapshot += isBroken ? 10_000 - 1 : 10_000;
            me.inTail = 0;
          },
        },
      },
    })
    .spec({ invariants: { addsUp: (s) => s.log.applied === s.log.inSnapshot + s.log.inTail } });

const REVIEW_CENTS = 100_000_000;

/** A large payment is held for review, and the broken twin forgets the one that it held before. */
export const heldPayments = ({ isBroken }: Twin) => {
  const [Cents, Account] = [counter(2), opaque("account", 1)];
  return system({
    name: "held-payments",
    messages: { Pay: { from: "shop", to: "bank", cents: Cents } },
  })
    .node("shop", {
      durable: {
        last: optional(Cents),
        all: setOf(Cents, { atMost: 2 }),
        rows: partialMapOf(Account, record({ cents: Cents })),
      },
      requests: {
        pay: {
          args: { account: Account, cents: Cents },
          reply: { accepted: Cents },
          effect(me, { account, cents }) {
            me.last = cents;
            me.all.add(cents);
            me.rows.set(account, { cents });
            me.send("bank", { type: "Pay", cents });
            return { accepted: cents };
          },
        },
      },
    })
    .node("bank", {
      durable: { asked: Cents, paid: Cents, held: Cents },
      on: {
        Pay(me, { cents }) {
          me.asked += cents;
          if (cents <= REVIEW_CENTS) me.paid += cents;
          else me.held = isBroken ? cents : me.held + cents;
        },
      },
    })
    .spec({
      history: ["pay"],
      invariants: {
        addsUp: (s) => s.bank.asked === s.bank.paid + s.bank.held,
        acceptsAll: (s) => s.history.pay.every(({ accepted, cents }) => accepted === cents),
      },
    });
};
