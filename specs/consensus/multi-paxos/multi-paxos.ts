/**
 * Multi-Paxos: replicas execute the same commands in the same order, whichever processes crash.
 *
 * The log consists of slots, and Paxos chooses one command for each. The leader of a ballot requests promises once for all
 * slots (phase 1), and then needs one round trip per command (phase 2). It can propose in several slots before the first reply
 * arrives. So when a leader fails, an empty slot may precede one that has votes. The next leader fills such a gap with a no-op.
 * Replicas execute the chosen commands in slot order, and a lagging replica catches up from another. A command can also replace
 * the acceptors. The change takes effect a fixed number of slots later, and no leader proposes further ahead than that.
 *
 * The constant `nodes` selects the variant for checking a port, in multi-paxos-nodes.ts.
 *
 * Source:     Lamport, "Paxos Made Simple", 2001, section 3; van Renesse and Altinbuken, "Paxos Made Moderately Complex", ACM
 *             Computing Surveys 47(3), 2015.
 * Simplified: A leader is identified by its ballot, and has no state besides the messages it has sent. Messages are never lost,
 *            but may never be received. An acceptor persists its state before it replies, so a crash is just a pause. Replicas
 *            count votes themselves. Catching up is one step. There are no clients: a leader may propose any command, and
 *            one command may be chosen in two slots.
 * Added:      Without `live`, a leader never proposes a command in two slots, even if the acceptors report it in both. That
 *            leaves out some runs, and can block a third leader.
 */
import type { Id, Read } from "../../language/index.ts";
import {
  ids,
  leadsTo,
  listOf,
  mapOf,
  oneOf,
  optional,
  range,
  record,
  sentMessages,
  setOf,
  spec,
  subsets,
  typed,
  when,
} from "../../language/index.ts";
import { agree, isPrefix } from "../../prefixes.ts";
import { latestVotes } from "../../quorums.ts";
import { refinesLog } from "../log-refinement.ts";
import { type MultiPaxosNodes, multiPaxosNodes } from "./multi-paxos-nodes.ts";

export interface MultiPaxos {
  readonly acceptors: number;
  readonly replicas: number;
  readonly commands: number;
  readonly slots: number;
  readonly ballots: number;
  /** If set, the first command replaces one half of the acceptors with the other, taking effect this many slots later. */
  readonly replacedAfter?: number;
  /** Also checks that the protocol refines replicated-log.ts. */
  readonly refines?: boolean;
  /** Also checks progress. That needs a fixed set of acceptors, and at least as many commands as slots. */
  readonly live?: boolean;
  /** It has no effect, but saved traces and checkpoints name it. */
  readonly strict?: boolean;
}

