/**
 * Why leader-follower-epochs.ts keeps its invariants in the three modes that promise durability, for any number of replicas,
 * epochs, entries and commands. Run it with `quorate prove leader-follower-epochs`.
 *
 * 1. Logs. Each epoch has one log, which only grows. Logs that share an entry share all entries before it.
 * 2. Leaders. Call an entry *open* if enough replicas have stored it in its own epoch, or still can. One of them reports to
 *    each later leader, which is as up to date, and so has the entry.
 * 3. Commits. Whatever is committed is open, or precedes an open entry.
 *
 * Below, `e` and `u` are epochs, and the positions `k` and `q` count from 0.
 */
import { addFinality } from "../../consensus/log-finality.ts";
import { addLogValidity, createValidityProof } from "../../consensus/log-validity.ts";
import type { AnySpec, Id, Instance, Premises, Read, Write } from "../../language/index.ts";
import { instancesOf } from "../../language/index.ts";
import { getQuorums, type LeaderFollowerEpochs, leaderFollowerEpochs } from "./leader-follower-epochs.ts";

type Spec = ReturnType<typeof leaderFollowerEpochs>;
type State = Read<Spec["state"]>;
type R = Id<"replica">;
type Log = State["replica"][R]["log"];

const has = (log: Log, k: number, epoch: number) => k < log.length && log[k].epoch === epoch;

/** Whether the replica has its leader's entry at `index`. By the lemma `ownMatches`, it then has all earlier ones too. */
const hasLeadersEntry = (s: State, r: R, index: number) =>
  index === 0 || has(s.replica[r].log, index - 1, s.epoch[s.replica[r].epoch].log[index - 1].epoch);

const copyEntries = (s: Write<Spec["state"]>, r: R, after: number, upTo: number): undefined => {
  const { log, epoch } = s.replica[r];
  const { log: source, stored } = s.epoch[epoch];
  if (!hasLeadersEntry(s, r, upTo)) {
    log.length = after;
    log.push(...source.slice(after, upTo));
  }
  stored[r] = Math.max(stored[r], upTo);
};

/**
 * In the spec, a follower searches for the first entry that it lacks, and copies from there, in loops that the prover cannot
 * translate. Here it compares only the last entry, and copies the whole batch. Wherever `ownMatches` holds, that is the same
 * step. The lemma holds in every run of this version, so the spec has no other runs.
 */
const leaderFollowerRestated = (constants: LeaderFollowerEpochs): Spec => {
  const plain = leaderFollowerEpochs(constants);
  const { acceptEntries, installSnapshot } = plain.actions;
  return {
    ...plain,
    actions: {
      ...plain.actions,
      acceptEntries: {
        ...acceptEntries,
        guard: {
          ...acceptEntries.guard,
          keepsApplied: (s: State, { r, upTo }: { readonly r: R; readonly upTo: number }) =>
            hasLeadersEntry(s, r, Math.min(upTo, s.replica[r].commitIndex)),
        },
        effect: (s, { r, after, upTo }) => copyEntries(s, r, after, upTo),
      },
      installSnapshot: {
        ...installSnapshot,
        effect: (s, { r, index }) => {
          copyEntries(s, r, 0, index);
          s.replica[r].commitIndex = index;
        },
      },
    },
  };
};

const isSame = (one: Log[number], other: Log[number]) => one.epoch === other.epoch && one.value === other.value;
const match = (one: Log, other: Log) =>
  one.every(({ epoch }, k) => !has(other, k, epoch) || one.every((entry, q) => q > k || isSame(entry, other[q])));
const shares = (one: Log, other: Log, count: number) =>
  count <= one.length && count <= other.length && one.every((entry, k) => k >= count || isSame(entry, other[k]));
const isSorted = (log: Log) => log.every(({ epoch }, k) => log.every((old, q) => q > k || old.epoch <= epoch));
const isRooted = (s: State, log: Log) => log.every(({ epoch }, k) => has(s.epoch[epoch].log, k, epoch));
const isLed = (s: State, e: number) => s.epoch[e].leader !== null;
const getLast = (log: Log) => ({ epoch: log.length === 0 ? 0 : log[log.length - 1].epoch, index: log.length });
const reaches = (last: ReturnType<typeof getLast>, e: number, k: number) =>
  last.epoch > e || (last.epoch === e && last.index > k);

