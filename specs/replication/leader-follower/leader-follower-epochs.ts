/**
 * Leader-follower replication without a reliable failover service: several leaders can be active at once, in different epochs.
 *
 * A replica that enters an epoch reports its last entry and stops following earlier leaders. A replica becomes the leader of an
 * epoch if its log is at least as up to date as those of enough reports. The leader commits an entry of its own epoch once
 * enough replicas have stored it. The mode sets both numbers so that they add up to more than the number of replicas, which
 * puts every committed entry into the log of every later leader. The asynchronous mode needs one of each, and can lose
 * committed entries.
 *
 * There is no network. `epoch[e]` holds what has been sent in an epoch, and only grows. A replica may act on any of it at any
 * time or never, so loss, duplication, reordering and partitions need no actions.
 *
 * Source:     Kleppmann, "Designing Data-Intensive Applications", 2017, chapter 5, for the modes; Ongaro and Ousterhout, "In
 *             Search of an Understandable Consensus Algorithm", USENIX ATC 2014, section 5.4, for the rules of elections and
 *             commits; Howard, Malkhi and Spiegelman, "Flexible Paxos", OPODIS 2016, for quorums of different sizes.
 * Simplified: A replica sends nothing until its earlier writes are durable, so a step and its disk write are one action. Each
 *             epoch has one owner, which appoints at most one leader; the owner is not modelled. Logs are never compacted.
 *             With `requests`, a leader ignores a retry of a command that its log has.
 */

import { isSubmitted } from "../../consensus/log-clients.ts";
import { longestLog, refinesLog, serveRequests } from "../../consensus/log-refinement.ts";
import { expectOneOf } from "../../expect-one-of.ts";
import type { Id, Read, Write } from "../../language/index.ts";
import { boolean, ids, listOf, mapOf, optional, range, record, setOf, spec, when } from "../../language/index.ts";
import { isAtLeast, sharedLength } from "../../prefixes.ts";

export interface LeaderFollowerEpochs {
  readonly mode: "sync" | "majority" | "semi-sync" | "async";
  readonly replicas: number;
  readonly epochs: number;
  /** The maximum length of a log. */
  readonly entries: number;
  /** The number of distinct commands (default: 1). */
  readonly values?: number;
  /** Also checks that the protocol refines replicated-log.ts, or the weaker `appliedWasCommitted` in the asynchronous mode. */
  readonly refines?: boolean;
  /** Clients submit the `values` commands, and the refinement includes their requests. It turns `refines` on. */
  readonly requests?: boolean;
}

interface Entry {
  readonly epoch: number;
  readonly value: number;
}
type Log = readonly Entry[];

const epochAt = (log: Log, index: number) => (index === 0 ? 0 : log[index - 1].epoch);
const isSame = (one: Entry, other: Entry) => one.epoch === other.epoch && one.value === other.value;
const agreeUpTo = (one: Log, other: Log, index: number) => sharedLength(one, other, isSame) >= index;
/** Whether `log` has an entry at `index` with the same epoch as the one in `source`. */
const matchesAt = (log: Log, source: Log, index: number) =>
  index <= log.length && epochAt(log, index) === epochAt(source, index);

/** Returns the last index in `after..upTo` up to which `log` already has the entries of `source` that follow `after`. */
const lastMatch = (log: Log, source: Log, after: number, upTo: number) => {
  let index = after;
  while (index < upTo && matchesAt(log, source, index + 1)) index++;
  return index;
};

/** How many replicas must store an entry, and how many must report in a failover. */
export const getQuorums = (mode: LeaderFollowerEpochs["mode"], replicas: number): { copies: number; reports: number } => {
  const copies = { sync: replicas, majority: Math.floor(replicas / 2) + 1, "semi-sync": Math.min(2, replicas), async: 1 }[mode];
  return { copies, reports: mode === "async" ? 1 : replicas - copies + 1 };
};

