/**
 * Two-phase commit with recovery: a coordinator makes participants all commit or all abort a transaction, even though sites
 * crash and messages get lost.
 *
 * Each site has a log. A record is first written to a buffer, and reaches the disk some time later. A crash loses the site's
 * volatile state and its buffer. So a site forces any record that it must not forget: it waits until the record is on disk
 * before it sends a message that depends on it. A participant that has voted yes is in doubt. It may no longer decide
 * unilaterally, and inquires until it learns the decision. The coordinator remembers one kind of decision until all have
 * acknowledged it, and presumes the other for any transaction about which it has no information.
 *
 * With `transfer`, a new coordinator does not collect missing votes, because the old one might have told the client of an
 * abort. It has nothing to forget, since it uses its participant record. A live coordinator never hands over. It would first
 * have to put itself in doubt, by forcing a record that forbids it to decide or presume, and then learn from its successor what
 * to tell the client. That would add one more participant, and one more site that could block all others. To stop a
 * coordinator, let it decide or abort its open transactions.
 *
 * Read the files in this order: commit-state.ts, variants.ts, voting.ts, deciding.ts, termination.ts, recovery.ts, then the
 * properties below and in liveness.ts. transfer.ts and textbook.ts are optional features that constants enable.
 *
 * Source:     Mohan, Lindsay and Obermarck, "Transaction Management in the R* Distributed Database Management System", ACM TODS
 *            11(4), 1986, for the log records, the presumptions and the read-only vote. Bernstein, Hadzilacos and Goodman,
 *            "Concurrency Control and Recovery in Database Systems", 1987, chapter 7, for cooperative termination and blocking.
 *            Lampson and Lomet, "A New Presumed Commit Optimization for Two Phase Commit", VLDB 1993, for omitting the
 *            coordinator's abort record under presumed commit.
 * Simplified: There is one transaction, and the coordinator is not a participant. A sent message can be received at any time,
 *            repeatedly, or never. A lost message counts as not yet sent, since every message is resent until it is answered.
 *            Timeouts can happen at any time. Participants keep their last record, so that others can ask them. It is known
 *            in advance which participants only read. If all only read, a crash under presumed commit may turn a reported
 *            commit into an abort, which changes no data. With the constant `transfer`, a participant can take over as the
 *            coordinator, but only to pass on a decision or to abort a transaction that no site can have committed.
 * Verified:   14,610,840 states with three participants, presumed abort and crashes of any site at any time, and 127,180 with
 *            two participants. Both engines agree on the small counts. No independent count is known.
 */
import { type Id, implies, instance, type Read, refinement, spec, when } from "../../../language/index.ts";
import { transactionCommit } from "../../transaction-commit.ts";
import { type Constants, given, type ParticipantId } from "./commit-state.ts";
import { deciding } from "./deciding.ts";
import { fairnessOf, livenessOf } from "./liveness.ts";
import { modelOf } from "./model.ts";
import { disks, failures } from "./recovery.ts";
import { listRepeats } from "./repeats.ts";
import { situationsOf } from "./situations.ts";
import { termination } from "./termination.ts";
import { textbookFreedoms } from "./textbook.ts";
import { transfer } from "./transfer.ts";
import { voting } from "./voting.ts";

