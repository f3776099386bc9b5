// Phase one: the coordinator asks for votes, and each participant votes yes, read-only or no.
import type { Model } from "./model.ts";
import { actions } from "./part.ts";

export const voting = ({ Participant, variant, messages, hasOnlyRead, constants, ...model }: Model) => {
  const { send, coordinatorWrites, participantWrites, carryOut } = model;

  return actions({
    /** Under presumed commit, the coordinator first logs the participants, so that it can tell them to abort after a crash. */
    coordinatorInitiates: {
      when: variant.collecting,
      guard: {
        working: (s) => s.coordinator.state === "working",
        first: (s) => s.coordinator.stable.length + s.coordinator.buffer.length === 0,
      },
      effect: (s) => {
        coordinatorWrites(s, "collecting");
      },
    },

    coordinatorAsksForVotes: {
      guard: {
        working: (s) => s.coordinator.state === "working",
        logged: (s) => !variant.collecting || s.coordinator.stable.includes("collecting"),
      },
      effect: (s) => {
        s.coordinator.state = "waiting";
        send(s, { type: "Prepare" }, constants.participants);
      },
    },

    participantPrepares: {
      params: { p: Participant },
      by: "p",
      guard: {
        asked: (s) => s.messages.has({ type: "Prepare" }),
        working: (s, { p }) => s.participant[p].state === "working",
        changed: (_, { p }) => !hasOnlyRead(p),
        free: (s, { p }) => !constants.transfer || !s.participant[p].fenced,
      },
      effect: (s, { p }) => {
        s.participant[p].state = "prepared";
        participantWrites(s, p, "prepared");
      },
    },

    /** A participant votes yes. From then on it may not decide unilaterally, even after a crash. */
    participantVotesYes: {
      params: { p: Participant },
      by: "p",
      guard: {
        prepared: (s, { p }) => s.participant[p].state === "prepared",
        logged: (s, { p }) => s.participant[p].stable.includes("prepared"),
        first: (s, { p }) => !s.messages.has({ type: "Vote", from: p, vote: "yes" }),
      },
      effect: (s, { p }) => {
        send(s, { type: "Vote", from: p, vote: "yes" });
      },
    },

    /** A read-only participant does not need the outcome. It leaves without logging anything, and is not sent the decision. */
    participantVotesReadOnly: {
      when: (constants.readers ?? 0) > 0,
      params: { p: Participant },
      by: "p",
      guard: {
        asked: (s) => s.messages.has({ type: "Prepare" }),
        working: (s, { p }) => s.participant[p].state === "working",
        unchanged: (_, { p }) => hasOnlyRead(p),
        free: (s, { p }) => !constants.transfer || !s.participant[p].fenced,
      },
      effect: (s, { p }) => {
        s.participant[p].state = "noInformation";
        send(s, { type: "Vote", from: p, vote: "readOnly" });
      },
    },

    /** An unprepared participant may abort spontaneously, for example because it cannot prepare or has timed out. */
    participantAborts: {
      params: { p: Participant },
      by: "p",
      guard: { working: (s, { p }) => s.participant[p].state === "working" },
      effect: (s, { p }) => {
        carryOut(s, p, "abort");
      },
    },

    /**
     * A participant votes no if it aborted or has no information, since it may have crashed before voting and lost its work.
     */
    participantVotesNo: {
      params: { p: Participant },
      by: "p",
      guard: {
        asked: (s) => s.messages.has({ type: "Prepare" }),
        refuses: (s, { p }) => s.participant[p].state === "aborted" || s.participant[p].state === "noInformation",
        notPrepared: (s, { p }) =>
          !s.participant[p].stable.includes("prepared") && !s.participant[p].buffer.includes("prepared"),
        logged: (s, { p }) => !variant.participantForces("abort") || s.participant[p].buffer.length === 0,
        first: (s, { p }) => !s.messages.has({ type: "Vote", from: p, vote: "no" }),
      },
      effect: (s, { p }) => {
        send(s, { type: "Vote", from: p, vote: "no" });
      },
    },

    coordinatorReceivesYes: {
      params: { m: messages.any("Vote") },
      guard: {
        waiting: (s) => s.coordinator.state === "waiting",
        yes: (_, { m }) => m.vote === "yes",
        first: (s, { m }) => !s.coordinator.yes.has(m.from),
      },
      effect: (s, { m }) => {
        s.coordinator.yes.add(m.from);
      },
    },

    coordinatorReceivesReadOnly: {
      when: (constants.readers ?? 0) > 0,
      params: { m: messages.any("Vote") },
      guard: {
        waiting: (s) => s.coordinator.state === "waiting",
        readOnly: (_, { m }) => m.vote === "readOnly",
        first: (s, { m }) => !s.coordinator.done.has(m.from),
      },
      effect: (s, { m }) => {
        s.coordinator.done.add(m.from);
      },
    },
  });
};
