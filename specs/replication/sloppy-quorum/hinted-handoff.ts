/**
 * Sloppy quorums with concurrent reads and writes, each at its own consistency level.
 *
 * An operation queries as many replicas as its level needs. A write then picks a higher version, and a read selects the newest
 * copy. The operation completes when as many replicas have confirmed that copy. With `sloppy`, a write may go on without enough
 * answers, and a fallback node may confirm it in place of a replica. The fallback keeps the copy as a hint until the replica
 * has it. So acknowledged copies are never lost, but only strict quorums make reads and writes respect real time.
 *
 * There is no network. A copy that was sent can reach any node at any time, which covers retries, read repair and handoff.
 *
 * Source:     DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, sections 4.5 and 4.6; Apache
 *             Cassandra's documentation, "Dynamo", section "Tunable Consistency", for the levels.
 * Added:      A write first asks replicas for their versions, and a read waits until enough replicas have the copy that it
 *             returns. Strict quorums are linearizable only with both rules, which come from ABD (quorum-register.ts).
 * Simplified: A version is one number, which stands for a timestamp and a writer, and identifies the value. Crashes are left
 *             out, because a node sends only what is already on its disk. A coordinator that crashes or gives up takes no
 *             more steps. Any fallback may stand in for any replica. sloppy-quorum.ts has the liveness of handoff.
 */

import { clientHistory, linearizableRegister } from "../../consensus/linearizable-register.ts";
import { expectOneOf } from "../../expect-one-of.ts";
import type { Id, Read, Write } from "../../language/index.ts";
import {
  boolean,
  ghost,
  ids,
  instance,
  listOf,
  mapOf,
  oneOf,
  optional,
  range,
  record,
  refinement,
  setOf,
  spec,
  when,
} from "../../language/index.ts";
import { observeClients } from "../../observe-clients.ts";
import { findVersion, insertVersion } from "../version-lists.ts";

export type Level = "one" | "quorum" | "all" | "local-quorum";

export interface HintedHandoff {
  /** The number of replicas in each data centre. */
  readonly centres: readonly number[];
  /** The number of other nodes. They follow the replicas in the order of nodes. */
  readonly fallbacks: number;
  /** Whether fallbacks count towards a write's level. */
  readonly sloppy: boolean;
  /** Whether replicas keep hints for each other, as they do when they coordinate (default: true). */
  readonly replicasKeepHints?: boolean;
  /** The levels that operations may ask for. */
  readonly levels: readonly Level[];
  readonly operations: number;
  readonly versions: number;
  /** Records calls and replies, and also checks the promises over them. Strict majorities refine linearizable-register.ts. */
  readonly refines?: boolean;
}

