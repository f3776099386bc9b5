// The log of two-phase commit: how each record changes the state, and how checkpoints are written.

import type { CheckpointStream } from "../../kit/protocol.ts";
import { BUCKETS, bucketEntries, getValue, listBucket } from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import { copyCommitMemory, createCommitMemory, rememberCommit } from "./commit-memory.ts";
import { dropTransaction, putTransaction } from "./coordinator.ts";
import {
  addEncodedIds,
  encodeForgottenIds,
  encodeGradually,
  listRemembered,
  NO_FORGOTTEN_IDS,
  rememberOutcome,
  rememberRecoveredAbort,
  toRemembered,
} from "./deduplication.ts";
import { applyDecision, getEntry, putAccount, putEntry } from "./participant.ts";
import { commitRules } from "./rules.ts";
import type { CommitRecord, CoordinatorCheckpoint, InheritedTransaction } from "./schema.ts";
import type {
  Account,
  Coordinator,
  ForgottenIds,
  Participant,
  Site,
  Transaction,
} from "./state.ts";
import { latest, toKey } from "./transaction-id.ts";
import { copyWorkHistory, loadWorkHistory, notePrepared } from "./work-history.ts";

type RecordHandlers = {
  readonly [R in CommitRecord as R["type"]]: (state: Site, record: R, at?: Lsn) => void;
};

/** Wraps a record handler so that it fails on a log that the other role wrote. */
const forRole =
  <Role extends Site["role"], R extends CommitRecord>(
    role: Role,
    apply: (state: Extract<Site, { role: Role }>, record: R, at: Lsn) => void,
  ) =>
  (state: Site, record: R, at = 0): void => {
    if (state.role !== role)
      throw new RangeError(
        `this node is a ${state.role}, but its log has a ${role}'s record (${record.type}). Check the node's name and data folder.`,
      );
    apply(state as Extract<Site, { role: Role }>, record, at);
  };

/** Rebuilds the logged part of a transaction. The coordinator fills in the stores and votes. */
const restoreTransaction = (
  { tx, transfer, outcome }: CoordinatorCheckpoint["transactions"][number],
  decidedAt: Lsn,
): Transaction => ({
  tx,
  transfer,
  stores: [],
  writers: [],
  askers: [],
  tries: 0,
  asksAfter: 0,
  outcome,
  decidedAt,
  yes: [],
  done: [],
});

const indexByKey = (all: readonly InheritedTransaction[]): Coordinator["inherited"] =>
  Object.fromEntries(all.map((item) => [toKey(item.tx), item]));

/** If a checkpoint does not list the commits, any transaction of the runs so far may be one. */
const loadCommits = (state: Coordinator, { commits, start }: CoordinatorCheckpoint): void => {
  if (commits === undefined) state.commits = createCommitMemory({ start: start + 1, number: 0 });
  else if (commits.keys.length > 0 || commits.horizon.start > 0)
    state.commits = copyCommitMemory(commits);
};

export const apply: RecordHandlers = {
  started: forRole("coordinator", (state, { start }) => {
    state.start = start;
  }),
  collecting: forRole("coordinator", (state, { tx, transfer }) =>
    putTransaction({ state }, restoreTransaction({ tx, transfer, outcome: null }, 0)),
  ),
  decided: forRole("coordinator", (state, record, at) => {
    putTransaction({ state }, restoreTransaction(record, at));
    rememberOutcome({ state }, toRemembered(record, at));
    if (record.outcome.type === "committed" && record.transfer.work !== undefined) {
      state.commits ??= createCommitMemory();
      rememberCommit(state.commits, record.tx);
    }
  }),
  end: forRole("coordinator", (state, { tx, outcome }) => {
    const ended = state.transactions[toKey(tx)];
    if (ended?.outcome === null)
      rememberRecoveredAbort({ state }, { transfer: ended.transfer, outcome });
    dropTransaction({ state }, tx);
  }),
  forgotten: forRole("coordinator", (state, { ids }) => {
    state.remembered = { ...state.remembered, gone: addEncodedIds(state.remembered.gone, ids) };
  }),
  coordinatorCheckpoint: forRole("coordinator", (state, record) => {
    state.start = record.start;
    state.transactions = {};
    state.remembered = { ...state.remembered, young: {}, size: 0, old: {} };
    for (const item of record.transactions) putTransaction({ state }, restoreTransaction(item, 0));
    for (const item of record.remembered) rememberOutcome({ state }, { ...item, at: 0 });
    loadCommits(state, record);
    if (record.successor === undefined) return;
    const { term, isReady, inherited, resolved } = record.successor;
    Object.assign(state, { term, resolved, inherited: indexByKey(inherited) });
    if (isReady) delete state.reports;
    else state.reports = {};
  }),

  succeeding: forRole("coordinator", (state, { term }) => {
    state.term = term;
    state.reports = {};
  }),
  succeeded: forRole("coordinator", (state, { start, inherited }, at) => {
    delete state.reports;
    state.start = start;
    state.commits = createCommitMemory({ start: start + 1, number: 0 });
    state.inherited = indexByKey(inherited);
    state.inheritedAt = at;
  }),
  resolved: forRole("coordinator", (state, { tx, decision }, at) => {
    const item = state.inherited[toKey(tx)];
    if (item !== undefined) state.inherited[toKey(tx)] = { ...item, decision };
    state.inheritedAt = at;
    state.resolved = [...(state.resolved ?? []), { tx, decision }];
  }),
  released: forRole("coordinator", (state, { tx }) => {
    delete state.inherited[toKey(tx)];
  }),

  fenced: forRole("participant", (state, { term }) => {
    state.term = term;
  }),
  opened: forRole("participant", (state, { account, amount }, at) => {
    // A streamed checkpoint may already hold an account that was opened while it was written.
    if (getValue(state.accounts, account) === undefined)
      state.accountCount = countAccounts(state) + 1;
    putAccount({ state }, account, { opened: amount, balance: amount, at, lock: null });
  }),
  prepared: forRole("participant", (state, record, at) => {
    const { tx, low, redo, writers, id } = record;
    notePrepared(state, record);
    state.low = latest(state.low, low);
    putEntry(
      { state },
      { tx, state: "prepared", redo, writers, at, ...(id !== undefined && { id }) },
    );
  }),
  carriedOut: forRole("participant", (state, { tx, decision }, at) => {
    // There may be no entry: the store voted no, or the log was truncated after `prepared`.
    const { redo = [], writers = [] } = getEntry({ state }, tx) ?? {};
    applyDecision({ state }, { tx, state: "prepared", redo, writers, at }, decision);
    if (decision === "commit" && state.work !== undefined) rememberCommit(state.work.commits, tx);
  }),
  participantCheckpoint: forRole("participant", (state, record) => {
    const { low, accounts, transactions, joining, since, term } = record;
    if (state.work !== undefined) state.work = loadWorkHistory(record);
    if (term !== undefined) state.term = term;
    if (since !== undefined) state.since = since;
    else if (state.joining !== undefined && joining === undefined) state.since = low;
    if (joining === undefined) delete state.joining;
    else state.joining = joining;
    state.low = latest(state.low, low);
    state.accounts = {};
    state.accountCount = accounts.length;
    state.transactions = {};
    for (const { account, opened, balance } of accounts)
      putAccount({ state }, account, { opened, balance, at: 0, lock: null });
    for (const item of transactions) putEntry({ state }, { ...item, at: 0 });
  }),
};