/** Adds the properties that only this proof states. A test also adds them to the spec's mutants. */
export const strengthen = (plain: Spec): Spec => {
  const [Replica, Epoch] = [plain.state.replica.keys, plain.state.epoch.keys];
  /** A replica applies only what some leader has committed. */
  const appliedIsCommitted = (s: State) =>
    Replica.every((r) => {
      const { log, commitIndex } = s.replica[r];
      return log.every(
        (entry, k) => k >= commitIndex || Epoch.some((u) => k < s.epoch[u].commitIndex && isSame(entry, s.epoch[u].log[k])),
      );
    });
  const extended = {
    ...plain,
    invariants: { ...plain.invariants, appliedIsCommitted },
    properties: [...plain.properties, "appliedIsCommitted"],
  };
  return addFinality(extended as Spec, Epoch, (s, e) => s.epoch[e], isSame);
};

const lemmas = ({ state }: Spec, { mode, replicas, epochs, entries }: LeaderFollowerEpochs) => {
  const [Replica, Epoch] = [state.replica.keys, state.epoch.keys];
  const { copies, reports } = getQuorums(mode, replicas);
  const isWithin = (log: Log, e: number) =>
    log.length >= 0 && log.length <= entries && e <= epochs && log.every(({ epoch }) => epoch >= 1 && epoch <= e);
  const eachReplica = (holds: (s: State, me: State["replica"][R], r: R) => boolean) => (s: State) =>
    Replica.every((r) => holds(s, s.replica[r], r));
  const eachEpoch = (holds: (s: State, sent: State["epoch"][number], e: number) => boolean) => (s: State) =>
    Epoch.every((e) => holds(s, s.epoch[e], e));
  const eachOwnEntry = (holds: (s: State, e: number, k: number) => boolean) =>
    eachEpoch((s, { log }, e) => log.every(({ epoch }, k) => epoch !== e || holds(s, e, k)));
  const eachOpenEntry = (holds: (s: State, e: number, k: number) => boolean) =>
    eachOwnEntry(
      (s, e, k) => Replica.count((r) => s.replica[r].epoch <= e || s.epoch[e].stored[r] > k) < copies || holds(s, e, k),
    );
  const isInLaterLeaders = (s: State, e: number, k: number) =>
    Epoch.every((u) => u <= e || !isLed(s, u) || has(s.epoch[u].log, k, e));
  /** Some leader up to epoch `e` has committed an entry of its own at this index or after it. */
  const hasSource = (s: State, e: number, index: number) =>
    index === 0 ||
    Epoch.some((u) => u <= e && s.epoch[u].commitIndex >= index && has(s.epoch[u].log, s.epoch[u].commitIndex - 1, u));

  return {
    // 1. Logs.

    /** An epoch without a leader has no log. */
    unledIsEmpty: eachEpoch((s, { log }, e) => isLed(s, e) || log.length === 0),

    /** An epoch's log has no entry of a later epoch, and reaches its commit index. */
    sentWithin: eachEpoch((_s, { log, commitIndex }, e) => isWithin(log, e) && commitIndex >= 0 && commitIndex <= log.length),

    /** The same holds for a replica's log. */
    ownWithin: eachReplica(
      (_s, { log, epoch, commitIndex }) => isWithin(log, epoch) && commitIndex >= 0 && commitIndex <= log.length,
    ),

    /** A leader's log and commit index are those of its epoch. */
    leaderHasSent: eachReplica((s, me, r) => {
      if (!me.leads) return true;
      if (me.epoch < 1) return false;
      const { leader, log, commitIndex } = s.epoch[me.epoch];
      return leader === r && commitIndex === me.commitIndex && log.length === me.log.length && shares(me.log, log, log.length);
    }),

    /** An entry of an epoch's log is at the same position in the log of the epoch that created it. */
    sentRooted: eachEpoch((s, { log }) => isRooted(s, log)),

    /** So is an entry of a replica's log. */
    ownRooted: eachReplica((s, { log }) => isRooted(s, log)),

    /** If the logs of two epochs share an entry, they share all before it. */
    sentMatches: eachEpoch((s, { log }) => Epoch.every((u) => match(log, s.epoch[u].log))),

    /** So do the logs of a replica and an epoch. */
    ownMatches: eachReplica((s, { log }) => Epoch.every((u) => match(log, s.epoch[u].log))),

    /** So do the logs of two replicas. */
    replicasMatch: eachReplica((s, { log }) => Replica.every((r) => match(log, s.replica[r].log))),

    /** The epochs of entries never fall along an epoch's log. */
    sentIsSorted: eachEpoch((_s, { log }) => isSorted(log)),

    /** Nor do they fall along a replica's log. */
    ownIsSorted: eachReplica((_s, { log }) => isSorted(log)),

    /** A replica reports and acknowledges only in epochs that it has reached, and only what was sent. */
    storedIsPast: eachEpoch((s, { log, stored, entered }, e) =>
      Replica.every((r) => stored[r] <= log.length && (s.replica[r].epoch >= e || (stored[r] === 0 && !entered.has(r)))),
    ),

    /** It has what it has acknowledged in its current epoch. */
    storedIsHeld: eachReplica(
      (s, { epoch, log }, r) => epoch === 0 || shares(log, s.epoch[epoch].log, s.epoch[epoch].stored[r]),
    ),

    // 2. Leaders.

    /** Until its epoch has a leader, a replica's report describes its log. */
    reportIsTrue: eachReplica(
      (s, { epoch, log }, r) =>
        epoch === 0 ||
        isLed(s, epoch) ||
        (s.epoch[epoch].last[r].epoch === getLast(log).epoch && s.epoch[epoch].last[r].index === log.length),
    ),

    /** Enough replicas have reached the epoch of each leader. */
    quorumHasEpoch: eachEpoch((s, _sent, e) => !isLed(s, e) || Replica.count((r) => s.replica[r].epoch >= e) >= reports),

    /** A replica that has stored an open entry still has it. */
    openOnDisks: eachOpenEntry((s, e, k) => Replica.every((r) => s.epoch[e].stored[r] <= k || has(s.replica[r].log, k, e))),

    /** Its later reports show that. */
    openInReports: eachOpenEntry((s, e, k) =>
      Epoch.every((u) =>
        Replica.every(
          (r) => u <= e || !s.epoch[u].entered.has(r) || s.epoch[e].stored[r] <= k || reaches(s.epoch[u].last[r], e, k),
        ),
      ),
    ),

    /** A log that is as up to date has the entry too. */
    openInRecent: eachOpenEntry((s, e, k) =>
      Replica.every((r) => !reaches(getLast(s.replica[r].log), e, k) || has(s.replica[r].log, k, e)),
    ),

    /** Every later leader has every open entry. This is the heart of the proof. */
    openInLeaders: eachOpenEntry(isInLaterLeaders),

    // 3. Commits.

    /** A leader commits an entry of its own only when enough replicas have stored it. */
    ownCommitIsStored: eachOwnEntry(
      (s, e, k) => k >= s.epoch[e].commitIndex || Replica.count((r) => s.epoch[e].stored[r] > k) >= copies,
    ),

    /** So every later leader has it. */
    ownCommitInLeaders: eachOwnEntry((s, e, k) => k >= s.epoch[e].commitIndex || isInLaterLeaders(s, e, k)),

    /** The commit index of an epoch goes back to such a commit. */
    commitHasSource: eachEpoch((s, { commitIndex }, e) => hasSource(s, e, commitIndex)),

    /** So does the commit index of a replica. */
    appliedHasSource: eachReplica((s, { epoch, commitIndex }) => hasSource(s, epoch, commitIndex)),

    /** Every later leader has all that an epoch has committed. */
    commitInLeaders: eachEpoch((s, { log, commitIndex }, e) =>
      Epoch.every((u) => u <= e || !isLed(s, u) || shares(log, s.epoch[u].log, commitIndex)),
    ),
  };
};

