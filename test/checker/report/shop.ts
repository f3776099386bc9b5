// A program with a database, a lease, and more shared variables than fit beside its lanes.
import {
  database,
  ids,
  instance,
  lease,
  mapOf,
  oneOf,
  partialMapOf,
  program,
  range,
  record,
  setOf,
} from "../../../specs/language/index.ts";

const Clerk = ids("clerk", 2);
const COUNTERS = Array.from({ length: 9 }, (_, i) => `counterNumber${i}`);
const forEachCounter = <T>(value: T) => Object.fromEntries(COUNTERS.map((name) => [name, value]));

const shop = () =>
  program({
    name: "shop",
    state: {
      busy: setOf(Clerk),
      wants: partialMapOf(Clerk, range(1, 2)),
      audit: record(forEachCounter(range(0, 1))),
    },
    init: { busy: [], wants: {}, audit: forEachCounter(0) },
    parts: {
      db: database({
        by: Clerk,
        tables: { stock: mapOf(oneOf("pen", "ink"), range(0, 2)) },
        init: { stock: 2 },
      }),
      till: lease({ by: Clerk }),
    },
    processes: (process) => ({
      clerk: process({
        each: Clerk,
        crashes: true,
        once: {
          sell: {
            choose: { count: range(1, 2) },
            guard: (_, me) => me.db.canLock("stock", "pen"),
            effect: (s, me) => {
              s.busy.add(me.id);
              s.wants.set(me.id, me.count);
              for (const name of COUNTERS) s.audit[name] = 1;
              me.db.update("stock", "pen", 2 - me.count);
            },
          },
          commit: (_, me) => me.db.commit(),
        },
      }),
    }),
    invariants: { nothingSold: (s) => s.db.stock.pen === 2 },
  });

export const twoClerks = instance(shop, {});
