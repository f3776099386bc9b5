/**
 * Sloppy quorums and hinted handoff: writes are acknowledged even when replicas are down, because other nodes stand in for
 * them.
 *
 * A key has a preference list of N replicas. A write goes to all of them and is acknowledged when W nodes have stored it. If a
 * replica is down, a fallback node outside the list stores the copy with a hint that names the replica, and hands it off when
 * the replica recovers. So a write can succeed with no replica up. But the W nodes of a write and the R replicas of a read need
 * not intersect, even if W + R > N, so a read can be stale until the hints are delivered.
 *
 * Source:     DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, section 4.6.
 * Simplified: One client writes values in sequence, and a write's number is its version. A node stores and responds in one
 *             step. A read queries its R replicas atomically. Since copies only get newer, no other timing would return an
 *             older value. There is no read repair, and no anti-entropy other than the hints.
 */
import { outagesOf } from "../../faults.ts";
import type { Id, Read } from "../../language/index.ts";
import {
  boolean,
  eventuallyAlways,
  ids,
  mapOf,
  range,
  record,
  setOf,
  spec,
  subsetsOfSize,
  when,
} from "../../language/index.ts";

export interface SloppyQuorum {
  /** N: the length of the preference list. */
  readonly replicas: number;
  /** The number of fallback nodes. With none, the quorums are strict. */
  readonly fallbacks: number;
  /** W: the number of nodes that must store a write. */
  readonly write: number;
  /** R: the number of replicas that a read queries. If omitted, there are no reads. */
  readonly read?: number;
  /** The number of writes that the client makes. */
  readonly writes: number;
  /** A replica that is down stays down. */
  readonly forGood?: boolean;
  /** A fallback keeps its hints in memory, and may crash. */
  readonly hintsInMemory?: boolean;
}

