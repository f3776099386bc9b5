// The state: a coordinator and participants, each with volatile state, a log on disk and a buffer of unflushed records.
import { expectOneOf } from "../../../expect-one-of.ts";
import {
  boolean,
  ghost,
  type Id,
  ids,
  listOf,
  mapOf,
  oneOf,
  range,
  record,
  sentMessages,
  setOf,
  type Write,
} from "../../../language/index.ts";
import { given } from "../../given.ts";
import { PRESUMED, type Presumed } from "./variants.ts";

export { given };

export interface Constants {
  readonly participants: number;
  readonly presumed: Presumed;
  /** The number of read-only participants. They come last in the list. */
  readonly readers?: number;
  /** Which sites may crash. They may do so any number of times, and may or may not restart. */
  readonly crashes?: "everybody" | "coordinator";
  /** A participant may take over from the coordinator. */
  readonly transfer?: boolean;
  /** Also allows the steps of textbook.ts, such as a start record and messages that nobody needs. */
  readonly textbook?: boolean;
  /** Checks liveness, assuming either that all sites eventually stay up, or that they keep crashing but always restart. */
  readonly live?: "whenUp" | "despiteCrashes";
  /** Counts messages and forced writes. */
  readonly costs?: boolean;
}

export const MOST_COUNTED = 31;

export const commitState = (constants: Constants) => {
  expectOneOf("presumed", constants.presumed, PRESUMED);
  if (constants.crashes !== undefined) expectOneOf("crashes", constants.crashes, ["everybody", "coordinator"]);
  if (constants.live !== undefined) expectOneOf("live", constants.live, ["whenUp", "despiteCrashes"]);
  const { transfer = false, costs = false } = constants;
  const Participant = ids("participant", constants.participants);
  const Decision = oneOf("commit", "abort");

  /** Prepare goes from the coordinator to every participant, and Reply to the client. An Answer does not name its sender. */
  const messages = sentMessages({
    Prepare: {},
    Vote: { from: Participant, vote: oneOf("yes", "no", "readOnly") },
    Decision: { to: Participant, decision: Decision },
    Ack: { from: Participant },
    Reply: { decision: Decision },
    /** To the coordinator and to every other participant. */
    Inquiry: { from: Participant },
    /** From one participant to another. */
    Answer: { to: Participant, decision: Decision },
    ...given(transfer, () => ({
      TakeOver: { by: Participant },
      Agreement: {
        from: Participant,
        to: Participant,
        state: oneOf("working", "prepared", "committed", "aborted", "noInformation"),
      },
    })),
  });

  const CoordinatorRecord = oneOf("collecting", "commit", "abort", "end");
  const ParticipantRecord = oneOf("prepared", "commit", "abort");

  const coordinator = record({
    // Volatile state, lost in a crash. `noInformation` means that the coordinator has forgotten the transaction or never knew
    // it.
    state: oneOf("working", "waiting", "committed", "aborted", "noInformation", "down"),
    /** The participants that have voted yes. */
    yes: setOf(Participant),
    /** The participants that owe no more messages: they voted no or read-only, or acknowledged the decision. */
    done: setOf(Participant),
    // The log: `stable` is on disk, and `buffer` is lost in a crash.
    stable: listOf(CoordinatorRecord, { atMost: 3 }),
    buffer: listOf(CoordinatorRecord, { atMost: 2 }),
  });

  const participant = mapOf(
    Participant,
    record({
      state: oneOf("working", "prepared", "committed", "aborted", "noInformation", "down"),
      /** Whether the participant agreed to a takeover before voting. If so, it will no longer vote to commit. */
      ...given(transfer, () => ({ fenced: boolean })),
      stable: listOf(ParticipantRecord, { atMost: 2 }),
      buffer: listOf(ParticipantRecord, { atMost: 2 }),
    }),
  );

  const count = range(0, MOST_COUNTED);
  const history = ghost({
    /** The first outcome that each participant applied to its data, whether or not it still has a record of it. */
    outcome: mapOf(Participant, oneOf("none", "committed", "aborted")),
    ...given(costs, () => ({
      messages: count,
      coordinatorWrites: count,
      coordinatorForced: count,
      writes: count,
      forced: count,
    })),
  });

  const state = { coordinator, participant, messages, history };
  const nothingCounted = { messages: 0, coordinatorWrites: 0, coordinatorForced: 0, writes: 0, forced: 0 };
  const init = {
    coordinator: { state: "working", yes: [], done: [], stable: [], buffer: [] },
    participant: { state: "working", stable: [], buffer: [], ...given(transfer, () => ({ fenced: false })) },
    messages: [],
    history: { outcome: "none", ...given(costs, () => nothingCounted) },
  } as const;

  return { constants, Participant, Decision, messages, coordinator, participant, state, init };
};

export type ParticipantId = Id<"participant">;
export type Schema = ReturnType<typeof commitState>["state"];
export type Draft = Write<Schema>;