export const twoPhaseCommitRecovery = (constants: Constants) => {
  const model = modelOf(constants);
  const { Participant, state, init, hasOnlyRead } = model;
  const { isUp, inDoubt, inDoubtOnDisk, isTold, mayTakeOver, someone, isDecided, isBlocked, everyone, progress } =
    situationsOf(model);
  const { crashes, readers = 0, textbook = false } = constants;
  const anybodyCrashes = crashes === "everybody";
  type State = Read<typeof state>;

  const hasReply = (s: State, decision: "commit" | "abort") => s.messages.has({ type: "Reply", decision });
  const hasVoted = (s: State, p: ParticipantId, vote: "yes" | "readOnly") => s.messages.has({ type: "Vote", from: p, vote });

  return spec({
    name: "two-phase-commit-recovery",

    state,

    init,

    actions: {
      ...voting(model),
      ...deciding(model),
      ...termination(model),
      ...given(constants.transfer ?? false, () => transfer(model)),
      ...disks(model),

      // The environment.

      ...failures(model),

      ...given(textbook, () => textbookFreedoms(model)),
    },

    invariants: {
      /** No participant aborts if another commits or has ever committed. */
      atomicity: (s) => !(someone(s, "committed") && someone(s, "aborted")),

      /** A participant never reverses an outcome it has applied to its data, even if a crash loses log records. */
      neverUndone: (s) =>
        Participant.every((p) => {
          const { state } = s.participant[p];
          return (state !== "committed" && state !== "aborted") || state === s.history.outcome[p];
        }),

      /** The outcome reported to the client is the actual outcome. */
      replyIsKept: (s) =>
        !(isDecided(s, "commit") && hasReply(s, "abort")) && !(isDecided(s, "abort") && hasReply(s, "commit")),

      /** A participant votes yes only after its prepared record is on disk. */
      votesAreDurable: (s) => Participant.every((p) => !hasVoted(s, p, "yes") || s.participant[p].stable.includes("prepared")),

      /** A transaction commits only if every participant voted yes, or read-only if it changed nothing. */
      commitNeedsEveryVote: implies(
        (s) => isDecided(s, "commit"),
        (s) => Participant.every((p) => hasVoted(s, p, hasOnlyRead(p) ? "readOnly" : "yes")),
      ),

      /** A participant that is in doubt, or would be after a crash, is never told the wrong outcome. */
      answersAreRight: (s) =>
        Participant.every((p) => {
          if (!inDoubtOnDisk(s, p)) return true;
          return !(isDecided(s, "commit") && isTold(s, p, "abort")) && !(isDecided(s, "abort") && isTold(s, p, "commit"));
        }),

      /** The coordinator forgets an outcome that it does not presume only when no participant can be in doubt anymore. */
      forgetsAfterAcknowledgements: implies(
        (s) => s.coordinator.stable.includes("end") || s.coordinator.buffer.includes("end"),
        (s) => Participant.every((p) => !inDoubtOnDisk(s, p)),
      ),
    },

    steps: {
      /** A participant in doubt decides only as it is told, or as the reported states of all the others imply. */
      nobodyDecidesAlone: (before, after) =>
        Participant.every((p) => {
          const wasInDoubt = inDoubt(before, p) || (!isUp(before, p) && inDoubtOnDisk(before, p));
          const { state } = after.participant[p];
          if (!wasInDoubt || (state !== "committed" && state !== "aborted")) return true;
          const decision = state === "committed" ? "commit" : "abort";
          return isTold(before, p, decision) || mayTakeOver(before, p, decision);
        }),

      /** Blocked participants stay blocked until a crashed site restarts, or they crash themselves. */
      blockedUntilRestart: when(crashes !== undefined, (before, after, { name }) => {
        const isByEnvironment =
          name === "coordinatorRestarts" || name === "participantRestarts" || name === "participantCrashes";
        return isByEnvironment || !isBlocked(before) || isBlocked(after);
      }),

      /**
       * Every run without crashes and restarts terminates. Since there is also no deadlock, every participant that is up
       * eventually decides, unless it is blocked, which requires the coordinator to be down.
       */
      comesToAnEnd: (before, after, { name }) => {
        const isByEnvironment =
          name === "coordinatorCrashes" ||
          name === "coordinatorRestarts" ||
          name === "participantCrashes" ||
          name === "participantRestarts";
        return isByEnvironment || progress(after) > progress(before);
      },
    },

    fairness: fairnessOf(model),

    liveness: livenessOf(model),

    witnesses: {
      everyoneCommits: (s) => everyone(s, "committed"),
      everyoneAborts: (s) => everyone(s, "aborted"),

      /** A participant crashes before its vote, and the client is told of the abort. */
      crashedBeforeVote: when(anybodyCrashes, (s) => {
        const isLost = (p: ParticipantId) => !isUp(s, p) && s.participant[p].stable.length === 0;
        return hasReply(s, "abort") && Participant.some((p) => isLost(p) && s.history.outcome[p] === "none");
      }),

      /** A participant in doubt sends an inquiry, and commits on the coordinator's decision. */
      inDoubtThenCommits: (s) =>
        Participant.some((p) => {
          const hasAnswer = s.messages.has({ type: "Answer", to: p, decision: "commit" });
          return s.messages.has({ type: "Inquiry", from: p }) && s.participant[p].state === "committed" && !hasAnswer;
        }),

      /** A participant learns of the commit from another, after the coordinator told only that one and crashed. */
      learnsFromAnother: when(crashes !== undefined && constants.participants - readers > 1, (s) =>
        Participant.some((p) => {
          const isToldByCoordinator = s.messages.has({ type: "Decision", to: p, decision: "commit" });
          return s.coordinator.state === "down" && s.participant[p].state === "committed" && !isToldByCoordinator;
        }),
      ),

      /** The coordinator crashed before deciding, and still answers an inquiry by presumption. */
      presumed: when(crashes !== undefined && constants.presumed === "nothing", (s) => {
        const { state, stable } = s.coordinator;
        return (
          state === "noInformation" && stable.length === 0 && Participant.some((p) => inDoubt(s, p) && isTold(s, p, "abort"))
        );
      }),

      /** A late inquiry gets a presumed outcome that is wrong, but harmless. */
      toldBoth: (s) =>
        Participant.some(
          (p) =>
            s.messages.has({ type: "Decision", to: p, decision: "commit" }) &&
            s.messages.has({ type: "Decision", to: p, decision: "abort" }),
        ),

      /** All participants have acknowledged, and the coordinator has forgotten the transaction. */
      forgotten: (s) => s.coordinator.stable.includes("end"),

      blocked: when(crashes !== undefined, (s) => isBlocked(s) && !s.coordinator.stable.includes("commit")),

      /** The client knows of the commit, while participants in doubt are blocked. */
      blockedThoughCommitted: when(crashes !== undefined, (s) => isBlocked(s) && hasReply(s, "commit")),

      /** A read-only participant has already left when the others commit. */
      leavesEarly: when(readers > 0, (s) =>
        Participant.some((p) => hasOnlyRead(p) && s.participant[p].state === "noInformation" && everyone(s, "committed")),
      ),

      /** The coordinator has restarted between writing its start record and asking for votes, and may still ask. */
      resumesVoting: when(
        textbook && crashes !== undefined && constants.presumed === "nothing",
        (s) => s.coordinator.state === "waiting" && !s.messages.has({ type: "Prepare" }),
      ),

      /** A participant voted yes, learned of the abort, and answered a late request with no. */
      votesBothWays: when(textbook, (s) =>
        Participant.some((p) => hasVoted(s, p, "yes") && s.messages.has({ type: "Vote", from: p, vote: "no" })),
      ),

      /** A participant learned of an abort from another, and the undecided coordinator has its acknowledgement. */
      acknowledgedEarly: when(
        textbook && constants.presumed !== "abort" && constants.participants - readers > 1,
        (s) => s.coordinator.state === "waiting" && Participant.some((p) => !hasOnlyRead(p) && s.coordinator.done.has(p)),
      ),

      /** A participant takes over and makes the others abort, without any inquiry being sent. */
      transferred: when(constants.transfer ?? false, (s) => {
        const isAsked = Participant.some((p) => s.messages.has({ type: "Inquiry", from: p }));
        const isAnswered = Participant.some((p) => s.messages.has({ type: "Answer", to: p, decision: "abort" }));
        return s.coordinator.state === "down" && everyone(s, "aborted") && isAnswered && !isAsked;
      }),

      /** A participant agrees to a takeover while in doubt and again after committing. Only that tells the new coordinator. */
      agreesAgain: when(constants.transfer ?? false, (s) =>
        Participant.some(
          (c) =>
            s.participant[c].state === "committed" &&
            !isTold(s, c, "commit") &&
            Participant.every((q) => q === c || s.messages.has({ type: "Agreement", from: q, to: c, state: "prepared" })),
        ),
      ),
    },

    /** Every participant that is up has decided or left, or the participants are blocked. */
    terminal: (s) => isBlocked(s) || Participant.every((p) => s.participant[p].state !== "working" && !inDoubt(s, p)),

    refines: {
      /** The participants behave as Transaction Commit allows. A read-only participant that has left stays prepared. */
      transactionCommit: refinement(instance(transactionCommit, { resourceManagers: constants.participants }), (s) => ({
        rm: (rm: Id<"rm">) => {
          const p = rm as symbol as ParticipantId;
          const { state } = s.participant[p];
          // The history has only the first outcome. It stands in after a crash, but must not hide a different second one.
          const outcome = state === "committed" || state === "aborted" ? state : s.history.outcome[p];
          const isPrepared = hasVoted(s, p, "readOnly") || s.participant[p].stable.includes("prepared");
          return { state: outcome !== "none" ? outcome : isPrepared ? "prepared" : "working" };
        },
      })),
    },

    reasons: {
      participantPrepares: { asked: "The coordinator has not asked for votes. Unsolicited votes are not supported." },
      participantAborts: {
        working: "Only a participant that is still working may abort by itself. Heuristic decisions are not supported.",
      },
      coordinatorDecidesCommit: {
        everyoneVoted: "A vote is missing. Transactions that leave out some participants are not supported.",
      },
    },

    repeatable: listRepeats(model),

    /** The coordinator is not waiting for votes, and no participant is in doubt, or would be after its restart. */
    finished: (s) =>
      s.coordinator.state !== "waiting" && Participant.every((p) => !(isUp(s, p) ? inDoubt(s, p) : inDoubtOnDisk(s, p))),
  });
};

twoPhaseCommitRecovery.followDefaults = { presumed: "nothing", crashes: "everybody", textbook: true } as const;