const forCopying = <const Name>(...names: Name[]) => ({ acceptEntries: names, installSnapshot: names });

const premises: Premises<
  keyof ReturnType<typeof lemmas> | Spec["properties"][number] | "commitsAreFinal" | "appliedIsCommitted"
> = {
  "*": ["unledIsEmpty", "sentWithin", "ownWithin"],
  "no errors": ["leaderHasSent"],

  unledIsEmpty: ["leaderHasSent"],
  sentWithin: ["leaderHasSent"],
  ownWithin: ["leaderHasSent", "storedIsHeld"],
  leaderHasSent: [],
  sentRooted: ["ownRooted"],
  ownRooted: ["sentRooted", "leaderHasSent"],
  sentMatches: { uses: ["sentRooted"], actions: { becomeLeader: ["ownMatches"] } },
  ownMatches: {
    uses: ["sentMatches"],
    actions: { becomeLeader: ["replicasMatch"], appendEntry: ["ownRooted", "sentRooted", "leaderHasSent"] },
  },
  replicasMatch: { followsFrom: ["ownMatches", "ownRooted"] },
  sentIsSorted: { followsFrom: ["sentMatches", "sentRooted"] },
  ownIsSorted: { followsFrom: ["ownMatches", "ownRooted"] },
  storedIsPast: ["leaderHasSent"],
  storedIsHeld: { uses: ["storedIsPast", "leaderHasSent"], actions: forCopying("ownMatches") },

  reportIsTrue: ["leaderHasSent"],
  quorumHasEpoch: ["storedIsPast"],
  openOnDisks: { uses: ["storedIsPast", "leaderHasSent"], actions: forCopying("storedIsPast", "openInLeaders", "ownMatches") },
  openInReports: { uses: ["storedIsPast"], actions: { enterEpoch: ["openOnDisks", "ownIsSorted"] } },
  openInRecent: { followsFrom: ["openInLeaders", "ownRooted", "ownMatches", "sentIsSorted"] },
  openInLeaders: {
    uses: [],
    actions: {
      appendEntry: ["storedIsPast", "quorumHasEpoch"],
      becomeLeader: ["storedIsPast", "ownRooted", "reportIsTrue", "openInReports", "openInRecent"],
    },
  },

  ownCommitIsStored: ["ownRooted", "leaderHasSent"],
  ownCommitInLeaders: { followsFrom: ["ownCommitIsStored", "openInLeaders"] },
  commitHasSource: ["appliedHasSource", "leaderHasSent"],
  appliedHasSource: ["commitHasSource", "leaderHasSent"],
  commitInLeaders: { followsFrom: ["commitHasSource", "ownCommitInLeaders", "sentMatches"] },
  appliedIsCommitted: { uses: ["leaderHasSent", "storedIsHeld"], actions: forCopying("ownMatches") },

  commitsAreFinal: ["leaderHasSent"],
  logsMatch: { followsFrom: ["replicasMatch"] },
  committedSurvives: { followsFrom: ["commitInLeaders", "leaderHasSent"] },
  appliedAgree: { followsFrom: ["commitInLeaders", "appliedIsCommitted"] },
};

