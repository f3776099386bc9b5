/**
 * The coordinator of two-phase commit as a state machine. As `raft(coordinator)` its log is on several nodes, so that the loss of a
 * minority of them blocks nobody.
 *
 * A transaction commits with the last vote. Until then anybody may abort it, and whoever asks for it after its deadline does. It is
 * forgotten when all participants have acknowledged the outcome. Its number never comes again.
 *
 * Source: Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, section 3; Corbett et al., "Spanner: Google's
 *         Globally-Distributed Database", OSDI 2012, section 2.1, for a coordinator whose state is replicated.
 * Spec:   specs/commit/two-phase-commit.ts, of which this is the transaction manager.
 */
import { clock } from "../../kit/clock.ts";
import { name, natural, z } from "../../kit/fields.ts";
import { replicated } from "../../kit/state-machine.ts";

const transaction = natural.describe("its number, as begin gave it");
const participant = name();

interface Transaction {
  outcome: "undecided" | "committed" | "aborted";
  readonly deadline: number;
  /** Participants that have not voted, and that have not acknowledged. */
  unprepared: string[];
  unfinished: string[];
}

export interface CoordinatorState {
  last: number;
  transactions: Record<number, Transaction>;
}

/** Of the answer `pending`. */
const MAX_PENDING_LISTED = 10_000;

/** Changes a transaction, and says how it stands then. */
const updateTransaction = (
  state: CoordinatorState,
  number: number,
  edit: (one: Transaction) => void,
) => {
  const one = state.transactions[number];
  if (one === undefined)
    return { type: number > state.last ? "never-begun" : "forgotten" } as const;
  edit(one);
  if (one.unfinished.length === 0) delete state.transactions[number];
  return { type: one.outcome };
};

const decide = (one: Transaction, outcome: "committed" | "aborted"): void => {
  if (one.outcome === "undecided") one.outcome = outcome;
};

export const coordinator = replicated({
  name: "commit-coordinator",
  commands: {
    begin: {
      participants: z
        .array(participant)
        .min(1)
        .max(1_000)
        .describe('their names, as ["bank","shop"]'),
      patience: natural.default(10_000).describe("milliseconds in which all must have voted"),
      now: clock,
    },
    prepared: { transaction, participant },
    abort: { transaction },
    outcome: { transaction, now: clock },
    /** The participant has committed or aborted, as it was told. */
    acknowledge: { transaction, participant },
    /** What the participant has not acknowledged. */
    pending: { participant },
  },
  results: {
    begun: { transaction },
    undecided: {},
    committed: {},
    aborted: {},
    /** All have acknowledged. A participant that is still prepared did so too late, and aborts. */
    forgotten: {},
    "never-begun": {},
    pending: { transactions: z.array(transaction) },
  },
  reads: ["pending"],
  initial: (): CoordinatorState => ({ last: 0, transactions: {} }),
  apply: {
    begin: (state, { participants, patience, now = 0 }) => {
      const [unprepared, unfinished] = [[...participants], [...participants]];
      state.transactions[++state.last] = {
        outcome: "undecided",
        deadline: now + patience,
        unprepared,
        unfinished,
      };
      return { type: "begun", transaction: state.last };
    },
    prepared: (state, { transaction, participant }) =>
      updateTransaction(state, transaction, (one) => {
        if (one.outcome !== "undecided") return;
        one.unprepared = one.unprepared.filter((other) => other !== participant);
        if (one.unprepared.length === 0) decide(one, "committed");
      }),
    abort: (state, { transaction }) =>
      updateTransaction(state, transaction, (one) => decide(one, "aborted")),
    outcome: (state, { transaction, now = 0 }) =>
      updateTransaction(state, transaction, (one) => {
        if (now >= one.deadline) decide(one, "aborted");
      }),
    acknowledge: (state, { transaction, participant }) =>
      updateTransaction(state, transaction, (one) => {
        if (one.outcome !== "undecided")
          one.unfinished = one.unfinished.filter((other) => other !== participant);
      }),
    pending: ({ transactions }, { participant }) => {
      const numbers = Object.keys(transactions).map(Number);
      return {
        type: "pending",
        transactions: numbers
          .filter((n) => transactions[n].unfinished.includes(participant))
          .slice(0, MAX_PENDING_LISTED),
      };
    },
  },
});