export const sloppyQuorum = (constants: SloppyQuorum) => {
  const { read = 0, forGood = false, hintsInMemory = false } = constants;
  const isSloppy = constants.fallbacks > 0;
  const Replica = ids("replica", constants.replicas);
  const Fallback = ids("fallback", constants.fallbacks);
  /** Version 0 is the initial value. */
  const Version = range(0, constants.writes);

  const state = {
    replica: mapOf(Replica, record({ up: boolean, copy: Version })),
    /** The copy that a fallback keeps for each replica, or 0. */
    fallback: mapOf(Fallback, record({ hints: mapOf(Replica, Version) })),
    client: record({
      written: Version,
      /** The replicas whose copy of the latest write is stored, on the replica itself or on a fallback. */
      stored: setOf(Replica),
      acknowledged: Version,
      /** The version that the latest read returned. */
      returned: Version,
    }),
  };
  type State = Read<typeof state>;

  const { up, down, crash, restart } = outagesOf("replica", "r", Replica);
  const asked = (s: State, { r }: { r: Id<"replica"> }) => s.client.written > 0 && !s.client.stored.has(r);
  const isKeptFor = (s: State, r: Id<"replica">, version: number) =>
    s.replica[r].copy >= version || Fallback.some((f) => s.fallback[f].hints[r] >= version);
  const isFresh = (before: State, after: State) => after.client.returned >= before.client.acknowledged;
  const hasNoHints = (s: State) => Fallback.every((f) => Replica.every((r) => s.fallback[f].hints[r] === 0));
  const hasConverged = (s: State) => Replica.every((r) => s.replica[r].copy === s.client.written);

  return spec({
    name: "sloppy-quorum",

    state,

    init: {
      replica: { up: true, copy: 0 },
      fallback: { hints: 0 },
      client: { written: 0, stored: [], acknowledged: 0, returned: 0 },
    },

    actions: {
      // The client writes, and keeps sending the write until a copy is stored for every replica.

      clientWrites: {
        guard: (s) => s.client.written < constants.writes && s.client.acknowledged === s.client.written,
        withoutBound: (s) => s.client.acknowledged === s.client.written,
        effect: (s) => {
          s.client.written++;
          s.client.stored.clear();
        },
      },

      replicaStores: {
        params: { r: Replica },
        by: "r",
        guard: { asked, up },
        effect: (s, { r }) => {
          s.replica[r].copy = s.client.written;
          s.client.stored.add(r);
        },
      },

      fallbackStores: {
        when: isSloppy,
        params: { f: Fallback, r: Replica },
        by: "f",
        // A fallback stores at most one copy of a write, so that W copies are on W distinct nodes.
        guard: { asked, down, free: (s, { f }) => Replica.every((r) => s.fallback[f].hints[r] !== s.client.written) },
        effect: (s, { f, r }) => {
          s.fallback[f].hints[r] = s.client.written;
          s.client.stored.add(r);
        },
      },

      clientIsAcknowledged: {
        guard: {
          waiting: (s) => s.client.acknowledged < s.client.written,
          quorum: (s) => s.client.stored.size >= constants.write,
        },
        effect: (s) => {
          s.client.acknowledged = s.client.written;
        },
      },

      clientReads: {
        when: read > 0,
        params: { asked: subsetsOfSize(Replica, read) },
        guard: (s, { asked: some }) => some.every((r) => s.replica[r].up),
        effect: (s, { asked: some }) => {
          s.client.returned = Math.max(...some.map((r) => s.replica[r].copy));
        },
      },

      // Hinted handoff: a fallback delivers the copies that it holds for other replicas.

      fallbackHandsOff: {
        when: isSloppy && !forGood,
        params: { f: Fallback, r: Replica },
        by: "f",
        guard: { hinted: (s, { f, r }) => s.fallback[f].hints[r] > 0, up },
        effect: (s, { f, r }) => {
          s.replica[r].copy = Math.max(s.replica[r].copy, s.fallback[f].hints[r]);
          s.fallback[f].hints[r] = 0;
        },
      },

      // Crashes.

      replicaRecovers: { ...restart, when: !forGood, by: "r" },

      /** A replica crashes. Its copy is on disk and survives. */
      replicaCrashes: crash,

      fallbackRestarts: {
        when: hintsInMemory,
        role: "fault",
        environment: true,
        params: { f: Fallback },
        effect: (s, { f }) => {
          for (const r of Replica) s.fallback[f].hints[r] = 0;
        },
      },
    },

    invariants: {
      /** The acknowledged write, or a newer one, is kept for at least W replicas, and on at least W different nodes. */
      acknowledgedIsKept: (s) => {
        const { acknowledged } = s.client;
        const nodes =
          Replica.count((r) => s.replica[r].copy >= acknowledged) +
          Fallback.count((f) => Replica.some((r) => s.fallback[f].hints[r] >= acknowledged));
        return nodes >= constants.write && Replica.count((r) => isKeptFor(s, r, acknowledged)) >= constants.write;
      },
    },

    steps: {
      /** A read returns the latest acknowledged write, or a newer one. */
      readsSeeAcknowledged: when(read > 0, (before, after, { name }) => name !== "clientReads" || isFresh(before, after)),
    },

    // Replicas may crash at any time, but eventually recover. One that is reachable infinitely often eventually gets its copy.
    fairness: {
      replicaRecovers: { weak: ["r"] },
      replicaStores: { strong: ["r"] },
      fallbackStores: { strong: ["r"] },
      fallbackHandsOff: { strong: ["f", "r"] },
      clientIsAcknowledged: "weak",
    },

    liveness: {
      /** Every write is eventually acknowledged. */
      answers: eventuallyAlways((s) => s.client.acknowledged === s.client.written),

      /** Every hint is eventually handed to its replica. */
      hintsAreDelivered: when(isSloppy && !forGood, eventuallyAlways(hasNoHints)),

      /** All replicas eventually have the latest write. */
      converges: when(!forGood, eventuallyAlways(hasConverged)),
    },

    witnesses: {
      allAcknowledged: (s) => s.client.acknowledged === constants.writes,

      /** A write is acknowledged although no replica in the preference list has it. */
      acknowledgedByFallbacks: when(isSloppy && constants.fallbacks >= constants.write, (s) =>
        Replica.every((r) => s.replica[r].copy < s.client.acknowledged),
      ),
    },

    /** All writes are acknowledged, or the client may be waiting for replicas that are permanently down. */
    terminal: (s) => s.client.acknowledged === constants.writes || forGood,
  });
};