export const leaderFollowerEpochs = (constants: LeaderFollowerEpochs) => {
  const { mode, replicas, entries, values = 1, requests = false, refines = requests } = constants;
  expectOneOf("mode", mode, ["sync", "majority", "semi-sync", "async"]);
  const { copies: copiesNeeded, reports: reportsNeeded } = getQuorums(mode, replicas);

  const Replica = ids("replica", replicas);
  const Epoch = range(1, constants.epochs);
  const EpochOrNone = range(0, constants.epochs);
  const Index = range(0, entries);
  const Value = range(0, values - 1);
  const Log = listOf(record({ epoch: Epoch, value: Value }), { atMost: entries });

  const state = {
    /** The epoch and the log are on disk. */
    replica: mapOf(Replica, record({ epoch: EpochOrNone, log: Log, leads: boolean, commitIndex: Index })),
    epoch: mapOf(
      Epoch,
      record({
        /** The replicas that have entered the epoch, and the last entry that each had then. */
        entered: setOf(Replica),
        last: mapOf(Replica, record({ epoch: EpochOrNone, index: Index })),
        leader: optional(Replica),
        /** The leader may have sent any part of this log, with any commit index up to this one. */
        log: Log,
        commitIndex: Index,
        /** How much of the leader's log each replica has acknowledged. */
        stored: mapOf(Replica, Index),
      }),
    ),
  };
  type State = Read<typeof state>;
  type Actor = { readonly r: Id<"replica"> };

  /** The messages that have been sent in the replica's epoch, which must not be 0. */
  const current = (s: State, r: Id<"replica">) => s.epoch[s.replica[r].epoch];
  const leads = (s: State, { r }: Actor) => s.replica[r].leads;
  const follows = (s: State, { r }: Actor) =>
    s.replica[r].epoch > 0 && current(s, r).leader !== null && current(s, r).leader !== r;

  /** Makes the replica's log match the leader's up to `upTo`, given that it does up to `after`, and acknowledges that. */
  const copyEntries = (s: Write<typeof state>, r: Id<"replica">, after: number, upTo: number) => {
    const { log, epoch } = s.replica[r];
    const { log: source, stored } = s.epoch[epoch];
    const kept = lastMatch(log, source, after, upTo);
    // Truncate only at a conflict, because later entries may already be acknowledged.
    if (kept < upTo) log.length = kept;
    for (let index = kept; index < upTo; index++) log.push(source[index]);
    stored[r] = Math.max(stored[r], upTo);
  };

  /** The committed commands of a replica or an epoch. Entries of different epochs count as different commands. */
  const committedCommands = ({ log, commitIndex }: { readonly log: Log; readonly commitIndex: number }) =>
    log.slice(0, commitIndex).map(({ epoch, value }) => (epoch - 1) * values + value);

  const protocol = spec({
    name: "leader-follower-epochs",

    state,

    symmetric: [Replica],

    init: {
      replica: { epoch: 0, log: [], leads: false, commitIndex: 0 },
      epoch: { entered: [], last: { epoch: 0, index: 0 }, leader: null, log: [], commitIndex: 0, stored: 0 },
    },

    boundConditions: ["room"],

    actions: {
      // Failover.

      enterEpoch: {
        params: { r: Replica, epoch: Epoch },
        by: "r",
        guard: { later: (s, { r, epoch }) => epoch > s.replica[r].epoch },
        effect: (s, { r, epoch }) => {
          const { log } = s.replica[r];
          s.replica[r].epoch = epoch;
          s.replica[r].leads = false;
          // Reports no longer matter once the epoch has a leader.
          if (s.epoch[epoch].leader !== null) return;
          s.epoch[epoch].entered.add(r);
          s.epoch[epoch].last[r].epoch = epochAt(log, log.length);
          s.epoch[epoch].last[r].index = log.length;
        },
      },

      becomeLeader: {
        params: { r: Replica },
        by: "r",
        guard: {
          vacant: (s, { r }) => s.replica[r].epoch > 0 && current(s, r).leader === null,
          upToDate: (s, { r }) => {
            const { entered, last } = current(s, r);
            const position = (q: Id<"replica">) => [last[q].epoch, last[q].index];
            return Replica.count((q) => entered.has(q) && isAtLeast(position(r), position(q))) >= reportsNeeded;
          },
        },
        effect: (s, { r }) => {
          const sent = s.epoch[s.replica[r].epoch];
          s.replica[r].leads = true;
          sent.leader = r;
          sent.log = [...s.replica[r].log];
          sent.commitIndex = s.replica[r].commitIndex;
          sent.stored[r] = sent.log.length;
          sent.entered.clear();
          for (const q of Replica) {
            sent.last[q].epoch = 0;
            sent.last[q].index = 0;
          }
        },
      },

      // The leader.

      appendEntry: {
        params: { r: Replica, value: Value },
        by: "r",
        guard: { leads, room: (s, { r }) => s.replica[r].log.length < entries },
        effect: (s, { r, value }) => {
          const { epoch, log } = s.replica[r];
          log.push({ epoch, value });
          s.epoch[epoch].log.push({ epoch, value });
          s.epoch[epoch].stored[r] = log.length;
        },
      },

      commit: {
        params: { r: Replica, index: Index },
        by: "r",
        guard: {
          leads,
          further: (s, { r, index }) => index > s.replica[r].commitIndex && index <= s.replica[r].log.length,
          stored: (s, { r, index }) => Replica.count((q) => current(s, r).stored[q] >= index) >= copiesNeeded,
          // A log without an entry of an earlier epoch can win a failover, however many replicas have that entry.
          ownEpoch: (s, { r, index }) => epochAt(s.replica[r].log, index) === s.replica[r].epoch,
        },
        effect: (s, { r, index }) => {
          s.replica[r].commitIndex = index;
          s.epoch[s.replica[r].epoch].commitIndex = index;
        },
      },

      // Followers.

      acceptEntries: {
        params: { r: Replica, after: Index, upTo: Index },
        by: "r",
        guard: {
          follows,
          sent: (s, { r, after, upTo }) => after <= upTo && upTo <= current(s, r).log.length,
          previousMatches: (s, { r, after }) => matchesAt(s.replica[r].log, current(s, r).log, after),
          // Applied entries cannot be undone. Only an asynchronous leader can lack them, and it must send a snapshot.
          keepsApplied: (s, { r, after, upTo }) =>
            lastMatch(s.replica[r].log, current(s, r).log, after, upTo) >= Math.min(upTo, s.replica[r].commitIndex),
        },
        effect: (s, { r, after, upTo }) => copyEntries(s, r, after, upTo),
      },

      learnCommit: {
        params: { r: Replica, index: Index },
        by: "r",
        guard: {
          follows,
          further: (s, { r, index }) => index > s.replica[r].commitIndex,
          committed: (s, { r, index }) => index <= current(s, r).commitIndex,
          compared: (s, { r, index }) => index <= current(s, r).stored[r],
        },
        effect: (s, { r, index }) => {
          s.replica[r].commitIndex = index;
        },
      },

      /** A snapshot stands for the leader's entries up to `index`. */
      installSnapshot: {
        // A synchronous leader commits only what every follower already has.
        when: mode !== "sync",
        params: { r: Replica, index: Index },
        by: "r",
        guard: {
          follows,
          committed: (s, { r, index }) => index <= current(s, r).commitIndex,
          missing: (s, { r, index }) => !matchesAt(s.replica[r].log, current(s, r).log, index),
        },
        effect: (s, { r, index }) => {
          let after = Math.min(index, s.replica[r].log.length);
          while (!matchesAt(s.replica[r].log, s.epoch[s.replica[r].epoch].log, after)) after--;
          copyEntries(s, r, after, index);
          s.replica[r].commitIndex = index;
        },
      },

      /** A replica crashes and restarts with the commit index of its last checkpoint. */
      restart: {
        role: "fault",
        environment: true,
        params: { r: Replica, commitIndex: Index },
        guard: { checkpointed: (s, { r, commitIndex }) => commitIndex <= s.replica[r].commitIndex },
        effect: (s, { r, commitIndex }) => {
          s.replica[r].leads = false;
          s.replica[r].commitIndex = commitIndex;
        },
      },
    },

    invariants: {
      /** If two logs have an entry with the same epoch at the same index, they are identical up to that index. */
      logsMatch: (s) =>
        Replica.every((r) =>
          Replica.every((q) => {
            const [one, other] = [s.replica[r].log, s.replica[q].log];
            return agreeUpTo(one, other, one.findLastIndex((_, i) => matchesAt(other, one, i + 1)) + 1);
          }),
        ),

      /** A leader has every entry that was committed in an earlier epoch. */
      committedSurvives: when(mode !== "async", (s) =>
        Replica.every((r) => {
          const { leads, epoch, log } = s.replica[r];
          return !leads || Epoch.every((e) => e >= epoch || agreeUpTo(s.epoch[e].log, log, s.epoch[e].commitIndex));
        }),
      ),

      /** No two replicas apply different entries at the same index. */
      appliedAgree: when(mode !== "async", (s) =>
        Replica.every((r) =>
          Replica.every((q) =>
            agreeUpTo(s.replica[r].log, s.replica[q].log, Math.min(s.replica[r].commitIndex, s.replica[q].commitIndex)),
          ),
        ),
      ),

      /** An asynchronous replica answers from a prefix of what one leader committed, although a later leader may lack it. */
      appliedWasCommitted: when(refines && mode === "async", (s) =>
        Replica.every((r) => {
          const { log, commitIndex } = s.replica[r];
          return Epoch.some((e) => s.epoch[e].commitIndex >= commitIndex && agreeUpTo(s.epoch[e].log, log, commitIndex));
        }),
      ),
    },

    witnesses: {
      followerApplies: (s) => Replica.some((r) => s.replica[r].commitIndex > 0 && Epoch.every((e) => s.epoch[e].leader !== r)),

      /** A leader lacks an entry that a replica has applied. */
      committedIsLost: when(mode === "async", (s) =>
        Replica.some((r) =>
          Replica.some(
            (q) =>
              leads(s, { r }) &&
              s.replica[q].epoch < s.replica[r].epoch &&
              !agreeUpTo(s.replica[q].log, s.replica[r].log, s.replica[q].commitIndex),
          ),
        ),
      ),
    },

    refines: {
      replicatedLog: refinesLog(refines && mode !== "async", Replica, { entries, commands: Epoch.size * values }, (s) => ({
        log: longestLog(Epoch.values.map((e) => committedCommands(s.epoch[e]))),
        applied: (r) => committedCommands(s.replica[r]),
      })),
    },

    // A resent or duplicated message makes correct code take these steps again.
    repeatable: {
      enterEpoch: (s, { r, epoch }) => s.replica[r].epoch === epoch,
      becomeLeader: leads,
      commit: (s, { r, index }) => leads(s, { r }) && s.replica[r].commitIndex === index,
      learnCommit: (s, { r, index }) => s.replica[r].commitIndex === index,
    },
  });

  return serveRequests(requests, protocol, {
    commands: values,
    guards: {
      appendEntry: {
        submitted: (s, { value }) => isSubmitted(s, value),
        /** A client may retry with any leader. */
        notInLog: (s, { r, value }) => s.replica[r].log.every((entry) => entry.value !== value),
      },
    },
    isCommitted: (s, command) =>
      Replica.some((r) => s.replica[r].log.slice(0, s.replica[r].commitIndex).some(({ value }) => value === command)),
  });
};

leaderFollowerEpochs.followDefaults = { epochs: 200, entries: 10_000, values: 1_000 };
// The invariants follow from the guards, and are too slow to evaluate after every step of a long run.
leaderFollowerEpochs.followOptions = { invariants: "end" } as const;
