// Workers take payouts from a queue, and pay each from one account in a database transaction. A
// worker can crash at any step, and the queue then delivers its payout again.
import {
  database,
  ids,
  mapOf,
  oneOf,
  optional,
  program,
  queue,
  range,
  record,
} from "../../../specs/language/index.ts";

interface PayoutConstants {
  readonly workers: number;
  readonly payouts: number;
}

const FUNDS = 2;

export const payouts = ({ workers, payouts }: PayoutConstants) => {
  const Worker = ids("worker", workers);
  const Payout = ids("payout", payouts);
  const Account = oneOf("treasury");
  const Money = range(0, FUNDS);
  const Row = record({ status: oneOf("due", "paid", "declined"), worker: optional(Worker) });
  return program({
    name: "payouts",
    state: { scheduled: range(0, payouts) },
    init: { scheduled: 0 },
    parts: {
      db: database({
        by: Worker,
        tables: { payout: mapOf(Payout, Row), balance: mapOf(Account, Money) },
        init: { payout: () => ({ status: "due", worker: null }), balance: FUNDS },
      }),
      jobs: queue({ of: Payout, by: Worker, atMost: payouts }),
    },
    processes: (process) => ({
      scheduler: process({
        loop: {
          schedule: {
            guard: (s, me) => s.scheduled < payouts && me.jobs.canSend(),
            effect: (s, me) => {
              me.jobs.send(Payout.values[s.scheduled]);
              s.scheduled += 1;
            },
          },
        },
      }),
      worker: process({
        each: Worker,
        crashes: true,
        locals: { payout: Payout, balance: Money },
        loop: {
          take: {
            guard: (_, me) => me.jobs.canReceive(),
            effect: (_, me) => {
              me.payout = me.jobs.receive();
            },
          },
          lockPayout: {
            guard: (_, me) => me.db.canLock("payout", me.payout),
            effect: (_, me) => {
              if (me.db.selectForUpdate("payout", me.payout).status !== "due") me.goto("commit");
            },
          },
          lockBalance: {
            guard: (_, me) => me.db.canLock("balance", "treasury"),
            effect: (_, me) => {
              me.balance = me.db.selectForUpdate("balance", "treasury");
            },
          },
          pay: (_, me) => {
            const status = me.balance > 0 ? "paid" : "declined";
            if (status === "paid") me.db.update("balance", "treasury", me.balance - 1);
            me.db.update("payout", me.payout, { status, worker: me.id });
          },
          commit: (_, me) => me.db.commit(),
          acknowledge: (_, me) => me.jobs.ack(),
        },
      }),
    }),
    terminal: (s) => s.scheduled === payouts,
    invariants: {
      moneyIsConserved: ({ db }) =>
        db.balance.treasury + Payout.count((payout) => db.payout[payout].status === "paid") ===
        FUNDS,
    },
  });
};
