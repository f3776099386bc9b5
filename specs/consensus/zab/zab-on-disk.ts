/**
 * Zab as impl/consensus/zab/ runs it: a leader proposes before its own disk has the transaction, a follower adopts the leader's
 * history in several parts or from a snapshot, and servers restart.
 *
 * A promise, a change of a history or an acknowledgement happens when it reaches the disk, because the server tells nobody
 * before. Leading and delivering happen in memory. The disk may therefore lag by any number of writes, and a crash may lose them.
 * There is no network: `epoch` holds all that has been said in each epoch, and a server may act on it at any time, or never.
 *
 * Source:     As for zab.ts and zab-recovery.ts.
 * Simplified: The membership is fixed. There is no election: any server may begin any unused epoch. A transaction's id is its
 *            epoch and its position in the history. A snapshot is a prefix of the leader's history. With `requests`, a
 *            leader ignores a retry of a command that its history has, where real code skips it on delivery.
 * Added:      A part of the leader's history never removes a transaction that the server has acknowledged and the leader has
 *            too. The paper needs no such rule, because it adopts the whole history in one step.
 */
import type { Id, Read, Write } from "../../language/index.ts";
import { boolean, ids, listOf, mapOf, optional, range, record, setOf, spec, subsets, when } from "../../language/index.ts";
import { agree, isAtLeast, isPrefix, sharedLength } from "../../prefixes.ts";
import { isSubmitted } from "../log-clients.ts";
import { longestLog, refinesLog, serveRequests } from "../log-refinement.ts";

export interface ZabOnDisk {
  readonly servers: number;
  readonly epochs: number;
  /** The maximum length of a history. */
  readonly transactions: number;
  /** The number of different commands (default: 1). With one, the transactions of an epoch are all alike. */
  readonly values?: number;
  /** Servers install and save snapshots, and restart. */
  readonly restarts?: boolean;
  /** Also checks that the protocol refines replicated-log.ts. */
  readonly refines?: boolean;
  /** Clients submit the `values` commands, and the refinement includes their requests. It turns `refines` on. */
  readonly requests?: boolean;
}

