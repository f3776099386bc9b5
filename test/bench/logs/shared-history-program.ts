// The design of realistic/shared-history.ts as a program. Each replica is a process, which may edit,
// and then waits until it can pull something new.
import {
  boolean,
  ids,
  listOf,
  mapOf,
  program,
  range,
  record,
  setOf,
} from "../../../specs/language/index.ts";

export const sharedHistoryProgram = ({ replicas, edits }: { replicas: number; edits: number }) => {
  const Replica = ids("replica", replicas);
  const Edit = record({ author: Replica, serial: range(1, edits), saw: setOf(Replica) });
  type Id = { author: unknown; serial: number };
  const has = (log: readonly Id[], { author, serial }: Id) =>
    log.some((e) => e.author === author && e.serial === serial);
  return program({
    name: "shared-history-program",
    state: { log: mapOf(Replica, listOf(Edit, { atMost: edits })), made: range(0, edits) },
    init: { log: () => [], made: 0 },
    processes: (process) => ({
      replica: process({
        each: Replica,
        loop: {
          edit: {
            choose: { writes: boolean },
            guard: (s, me) => !me.writes || s.made < edits,
            effect: (s, me) => {
              if (!me.writes) return;
              const log = s.log[me.id];
              log.push({
                author: me.id,
                serial: log.filter((e) => e.author === me.id).length + 1,
                saw: new Set(log.map((e) => e.author)),
              });
              s.made++;
            },
          },
          pull: {
            choose: { from: Replica, upTo: range(1, edits) },
            guard: (s, me) =>
              me.upTo <= s.log[me.from].length && !has(s.log[me.id], s.log[me.from][me.upTo - 1]),
            effect: (s, me) => {
              for (const e of s.log[me.from].slice(0, me.upTo))
                if (!has(s.log[me.id], e)) s.log[me.id].push(e);
            },
          },
        },
      }),
    }),
    invariants: {
      causal: (s) =>
        Replica.every((r) =>
          s.log[r].every((e, i) =>
            e.saw.every((a) => s.log[r].slice(0, i).some((d) => d.author === a)),
          ),
        ),
    },
    terminal: () => true,
  });
};
