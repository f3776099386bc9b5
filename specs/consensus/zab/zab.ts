/**
 * Zab, the broadcast protocol of ZooKeeper: all servers deliver the transactions of successive leaders in the same order.
 *
 * Each leader has an epoch with three phases. In discovery, a majority promises not to follow an older leader and reports how
 * recent its histories are. The prospective leader continues only if its own history is at least as recent. In synchronization,
 * the followers adopt that history and write it to disk with the new epoch. Once a majority has done so, broadcast begins: the
 * leader proposes consecutively numbered transactions, and each is committed when a majority has it on disk.
 *
 * Source:     Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems", DSN 2011. The epochs
 *            are named as in ZooKeeper: the paper's f.p is `acceptedEpoch`, and its f.a is `currentEpoch`. Also as in
 *            ZooKeeper, the leader keeps its own history, whereas in the paper it adopts the most recent one of a majority.
 * Simplified: The election gives each epoch one leader. Messages are never lost, but may never be received. All of a server's
 *            state is on disk, so a crash is just a pause. Servers count acknowledgements themselves, so there is no commit
 *            message. A transaction is identified by its epoch and number (its zxid). Adopting a leader's history and epoch is
 *            one step, which zab-recovery.ts splits into two disk writes for all instances.
 */
import {
  type Id,
  ids,
  leadsTo,
  listOf,
  mapOf,
  type Read,
  range,
  record,
  sentMessages,
  spec,
  when,
} from "../../language/index.ts";
import { agree, isAtLeast, isPrefix } from "../../prefixes.ts";
import { quorumsOf } from "../../quorums.ts";
import { longestLog, refinesLog } from "../log-refinement.ts";

export interface Zab {
  readonly servers: number;
  /** How many transactions each epoch's leader can propose. All servers start in epoch 0, with a leader and no history. */
  readonly proposals: readonly number[];
  /** Also requires the witness `allDelivered`, which bounds may put out of reach. */
  readonly strict?: boolean;
  /** Also checks that the protocol refines replicated-log.ts. */
  readonly refines?: boolean;
  /** Also checks progress in the last epoch. */
  readonly live?: boolean;
}

type Zxid = { readonly epoch: number; readonly number: number };
export const isSame = (one: Zxid, other: Zxid) => one.epoch === other.epoch && one.number === other.number;
const lastOf = (history: readonly Zxid[]): Zxid => history.at(-1) ?? { epoch: 0, number: 0 };
/** Whether a zxid can directly follow `last`. Epochs increase, and numbers count up from 1 within each epoch. */
const isNext = (last: Zxid, { epoch, number }: Zxid) =>
  last.epoch === epoch ? number === last.number + 1 : last.epoch < epoch && number === 1;