const notes = [
  "The proof restates acceptEntries and installSnapshot without loops. That their steps are the same is tested, not proved.",
];

// Validity.

export const addValidity = (plain: Spec): AnySpec => {
  const [Replica, Epoch] = [plain.state.replica.keys, plain.state.epoch.keys];
  return addLogValidity(plain, {
    everyCommand: (s, test) => {
      const passes = (log: Log) => log.every(({ value }) => test(value));
      return Replica.every((r) => passes(s.replica[r].log)) && Epoch.every((e) => passes(s.epoch[e].log));
    },
    proposals: ["appendEntry"],
    isLogged: (s, { r, value }: { r: R; value: number }) => s.replica[r].log.at(-1)?.value === value,
    isCommitted: (s, command) =>
      Replica.some((r) => s.replica[r].log.some(({ value }, k) => k < s.replica[r].commitIndex && value === command)),
  });
};

const instance = instancesOf(import.meta.url);
const MODES = ["majority", "semi-sync", "sync"] as const;
const smallest = { replicas: 2, epochs: 1, entries: 1, values: 1 };

export const proofs: readonly Instance<AnySpec>[] = [
  ...MODES.map((mode) =>
    instance(
      (constants: LeaderFollowerEpochs) => strengthen(leaderFollowerRestated(constants)),
      { mode, ...smallest },
      { name: `proof-${mode}`, proof: { lemmas, premises, notes } },
    ),
  ),
  ...MODES.map((mode) =>
    instance(
      (constants: LeaderFollowerEpochs) => addValidity(leaderFollowerRestated(constants)),
      { mode, ...smallest, requests: true },
      { name: `proof-validity-${mode}`, proof: createValidityProof({ notes }) },
    ),
  ),
];
