/**
 * The coordinator of two-phase commit as a state machine. Run as `raft(coordinator)`, its log is
 * replicated, so losing a minority of its nodes blocks no participant. coordinated.ts is the client
 * side, which calls the resource managers.
 *
 * A transaction commits with the last vote. Until then any client may abort it, and asking for its
 * outcome after the deadline aborts it too. It is forgotten once all participants have acknowledged
 * the outcome. Transaction numbers are never reused, even after a restore. A restored coordinator
 * cannot know what was decided after its backup, so it treats those transactions as never begun.
 *
 * Source: Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, section 3;
 *         Corbett et al., "Spanner: Google's Globally-Distributed Database", OSDI 2012, section
 *         2.1, for a coordinator whose state is replicated.
 * Spec:   specs/commit/two-phase-commit/two-phase-commit.ts, of which this is the transaction manager.
 */

import { trustBuiltInReads } from "../../kit/built-in-machines.ts";
import { clock } from "../../kit/clock.ts";
import { name, natural, z } from "../../kit/fields.ts";
import { isEarlierRestore, skipIssuedNumbers } from "../../kit/restored-numbers.ts";
import { replicated } from "../../kit/state-machine.ts";

/** The time in which all participants must vote, unless a transaction names its own. */
export const DEFAULT_PATIENCE_MS = 10_000;

const transaction = natural.describe("transaction number, as returned by begin");
const participant = name().describe("name of the participant, as given to begin");

interface Transaction {
  outcome: "undecided" | "committed" | "aborted";
  readonly deadline: number;
  /** Participants that have not voted. */
  unprepared: string[];
  /** Participants that have not acknowledged the outcome. */
  unfinished: string[];
}

export interface CoordinatorState {
  /** The number of the most recent transaction. */
  last: number;
  transactions: Record<number, Transaction>;
  /** Set from a restore until the next transaction. */
  isRestored?: true;
  /** The ranges of numbers whose outcomes were lost in a restore, with both ends included. */
  skipped?: [first: number, last: number][];
}

/** A restore skips to the time at this rate, which keeps numbers within the 15 digits of a name. */
const MAX_TRANSACTIONS_PER_MS = 100;

const skipNumbers = (state: CoordinatorState, first: number, last: number): void => {
  state.skipped ??= [];
  state.skipped.push([first, last]);
};

/** The old cluster may have committed what was undecided at the backup, so it must not abort here. */
const markRestored = (state: CoordinatorState): void => {
  state.isRestored = true;
  const undecided = Object.keys(state.transactions)
    .map(Number)
    .filter((number) => state.transactions[number].outcome === "undecided");
  for (const number of undecided) {
    delete state.transactions[number];
    skipNumbers(state, number, number);
  }
};

const issueNumber = (state: CoordinatorState, nowMs: number): number => {
  if (state.isRestored) {
    const last = skipIssuedNumbers(state.last, nowMs, MAX_TRANSACTIONS_PER_MS);
    skipNumbers(state, state.last + 1, last);
    state.last = last;
    delete state.isRestored;
  }
  return ++state.last;
};

const wasBegun = ({ last, skipped = [] }: CoordinatorState, number: number): boolean =>
  number <= last && !skipped.some(([from, to]) => from <= number && number <= to);

/** The most transactions that one `pending` result lists. */
const MAX_PENDING_LISTED = 10_000;

/** Edits a transaction, forgets it if all have acknowledged, and returns its status. */
const updateTransaction = (
  state: CoordinatorState,
  number: number,
  edit: (txn: Transaction) => void,
) => {
  const txn = state.transactions[number];
  if (txn === undefined)
    return { type: wasBegun(state, number) ? "forgotten" : "never-begun" } as const;
  edit(txn);
  if (txn.unfinished.length === 0) delete state.transactions[number];
  return { type: txn.outcome };
};

const decide = (txn: Transaction, outcome: "committed" | "aborted"): void => {
  if (txn.outcome === "undecided") txn.outcome = outcome;
};

/** The state machine of a two-phase commit coordinator. Run it as `raft(coordinator)`. */
export const coordinator = replicated({
  name: "commit-coordinator",
  commands: {
    begin: {
      participants: z
        .array(participant)
        .min(1)
        .max(1_000)
        .describe('names of the participants, such as ["bank","shop"]'),
      patience: natural
        .default(DEFAULT_PATIENCE_MS)
        .describe("milliseconds within which all must vote"),
      now: clock,
    },
    prepared: { transaction, participant },
    abort: { transaction },
    outcome: { transaction, now: clock },
    /** Records that the participant has applied the outcome. */
    acknowledge: { transaction, participant },
    /** Lists the transactions whose outcome the participant has not acknowledged. */
    pending: { participant },
  },
  results: {
    begun: { transaction },
    undecided: {},
    committed: {},
    aborted: {},
    /** All have acknowledged. A participant that is still prepared was too late, and aborts. */
    forgotten: {},
    /** The number was never issued, or its outcome was lost in a restore. */
    "never-begun": {},
    pending: { transactions: z.array(transaction) },
  },
  reads: ["pending"],
  initial: (): CoordinatorState => ({ last: 0, transactions: {} }),
  afterRestore: (state, origin) => {
    if (!isEarlierRestore(origin)) markRestored(state);
  },
  apply: {
    begin: (state, { participants, patience, now = 0 }) => {
      const [unprepared, unfinished] = [[...participants], [...participants]];
      state.transactions[issueNumber(state, now)] = {
        outcome: "undecided",
        deadline: now + patience,
        unprepared,
        unfinished,
      };
      return { type: "begun", transaction: state.last };
    },
    prepared: (state, { transaction, participant }) =>
      updateTransaction(state, transaction, (txn) => {
        if (txn.outcome !== "undecided") return;
        txn.unprepared = txn.unprepared.filter((other) => other !== participant);
        if (txn.unprepared.length === 0) decide(txn, "committed");
      }),
    abort: (state, { transaction }) =>
      updateTransaction(state, transaction, (txn) => decide(txn, "aborted")),
    outcome: (state, { transaction, now = 0 }) =>
      updateTransaction(state, transaction, (txn) => {
        if (now >= txn.deadline) decide(txn, "aborted");
      }),
    acknowledge: (state, { transaction, participant }) =>
      updateTransaction(state, transaction, (txn) => {
        if (txn.outcome !== "undecided")
          txn.unfinished = txn.unfinished.filter((other) => other !== participant);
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

trustBuiltInReads(coordinator);