export const plainZab = ({ servers, proposals, strict = false, refines = false, live = false }: Zab) => {
  const Server = ids("server", servers);
  const Epoch = range(0, proposals.length - 1);
  const NewEpoch = range(1, proposals.length - 1);
  const Counter = range(1, Math.max(...proposals));
  const lastEpoch = proposals.length - 1;
  const transactions = proposals.flatMap((count, epoch) =>
    Counter.filter((n) => n <= count).map((number) => ({ epoch, number })),
  );
  /** The last zxid of a history. For an empty history, the number is 0. */
  const Last = record({ epoch: Epoch, number: range(0, Counter.size) });
  const History = listOf(record({ epoch: Epoch, number: Counter }), { atMost: transactions.length });
  const { byQuorum } = quorumsOf(Server);

  const messages = sentMessages({
    NewEpoch: { epoch: NewEpoch, leader: Server },
    AckEpoch: { epoch: NewEpoch, from: Server, currentEpoch: Epoch, last: Last },
    NewLeader: { epoch: NewEpoch, history: History },
    AckLeader: { epoch: NewEpoch, from: Server },
    Propose: { epoch: Epoch, number: Counter },
    Ack: { epoch: Epoch, number: Counter, from: Server },
  });

  const Disk = record({
    /** The server has promised not to follow a leader of an older epoch. */
    acceptedEpoch: Epoch,
    /** The epoch of the latest leader whose history the server has adopted. */
    currentEpoch: Epoch,
    history: History,
    /** The transactions delivered to the application. */
    delivered: History,
  });
  const state = { server: mapOf(Server, Disk), messages };
  type State = Read<typeof state>;
  type Receipt = { server: Id<"server">; m: { epoch: number } };

  const follows = (s: State, { server, m }: Receipt) => s.server[server].acceptedEpoch === m.epoch;
  const isEstablished = (s: State, epoch: number) =>
    epoch === 0 || byQuorum((from) => s.messages.has({ type: "AckLeader", epoch, from }));
  /** Whether a server is at least as recent as the one that sent `m`, comparing current epochs and then last zxids. */
  const isAsRecent = ({ currentEpoch, history }: State["server"][Id<"server">], m: { currentEpoch: number; last: Zxid }) =>
    isAtLeast([currentEpoch, lastOf(history).epoch, lastOf(history).number], [m.currentEpoch, m.last.epoch, m.last.number]);

  /** Whether the epoch's leader has committed the transaction, which is either its own or inherited from an earlier epoch. */
  const isCommitted = (s: State, epoch: number, txn: Zxid) =>
    txn.epoch === epoch
      ? byQuorum((from) => s.messages.has({ type: "Ack", ...txn, from }))
      : isEstablished(s, epoch) &&
        s.messages.where({ type: "NewLeader", epoch }).some((m) => m.history.some((t) => isSame(t, txn)));

  /** The transactions that an epoch's leader has committed: the history that it began with, and then its own transactions. */
  const committedIn = (s: State, epoch: number) => {
    const inherited = s.messages.where({ type: "NewLeader", epoch }).flatMap((m) => [...m.history]);
    return [...inherited, ...transactions.filter((txn) => txn.epoch === epoch)].filter((txn) => isCommitted(s, epoch, txn));
  };
  const toCommands = (history: readonly Zxid[]) => history.map((txn) => transactions.findIndex((one) => isSame(one, txn)));

  /** Progress needs only a bare majority. The other servers may stop at any time. */
  const staysUp = (server: Id<"server">) => Server.values.indexOf(server) <= servers / 2;
  const eachServerUp = { weak: ["server"], where: ({ server }: { server: Id<"server"> }) => staysUp(server) } as const;
  /** Whether the last epoch's leader is held up by a server with a more recent history, so that another must be elected. */
  const isLastLeaderBehind = (s: State) =>
    s.messages.where({ type: "NewLeader", epoch: lastEpoch }).length === 0 &&
    s.messages
      .where({ type: "NewEpoch", epoch: lastEpoch })
      .some(({ epoch, leader }) =>
        s.messages.where({ type: "AckEpoch", epoch }).some((m) => staysUp(m.from) && !isAsRecent(s.server[leader], m)),
      );
  const hasFinishedLastEpoch = (s: State, server: Id<"server">) => {
    const { currentEpoch, history, delivered } = s.server[server];
    const isComplete = history.filter((txn) => txn.epoch === lastEpoch).length === proposals[lastEpoch];
    return currentEpoch === lastEpoch && isComplete && delivered.length === history.length;
  };

  return spec({
    name: "zab",
    state,
    symmetric: [Server],

    init: { server: { acceptedEpoch: 0, currentEpoch: 0, history: [], delivered: [] }, messages: [] },

    actions: {
      // Discovery.

      /** An elected server announces a new epoch. It must acknowledge that epoch itself before it continues. */
      newEpoch: {
        params: { epoch: NewEpoch, leader: Server },
        by: "leader",
        guard: {
          elected: (s, { epoch }) => s.messages.where({ type: "NewEpoch", epoch }).length === 0,
          newer: (s, { epoch, leader }) => epoch > s.server[leader].acceptedEpoch,
        },
        effect: (s, { epoch, leader }) => s.messages.add({ type: "NewEpoch", epoch, leader }),
      },

      ackEpoch: {
        params: { server: Server, m: messages.any("NewEpoch") },
        by: "server",
        guard: (s, { server, m }) => m.epoch > s.server[server].acceptedEpoch,
        effect: (s, { server, m }) => {
          const { currentEpoch, history } = s.server[server];
          s.server[server].acceptedEpoch = m.epoch;
          s.messages.add({ type: "AckEpoch", epoch: m.epoch, from: server, currentEpoch, last: lastOf(history) });
        },
      },

      /** The leader continues only if its history is the most recent in a majority. Otherwise another must be elected. */
      newLeader: {
        params: { m: messages.any("NewEpoch") },
        by: ({ m }) => m.leader,
        guard: {
          follows: (s, { m }) => s.server[m.leader].acceptedEpoch === m.epoch,
          once: (s, { m }) => s.messages.where({ type: "NewLeader", epoch: m.epoch }).length === 0,
          mostRecent: (s, { m: { epoch, leader } }) =>
            byQuorum((from) =>
              s.messages.where({ type: "AckEpoch", epoch, from }).some((m) => isAsRecent(s.server[leader], m)),
            ),
        },
        effect: (s, { m }) => s.messages.add({ type: "NewLeader", epoch: m.epoch, history: s.server[m.leader].history }),
      },

      // Synchronization.

      ackLeader: {
        params: { server: Server, m: messages.any("NewLeader") },
        by: "server",
        guard: { follows, isNew: (s, { server, m }) => s.server[server].currentEpoch < m.epoch },
        effect: (s, { server, m }) => {
          s.server[server].history = [...m.history];
          s.server[server].currentEpoch = m.epoch;
          s.messages.add({ type: "AckLeader", epoch: m.epoch, from: server });
        },
      },

      // Broadcast.

      /** The leader can propose a transaction before the previous one is committed. */
      propose: {
        params: { epoch: Epoch, number: Counter },
        guard: {
          established: (s, { epoch }) => isEstablished(s, epoch),
          next: (s, { epoch, number }) =>
            number <= proposals[epoch] && s.messages.where({ type: "Propose", epoch }).length === number - 1,
        },
        effect: (s, { epoch, number }) => s.messages.add({ type: "Propose", epoch, number }),
      },

      ack: {
        params: { server: Server, m: messages.any("Propose") },
        by: "server",
        guard: {
          follows: (s, { server, m }) => follows(s, { server, m }) && s.server[server].currentEpoch === m.epoch,
          inOrder: (s, { server, m }) =>
            s.server[server].history.filter((txn) => txn.epoch === m.epoch).length === m.number - 1,
        },
        effect: (s, { server, m }) => {
          s.server[server].history.push({ epoch: m.epoch, number: m.number });
          s.messages.add({ type: "Ack", epoch: m.epoch, number: m.number, from: server });
        },
      },

      deliver: {
        params: { server: Server },
        by: "server",
        guard: (s, { server }) => {
          const { currentEpoch, history, delivered } = s.server[server];
          return delivered.length < history.length && isCommitted(s, currentEpoch, history[delivered.length]);
        },
        effect: (s, { server }) => {
          const { history, delivered } = s.server[server];
          s.server[server].delivered.push(history[delivered.length]);
        },
      },
    },

    invariants: {
      /** Agreement and total order: for any two servers, one's delivered sequence is a prefix of the other's. */
      totalOrder: (s) => Server.every((a) => Server.every((b) => agree(s.server[a].delivered, s.server[b].delivered, isSame))),

      /** Primary order: each leader's transactions are delivered in order, without gaps, and before those of later leaders. */
      primaryOrder: (s) =>
        Server.every((one) => s.server[one].delivered.every((txn, i, all) => isNext(lastOf(all.slice(0, i)), txn))),

      /** Primary integrity: before a leader starts to broadcast, it has every transaction delivered in earlier epochs. */
      leaderHasDelivered: (s) =>
        s.messages.where({ type: "NewLeader" }).every(({ epoch, history }) => {
          const older = (one: Id<"server">) => s.server[one].delivered.filter((txn) => txn.epoch < epoch);
          return !isEstablished(s, epoch) || Server.every((one) => isPrefix(older(one), history, isSame));
        }),

      /** Every delivered transaction is on the disks of a majority. */
      deliveredIsOnMajority: (s) =>
        Server.every((one) => byQuorum((other) => isPrefix(s.server[one].delivered, s.server[other].history, isSame))),

      /** Any server that could become the next leader has every delivered transaction. This looks one epoch past the bound. */
      electableHasDelivered: (s) =>
        Server.every((candidate) => {
          const isElectable = byQuorum((other) => {
            const { currentEpoch, history } = s.server[other];
            return isAsRecent(s.server[candidate], { currentEpoch, last: lastOf(history) });
          });
          return !isElectable || Server.every((one) => isPrefix(s.server[one].delivered, s.server[candidate].history, isSame));
        }),

      /** A server that has acknowledged a leader has that leader's history, until it follows a later one. */
      followerHasHistory: (s) =>
        s.messages.where({ type: "NewLeader" }).every(({ epoch, history }) =>
          s.messages.where({ type: "AckLeader", epoch }).every(({ from }) => {
            const follower = s.server[from];
            return follower.acceptedEpoch > epoch || isPrefix(history, follower.history, isSame);
          }),
        ),

      /** A leader proposes nothing until a majority has adopted its history. */
      establishedBeforeProposing: (s) => s.messages.where({ type: "Propose" }).every(({ epoch }) => isEstablished(s, epoch)),
    },

    refines: {
      replicatedLog: refinesLog(refines, Server, { entries: transactions.length, commands: transactions.length }, (s) => ({
        log: toCommands(longestLog(Epoch.values.map((epoch) => committedIn(s, epoch)))),
        applied: (server) => toCommands(s.server[server].delivered),
      })),
    },

    fairness: {
      ackEpoch: eachServerUp,
      newLeader: { weak: ["m"], where: ({ m }) => m.epoch === lastEpoch },
      ackLeader: eachServerUp,
      propose: { weak: ["epoch"], where: ({ epoch }) => epoch === lastEpoch },
      ack: eachServerUp,
      deliver: eachServerUp,
    },

    liveness: {
      /** Unless its history is behind, the last epoch's leader gets all its transactions delivered by every server that is up. */
      lastLeaderDelivers: when(
        live,
        leadsTo(
          (s) => s.messages.where({ type: "NewEpoch", epoch: lastEpoch }).some((m) => staysUp(m.leader)),
          (s) => isLastLeaderBehind(s) || Server.filter(staysUp).every((server) => hasFinishedLastEpoch(s, server)),
        ),
      ),
    },

    witnesses: {
      /** Every server delivers a transaction. */
      everyoneDelivers: (s) => Server.every((one) => s.server[one].delivered.length > 0),

      /** Some server delivers every transaction of every leader. */
      allDelivered: when(strict, (s) => Server.some((one) => s.server[one].delivered.length === transactions.length)),
    },
  });
};
