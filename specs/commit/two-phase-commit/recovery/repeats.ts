// The steps that real code takes more than once. The spec sends each message once, because it stays receivable forever. Real
// sites resend until they are answered, and so also receive duplicates. A repeat must say what was said before.
import type { GuardState } from "../../../language/types/type.ts";
import type { ParticipantId, Schema } from "./commit-state.ts";
import { decisionOf, type Model } from "./model.ts";
import type { Decision } from "./variants.ts";

type State = GuardState<Schema>;
type At = { readonly p: ParticipantId };
type Decided = { readonly decision: Decision };
type From = { readonly m: { readonly from: ParticipantId } };
type To = { readonly m: { readonly to: ParticipantId } & Decided };
type Vote = { readonly m: { readonly from: ParticipantId; readonly vote: string } };

export const listRepeats = ({ variant, constants }: Model) => {
  const hasVoted =
    (vote: "yes" | "no" | "readOnly") =>
    (s: State, { p }: At) =>
      s.messages.has({ type: "Vote", from: p, vote });
  const hasAcknowledged = (s: State, { m }: To) => s.messages.has({ type: "Ack", from: m.to });
  const hasForgotten = (s: State) => s.coordinator.state === "noInformation";
  const isLate = (s: State) => hasForgotten(s) || decisionOf(s.coordinator.state) !== undefined;
  const hasApplied = (s: State, { m }: To) => decisionOf(s.participant[m.to].state) === m.decision;
  /** A delayed question can reach the coordinator after it has ended the transaction. The participant ignores the answer. */
  const isLatePresumption = (s: State, { m }: To) =>
    m.decision === variant.answer && hasAcknowledged(s, { m }) && s.messages.has({ type: "Inquiry", from: m.to });

  const sends = {
    coordinatorAsksForVotes: (s: State) => s.messages.has({ type: "Prepare" }),
    participantVotesYes: hasVoted("yes"),
    participantVotesNo: hasVoted("no"),
    participantVotesReadOnly: hasVoted("readOnly"),
    coordinatorTellsClient: (s: State, { decision }: Decided) => s.messages.has({ type: "Reply", decision }),
    coordinatorSendsDecision: (s: State, { p, decision }: At & Decided) =>
      (decisionOf(s.coordinator.state) === decision || (hasForgotten(s) && s.coordinator.stable.includes(decision))) &&
      s.messages.has({ type: "Decision", to: p, decision }),
    participantAcknowledges: hasAcknowledged,
    participantInquires: (s: State, { p }: At) => s.messages.has({ type: "Inquiry", from: p }),
    coordinatorPresumes: (s: State, { m }: From) => s.messages.has({ type: "Decision", to: m.from, decision: variant.answer }),
    participantAnswers: (s: State, { m, decision }: From & Decided) => s.messages.has({ type: "Answer", to: m.from, decision }),
  };

  const takeovers = {
    participantTakesOver: (s: State, { c }: { readonly c: ParticipantId }) => s.messages.has({ type: "TakeOver", by: c }),
    participantAgrees: (s: State, { q, m }: { readonly q: ParticipantId; readonly m: { readonly by: ParticipantId } }) => {
      const { state } = s.participant[q];
      return state !== "down" && s.messages.has({ type: "Agreement", from: q, to: m.by, state });
    },
    newCoordinatorSendsDecision: (s: State, { p, decision }: At & Decided) =>
      s.messages.has({ type: "Answer", to: p, decision }),
  };

  const receipts = {
    participantPrepares: (s: State, { p }: At) => s.participant[p].state === "prepared",
    participantAborts: (s: State, { p }: At) => s.participant[p].state === "aborted",
    coordinatorReceivesYes: (s: State, { m }: Vote) => m.vote === "yes" && (s.coordinator.yes.has(m.from) || isLate(s)),
    coordinatorReceivesReadOnly: (s: State, { m }: Vote) =>
      m.vote === "readOnly" && (s.coordinator.done.has(m.from) || isLate(s)),
    coordinatorReceivesNo: (s: State, { m }: Vote) => m.vote === "no" && (s.coordinator.state === "aborted" || hasForgotten(s)),
    coordinatorDecidesCommit: (s: State) => s.coordinator.state === "committed",
    coordinatorTimesOut: (s: State) => s.coordinator.state === "aborted",
    participantReceivesDecision: (s: State, args: To) => hasApplied(s, args) || isLatePresumption(s, args),
    participantReceivesAnswer: hasApplied,
    coordinatorReceivesAck: (s: State, { m }: From) => s.coordinator.done.has(m.from) || hasForgotten(s),
  };

  return {
    ...sends,
    ...receipts,
    ...(constants.transfer && takeovers),
    ...(constants.textbook && { participantAcknowledgesAnswer: hasAcknowledged }),
  };
};
