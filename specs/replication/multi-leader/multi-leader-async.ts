/**
 * Multi-leader replication with late messages, and with clients that read at one replica and write later at another.
 *
 * In multi-leader.ts, a write has seen everything that its replica holds, and replicas exchange their current versions. Here a
 * client's context and a message may each be any earlier state of any replica, so this spec can follow a real cluster.
 *
 * The store is not linearizable. It promises that the result of a read depends only on the set of writes that the replica has
 * seen, so replicas that have seen the same writes agree. That set only grows.
 *
 * Source:     Almeida et al., "Scalable and Accurate Causality Tracking for Eventually Consistent Stores", DAIS 2014.
 * Simplified: There is one key. A write stands for its value, and a deletion is a write. Sets of writes take the place of
 *             version vectors. A step happens when it reaches the disk, so a crash changes nothing.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import {
  ghost,
  type Id,
  mapOf,
  orderedIds,
  type Read,
  range,
  record,
  setOf,
  spec,
  type Write,
  when,
} from "../../language/index.ts";

export interface MultiLeaderAsync {
  readonly conflicts: "siblings" | "last-writer-wins";
  readonly replicas: number;
  readonly writes: number;
  /** At each write, the clock shows any time from 0 to this one. */
  readonly maxClock: number;
}

export const multiLeaderAsync = ({ conflicts, replicas, writes, maxClock }: MultiLeaderAsync) => {
  expectOneOf("conflicts", conflicts, ["siblings", "last-writer-wins"]);
  const keepsSiblings = conflicts === "siblings";
  const Replica = orderedIds("replica", replicas);
  const WriteId = range(1, writes);
  const Count = range(0, writes);

  const state = {
    written: Count,
    write: mapOf(WriteId, record({ by: Replica, time: range(0, maxClock + writes) })),
    replica: mapOf(
      Replica,
      record({
        /** The number of writes that the replica has seen. */
        count: Count,
        /** Its current and earlier states, by that number. The numbers that it skipped have the empty state. */
        states: mapOf(Count, record({ seen: setOf(WriteId), versions: setOf(WriteId) })),
      }),
    ),
    /** The writes that each write was meant to replace. */
    history: ghost({ replaces: mapOf(WriteId, setOf(WriteId)) }),
  };
  type State = Omit<Read<typeof state>, "history">;

  const getCurrent = (s: State, r: Id<"replica">) => s.replica[r].states[s.replica[r].count];
  const wasReached = (s: State, { from, count }: { from: Id<"replica">; count: number }) =>
    s.replica[from].states[count].seen.size === count;
  const getRank = (r: Id<"replica">) => Replica.values.indexOf(r);
  const isLater = (s: State, a: number, b: number) =>
    s.write[a].time > s.write[b].time ||
    (s.write[a].time === s.write[b].time && getRank(s.write[a].by) > getRank(s.write[b].by));

  const store = (s: Write<typeof state>, r: Id<"replica">, seen: readonly number[], versions: readonly number[]) => {
    s.replica[r].count = seen.length;
    s.replica[r].states[seen.length].seen.assign(seen);
    s.replica[r].states[seen.length].versions.assign(versions);
  };

  return spec({
    name: "multi-leader-async",

    state,

    init: {
      written: 0,
      write: { by: Replica.values[0], time: 0 },
      replica: { count: 0, states: { seen: [], versions: [] } },
      history: { replaces: () => [] },
    },

    boundConditions: ["room"],

    actions: {
      /** A client writes at replica `r`. It has read the state of replica `from` with `count` writes. */
      write: {
        params: { r: Replica, from: Replica, count: Count, clock: range(0, maxClock) },
        by: "r",
        guard: { room: (s) => s.written < writes, wasReached },
        effect: (s, { r, from, count, clock }) => {
          const own = getCurrent(s, r);
          const context = keepsSiblings ? s.replica[from].states[count].seen : own.seen;
          const id = ++s.written;
          s.write[id].by = r;
          s.write[id].time = Math.max(clock, ...[...own.versions].map((w) => s.write[w].time + 1));
          s.history.replaces[id].assign([...context]);
          const seen = WriteId.filter((w) => w === id || own.seen.has(w) || context.has(w));
          store(s, r, seen, [...own.versions.filter((w) => !context.has(w)), id]);
        },
      },

      /** Replica `r` receives the state of replica `from` with `count` writes. */
      merge: {
        params: { r: Replica, from: Replica, count: Count },
        by: "r",
        guard: { wasReached },
        effect: (s, { r, from, count }) => {
          const sides = [getCurrent(s, r), s.replica[from].states[count]];
          const seen = WriteId.filter((w) => sides.some((side) => side.seen.has(w)));
          const held = seen.filter((w) => sides.some((side) => side.versions.has(w)));
          // A version that one side has seen but no longer holds was replaced.
          const isObsolete = (w: number) =>
            keepsSiblings
              ? sides.some((side) => side.seen.has(w) && !side.versions.has(w))
              : held.some((other) => isLater(s, other, w));
          const versions = held.filter((w) => !isObsolete(w));
          store(s, r, seen, versions);
        },
      },
    },

    invariants: {
      /** A read returns the writes that the replica has seen, except those that another of them replaced or won against. */
      readsReturnSurvivors: (s) =>
        Replica.every((r) => {
          const { seen, versions } = getCurrent(s, r);
          const beats = (a: number, b: number) => s.history.replaces[a].has(b) || (!keepsSiblings && isLater(s, a, b));
          const survivors = seen.filter((w) => !seen.some((other) => beats(other, w)));
          return versions.size === survivors.length && survivors.every((w) => versions.has(w));
        }),

      /** A replica has seen every write that it accepted. */
      ownWritesAreSeen: (s) => WriteId.every((w) => w > s.written || getCurrent(s, s.write[w].by).seen.has(w)),
    },

    steps: {
      /** A replica never forgets a write, so reads at one replica are monotonic. */
      seenOnlyGrows: (before, after) =>
        Replica.every((r) => getCurrent(before, r).seen.every((w) => getCurrent(after, r).seen.has(w))),
    },

    witnesses: {
      siblings: when(keepsSiblings, (s) => Replica.some((r) => getCurrent(s, r).versions.size > 1)),
      converged: (s) => Replica.every((r) => s.replica[r].count === writes),
    },

    terminal: (s) => s.written === writes,
  });
};
