// Type tests for processes: inferred types, and mistakes that must not compile.
import {
  boolean,
  database,
  eventually,
  ids,
  instance,
  mapOf,
  mutant,
  program,
  range,
  setOf,
  timers,
} from "../../specs/language/index.ts";

const Worker = ids("worker", 2);

const typed = () =>
  program({
    name: "typed",
    state: { n: range(0, 1) },
    init: { n: 0 },
    parts: {
      db: database({ by: Worker, tables: { rows: mapOf(Worker, boolean) }, init: { rows: false } }),
      clock: timers({ retry: { each: Worker, ticks: 1 } }),
    },
    processes: (process) => ({
      worker: process({
        each: Worker,
        locals: { seen: range(0, 1) },
        loop: {
          first: {
            choose: { flag: boolean },
            guard: (_, me) => {
              // @ts-expect-error: a guard cannot write
              me.db.commit();
              return me.flag;
            },
            effect: (_, me) => {
              me.goto("second");
              // @ts-expect-error: a loop does not end
              me.goto("done");
              // @ts-expect-error: the local is a number
              me.seen = me.flag;
              // @ts-expect-error: the row is a boolean
              me.db.update("rows", me.id, 1);
              // @ts-expect-error: the timer needs a key
              me.clock.start("retry");
            },
          },
          // @ts-expect-error: only the first step chooses it
          second: (_, me) => void me.flag,
        },
      }),
    }),
    // @ts-expect-error: there is no such step
    invariants: { never: (s) => Worker.every((w) => s.worker[w].at !== "third") },
    steps: { flagged: (_before, _after, { name, args }) => name !== "first" || args.flag },
    fairness: { first: { strong: ["self", "flag"] }, clockTicks: "strong" },
  });

mutant(instance(typed, {}), "wrong", {
  actions: {
    first: { effect: (s, me) => void (s.n = me.flag ? me.seen : 0) },
    // @ts-expect-error: only the guard and the effect of a step can be replaced
    second: { when: false },
  },
  breaks: "flagged",
});

// A choice can depend on the state, and a liveness property can be the only property.
program({
  name: "evictions",
  state: { running: setOf(Worker) },
  init: { running: Worker.values },
  processes: (process) => ({
    scheduler: process({
      once: {
        evict: {
          choose: { victim: { of: Worker, from: (s) => [...s.running] } },
          effect: (s, me) => s.running.remove(me.victim),
        },
      },
    }),
  }),
  liveness: { evicts: eventually((s) => s.running.size === 1) },
});

// Object.values knows the values of a map over ids.
program({
  name: "loads",
  state: { load: mapOf(Worker, range(0, 1)) },
  init: { load: 0 },
  processes: (process) => ({ worker: process({ each: Worker, once: { work: () => {} } }) }),
  invariants: {
    fits: (s) => Object.values(s.load).reduce((sum, load) => sum + load, 0) <= 2,
    // @ts-expect-error there is no such step
    misspelled: (s) => Object.values(s.worker).some(({ at }) => at === "working"),
  },
});