export const zabOnDisk = (constants: ZabOnDisk) => {
  const { servers, epochs, transactions, values = 1, restarts = false, requests = false, refines = requests } = constants;
  const Server = ids("server", servers);
  const Epoch = range(1, epochs);
  const EpochOrNone = range(0, epochs);
  const Length = range(0, transactions);
  const Value = range(0, values - 1);
  const History = listOf(record({ epoch: Epoch, value: Value }), { atMost: transactions });

  const ServerState = record({
    // On disk.
    acceptedEpoch: EpochOrNone,
    currentEpoch: EpochOrNone,
    history: History,
    /** How much of the history the server has acknowledged. The rest is from a synchronization that has not finished. */
    acknowledged: Length,
    /** How much of `delivered` survives a restart. */
    saved: Length,

    // In memory.
    /** Whether the server has begun its accepted epoch, and has not restarted since. */
    isLeader: boolean,
    delivered: History,
  });

  const EpochState = record({
    promisers: setOf(Server),
    /** How recent each server's history was when it promised. */
    recency: mapOf(Server, record({ currentEpoch: EpochOrNone, lastEpoch: EpochOrNone, length: Length })),
    /** The length of the leader's history when discovery ended. */
    start: optional(Length),
    /** The history in the leader's memory. It may have sent any part of it. */
    history: History,
    /** How much of that history each synchronized server has acknowledged. */
    stored: mapOf(Server, optional(Length)),
    committed: Length,
  });

  const state = { server: mapOf(Server, ServerState), epoch: mapOf(Epoch, EpochState) };
  type State = Read<typeof state>;
  type S = Id<"server">;
  type Transactions = State["server"][S]["history"];

  const isMajority = (count: number) => count * 2 > servers;
  const isSame = (one: Transactions[number], other: Transactions[number]) =>
    one.epoch === other.epoch && one.value === other.value;
  const acceptedBy = (s: State, p: S) => s.epoch[s.server[p].acceptedEpoch];
  const isStored = (s: State, e: number, length: number) =>
    isMajority(Server.count((p) => (s.epoch[e].stored[p] ?? -1) >= length));
  const committedIn = (s: State, e: number) => s.epoch[e].history.slice(0, s.epoch[e].committed);
  /** Transactions of different epochs count as different commands. */
  const toCommands = (history: Transactions) => history.map(({ epoch, value }) => (epoch - 1) * values + value);

  const recencyOf = (s: State, p: S) => {
    const { currentEpoch, history } = s.server[p];
    return { currentEpoch, lastEpoch: history.at(-1)?.epoch ?? 0, length: history.length };
  };
  const rank = ({ currentEpoch, lastEpoch, length }: ReturnType<typeof recencyOf>) => [currentEpoch, lastEpoch, length];

  /** Whether a server's history begins like its leader's. Histories that share a transaction share all before it. */
  const matchesLeader = (s: State, p: S, length: number) => {
    const [own, leaders] = [s.server[p].history, acceptedBy(s, p).history];
    return (
      length === 0 || (length <= Math.min(own.length, leaders.length) && own[length - 1].epoch === leaders[length - 1].epoch)
    );
  };
  /** How much of what a server has acknowledged is in its leader's history, given that the first `after` transactions match. */
  const acknowledgedAndShared = (s: State, p: S, after: number) => {
    let length = Math.min(after, s.server[p].acknowledged);
    while (length < s.server[p].acknowledged && matchesLeader(s, p, length + 1)) length++;
    return length;
  };

  const promise = (s: Write<typeof state>, p: S, e: number, isLeader: boolean) => {
    s.server[p].acceptedEpoch = e;
    s.server[p].isLeader = isLeader;
    s.epoch[e].promisers.add(p);
    Object.assign(s.epoch[e].recency[p], recencyOf(s, p));
  };

  const isNewer = (s: State, { p, e }: { p: S; e: number }) => e > s.server[p].acceptedEpoch;
  const isBegun = (s: State, { e }: { e: number }) => s.epoch[e].promisers.size > 0;
  const hasLeader = (s: State, { p }: { p: S }) => s.server[p].acceptedEpoch > 0 && acceptedBy(s, p).start !== null;
  const leads = (s: State, { p }: { p: S }) => s.server[p].isLeader && hasLeader(s, { p });
  const isSynchronizing = (s: State, { p }: { p: S }) => s.server[p].currentEpoch < s.server[p].acceptedEpoch;
  const isSent = (s: State, { p, upTo }: { p: S; upTo: number }) => upTo <= acceptedBy(s, p).history.length;

  const protocol = spec({
    name: "zab-on-disk",

    state,

    symmetric: [Server],

    init: {
      server: { acceptedEpoch: 0, currentEpoch: 0, history: [], acknowledged: 0, saved: 0, isLeader: false, delivered: [] },
      epoch: {
        promisers: [],
        recency: { currentEpoch: 0, lastEpoch: 0, length: 0 },
        start: null,
        history: [],
        stored: null,
        committed: 0,
      },
    },

    boundConditions: ["room"],

    actions: {
      // Discovery.

      newEpoch: {
        params: { p: Server, e: Epoch },
        by: "p",
        guard: { newer: isNewer, unused: (s, { e }) => !isBegun(s, { e }) },
        effect: (s, { p, e }) => promise(s, p, e, true),
      },

      ackEpoch: {
        params: { p: Server, e: Epoch },
        by: "p",
        guard: { newer: isNewer, begun: isBegun },
        effect: (s, { p, e }) => promise(s, p, e, false),
      },

      newLeader: {
        params: { p: Server, quorum: subsets(Server) },
        by: "p",
        guard: {
          prospective: (s, { p }) => s.server[p].isLeader && !hasLeader(s, { p }),
          promised: (s, { p, quorum }) => isMajority(quorum.length) && quorum.every((q) => acceptedBy(s, p).promisers.has(q)),
          mostRecent: (s, { p, quorum }) =>
            quorum.every((q) => isAtLeast(rank(recencyOf(s, p)), rank(acceptedBy(s, p).recency[q]))),
        },
        effect: (s, { p }) => {
          const { acceptedEpoch, history, delivered } = s.server[p];
          s.epoch[acceptedEpoch].start = history.length;
          s.epoch[acceptedEpoch].history = [...history];
          s.epoch[acceptedEpoch].committed = delivered.length;
        },
      },

      // Synchronization.

      /** A server replaces all after `after` with a part of its leader's history. A late duplicate may undo a later part. */
      writeHistory: {
        params: { p: Server, after: Length, upTo: Length },
        by: "p",
        guard: {
          hasLeader,
          synchronizing: isSynchronizing,
          sent: (s, { p, after, upTo }) => after <= upTo && isSent(s, { p, upTo }),
          previousMatches: (s, { p, after }) => matchesLeader(s, p, after),
          keepsAcknowledged: (s, { p, after, upTo }) => upTo >= acknowledgedAndShared(s, p, after),
        },
        effect: (s, { p, after, upTo }) => {
          s.server[p].acknowledged = acknowledgedAndShared(s, p, after);
          s.server[p].history.splice(after);
          s.server[p].history.push(...acceptedBy(s, p).history.slice(after, upTo));
        },
      },

      writeEpoch: {
        params: { p: Server },
        by: "p",
        guard: {
          hasLeader,
          synchronizing: isSynchronizing,
          nothingElse: (s, { p }) => matchesLeader(s, p, s.server[p].history.length),
          hasHistory: (s, { p }) => s.server[p].history.length >= (acceptedBy(s, p).start ?? 0),
        },
        effect: (s, { p }) => {
          const { acceptedEpoch, history } = s.server[p];
          s.server[p].currentEpoch = acceptedEpoch;
          s.server[p].acknowledged = history.length;
          s.epoch[acceptedEpoch].stored[p] = history.length;
        },
      },

      // Broadcast.

      propose: {
        params: { p: Server, value: Value },
        by: "p",
        guard: {
          leads,
          established: (s, { p }) => isStored(s, s.server[p].acceptedEpoch, 0),
          room: (s, { p }) => acceptedBy(s, p).history.length < transactions,
        },
        effect: (s, { p, value }) => {
          const epoch = s.server[p].acceptedEpoch;
          s.epoch[epoch].history.push({ epoch, value });
        },
      },

      /** Proposals reach the disk of a follower, or of the leader itself. */
      ack: {
        params: { p: Server, upTo: Length },
        by: "p",
        guard: {
          hasLeader,
          synchronized: (s, { p }) => !isSynchronizing(s, { p }),
          sent: isSent,
          longer: (s, { p, upTo }) => upTo > s.server[p].history.length,
        },
        effect: (s, { p, upTo }) => {
          const { acceptedEpoch, history } = s.server[p];
          history.push(...s.epoch[acceptedEpoch].history.slice(history.length, upTo));
          s.server[p].acknowledged = upTo;
          s.epoch[acceptedEpoch].stored[p] = upTo;
        },
      },

      commit: {
        params: { p: Server, upTo: Length },
        by: "p",
        guard: {
          leads,
          further: (s, { p, upTo }) => upTo > acceptedBy(s, p).committed && isSent(s, { p, upTo }),
          stored: (s, { p, upTo }) => isStored(s, s.server[p].acceptedEpoch, upTo),
        },
        effect: (s, { p, upTo }) => {
          s.epoch[s.server[p].acceptedEpoch].committed = upTo;
        },
      },

      /** A server delivers committed transactions, one by one or by installing a snapshot. Its disk may not have them yet. */
      deliver: {
        params: { p: Server, upTo: Length },
        by: "p",
        guard: {
          hasLeader,
          further: (s, { p, upTo }) => upTo > s.server[p].delivered.length,
          committed: (s, { p, upTo }) => upTo <= acceptedBy(s, p).committed,
        },
        effect: (s, { p, upTo }) => {
          const { delivered } = s.server[p];
          delivered.push(...acceptedBy(s, p).history.slice(delivered.length, upTo));
        },
      },

      // Restarts.

      saveSnapshot: {
        when: restarts,
        params: { p: Server, upTo: Length },
        by: "p",
        guard: { delivered: (s, { p, upTo }) => upTo >= s.server[p].saved && upTo <= s.server[p].delivered.length },
        effect: (s, { p, upTo }) => {
          s.server[p].saved = upTo;
        },
      },

      restart: {
        when: restarts,
        role: "fault",
        environment: true,
        params: { p: Server },
        effect: (s, { p }) => {
          s.server[p].isLeader = false;
          s.server[p].delivered.splice(s.server[p].saved);
        },
      },
    },

    invariants: {
      /** Agreement and total order. What leaders have committed stands for what servers delivered before they restarted. */
      totalOrder: (s) => {
        const sequences = [...Server.values.map((p) => s.server[p].delivered), ...Epoch.values.map((e) => committedIn(s, e))];
        return sequences.every((one) => sequences.every((other) => agree(one, other, isSame)));
      },

      /** Primary order: the transactions of a leader are delivered before those of later leaders. */
      primaryOrder: (s) =>
        Server.every((p) => s.server[p].delivered.every(({ epoch }, i, all) => i === 0 || all[i - 1].epoch <= epoch)),

      /** Primary integrity: a leader starts with all that is ever committed in earlier epochs. */
      leaderHasCommitted: (s) =>
        Epoch.every((later) => {
          const { start, history } = s.epoch[later];
          const inherited = history.slice(0, start ?? 0);
          return start === null || Epoch.every((e) => e >= later || isPrefix(committedIn(s, e), inherited, isSame));
        }),

      /** A server saves only what it has delivered. */
      savedIsDelivered: when(refines, (s) => Server.every((p) => s.server[p].saved <= s.server[p].delivered.length)),

      /** A transaction that a server has acknowledged stays on its disk, until a later leader's history lacks it. */
      acknowledgedIsKept: when(refines, (s) =>
        Server.every((p) => {
          const { currentEpoch, history } = s.server[p];
          if (currentEpoch === 0) return Epoch.every((e) => s.epoch[e].stored[p] === null);
          const { history: leaders, stored, start } = s.epoch[currentEpoch];
          const later = Epoch.filter((e) => e > currentEpoch && s.epoch[e].start !== null);
          // Joining an epoch acknowledges all that its leader started with.
          const acknowledged = Math.max(stored[p] ?? 0, start ?? 0);
          const kept = Math.min(acknowledged, ...later.map((e) => sharedLength(leaders, s.epoch[e].history, isSame)));
          return sharedLength(leaders, history, isSame) >= kept;
        }),
      ),
    },

    witnesses: {
      everyoneDelivers: (s) => Server.every((p) => s.server[p].delivered.length === transactions),
    },

    refines: {
      replicatedLog: refinesLog(refines, Server, { entries: transactions, commands: epochs * values }, (s) => ({
        log: toCommands(longestLog(Epoch.values.map((e) => committedIn(s, e)))),
        applied: (p) => toCommands(s.server[p].delivered),
      })),
    },

    // A resent or duplicated message makes correct code take these steps again.
    repeatable: {
      newEpoch: (s, { p, e }) => s.server[p].isLeader && s.server[p].acceptedEpoch === e,
      ackEpoch: (s, { p, e }) => s.server[p].acceptedEpoch === e,
      writeEpoch: (s, { p }) => hasLeader(s, { p }) && !isSynchronizing(s, { p }),
      ack: (s, { p, upTo }) => hasLeader(s, { p }) && !isSynchronizing(s, { p }) && upTo <= (acceptedBy(s, p).stored[p] ?? -1),
      commit: (s, { p, upTo }) => leads(s, { p }) && upTo === acceptedBy(s, p).committed,
    },
  });

  return serveRequests(requests, protocol, {
    commands: values,
    guards: {
      propose: {
        submitted: (s, { value }) => isSubmitted(s, value),
        /** A client may retry with any leader. */
        notInLog: (s, { p, value }) => acceptedBy(s, p).history.every((transaction) => transaction.value !== value),
      },
    },
    isCommitted: (s, command) => Server.some((p) => s.server[p].delivered.some(({ value }) => value === command)),
  });
};

zabOnDisk.followDefaults = { epochs: 200, transactions: 10_000, values: 1_000, restarts: true };
// The invariants follow from the guards, and are too slow to evaluate after every step of a long run.
zabOnDisk.followOptions = { invariants: "end" } as const;
