// Instances with the freedoms of textbook.ts, which `follow` and `quorate conform` turn on, and their mutants.
import { mutant } from "../../../../language/index.ts";
import { instance } from "../commit-instance.ts";

const alone = { participants: 1, crashes: "everybody", textbook: true } as const;
const pair = { participants: 2, crashes: "everybody", textbook: true } as const;
const large = { default: false };

export const textbookNothing1 = instance("textbook-1-presumed-nothing", { ...alone, presumed: "nothing" }, [2_360, 7_617, 23]);
export const textbookAbort1 = instance("textbook-1-presumed-abort", { ...alone, presumed: "abort" }, [1_574, 5_805, 21]);
export const textbookCommit1 = instance("textbook-1-presumed-commit", { ...alone, presumed: "commit" }, [1_136, 3_651, 22]);

export const textbookNoCrashes = instance(
  "textbook-no-crashes",
  { participants: 2, presumed: "commit", textbook: true },
  [28_264, 105_139, 32],
);

export const textbookNothing2 = instance(
  "textbook-2-presumed-nothing",
  { ...pair, presumed: "nothing" },
  [419_505, 2_315_370, 38],
  large,
);
export const textbookAbort2 = instance(
  "textbook-2-presumed-abort",
  { ...pair, presumed: "abort" },
  [282_710, 1_748_409, 36],
  large,
);
export const textbookCommit2 = instance(
  "textbook-2-presumed-commit",
  { ...pair, presumed: "commit" },
  [237_486, 1_302_758, 37],
  large,
);
export const textbookReader = instance(
  "textbook-reader",
  { ...pair, presumed: "nothing", readers: 1 },
  [147_946, 749_378, 30],
  large,
);
export const textbookTransfer = instance(
  "textbook-transfer",
  { participants: 2, presumed: "nothing", transfer: true, textbook: true },
  [1_567_337, 8_037_490, 39],
  { ...large, outOfReach: ["transferred"] },
);

export const resumesAfterAbort = mutant(
  textbookNothing1,
  "a restarted coordinator overlooks its abort record, and asks again",
  {
    actions: {
      coordinatorRestarts: {
        effect: (s) => {
          textbookNothing1.spec.actions.coordinatorRestarts.effect(s, {});
          if (s.coordinator.state !== "aborted") return;
          s.coordinator.state = "waiting";
          s.coordinator.stable = ["collecting"];
        },
      },
    },
    breaks: "replyIsKept",
    after: 12,
    also: ["neverUndone", "answersAreRight", "transactionCommit"],
  },
);

export const noStartRecord = mutant(textbookNothing1, "the coordinator writes no start record", {
  actions: { coordinatorInitiates: { when: false } },
  breaks: "resumesVoting",
});

export const neverRetracts = mutant(textbookNothing1, "a participant that has prepared never votes no", {
  actions: { participantVotesNo: { guard: { notPrepared: (s, { p }) => !s.participant[p].stable.includes("prepared") } } },
  breaks: "votesBothWays",
});

export const ignoresAnswers = mutant(textbookNoCrashes, "only the coordinator's decision is acknowledged", {
  actions: { participantAcknowledgesAnswer: { when: false } },
  breaks: "acknowledgedEarly",
});