const countAccounts = ({ accountCount = 0 }: Participant): number => accountCount;

/**
 * The threshold grows with the forgotten ids or the accounts, which every checkpoint rewrites. This
 * keeps a checkpoint within a small multiple of what was logged since the last one.
 */
export const needsCheckpoint = (state: Site, records: number): boolean => {
  const { log } = state.config.limits;
  return state.role === "coordinator"
    ? records > log + Math.floor(state.remembered.gone.size / 8)
    : records > Math.max(log, countAccounts(state) / 4);
};

/** One step writes this many accounts or forgotten ids without a noticeable pause. */
const MAX_UNSTREAMED_ITEMS = 10_000;

/** Returns the records of `checkpoint` in a form that a large node can write while it serves. */
export const streamCheckpoint = (state: Site): CheckpointStream<CommitRecord> | undefined => {
  if (state.role === "participant")
    return countAccounts(state) > MAX_UNSTREAMED_ITEMS ? streamStore(state) : undefined;
  const { gone } = state.remembered;
  if (gone.size <= MAX_UNSTREAMED_ITEMS) return undefined;
  const remembered = { ...state.remembered, gone: NO_FORGOTTEN_IDS };
  return streamCoordinator(gone, [...checkpoint({ ...state, remembered })]);
};

/**
 * The transactions are saved as they are now, but each account as it is when its page is written.
 * Suppose that x has 8, and a transfer leaves it 3 before that. A restart then loads 3, and replays
 * the transfer. That does no harm, because the log holds new balances and not differences.
 */
const streamStore = (state: Participant): CheckpointStream<CommitRecord> => [
  {
    record: storeCheckpoint({ ...state, accounts: {} }),
    field: "accounts",
    pageCount: BUCKETS,
    readPage: (bucket) => listBucket(state.accounts, bucket).map(toSavedAccount),
  },
];

function* streamCoordinator(
  gone: ForgottenIds,
  rest: readonly CommitRecord[],
): Iterable<CommitRecord> {
  for (const ids of encodeGradually(gone)) yield { type: "forgotten", ids };
  yield* rest;
}

const toSavedAccount = ([account, { opened, balance }]: readonly [string, Account]) => ({
  account,
  opened,
  balance,
});

/** Everything except the forgotten ids goes into one record, so that it is written atomically. */
export function* checkpoint(state: Site, rules = commitRules): Iterable<CommitRecord> {
  if (state.role === "coordinator") {
    for (const ids of encodeForgottenIds(state.remembered.gone)) yield { type: "forgotten", ids };
    yield {
      type: "coordinatorCheckpoint",
      start: state.start,
      transactions: rules.kept(
        Object.values(state.transactions).map(({ tx, transfer, outcome }) => ({
          tx,
          transfer,
          outcome,
        })),
      ),
      remembered: listRemembered(state.remembered).map(({ id, digest, outcome }) => ({
        id,
        digest,
        outcome,
      })),
      commits: copyCommitMemory(state.commits ?? createCommitMemory()),
      ...(state.term !== undefined && {
        successor: {
          term: state.term,
          isReady: state.reports === undefined,
          inherited: Object.values(state.inherited),
          resolved: state.resolved ?? [],
        },
      }),
    };
  } else yield storeCheckpoint(state, rules);
}

export const storeCheckpoint = (
  state: Participant,
  rules = commitRules,
): Extract<CommitRecord, { type: "participantCheckpoint" }> => ({
  type: "participantCheckpoint",
  low: state.low,
  ...(state.joining !== undefined && { joining: state.joining }),
  ...(state.since !== undefined && { since: state.since }),
  ...(state.term !== undefined && { term: state.term }),
  ...(state.work !== undefined && { work: copyWorkHistory(state.work) }),
  accounts: bucketEntries(state.accounts).map(toSavedAccount),
  transactions: rules.kept(Object.values(state.transactions).map(({ at, ...entry }) => entry)),
});