const plainMultiPaxos = (constants: MultiPaxos) => {
  const { acceptors, replicas, commands, slots, ballots, replacedAfter, refines = false, live = false } = constants;
  const Acceptor = ids("acceptor", acceptors);
  const Replica = ids("replica", replicas);
  const Command = ids("command", commands);
  const Slot = range(1, slots);
  const Ballot = range(0, ballots - 1);
  const BallotOrNone = range(-1, ballots - 1);
  /** The content of a slot. Null is the no-op. */
  const Entry = optional(Command);

  const messages = sentMessages({
    "1a": { bal: Ballot },
    /** The acceptor's latest vote in one slot. A promise consists of one such message per slot, all sent together. */
    "1b": { bal: Ballot, acc: Acceptor, slot: Slot, mbal: BallotOrNone, cmd: Entry },
    /** `members` is the set of acceptors that the leader believes decides this slot. Only their votes count. */
    "2a": { bal: Ballot, slot: Slot, cmd: Entry, members: oneOf("first", "second") },
    "2b": { bal: Ballot, acc: Acceptor, slot: Slot, cmd: Entry },
  });

  const state = {
    /** The highest ballot that the acceptor has taken part in across all slots, and its latest vote in each slot. */
    acceptor: mapOf(Acceptor, record({ maxBal: BallotOrNone, vote: mapOf(Slot, record({ bal: BallotOrNone, cmd: Entry })) })),
    /** The commands that each replica has executed. */
    replica: mapOf(Replica, record({ log: listOf(Entry, { atMost: slots }) })),
    messages,
  };
  type State = Read<typeof state>;
  type Entry = Id<"command"> | null;
  type Proposal = { bal: number; slot: number; cmd: Entry; members: "first" | "second" };

  const majoritiesOf = (members: readonly Id<"acceptor">[]) =>
    subsets(Acceptor).filter((some) => some.length * 2 > members.length && some.every((acc) => members.includes(acc)));
  const split = replacedAfter === undefined ? acceptors : acceptors / 2;
  const Quorums = { first: majoritiesOf(Acceptor.values.slice(0, split)), second: majoritiesOf(Acceptor.values.slice(split)) };

  const isAccepted = (s: State, { bal, slot, cmd, members }: Proposal) =>
    Quorums[members].some((quorum) => quorum.every((acc) => s.messages.has({ type: "2b", bal, acc, slot, cmd })));
  const isChosen = (s: State, slot: number, cmd: Entry) =>
    s.messages.where({ type: "2a", slot, cmd }).some((m) => isAccepted(s, m));
  const chosenIn = (s: State, slot: number) => Entry.filter((cmd) => isChosen(s, slot, cmd));

  /** The earlier slots whose commands determine the acceptors for this slot. */
  const slotsThatMatterTo = (slot: number) => Slot.filter((earlier) => earlier + (replacedAfter ?? slots) <= slot);
  const membersFor = (s: State, slot: number) =>
    slotsThatMatterTo(slot).some((earlier) => isChosen(s, earlier, Command.values[0])) ? "second" : "first";

  /** The quorum's phase 1b messages for a ballot, or an empty list unless all its members have replied. */
  const reportsOf = (s: State, bal: number, quorum: readonly Id<"acceptor">[]) => {
    const reports = s.messages.where({ type: "1b", bal }).filter((m) => quorum.includes(m.acc));
    return reports.length === quorum.length * Slot.size ? reports : [];
  };

  const isReported = (s: State, bal: number, slot: number, cmd: Entry) =>
    s.messages.where({ type: "1b", bal, slot, cmd }).some((m) => m.mbal >= 0);

  /** The chosen commands, up to the first slot that has none. */
  const chosenLog = (s: State) => {
    const log: Entry[] = [];
    for (const slot of Slot) {
      const chosen = chosenIn(s, slot);
      if (chosen.length === 0) break;
      log.push(chosen[0]);
    }
    return log;
  };
  /** The replicated log numbers its commands, so a refinement is not symmetric in them. The no-op is 0. */
  const toNumbers = (log: readonly Entry[]) => log.map((cmd) => (cmd === null ? 0 : Command.values.indexOf(cmd) + 1));
  const symmetric = refines ? [Acceptor, Replica] : [Acceptor, Replica, Command];

  /** Progress needs only a bare majority. The other acceptors may stop at any time. */
  const staysUp = ({ acc }: { acc: Id<"acceptor"> }) => Acceptor.values.indexOf(acc) <= acceptors / 2;

  return spec({
    name: "multi-paxos",

    state,

    symmetric: replacedAfter === undefined ? symmetric : [Replica],

    init: { acceptor: { maxBal: -1, vote: { bal: -1, cmd: null } }, replica: { log: [] }, messages: [] },

    boundConditions: ["room"],

    actions: {
      // Phase 1, once for all slots.

      phase1a: { params: { bal: Ballot }, effect: (s, { bal }) => s.messages.add({ type: "1a", bal }) },

      phase1b: {
        params: { acc: Acceptor, m: messages.any("1a") },
        by: "acc",
        guard: (s, { acc, m }) => m.bal > s.acceptor[acc].maxBal,
        effect: (s, { acc, m }) => {
          s.acceptor[acc].maxBal = m.bal;
          for (const slot of Slot.values) {
            const { bal, cmd } = s.acceptor[acc].vote[slot];
            s.messages.add({ type: "1b", bal: m.bal, acc, slot, mbal: bal, cmd });
          }
        },
      },

      // Phase 2, for each slot.

      phase2a: {
        params: { bal: Ballot, slot: Slot, cmd: Entry },
        guard: {
          next: (s, { bal, slot }) => s.messages.where({ type: "2a", bal }).length === slot - 1,
          membersKnown: (s, { slot }) => slotsThatMatterTo(slot).every((earlier) => chosenIn(s, earlier).length > 0),
          safe: (s, { bal, slot, cmd }) =>
            Quorums[membersFor(s, slot)].some((quorum) => {
              const reports = reportsOf(s, bal, quorum);
              const inSlot = reports.filter((m) => m.slot === slot);
              const votes = latestVotes(inSlot, (m) => m.mbal);
              if (votes.length > 0) return votes.some((m) => m.cmd === cmd);
              const isGap = reports.some((m) => m.slot > slot && m.mbal >= 0);
              return reports.length > 0 && isGap === (cmd === null);
            }),
          /** A leader does not propose a command twice. To make progress, it must if the acceptors report it again. */
          once: (s, { bal, slot, cmd }) =>
            cmd === null || s.messages.where({ type: "2a", bal, cmd }).length === 0 || (live && isReported(s, bal, slot, cmd)),
        },
        effect: (s, { bal, slot, cmd }) => s.messages.add({ type: "2a", bal, slot, cmd, members: membersFor(s, slot) }),
      },

      phase2b: {
        params: { acc: Acceptor, m: messages.any("2a") },
        by: "acc",
        guard: (s, { acc, m }) => m.bal >= s.acceptor[acc].maxBal,
        effect: (s, { acc, m }) => {
          s.acceptor[acc].maxBal = m.bal;
          s.acceptor[acc].vote[m.slot].bal = m.bal;
          s.acceptor[acc].vote[m.slot].cmd = m.cmd;
          s.messages.add({ type: "2b", bal: m.bal, acc, slot: m.slot, cmd: m.cmd });
        },
      },

      // The replicas.

      execute: {
        params: { r: Replica, cmd: Entry },
        by: "r",
        guard: {
          room: (s, { r }) => s.replica[r].log.length < Slot.size,
          chosen: (s, { r, cmd }) => isChosen(s, s.replica[r].log.length + 1, cmd),
        },
        effect: (s, { r, cmd }) => {
          s.replica[r].log.push(cmd);
        },
      },

      /** A lagging replica copies the commands it has missed from another replica. */
      catchUp: {
        when: Replica.size > 1,
        params: { r: Replica, from: Replica },
        by: "r",
        guard: (s, { r, from }) => s.replica[from].log.length > s.replica[r].log.length,
        effect: (s, { r, from }) => {
          const missing = s.replica[from].log.slice(s.replica[r].log.length);
          s.replica[r].log.push(...missing);
        },
      },
    },

    derived: { chosen: typed(mapOf(Slot, setOf(Entry)), (s) => (slot) => chosenIn(s, slot)) },

    invariants: {
      /** At most one command is chosen in each slot. */
      logAgreement: (s) => Slot.every((slot) => chosenIn(s, slot).length <= 1),

      /** For any two replicas, one's log is a prefix of the other's. */
      prefixAgreement: (s) => Replica.every((one) => Replica.every((other) => agree(s.replica[one].log, s.replica[other].log))),

      /** A replica executes only the command that was chosen for each slot. */
      executedIsChosen: (s) => Replica.every((r) => s.replica[r].log.every((cmd, i) => isChosen(s, i + 1, cmd))),

      /** Each proposal goes to the acceptors determined by the commands chosen in earlier slots. */
      membersFollowLog: (s) => s.messages.where({ type: "2a" }).every((m) => m.members === membersFor(s, m.slot)),

      /** An acceptor remembers its latest vote in each slot, because it must report it. */
      votesAreKept: (s) =>
        s.messages.where({ type: "2b" }).every(({ bal, acc, slot }) => bal <= s.acceptor[acc].vote[slot].bal),
    },

    steps: {
      /** An executed command is never undone. */
      executedStays: (before, after) => Replica.every((r) => isPrefix(before.replica[r].log, after.replica[r].log)),
    },

    refines: {
      replicatedLog: refinesLog(refines, Replica, { entries: slots, commands: commands + 1 }, (s) => ({
        log: toNumbers(chosenLog(s)),
        applied: (r) => toNumbers(s.replica[r].log),
      })),
    },

    fairness: {
      phase1b: { weak: ["acc"], where: staysUp },
      phase2a: { weak: ["bal"], where: ({ bal }) => bal === ballots - 1 },
      phase2b: { weak: ["acc"], where: staysUp },
      execute: { weak: ["r"] },
    },

    liveness: {
      /** Once the last ballot starts, no higher ballot can interrupt it, so every replica eventually executes every slot. */
      lastLeaderFillsLog: when(
        live,
        leadsTo(
          (s) => s.messages.has({ type: "1a", bal: ballots - 1 }),
          (s) => Replica.every((r) => s.replica[r].log.length === Slot.size),
        ),
      ),
    },

    witnesses: {
      everyoneExecutes: (s) => Replica.every((r) => s.replica[r].log.length === Slot.size),

      /** A single phase 1 is enough to choose commands in all slots. */
      steady: (s) => Slot.every((slot) => chosenIn(s, slot).length > 0) && s.messages.where({ type: "1a" }).length === 1,

      /** A no-op is chosen in one slot, and a command in the next. */
      gapFilled: (s) => chosenIn(s, 1).includes(null) && chosenIn(s, 2).some((cmd) => cmd !== null),

      /** A replica executes a command that was chosen by the new acceptors alone. */
      replaced: when(replacedAfter !== undefined, (s) =>
        Replica.some((r) => s.replica[r].log.length === Slot.size && membersFor(s, Slot.size) === "second"),
      ),
    },
  });
};

export function multiPaxos(constants: MultiPaxosNodes): ReturnType<typeof multiPaxosNodes>;
export function multiPaxos(constants: MultiPaxos): ReturnType<typeof plainMultiPaxos>;
export function multiPaxos(constants: MultiPaxos | MultiPaxosNodes) {
  return "nodes" in constants ? multiPaxosNodes(constants) : plainMultiPaxos(constants);
}

multiPaxos.followDefaults = { ballots: Number.MAX_SAFE_INTEGER, slots: 100_000, commands: 1_000 };
multiPaxos.followOptions = {
  invariants: "end",
  // Only the variant with `nodes` has proposals, and only that one can have so many slots.
  grows: { slots: (s: { readonly proposals?: readonly unknown[] }) => ("proposals" in s ? (s.proposals?.length ?? 0) : 0) },
} as const;
