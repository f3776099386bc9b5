/**
 * Multi-leader replication: several replicas take writes of the same key, and tell one another later. Two writes that did not
 * know of each other are a conflict, and each replica has to settle it as all others do.
 *
 * Last writer wins: each write carries the time of its replica's clock, and the latest one stays. All replicas agree, but one of
 * two concurrent writes is lost, though its client was told that it is stored. If a clock is ahead, even a write that follows
 * another is lost.
 *
 * Version vectors: each write carries what its writer had seen. It replaces these versions and no others. Concurrent versions are
 * both kept, as siblings, until somebody reads them, merges them as the application can, and writes the result: two carts, for
 * example, become one that holds the items of both.
 *
 * Source:     DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, section 4.4; Parker et al.,
 *             "Detection of Mutual Inconsistency in Distributed Systems", IEEE TSE 9(3), 1983, for version vectors.
 * Simplified: One key. A client reads and writes at one replica in one step, so that each write has seen what its replica holds.
 *             A replica sends all that it holds and the other merges it in one step: a message that arrives late would bring
 *             nothing that is not held or replaced by then.
 */
import {
  eventuallyAlways,
  listOf,
  mapOf,
  orderedIds,
  type Read,
  range,
  record,
  setOf,
  spec,
  subsets,
  when,
} from "../language/index.ts";

// What a replica keeps of several versions of one key, which were written at different replicas.

/** As much of a version as the rules look at. */
export interface Stamped {
  /** What the clock of its replica showed. */
  readonly time: number;
  /** The number of the replica that took the write. */
  readonly by: number;
  /** How many writes of each replica its writer had seen, itself included. */
  readonly vector: readonly number[];
}

/** Last writer wins: the version with the latest time is kept, of equal times that of the last replica. */
export const latest = <V extends Stamped>(versions: readonly V[]): V[] =>
  versions.filter((one) => versions.every((other) => one.time > other.time || (one.time === other.time && one.by >= other.by)));

/** Its writer had seen all that the other's writer had. */
export const includes = (one: readonly number[], other: readonly number[]): boolean =>
  other.every((count, replica) => one[replica] >= count);

/** Version vectors: a version goes when the writer of another had seen it. What is left are siblings: concurrent versions. */
export const siblings = <V extends Stamped>(versions: readonly V[]): V[] =>
  versions.filter((one) =>
    versions.every((other) => !includes(other.vector, one.vector) || includes(one.vector, other.vector)),
  );

/** The vector of a write at a replica where these versions are seen, and replaced. */
export const vectorAfter = (seen: readonly Stamped[], by: number, replicas: number): number[] =>
  Array.from(
    { length: replicas },
    (_, replica) => Math.max(0, ...seen.map(({ vector }) => vector[replica])) + (replica === by ? 1 : 0),
  );

export interface MultiLeader {
  readonly rule: "last writer wins" | "version vectors";
  readonly replicas: number;
  readonly writes: number;
  /** A client writes only where all earlier writes are known: none are concurrent. */
  readonly inTurn?: boolean;
  /** What the clocks show at the first write. */
  readonly clock?: number;
  /** How far the clock of the first replica is ahead of the others. */
  readonly ahead?: number;
}

export const multiLeader = (constants: MultiLeader) => {
  const { writes, inTurn = false, clock = 1, ahead = 0 } = constants;
  const isByTime = constants.rule === "last writer wins";
  const keep = isByTime ? latest : siblings;
  const Replica = orderedIds("replica", constants.replicas);
  const [first] = Replica.values;
  const numberOf = (r: typeof first) => Replica.values.indexOf(r);
  /** Writes are numbered as they happen. */
  const Write = range(1, writes);

  const Version = record({
    write: Write,
    /** What the clock of its replica showed. */
    time: range(clock, clock + writes - 1 + ahead),
    by: range(0, constants.replicas - 1),
    vector: listOf(range(0, writes), { atMost: constants.replicas }),
    /** The write, and all that its writer had seen: what a cart holds to which each write adds an item. No rule looks at it. */
    cart: subsets(Write),
  });

  const state = {
    replica: mapOf(Replica, record({ versions: setOf(Version, { atMost: writes }) })),
    written: range(0, writes),
  };
  /** A version that includes the write is at the replica. */
  const isHeld = (s: Read<typeof state>, r: typeof first, write: number) =>
    s.replica[r].versions.some(({ cart }) => cart.includes(write));

  return spec({
    name: "multi-leader",

    state,

    init: { replica: { versions: [] }, written: 0 },

    actions: {
      clientWrites: {
        params: { r: Replica },
        by: "r",
        guard: {
          more: (s) => s.written < writes,
          informed: (s, { r }) => !inTurn || Write.every((write) => write > s.written || isHeld(s, r, write)),
        },
        effect: (s, { r }) => {
          s.written++;
          const seen = [...s.replica[r].versions];
          const by = numberOf(r);
          const version = {
            write: s.written,
            time: clock + s.written - 1 + (r === first ? ahead : 0),
            by,
            vector: vectorAfter(seen, by, constants.replicas),
            cart: Write.filter((write) => write === s.written || seen.some(({ cart }) => cart.includes(write))),
          };
          s.replica[r].versions.assign(keep([...seen, version]));
        },
      },

      replicaSends: {
        params: { from: Replica, to: Replica },
        by: "from",
        guard: (s, { from, to }) => s.replica[from].versions.some((version) => !s.replica[to].versions.has(version)),
        effect: (s, { from, to }) => {
          const missing = s.replica[from].versions.filter((version) => !s.replica[to].versions.has(version));
          s.replica[to].versions.assign(keep([...s.replica[to].versions, ...missing]));
        },
      },
    },

    invariants: {
      /** Each write is held by a replica, or replaced by one that had seen it: no item is gone from all carts. */
      nothingIsLost: (s) => Write.every((write) => write > s.written || Replica.some((r) => isHeld(s, r, write))),
    },

    steps: {
      /** What a client has written is there. */
      writesTakeEffect: (before, after, action) =>
        action.name !== "clientWrites" || after.replica[action.args.r].versions.some(({ write }) => write > before.written),
    },

    fairness: { replicaSends: { weak: ["from", "to"] } },

    liveness: {
      /** All replicas hold the same at last. */
      converges: eventuallyAlways((s) =>
        Replica.every((r) => s.replica[first].versions.every((version) => s.replica[r].versions.has(version))),
      ),
    },

    witnesses: {
      /** Two concurrent carts are kept. */
      siblings: when(!isByTime && !inTurn, (s) => Replica.some((r) => s.replica[r].versions.size > 1)),
      /** A replica has all writes. */
      allMerged: (s) => Replica.some((r) => s.replica[r].versions.some(({ cart }) => cart.length === writes)),
    },

    terminal: (s) => s.written === writes,
  });
};
