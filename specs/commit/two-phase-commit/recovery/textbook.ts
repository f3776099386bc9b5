// The actions in the other files send only the messages that are needed. Textbook implementations send more, so the constant
// `textbook` replaces some of those actions with the more permissive ones below.
import type { GuardState } from "../../../language/types/type.ts";
import type { ParticipantId, Schema } from "./commit-state.ts";
import { deciding } from "./deciding.ts";
import { decisionOf, type Model } from "./model.ts";
import { actions } from "./part.ts";
import { failures, recoveredCoordinator } from "./recovery.ts";
import { voting } from "./voting.ts";

type State = GuardState<Schema>;

export const textbookFreedoms = (model: Model) => {
  const { Participant, constants, variant, messages, hasOnlyRead, send } = model;
  const strict = { ...voting(model), ...deciding(model), ...failures(model) };
  /** Under the other presumptions an abort is not forced, so a coordinator that restarts cannot know that it is undecided. */
  const hasStartRecord = constants.presumed === "nothing";

  const isWaiting = (s: State) => s.coordinator.state === "waiting";
  const hasAborted = (s: State, p: ParticipantId) => s.participant[p].state === "aborted";
  const hasNoRecord = (s: State, p: ParticipantId) => s.participant[p].stable.length + s.participant[p].buffer.length === 0;

  return actions({
    /** The coordinator writes a start record, just before or after it asks for votes. */
    coordinatorInitiates: {
      when: variant.collecting || hasStartRecord,
      guard: {
        ...strict.coordinatorInitiates.guard,
        working: (s) => s.coordinator.state === "working" || isWaiting(s),
      },
      effect: strict.coordinatorInitiates.effect,
    },

    /** A coordinator that finds only its start record is undecided. It may time out and abort, or ask for the votes again. */
    coordinatorRestarts: {
      ...strict.coordinatorRestarts,
      effect: (s) => {
        const { stable } = s.coordinator;
        const isUndecided = hasStartRecord && stable.length === 1 && stable[0] === "collecting";
        s.coordinator.state = isUndecided ? "waiting" : recoveredCoordinator(stable, variant);
      },
    },

    coordinatorAsksForVotes: {
      guard: {
        ...strict.coordinatorAsksForVotes.guard,
        working: (s) => s.coordinator.state === "working" || (isWaiting(s) && !s.messages.has({ type: "Prepare" })),
      },
      effect: strict.coordinatorAsksForVotes.effect,
    },

    /** A participant that restarts without a record has aborted, and may write that down. */
    participantAborts: {
      params: { p: Participant },
      by: "p",
      guard: { working: (s, { p }) => s.participant[p].state === "working" || (hasAborted(s, p) && hasNoRecord(s, p)) },
      effect: strict.participantAborts.effect,
    },

    /** A participant that has aborted answers a late request with no, even if it first voted yes. */
    participantVotesNo: {
      params: { p: Participant },
      by: "p",
      guard: {
        ...strict.participantVotesNo.guard,
        notPrepared: (s, { p }) => hasAborted(s, p) || hasNoRecord(s, p),
      },
      effect: strict.participantVotesNo.effect,
    },

    /** The coordinator may tell any participant, whether or not it needs to know, for as long as it has the record. */
    coordinatorSendsDecision: {
      params: { p: Participant, decision: model.Decision },
      guard: {
        ...strict.coordinatorSendsDecision.guard,
        decided: ({ coordinator: { state, stable } }, { decision }) =>
          decisionOf(state) === decision || (state === "noInformation" && stable.includes(decision)),
        concerned: () => true,
      },
      effect: strict.coordinatorSendsDecision.effect,
    },

    /** A participant also acknowledges a decision that it has from another participant. */
    participantAcknowledgesAnswer: {
      when: constants.participants > 1,
      params: { m: messages.any("Answer") },
      by: ({ m }) => m.to,
      guard: {
        wanted: (_, { m }) => variant.isAcknowledged(m.decision),
        carriedOut: (s, { m }) => decisionOf(s.participant[m.to].state) === m.decision,
        logged: (s, { m }) => s.participant[m.to].buffer.length === 0,
        first: (s, { m }) => !s.messages.has({ type: "Ack", from: m.to }),
      },
      effect: (s, { m }) => {
        send(s, { type: "Ack", from: m.to });
      },
    },

    /** So an abort can be acknowledged before the coordinator has decided it. */
    coordinatorReceivesAck: {
      params: { m: messages.any("Ack") },
      guard: {
        ...strict.coordinatorReceivesAck.guard,
        awaited: (s) => variant.isAcknowledged(isWaiting(s) ? "abort" : (decisionOf(s.coordinator.state) ?? "")),
      },
      effect: strict.coordinatorReceivesAck.effect,
    },

    /** Such an acknowledgement must not count as a vote. */
    coordinatorDecidesCommit: {
      when: model.writers.length > 0,
      guard: {
        waiting: isWaiting,
        everyoneVoted: (s) => Participant.every((p) => (hasOnlyRead(p) ? s.coordinator.done.has(p) : s.coordinator.yes.has(p))),
      },
      effect: strict.coordinatorDecidesCommit.effect,
    },
  });
};
