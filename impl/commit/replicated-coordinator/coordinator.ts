/**
 * The coordinator of two-phase commit as a state machine. Run as `raft(coordinator)`, its log is
 * replicated, so losing a minority of its nodes blocks no participant. coordinated.ts is the client
 * side, which calls the resource managers.
 *
 * A transaction commits with the last vote. Until then any client may abort it, and asking for its
 * outcome after the deadline aborts it too. It ends once all participants have acknowledged the
 * outcome. A database can still lose the commit, so the coordinator remembers which of the ended
 * transactions have aborted. All others have committed.
 *
 * Transaction numbers are never reused, even after a restore. A restored coordinator cannot know
 * what was decided after its backup, so it treats those transactions as never begun. Random ids tell
 * its work from that of another coordinator, or of a copy of its folder (transaction-names.ts).
 *
 * Source: Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, section 3;
 *         Corbett et al., "Spanner: Google's Globally-Distributed Database", OSDI 2012, section
 *         2.1, for a coordinator whose state is replicated.
 * Spec:   specs/commit/two-phase-commit/two-phase-commit.ts, of which this is the transaction manager;
 *         two-phase-commit-replacement.ts beside it, for lost commits.
 */

import { createHash, randomBytes } from "node:crypto";
import { trustBuiltInReads } from "../../kit/built-in-machines.ts";
import { clock, randomId } from "../../kit/clock.ts";
import { name, natural, z } from "../../kit/fields.ts";
import {
  isEarlierRestore,
  MIN_SKIPPED_NUMBERS,
  skipByHash,
  skipIssuedNumbers,
} from "../../kit/restored-numbers.ts";
import { type AdmitContext, replicated } from "../../kit/state-machine.ts";
import { defineLimit, type Limit } from "../../runtime/limit.ts";
import { findRun, type LogIdentity } from "./transaction-names.ts";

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

/** The outcomes of the transactions that have ended. */
interface EndedTransactions {
  /** The latest aborts. */
  aborted: number[];
  /** Up to this number, a transaction that is not in `aborted` may have had either outcome. */
  horizon: number;
}

export interface CoordinatorState {
  /** The number of the most recent transaction. */
  last: number;
  transactions: Record<number, Transaction>;
  /** Set from a restore until the next transaction. */
  isRestored?: true;
  /** The ranges of numbers that were never issued, or lost in a restore, with both ends included. */
  skipped?: [first: number, last: number][];
  /** Version 1 has none, and forgets each transaction at its end. */
  ended?: EndedTransactions;
  /** Set by the first transaction of version 2. */
  identity?: LogIdentity;
}

/** The coordinator remembers at least this many aborts, and at most twice as many. */
export const REMEMBERED_ABORTS: Limit = defineLimit("coordinator.aborts", 10_000, { tiny: 1 });

/** The same for runs. Work of a run that is forgotten needs an operator. */
export const REMEMBERED_RUNS: Limit = defineLimit("coordinator.runs", 1_000, { tiny: 2 });

const RUN_DIGITS = 8;

/** A restore skips to the time at this rate, which keeps numbers within the 15 digits of a name. */
const MAX_TRANSACTIONS_PER_MS = 100;

const skipNumbers = (state: CoordinatorState, first: number, last: number): void => {
  state.skipped ??= [];
  state.skipped.push([first, last]);
};

/** The old cluster may have committed what was undecided at the backup, so it must not abort here. */
const afterRestore = (state: CoordinatorState, origin: string): void => {
  if (isEarlierRestore(origin)) return;
  state.isRestored = true;
  const undecided = Object.keys(state.transactions)
    .map(Number)
    .filter((number) => state.transactions[number].outcome === "undecided");
  for (const number of undecided) {
    delete state.transactions[number];
    skipNumbers(state, number, number);
  }
};

const skipTo = (state: CoordinatorState, last: number): void => {
  skipNumbers(state, state.last + 1, last);
  state.last = last;
};

/** Begins a run with the next transaction, unless this nonce has already begun one. */
const noteRun = (state: CoordinatorState, { runs }: LogIdentity, nonce: string): void => {
  const id = nonce.slice(-RUN_DIGITS);
  if (runs.findLast((run) => run.id === id)) return;
  if (runs.push({ id, first: state.last + 1 }) <= 2 * REMEMBERED_RUNS.value) return;
  // A transaction that has not ended still needs its name.
  const oldestOpen = Object.keys(state.transactions).reduce(
    (least, number) => Math.min(least, Number(number)),
    state.last + 1,
  );
  const unneeded = runs.findLastIndex(({ first }) => first <= oldestOpen);
  runs.splice(0, Math.min(unneeded, REMEMBERED_RUNS.value));
};

const issueNumber = (state: CoordinatorState, nowMs: number, nonce: string | undefined): number => {
  if (state.isRestored) {
    skipTo(state, skipIssuedNumbers(state.last, nowMs, MAX_TRANSACTIONS_PER_MS));
    delete state.isRestored;
  }
  if (state.identity === undefined && nonce !== undefined) {
    // Some clients name work by its number alone, so the numbers of two logs should differ too.
    if (state.last < MIN_SKIPPED_NUMBERS) skipTo(state, skipByHash(state.last, nonce));
    state.identity = { logId: nonce, runs: [] };
  }
  // A node that has not yet replayed the upgrade to version 2 sends no nonce.
  if (state.identity !== undefined) noteRun(state, state.identity, nonce ?? hashTime(nowMs));
  return ++state.last;
};

