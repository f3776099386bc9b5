// Atomic commitment as ACP_SB.tla and ACP_NB.tla of tlaplus/Examples model it (Charpentier, Merz; after Babaoglu and Toueg,
// "Non-Blocking Atomic Commitment", in Mullender, "Distributed Systems", 1993). With a simple broadcast, participants can wait for
// ever when the coordinator dies. With a reliable one, each passes the decision on to all others before it decides.
import {
  boolean,
  instance,
  mapOf,
  oneOf,
  range,
  record,
  spec,
  subsets,
} from "../../../specs/language/index.ts";

const atomicCommitment = ({
  participants,
  reliable,
}: {
  participants: number;
  reliable: boolean;
}) => {
  const Participant = range(1, participants);
  const Decision = oneOf("none", "commit", "abort");
  const params = { p: Participant };
  const pair = { p: Participant, q: Participant };

  return spec({
    name: "atomic-commitment",
    state: {
      coordinator: record({
        alive: boolean,
        decision: Decision,
        requested: mapOf(Participant, boolean),
        votes: mapOf(Participant, oneOf("none", "yes", "no")),
        sent: mapOf(Participant, Decision),
      }),
      participant: mapOf(
        Participant,
        record({
          alive: boolean,
          vote: oneOf("yes", "no"),
          voted: boolean,
          decision: Decision,
          /**
           * The decision forwarded to each participant. Its own entry is the decision that it
           * received.
           */
          sent: mapOf(Participant, Decision),
        }),
      ),
    },
    init: {
      params: { inFavour: subsets(Participant) },
      state: ({ inFavour }) => ({
        coordinator: {
          alive: true,
          decision: "none",
          requested: false,
          votes: "none",
          sent: "none",
        },
        participant: (p) => ({
          alive: true,
          vote: inFavour.includes(p) ? "yes" : "no",
          voted: false,
          decision: "none",
          sent: "none",
        }),
      }),
    },
    actions: {
      coordinatorAsks: {
        params,
        guard: ({ coordinator }, { p }) => coordinator.alive && !coordinator.requested[p],
        effect: (s, { p }) => {
          s.coordinator.requested[p] = true;
        },
      },
      coordinatorHears: {
        params,
        guard: ({ coordinator, participant }, { p }) =>
          coordinator.alive &&
          coordinator.decision === "none" &&
          Participant.every((q) => coordinator.requested[q]) &&
          coordinator.votes[p] === "none" &&
          participant[p].voted,
        effect: (s, { p }) => {
          s.coordinator.votes[p] = s.participant[p].vote;
        },
      },
      coordinatorMisses: {
        params,
        guard: ({ coordinator, participant }, { p }) =>
          coordinator.alive &&
          coordinator.decision === "none" &&
          Participant.every((q) => coordinator.requested[q]) &&
          coordinator.votes[p] === "none" &&
          !participant[p].alive &&
          !participant[p].voted,
        effect: (s) => {
          s.coordinator.decision = "abort";
        },
      },
      coordinatorDecides: {
        guard: ({ coordinator }) =>
          coordinator.alive &&
          coordinator.decision === "none" &&
          Participant.every((p) => coordinator.votes[p] !== "none"),
        effect: (s) => {
          s.coordinator.decision = Participant.every((p) => s.coordinator.votes[p] === "yes")
            ? "commit"
            : "abort";
        },
      },
      coordinatorTells: {
        params,
        guard: ({ coordinator }, { p }) =>
          coordinator.alive && coordinator.decision !== "none" && coordinator.sent[p] === "none",
        effect: (s, { p }) => {
          s.coordinator.sent[p] = s.coordinator.decision;
        },
      },
      coordinatorDies: {
        guard: (s) => s.coordinator.alive,
        effect: (s) => {
          s.coordinator.alive = false;
        },
      },

      vote: {
        params,
        guard: (s, { p }) => s.participant[p].alive && s.coordinator.requested[p],
        effect: (s, { p }) => {
          s.participant[p].voted = true;
        },
      },
      abortAfterNo: {
        params,
        guard: ({ participant }, { p }) =>
          participant[p].alive &&
          participant[p].decision === "none" &&
          participant[p].voted &&
          participant[p].vote === "no",
        effect: (s, { p }) => {
          s.participant[p].decision = "abort";
        },
      },
      abortUnasked: {
        params,
        guard: ({ coordinator, participant }, { p }) =>
          participant[p].alive &&
          participant[p].decision === "none" &&
          !coordinator.alive &&
          !coordinator.requested[p],
        effect: (s, { p }) => {
          s.participant[p].decision = "abort";
        },
      },
      decide: {
        when: !reliable,
        params,
        guard: ({ coordinator, participant }, { p }) =>
          participant[p].alive &&
          participant[p].decision === "none" &&
          coordinator.sent[p] !== "none",
        effect: (s, { p }) => {
          s.participant[p].decision = s.coordinator.sent[p];
        },
      },
      participantDies: {
        params,
        guard: (s, { p }) => s.participant[p].alive,
        effect: (s, { p }) => {
          s.participant[p].alive = false;
        },
      },

      hearFromCoordinator: {
        when: reliable,
        params,
        guard: ({ coordinator, participant }, { p }) =>
          participant[p].alive &&
          participant[p].sent[p] === "none" &&
          coordinator.sent[p] !== "none",
        effect: (s, { p }) => {
          s.participant[p].sent[p] = s.coordinator.sent[p];
        },
      },
      hearFromOther: {
        when: reliable,
        params: pair,
        guard: ({ participant }, { p, q }) =>
          p !== q &&
          participant[p].alive &&
          participant[p].sent[p] === "none" &&
          participant[q].sent[p] !== "none",
        effect: (s, { p, q }) => {
          s.participant[p].sent[p] = s.participant[q].sent[p];
        },
      },
      passOn: {
        when: reliable,
        params: pair,
        guard: ({ participant }, { p, q }) =>
          p !== q &&
          participant[p].alive &&
          participant[p].sent[p] !== "none" &&
          participant[p].sent[q] === "none",
        effect: (s, { p, q }) => {
          s.participant[p].sent[q] = s.participant[p].sent[p];
        },
      },
      decideAfterAll: {
        when: reliable,
        params,
        guard: ({ participant }, { p }) =>
          participant[p].alive && Participant.every((q) => participant[p].sent[q] !== "none"),
        effect: (s, { p }) => {
          s.participant[p].decision = s.participant[p].sent[p];
        },
      },
      /** Nobody alive has heard of a decision, or can still hear of one. */
      abortOnTimeout: {
        when: reliable,
        params,
        guard: ({ coordinator, participant }, { p }) => {
          const isAlive = (q: number) => participant[q].alive;
          return (
            participant[p].alive &&
            participant[p].decision === "none" &&
            !coordinator.alive &&
            Participant.every((q) => !isAlive(q) || coordinator.sent[q] === "none") &&
            Participant.every(
              (q) =>
                isAlive(q) ||
                Participant.every((r) => !isAlive(r) || participant[q].sent[r] === "none"),
            )
          );
        },
        effect: (s, { p }) => {
          s.participant[p].decision = "abort";
        },
      },
    },
    invariants: {
      agreement: ({ participant }) =>
        !Participant.some((p) => participant[p].decision === "commit") ||
        Participant.every((p) => participant[p].decision !== "abort"),
      allInFavour: ({ participant }) =>
        !Participant.some((p) => participant[p].decision === "commit") ||
        Participant.every((p) => participant[p].vote === "yes"),
    },
    witnesses: {
      committed: ({ participant }) =>
        Participant.every((p) => participant[p].decision === "commit"),
    },
    terminal: () => true,
  });
};

export const simpleBroadcast = instance(atomicCommitment, { participants: 3, reliable: false });
export const reliableBroadcast = instance(atomicCommitment, { participants: 2, reliable: true });
