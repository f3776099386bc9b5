/**
 * Why two-phase-commit-recovery.ts is atomic, for one or more writers and any number of readers, when every site may crash.
 * There is one theorem for each presumption, with and without `transfer`. Run all six with `quorate prove 2pc`.
 *
 * A participant commits only if the coordinator's commit record is on disk. The coordinator writes that record only when every
 * participant has voted yes or read-only, and a yes vote is on its participant's disk.
 *
 * A participant aborts only if that record can never be written: either the coordinator has given up without it, or some
 * participant has not prepared and never will. Neither changes in a crash. So commits and aborts exclude each other.
 *
 * `atomicity` speaks only of each participant's first outcome. But a logged commit stays, and so does the reason for an abort.
 * So no participant's outcome is undone later, and neither is the reply to the client, which rests on the same two facts.
 *
 * A coordinator that has forgotten the transaction answers by presumption, which may be wrong. But it forgets an outcome that
 * it does not presume only when every participant is *settled*: it will never be in doubt again, and so ignores the answer.
 * Under presumed commit, the `collecting` record keeps a crash from making it forget any earlier.
 */
import type { AnySpec, Instance, Proof, Read } from "../../../language/index.ts";
import { instancesOf } from "../../../language/index.ts";
import type { Constants, ParticipantId } from "./commit-state.ts";
import { twoPhaseCommitRecovery } from "./two-phase-commit-recovery.ts";
import { PRESUMED } from "./variants.ts";

type Spec = ReturnType<typeof twoPhaseCommitRecovery>;
type State = Read<Spec["state"]>;
type ParticipantState = State["participant"][ParticipantId];
type Decision = "commit" | "abort";
type LogRecord = "collecting" | "prepared" | Decision | "end";
type Site = { readonly stable: readonly LogRecord[]; readonly buffer: readonly LogRecord[] };

const hasWritten = (site: Site, name: LogRecord) => site.stable.includes(name) || site.buffer.includes(name);
/** The records on disk and in the buffer are exactly these. */
const hasLog = ({ stable, buffer }: Site, names: readonly LogRecord[]) =>
  stable.length + buffer.length === names.length &&
  names.every((name, k) => (k < stable.length ? stable[k] : buffer[k - stable.length]) === name);
const hasVoted = (s: State, from: ParticipantId, vote: "yes" | "no" | "readOnly") =>
  s.messages.has({ type: "Vote", from, vote });
const isTold = (s: State, to: ParticipantId, decision: Decision) => s.messages.has({ type: "Decision", to, decision });
const isAnswered = (s: State, to: ParticipantId, decision: Decision) => s.messages.has({ type: "Answer", to, decision });
const isCommitOnDisk = (s: State) => s.coordinator.stable.includes("commit");
const hasGivenUp = ({ coordinator }: State) =>
  coordinator.state !== "working" && coordinator.state !== "waiting" && !hasWritten(coordinator, "commit");
/** A second record on disk is the decision. */
const isSettled = (me: ParticipantState) => me.state !== "working" && (me.stable.length === 2 || !hasWritten(me, "prepared"));