const hashTime = (nowMs: number): string =>
  createHash("sha256").update(String(nowMs)).digest("hex");

/** A node has one context from its start to its end, also if several nodes share a process. */
const nonces = new WeakMap<AdmitContext, string>();

const getNonce = (context: AdmitContext): string => {
  const nonce = nonces.get(context) ?? randomBytes(8).toString("hex");
  nonces.set(context, nonce);
  return nonce;
};

const describeIdentity = ({ identity }: CoordinatorState, transaction: number | undefined) => {
  if (identity === undefined) return { runs: [] };
  const runs = transaction === undefined ? identity.runs : [findRun(identity, transaction)];
  return { logId: identity.logId, runs: runs.flatMap((run) => (run ? [{ ...run }] : [])) };
};

const wasBegun = ({ last, skipped = [] }: CoordinatorState, number: number): boolean =>
  number <= last && !skipped.some(([from, to]) => from <= number && number <= to);

/** The most transactions that one `pending` result lists. */
const MAX_PENDING_LISTED = 10_000;

const rememberAbort = (ended: EndedTransactions, number: number): void => {
  if (ended.aborted.push(number) <= 2 * REMEMBERED_ABORTS.value) return;
  for (const forgotten of ended.aborted.splice(0, REMEMBERED_ABORTS.value))
    ended.horizon = Math.max(ended.horizon, forgotten);
};

/** Returns the status of a number that no running transaction has. */
const recallOutcome = (state: CoordinatorState, number: number) => {
  const { ended } = state;
  if (!wasBegun(state, number)) return "never-begun";
  if (ended?.aborted.includes(number)) return "aborted";
  return ended !== undefined && number > ended.horizon ? "committed" : "forgotten";
};

/** Edits a transaction, ends it if all have acknowledged, and returns its status. */
const updateTransaction = (
  state: CoordinatorState,
  number: number,
  edit: (txn: Transaction) => void,
) => {
  const txn = state.transactions[number];
  if (txn === undefined) return { type: recallOutcome(state, number) } as const;
  edit(txn);
  if (txn.unfinished.length === 0) {
    delete state.transactions[number];
    if (txn.outcome === "aborted" && state.ended !== undefined) rememberAbort(state.ended, number);
  }
  return { type: txn.outcome };
};

const decide = (txn: Transaction, outcome: "committed" | "aborted"): void => {
  if (txn.outcome === "undecided") txn.outcome = outcome;
};

interface BeginCommand {
  readonly participants: readonly string[];
  readonly patience: number;
  readonly now?: number | undefined;
  readonly nonce?: string | undefined;
}

const begin = (
  state: CoordinatorState,
  { participants, patience, now = 0, nonce }: BeginCommand,
) => {
  const [unprepared, unfinished] = [[...participants], [...participants]];
  state.transactions[issueNumber(state, now, nonce)] = {
    outcome: "undecided",
    deadline: now + patience,
    unprepared,
    unfinished,
  };
  return { type: "begun", transaction: state.last } as const;
};

/** Replays the start of an old log, and runs until all of its nodes have version 2. */
const version1 = replicated({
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
    /** It ended long ago, with either outcome. Work that is still prepared needs an operator. */
    forgotten: {},
    /** The number was never issued, or its outcome was lost in a restore. */
    "never-begun": {},
    pending: { transactions: z.array(transaction) },
  },
  reads: ["pending"],
  initial: (): CoordinatorState => ({ last: 0, transactions: {} }),
  afterRestore,
  apply: {
    begin,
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

/** The state machine of a two-phase commit coordinator. Run it as `raft(coordinator)`. */
export const coordinator = replicated({
  name: version1.name,
  version: 2,
  previous: version1,
  migrate: (state): CoordinatorState => ({ ...state, ended: { aborted: [], horizon: state.last } }),
  commands: {
    ...version1.commands,
    begin: { ...version1.commands.begin, nonce: randomId },
    /** Returns the ids for names. Clients of version 1 would reject them as fields of `begun`. */
    identity: {
      transaction: natural.optional().describe("list only the run of this transaction"),
    },
  },
  results: {
    ...version1.results,
    /** `logId` is missing until the first transaction. */
    identity: {
      logId: z.string().optional(),
      runs: z.object({ id: z.string(), first: transaction }).array(),
    },
  },
  reads: ["pending", "identity"],
  initial: (): CoordinatorState => ({ ...version1.initial(), ended: { aborted: [], horizon: 0 } }),
  afterRestore,
  // `apply` must be deterministic, so the node that the client called draws the nonce.
  admit: (_, command, context) =>
    command.type === "begin" ? { ...command, nonce: getNonce(context) } : command,
  apply: {
    ...version1.apply,
    begin,
    identity: (state, { transaction }) => ({
      type: "identity",
      ...describeIdentity(state, transaction),
    }),
  },
});

trustBuiltInReads(coordinator);