export const hintedHandoff = (constants: HintedHandoff) => {
  for (const level of constants.levels) expectOneOf("levels", level, ["one", "quorum", "all", "local-quorum"]);
  const { sloppy, replicasKeepHints = true } = constants;
  const hasHints = replicasKeepHints || constants.fallbacks > 0;
  const centreOf = constants.centres.flatMap((size, centre) => Array<number>(size).fill(centre));

  const Node = ids("node", centreOf.length + constants.fallbacks);
  type NodeId = Id<"node">;
  const replicas = Node.values.slice(0, centreOf.length);
  const Replica = { of: Node, from: () => replicas };
  const Centre = range(0, constants.centres.length - 1);
  const Level = oneOf(...constants.levels);
  const Operation = range(1, constants.operations);
  /** Version 0 is the initial copy. */
  const Version = range(0, constants.versions);

  const state = {
    /** A node's own copy, and the copy that it keeps for each replica, or 0. All of it is on disk. */
    node: mapOf(Node, record({ version: Version, hints: mapOf(Node, Version) })),
    /** The copies that were sent, sorted by version. */
    sent: listOf(record({ version: Version }), { atMost: constants.operations }),
    operation: mapOf(
      Operation,
      record({
        phase: oneOf("idle", "querying", "storing", "done"),
        writes: boolean,
        level: Level,
        /** The data centre of its coordinator. */
        centre: Centre,
        /** The replicas that have answered in this phase, themselves or through one of the `standIns`. */
        answered: setOf(Node),
        standIns: setOf(Node),
        /** The version in the first answer of each replica to the query. Later answers are no older. */
        answer: mapOf(Node, Version),
        /** The version that it writes or returns. */
        version: Version,
      }),
    ),
    history: ghost({
      /** The newest copy that was confirmed for each replica. */
      confirmed: mapOf(Node, Version),
      /** The newest version that has completed at a majority level, now and when each querying operation began. */
      latest: Version,
      latestAtStart: mapOf(Operation, Version),
      wentBack: boolean,
    }),
  };
  type State = Omit<Read<typeof state>, "history">;
  type Op = { readonly op: number };

  const querying = (s: State, { op }: Op) => s.operation[op].phase === "querying";
  const storing = (s: State, { op }: Op) => s.operation[op].phase === "storing";
  const isSent = (s: State, { version }: { readonly version: number }) => findVersion(s.sent, version) !== undefined;
  const isMajority = (level: Level) => level === "quorum" || level === "all";

  /** Whether enough replicas for the operation's level have answered in this phase, among those that `counts` selects. */
  const meetsLevel = (s: State, op: number, counts: (r: NodeId) => boolean = () => true) => {
    const { level, centre, answered } = s.operation[op];
    const eligible = replicas.filter((_, i) => level !== "local-quorum" || centreOf[i] === centre);
    const needed = level === "one" ? 1 : level === "all" ? eligible.length : Math.floor(eligible.length / 2) + 1;
    return eligible.filter((r) => answered.has(r) && counts(r)).length >= needed;
  };

  const startStoring = (s: Write<typeof state>, op: number, version: number) => {
    const { level, writes } = s.operation[op];
    const floor = s.history.latestAtStart[op];
    if (isMajority(level) && (writes ? version <= floor : version < floor)) s.history.wentBack = true;
    s.history.latestAtStart[op] = 0;
    s.operation[op].phase = "storing";
    s.operation[op].version = version;
    s.operation[op].answered.clear();
    for (const r of replicas) s.operation[op].answer[r] = 0;
  };

  const protocol = spec({
    name: "hinted-handoff",

    state,

    init: {
      node: { version: 0, hints: 0 },
      sent: [],
      operation: {
        phase: "idle",
        writes: false,
        level: constants.levels[0],
        centre: 0,
        answered: [],
        standIns: [],
        answer: 0,
        version: 0,
      },
      history: { confirmed: 0, latest: 0, latestAtStart: 0, wentBack: false },
    },

    actions: {
      /** Operations are numbered in the order in which they begin. */
      clientAsks: {
        params: { op: Operation, writes: boolean, level: Level, centre: Centre },
        guard: (s, { op }) => s.operation[op].phase === "idle" && (op === 1 || s.operation[op - 1].phase !== "idle"),
        effect: (s, { op, writes, level, centre }) => {
          s.operation[op].phase = "querying";
          s.operation[op].writes = writes;
          s.operation[op].level = level;
          s.operation[op].centre = centre;
          if (!sloppy) s.history.latestAtStart[op] = s.history.latest;
        },
      },

      // The query phase.

      replicaAnswers: {
        params: { r: Replica, op: Operation },
        by: "r",
        guard: { querying, first: (s, { r, op }) => !s.operation[op].answered.has(r) },
        effect: (s, { r, op }) => {
          s.operation[op].answered.add(r);
          s.operation[op].answer[r] = s.node[r].version;
        },
      },

      coordinatorWrites: {
        params: { op: Operation, version: Version, timedOut: boolean },
        guard: {
          querying,
          isWrite: (s, { op }) => s.operation[op].writes,
          unused: (s, { version }) => version > 0 && !isSent(s, { version }),
          newerThanQuorum: (s, { op, version, timedOut }) =>
            timedOut ? sloppy : meetsLevel(s, op, (r) => s.operation[op].answer[r] < version),
        },
        effect: (s, { op, version }) => {
          insertVersion(s.sent, { version });
          startStoring(s, op, version);
        },
      },

      coordinatorSelects: {
        params: { op: Operation, version: Version },
        guard: {
          querying,
          isRead: (s, { op }) => !s.operation[op].writes,
          sent: (s, { version }) => version === 0 || isSent(s, { version }),
          newestOfQuorum: (s, { op, version }) => meetsLevel(s, op, (r) => s.operation[op].answer[r] <= version),
        },
        effect: (s, { op, version }) => startStoring(s, op, version),
      },

      // The store phase. A read needs no messages for it if all its answers were the same.

      replicaStores: {
        params: { r: Replica, version: Version },
        by: "r",
        guard: { sent: isSent, newer: (s, { r, version }) => version > s.node[r].version },
        effect: (s, { r, version }) => {
          s.node[r].version = version;
        },
      },

      /** The coordinator counts replica `r`, on the word of `n`: the replica itself or its stand-in. */
      coordinatorCounts: {
        params: { op: Operation, r: Replica, n: Node },
        guard: {
          storing,
          once: (s, { op, r }) => !s.operation[op].answered.has(r),
          mayStandIn: (s, { op, r, n }) => n === r || (sloppy && s.operation[op].writes && !replicas.includes(n)),
          // Otherwise two of the copies could be on the same disk.
          distinct: (s, { op, n }) => !s.operation[op].standIns.has(n),
          // A stand-in may have handed its hint off since it confirmed.
          stored: (s, { op, r, n }) => Math.max(s.node[r].version, n === r ? 0 : s.node[n].hints[r]) >= s.operation[op].version,
        },
        effect: (s, { op, r, n }) => {
          s.operation[op].answered.add(r);
          if (n !== r) s.operation[op].standIns.add(n);
          s.history.confirmed[r] = Math.max(s.history.confirmed[r], s.operation[op].version);
        },
      },

      coordinatorReplies: {
        params: { op: Operation },
        guard: { storing, quorum: (s, { op }) => meetsLevel(s, op) },
        effect: (s, { op }) => {
          const operation = s.operation[op];
          if (isMajority(operation.level)) s.history.latest = Math.max(s.history.latest, operation.version);
          // Clear the working state, so that leftovers do not multiply the states.
          operation.phase = "done";
          operation.writes = false;
          operation.level = constants.levels[0];
          operation.centre = 0;
          operation.version = 0;
          operation.answered.clear();
          operation.standIns.clear();
        },
      },

      // Hints. A coordinator that finds no stand-in keeps a hint itself, which does not count towards the level.

      nodeStoresHint: {
        when: hasHints,
        params: { n: Node, r: Replica, version: Version },
        by: "n",
        guard: {
          other: (_, { n, r }) => n !== r && (replicasKeepHints || !replicas.includes(n)),
          sent: isSent,
          newer: (s, { n, r, version }) => version > s.node[n].hints[r],
        },
        effect: (s, { n, r, version }) => {
          s.node[n].hints[r] = version;
        },
      },

      nodeDropsHint: {
        when: hasHints,
        params: { n: Node, r: Replica },
        by: "n",
        guard: {
          hinted: (s, { n, r }) => s.node[n].hints[r] > 0,
          handedOff: (s, { n, r }) => s.node[r].version >= s.node[n].hints[r],
        },
        effect: (s, { n, r }) => {
          s.node[n].hints[r] = 0;
        },
      },
    },

    invariants: {
      /** A copy that was confirmed for a replica, or a newer one, is on that replica or in a hint for it. */
      confirmedIsKept: (s) =>
        replicas.every((r) => Node.some((n) => Math.max(s.node[r].version, s.node[n].hints[r]) >= s.history.confirmed[r])),

      /** At levels `quorum` and `all`, a read returns nothing older than what had completed before, and a write is newer. */
      realTimeOrder: when(!sloppy, (s) => !s.history.wentBack),
    },

    steps: {
      /** A replica's copy is never replaced by an older one. */
      copiesBecomeNewer: (before, after) => replicas.every((r) => after.node[r].version >= before.node[r].version),
    },

    witnesses: {
      /** A write has completed although a majority of the replicas lacks it. */
      completedByStandIns: when(
        sloppy,
        (s) => 2 * replicas.filter((r) => s.node[r].version >= s.history.latest).length <= replicas.length,
      ),

      allComplete: (s) => s.history.latest > 0 && Operation.every((op) => s.operation[op].phase === "done"),
    },

    // A resent or duplicated message makes correct code take these steps again.
    repeatable: {
      replicaAnswers: (s, { r, op }) => s.operation[op].answered.has(r),
      replicaStores: (s, { r, version }) => s.node[r].version === version,
      nodeStoresHint: (s, { n, r, version }) => s.node[n].hints[r] === version,
    },
  });

  // The value of a write is the number of its operation.
  const { refines = false } = constants;
  const sizes = { operations: constants.operations, values: refines ? constants.operations : 0 };
  const history = clientHistory(sizes);

  return observeClients(refines, protocol, {
    state: {
      clients: history.type,
      /** The versions that were written, with their values. */
      written: listOf(record({ version: Version, value: Operation }), { atMost: constants.operations }),
      /** The version that each operation wrote or returned, or 0, and the level that it had asked for. */
      reply: mapOf(Operation, record({ version: Version, level: optional(Level), centre: Centre })),
    },
    init: { clients: history.empty, written: [], reply: { version: 0, level: null, centre: 0 } },
    on: {
      clientAsks: ({ clients }, _, { op, writes }) =>
        history.invoke(clients, op, op, writes ? { type: "put", value: op } : { type: "get" }),
      coordinatorWrites: ({ written }, _, { op, version }) => insertVersion(written, { version, value: op }),
      coordinatorReplies: ({ clients, written, reply }, s, { op }) => {
        const { version, level, centre } = s.operation[op];
        history.respond(clients, op, { type: "value", value: findVersion(written, version)?.value ?? 0 });
        Object.assign(reply[op], { version, level, centre });
      },
    },

    // These promises hold at every level, and with sloppy quorums.
    invariants: {
      /** A read returns the initial copy or that of a write, however stale. A write is acknowledged for its own copy. */
      readsReturnWrites: ({ observed: { clients, written, reply } }) =>
        Operation.every((op) => {
          if (clients[op].result.type === "None") return true;
          const writer = findVersion(written, reply[op].version)?.value;
          if (clients[op].call.type === "put") return writer === op && reply[op].version > 0;
          return writer === undefined ? reply[op].version === 0 : clients[writer].call.type === "put";
        }),

      /** The copy of a reply, or a newer one, stays on as many disks as its level asked for, and for as many replicas. */
      repliesAreDurable: (s) =>
        Operation.every((op) => {
          const { version, level, centre } = s.observed.reply[op];
          if (level === null) return true;
          const owners = level === "local-quorum" ? replicas.filter((_, i) => centreOf[i] === centre) : replicas;
          const keeps = (n: NodeId, r: NodeId) => (n === r ? s.node[n].version : s.node[n].hints[r]) >= version;
          const disks = Node.count((n) => owners.some((r) => keeps(n, r)));
          const copies = Math.min(disks, owners.filter((r) => Node.some((n) => keeps(n, r))).length);
          if (level === "one") return copies > 0;
          return level === "all" ? copies === owners.length : 2 * copies > owners.length;
        }),
    },

    refines: {
      linearizableRegister: when(
        !sloppy && constants.levels.every(isMajority),
        refinement(instance(linearizableRegister, sizes), (s) => ({ clients: (op) => s.observed.clients[op] })),
      ),
    },
  });
};

hintedHandoff.followDefaults = { operations: 200, versions: 10_000 };
// The invariants follow from the guards, and are too slow to evaluate after every step of a long run.
hintedHandoff.followOptions = { invariants: "end" } as const;