const lemmas = ({ state }: Spec, { presumed, participants, readers = 0, transfer = false }: Constants) => {
  const Participant = state.participant.keys;
  const logsStart = presumed === "commit";
  const start: LogRecord[] = logsStart ? ["collecting"] : [];
  const isReader = (p: ParticipantId) => readers > 0 && Participant.values.indexOf(p) >= participants - readers;
  const hasReported = (s: State, from: ParticipantId, reported: "working" | "committed" | "aborted") =>
    transfer && Participant.some((to) => s.messages.has({ type: "Agreement", from, to, state: reported }));
  const showsCommit = (s: State, p: ParticipantId) =>
    isAnswered(s, p, "commit") ||
    hasWritten(s.participant[p], "commit") ||
    s.history.outcome[p] === "committed" ||
    hasReported(s, p, "committed");
  const showsAbort = (s: State, p: ParticipantId) =>
    isAnswered(s, p, "abort") ||
    s.history.outcome[p] === "aborted" ||
    s.participant[p].state === "aborted" ||
    hasWritten(s.participant[p], "abort") ||
    hasReported(s, p, "aborted") ||
    hasReported(s, p, "working");
  const willNeverAgree = (s: State, p: ParticipantId) => {
    const me = s.participant[p];
    return (me.state !== "working" || (transfer && me.fenced)) && !hasWritten(me, "prepared") && !hasVoted(s, p, "readOnly");
  };
  const eachParticipant = (holds: (s: State, p: ParticipantId, me: ParticipantState) => boolean) => (s: State) =>
    Participant.every((p) => holds(s, p, s.participant[p]));

  return {
    /** In each of its states, the coordinator has one of a few logs. */
    coordinatorLog: ({ coordinator: me }: State) => {
      const isFlushed = me.buffer.length === 0;
      const hasCommitted = hasLog(me, [...start, "commit"]) && me.stable.length >= start.length;
      const hasAborted = logsStart ? hasLog(me, start) && isFlushed : hasLog(me, ["abort"]);
      const endsAfter = (first: LogRecord) => me.stable.length > 0 && hasLog(me, [first, "end"]);
      const mayForgetCommit = logsStart ? hasCommitted && isFlushed : endsAfter("commit");
      const mayForgetAbort = presumed === "abort" ? hasAborted : endsAfter(logsStart ? "collecting" : "abort");
      const mayForget = hasLog(me, []) || mayForgetCommit || mayForgetAbort;
      if (me.state === "working") return hasLog(me, []) || hasLog(me, start);
      if (me.state === "waiting") return hasLog(me, start) && isFlushed;
      if (me.state === "committed") return hasCommitted;
      if (me.state === "aborted") return hasAborted;
      return me.state === "down" ? isFlushed && (mayForget || hasCommitted || hasAborted) : mayForget;
    },

    /** So has a participant. */
    participantLog: eachParticipant((_s, _p, me) => {
      const hasAborted = hasLog(me, []) || hasLog(me, ["abort"]) || hasLog(me, ["prepared", "abort"]);
      if (me.state === "working" || me.state === "noInformation") return hasLog(me, []);
      if (me.state === "prepared") return hasLog(me, ["prepared"]);
      if (me.state === "committed") return hasLog(me, ["prepared", "commit"]);
      if (me.state === "aborted") return hasAborted;
      return me.buffer.length === 0 && (hasAborted || hasLog(me, ["prepared"]) || hasLog(me, ["prepared", "commit"]));
    }),

    /** A reader never prepares. Only a reader votes read-only, and it then leaves without a record. */
    readerLeaves: eachParticipant(
      (s, p, me) =>
        !(isReader(p) && hasWritten(me, "prepared")) &&
        (!hasVoted(s, p, "readOnly") || (isReader(p) && hasLog(me, []) && me.state !== "working")),
    ),

    /** Under presumed commit, voting begins only when the coordinator has a record on disk. */
    startWasLogged: eachParticipant((s, p, me) => {
      const hasBegun =
        s.messages.has({ type: "Prepare" }) || hasWritten(me, "prepared") || s.messages.has({ type: "Inquiry", from: p });
      return !logsStart || s.coordinator.stable.length > 0 || !hasBegun;
    }),

    /** The coordinator counts only real votes for the commit, and commits only with all of them. */
    countedVotes: eachParticipant((s, p) => {
      const { yes, done } = s.coordinator;
      const isCounted = yes.has(p) || hasWritten(s.coordinator, "commit") || (done.has(p) && s.coordinator.state !== "aborted");
      return hasVoted(s, p, "yes") || hasVoted(s, p, "readOnly") || !isCounted;
    }),

    /** The coordinator stops waiting for a participant only when that one is settled. */
    doneIsSettled: eachParticipant((s, p, me) => {
      const hasSaidSo = s.messages.has({ type: "Ack", from: p }) || hasVoted(s, p, "no");
      return isSettled(me) || !(hasSaidSo || hasWritten(s.coordinator, "end") || s.coordinator.done.has(p));
    }),

    /** Only a settled participant is ever sent a wrong decision. */
    decisionIsHarmless: eachParticipant(
      (s, p, me) =>
        isSettled(me) || ((!isTold(s, p, "abort") || hasGivenUp(s)) && (!isTold(s, p, "commit") || isCommitOnDisk(s))),
    ),

    /** Any sign of a commit among the participants means that the commit record is on disk. */
    commitWasLogged: eachParticipant((s, p) => isCommitOnDisk(s) || !showsCommit(s, p)),

    /** A participant with a commit record has applied an outcome. */
    commitWasApplied: eachParticipant((s, p, me) => !hasWritten(me, "commit") || s.history.outcome[p] !== "none"),

    /** The client hears of a commit only when its record is on disk, and of an abort only when it can never be. */
    replyIsFinal: (s: State) =>
      (!s.messages.has({ type: "Reply", decision: "commit" }) || isCommitOnDisk(s)) &&
      (!s.messages.has({ type: "Reply", decision: "abort" }) || hasGivenUp(s)),

    /** Any sign of an abort means that the commit record can never be written. */
    abortIsFinal: (s: State) =>
      hasGivenUp(s) || Participant.every((p) => !showsAbort(s, p)) || Participant.some((p) => willNeverAgree(s, p)),
  };
};

const proof: Proof<Spec, Constants> = {
  properties: [
    "atomicity",
    "neverUndone",
    "replyIsKept",
    "votesAreDurable",
    "commitNeedsEveryVote",
    "forgetsAfterAcknowledgements",
    "transactionCommit",
  ],
  assuming: ({ participants, readers = 0 }) => readers < participants,
  lemmas,
  premises: {
    coordinatorLog: [],
    participantLog: [],
    forgetsAfterAcknowledgements: { followsFrom: ["doneIsSettled", "participantLog"] },
    transactionCommit: [
      "atomicity",
      "neverUndone",
      "commitNeedsEveryVote",
      "votesAreDurable",
      "participantLog",
      "readerLeaves",
    ],
  },
};

// A theorem covers the value 0 of a constant only if the instance has that value.
export const proofs: readonly Instance<AnySpec>[] = PRESUMED.flatMap((presumed) =>
  [false, true].map((transfer) =>
    instancesOf(import.meta.url)(
      twoPhaseCommitRecovery,
      { participants: 1, readers: 0, presumed, crashes: "everybody", transfer },
      { name: `proof-presumed-${presumed}${transfer ? "-transfer" : ""}`, proof },
    ),
  ),
);
