// The example of "Partial order reduction" in docs/how-to/large-searches.md.
//
// Each worker processes its own shard, with one retry, and then reports. A coordinator publishes the
// result once all have reported.
import { boolean, ids, instance, mapOf, program, range } from "../../specs/language/index.ts";

const batch = ({ workers }: { workers: number }) => {
  const Worker = ids("worker", workers);
  return program({
    name: "batch",
    state: { written: mapOf(Worker, boolean), reported: range(0, workers), published: boolean },
    init: { written: false, reported: 0, published: false },
    processes: (process) => ({
      worker: process({
        each: Worker,
        locals: { tries: range(0, 1) },
        init: { tries: 0 },
        once: {
          download: {
            choose: { fails: boolean },
            effect: (_, me) => {
              if (me.fails && me.tries < 1) {
                me.tries++;
                return me.goto("download");
              }
              me.tries = 0;
            },
          },
          parse: () => {},
          transform: () => {},
          write: (s, me) => {
            s.written[me.id] = true;
          },
          report: (s) => {
            s.reported++;
          },
        },
      }),
      coordinator: process({
        once: {
          publish: {
            guard: (s) => s.reported === workers,
            effect: (s) => {
              s.published = true;
            },
          },
        },
      }),
    }),
    invariants: { complete: (s) => !s.published || Worker.every((w) => s.written[w]) },
  });
};

export const eight = instance(batch, { workers: 8 });
