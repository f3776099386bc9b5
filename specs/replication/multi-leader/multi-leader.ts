/**
 * Multi-leader replication: several replicas accept writes to the same key and exchange them asynchronously. Concurrent writes
 * conflict, and every replica must resolve the conflict in the same way.
 *
 * Last writer wins: each write carries a timestamp from its replica's clock, and the latest is kept. The replicas converge, but
 * one of two concurrent writes is lost even though it was acknowledged. If a clock is ahead, even a write that follows another
 * can be lost.
 *
 * Version vectors: each write records which versions its writer had seen, and replaces only those. Concurrent versions are kept
 * as siblings until a client reads them, merges them in an application-specific way, and writes the result. For example, two
 * shopping carts merge into one that holds the items of both. That loses nothing only if a client reads and writes in one step.
 * Dynamo's separate get and put need dotted version vectors: see get-and-put.ts, which the constant `clients` selects.
 *
 * Source:     DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, section 4.4; Parker et al.,
 *             "Detection of Mutual Inconsistency in Distributed Systems", IEEE TSE 9(3), 1983, for version vectors;
 *             Preguiça et al., "Dotted Version Vectors: Logical Clocks for Optimistic Replication", 2010.
 * Simplified: There is one key. Without `clients`, a client reads and writes at one replica in one step, so each write has seen
 *             everything that its replica holds. A replica sends all its versions and the receiver merges them in one step,
 *             since a delayed message would carry only versions that are already held or replaced.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import {
  eventuallyAlways,
  listOf,
  mapOf,
  orderedIds,
  type Read,
  range,
  record,
  SpecError,
  setOf,
  spec,
  subsets,
  when,
} from "../../language/index.ts";
import { getAndPut } from "./get-and-put.ts";

// Conflict resolution: which versions of a key a replica keeps when they were written at different replicas.

/** The fields of a version that conflict resolution uses. */
export interface Stamped {
  /** The time on the writing replica's clock. */
  readonly time: number;
  /** The number of the replica that accepted the write. */
  readonly by: number;
  /** The version vector: how many writes of each replica the writer had seen, including this one. */
  readonly vector: readonly number[];
}

/** Last writer wins: keeps the version with the latest time. Ties go to the replica with the highest number. */
export const latest = <V extends Stamped>(versions: readonly V[]): V[] =>
  versions.filter((one) => versions.every((other) => one.time > other.time || (one.time === other.time && one.by >= other.by)));

/** Returns whether the version vector `one` dominates or equals `other`. */
export const includes = (one: readonly number[], other: readonly number[]): boolean =>
  other.every((count, replica) => one[replica] >= count);

/** Version vectors: drops every version that another dominates. The remaining, concurrent versions are the siblings. */
export const siblings = <V extends Stamped>(versions: readonly V[]): V[] =>
  versions.filter((one) =>
    versions.every((other) => !includes(other.vector, one.vector) || includes(one.vector, other.vector)),
  );

/** Returns the version vector of a write at replica `by` that replaces the versions in `seen`. */
export const vectorAfter = (seen: readonly Stamped[], by: number, replicas: number): number[] =>
  Array.from(
    { length: replicas },
    (_, replica) => Math.max(0, ...seen.map(({ vector }) => vector[replica])) + (replica === by ? 1 : 0),
  );

export interface MultiLeader {
  readonly rule: "last writer wins" | "version vectors";
  readonly replicas: number;
  readonly writes: number;
  /** A client writes only at a replica that has all earlier writes, so no writes are concurrent. */
  readonly inTurn?: boolean;
  /** The clock time of the first write. */
  readonly clock?: number;
  /** How far the clock of the first replica is ahead of the others. */
  readonly ahead?: number;
  /** The number of clients that get and put in separate steps. It needs the rule "version vectors". */
  readonly clients?: number;
  /** With `clients`: the version vectors are dotted. */
  readonly dotted?: boolean;
}

const oneStepWrites = (constants: MultiLeader) => {
  const { writes, inTurn = false, clock = 1, ahead = 0 } = constants;
  const isByTime = constants.rule === "last writer wins";
  const keep = isByTime ? latest : siblings;
  const Replica = orderedIds("replica", constants.replicas);
  const [first] = Replica.values;
  const numberOf = (r: typeof first) => Replica.values.indexOf(r);
  /** Writes are numbered in the order in which they happen. */
  const Write = range(1, writes);

  const Version = record({
    write: Write,
    /** The time on the writing replica's clock. */
    time: range(clock, clock + writes - 1 + ahead),
    by: range(0, constants.replicas - 1),
    vector: listOf(range(0, writes), { atMost: constants.replicas }),
    /** This write and all that its writer had seen, like a cart to which each write adds an item. The rules ignore it. */
    cart: subsets(Write),
  });

  const state = {
    replica: mapOf(Replica, record({ versions: setOf(Version, { atMost: writes }) })),
    written: range(0, writes),
  };
  /** Returns whether the replica holds a version that includes the write. */
  const isHeld = (s: Read<typeof state>, r: typeof first, write: number) =>
    s.replica[r].versions.some(({ cart }) => cart.includes(write));

  return spec({
    name: "multi-leader",

    state,

    init: { replica: { versions: [] }, written: 0 },

    boundConditions: ["more"],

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
      /** Every write is held by some replica or replaced by a write that had seen it, so no item disappears from all carts. */
      nothingIsLost: (s) => Write.every((write) => write > s.written || Replica.some((r) => isHeld(s, r, write))),
    },

    steps: {
      /** Right after a write, the replica that accepted it holds the new version. */
      writesTakeEffect: (before, after, action) =>
        action.name !== "clientWrites" || after.replica[action.args.r].versions.some(({ write }) => write > before.written),
    },

    fairness: { replicaSends: { weak: ["from", "to"] } },

    liveness: {
      /** All replicas eventually hold the same versions. */
      converges: eventuallyAlways((s) =>
        Replica.every((r) =>
          Replica.every((q) => s.replica[q].versions.every((version) => s.replica[r].versions.has(version))),
        ),
      ),
    },

    witnesses: {
      /** A replica keeps two concurrent versions as siblings. */
      siblings: when(!isByTime && !inTurn, (s) => Replica.some((r) => s.replica[r].versions.size > 1)),
      /** A replica holds a version that includes all writes. */
      allMerged: (s) => Replica.some((r) => s.replica[r].versions.some(({ cart }) => cart.length === writes)),
    },

    terminal: (s) => s.written === writes,
  });
};

/** With `clients`, the state and actions are those of `getAndPut`. Make mutants from that function, which has their types. */
export const multiLeader = (constants: MultiLeader) => {
  expectOneOf("rule", constants.rule, ["last writer wins", "version vectors"]);
  const { clients } = constants;
  if (clients !== undefined) return getAndPut({ ...constants, clients }) as unknown as ReturnType<typeof oneStepWrites>;
  if (constants.dotted) throw new SpecError("dotted: dots matter only if get and put are separate steps. Set clients, too.");
  return oneStepWrites(constants);
};
