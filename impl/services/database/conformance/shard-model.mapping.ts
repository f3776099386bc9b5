// Models the replies of a shard of the database, for the keys of a conformance run. It shares only
// limits with ../shard.ts. Its locks are in a `lockManager` table, which is compared with
// specs/transactions/two-phase-locking/two-phase-locking.ts, while a real shard has indexed locks.
import type { MachineModel } from "../../../kit/conformance/reference-machine.mapping.ts";
import type { Row, Version } from "../../../transactions/snapshot-isolation/versioned-store.ts";
import {
  type Lock,
  lockManager,
  type Span,
} from "../../../transactions/two-phase-locking/lock-manager.ts";
import type { KeyValue } from "../schema.ts";
import { MAX_LOGGED_READ_LENGTH, MAX_MOVED_ROW_LENGTH, MAX_READ_LENGTH } from "../shard.ts";
import { RETAINED_COMMITS } from "../shard-state.ts";
import type { Shard } from "../shard-tables.ts";
import { isInSpan, listKeysIn } from "./keys.mapping.ts";

/** The keys from one key of the run, or from the empty key, up to the next. */
interface Cell {
  state: "away" | "coming" | "served" | "closing";
  epoch: number;
  /** The committed values of its first key, oldest first. */
  versions: readonly Version[];
}

interface Commit {
  readonly at: number;
  readonly shards: readonly number[];
}

export interface ShardModelState {
  readonly cells: Record<string, Cell>;
  locks: Lock[];
  /** The writes of each prepared transaction, by key. */
  readonly prepared: Record<string, Record<string, string | null>>;
  readonly begun: Record<string, { beat: number; committed: Commit | null }>;
  /** The oldest snapshot that can be read. */
  oldest: number;
}
type State = ShardModelState;

/** The fields of all commands. Each has only some. */
export interface ShardCommand extends Span, Commit {
  readonly type: string;
  readonly transaction: string;
  readonly transactions: readonly string[];
  readonly begins: boolean;
  readonly most: number;
  readonly snapshot: number | null;
  readonly forUpdate?: { readonly snapshot: number | null };
  readonly writes: readonly KeyValue[];
  readonly commits: Commit | null;
  readonly epoch: number;
  readonly rows: readonly Row[];
  readonly oldest?: number;
  readonly maxHistory?: number;
  readonly trims?: boolean;
}

/** The length that a version counts for in `maxHistory`, besides its key and value. */
const VERSION_OVERHEAD = 32;

const OLD = { type: "old" };
const DONE = { type: "done" };
const CONFLICT = { type: "conflict" };
const ELSEWHERE = { type: "elsewhere" };

const toSpan = (key: string): Span => ({ from: key, until: `${key}\0` });

const listCells = (s: State, span: Span): Cell[] => {
  const keys = Object.keys(s.cells);
  const first = keys.findLast((key) => key <= span.from);
  const starts = keys.filter((key) => key === first || isInSpan(key, span));
  return starts.map((key) => s.cells[key]);
};

const isAway = (s: State, span: Span): boolean =>
  listCells(s, span).some(({ state }) => state === "away" || state === "coming");

const isClosing = (s: State, span: Span): boolean =>
  listCells(s, span).some(({ state }) => state === "closing");

const isNewEpoch = (s: State, command: ShardCommand): boolean =>
  listCells(s, command).every(({ epoch }) => epoch < command.epoch);

const hasLeft = (s: State, command: ShardCommand): boolean =>
  listCells(s, command).every(({ state, epoch }) => state === "away" && epoch === command.epoch);

/** A range that is closing admits only transactions that already hold a lock in such a range. */
const rejectMisrouted = (s: State, name: string, span: Span) => {
  if (isAway(s, span)) return ELSEWHERE;
  const isAdmitted = s.locks.some(
    (lock) => lock.transaction === name && lock.isGranted && isClosing(s, lock),
  );
  return isClosing(s, span) && !isAdmitted ? { type: "moving" } : undefined;
};

const isWrittenSince = (s: State, key: string, snapshot: number | null): boolean =>
  snapshot !== null && s.cells[key].versions.some(({ at }) => at > snapshot);

const readRows = (s: State, command: ShardCommand, snapshot: number | null, maxLength: number) => {
  const rows = listKeysIn(Object.keys(s.cells), command).flatMap((key) => {
    const visible = s.cells[key].versions.filter(({ at }) => at <= (snapshot ?? at));
    const value = visible.at(-1)?.value ?? null;
    return value === null ? [] : [{ key, value }];
  });
  const page = rows.slice(0, command.most);
  while (page.map(({ key, value }) => key + value).join("").length > maxLength) page.pop();
  return { type: "found", rows: page, until: rows[page.length]?.key ?? command.until };
};

const measureJson = (items: readonly object[]): number =>
  items.reduce((sum, item) => sum + JSON.stringify(item).length, 0);

/** A page of a move ends with the row that fills it. A trimmed row keeps its newest versions. */
const readLeavingPage = (s: State, command: ShardCommand) => {
  const page = { type: "page", rows: [] as Row[], until: command.until, oldest: s.oldest };
  for (const key of listKeysIn(Object.keys(s.cells), command)) {
    const versions = [...s.cells[key].versions];
    if (versions.length === 0) continue;
    if (measureJson(page.rows) >= MAX_READ_LENGTH.value) return { ...page, until: key };
    const maxLength = command.trims ? MAX_MOVED_ROW_LENGTH.value : Infinity;
    while (versions.length > 1 && measureJson(versions) > maxLength) {
      versions.shift();
      page.oldest = Math.max(page.oldest, versions[0].at);
    }
    page.rows.push({ key, versions });
  }
  return page;
};

/** The order of the names is not part of the model. */
const waitFor = (names: readonly string[]) => ({ type: "waits", for: [...new Set(names)].sort() });

const waitForBlockers = (s: State, name: string) =>
  waitFor(lockManager.waits(s.locks).flatMap(({ from, to }) => (from === name ? [to] : [])));

/** Puts the granted locks first, in a fixed order. The order of the queue matters, and is kept. */
const sortLocks = (locks: readonly Lock[]): Lock[] => [
  ...locks
    .filter(({ isGranted }) => isGranted)
    .sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1)),
  ...locks.filter(({ isGranted }) => !isGranted),
];

const acquire = (s: State, name: string, span: Span, isExclusive: boolean): boolean => {
  const isGranted = lockManager.acquire(s.locks, name, span, isExclusive);
  s.locks = sortLocks(s.locks);
  return isGranted;
};

const release = (s: State, name: string): void => {
  lockManager.release(s.locks, name);
  s.locks = sortLocks(s.locks);
};

const begin = (s: State, name: string): void => {
  s.begun[name] ??= { beat: 0, committed: null };
};

const isTooOld = (s: State, snapshot: number | null): boolean =>
  snapshot !== null && snapshot < s.oldest;

/** Keeps only the versions that a snapshot from `oldest` on can see. */
const forgetBefore = (s: State, oldest = 0): void => {
  s.oldest = Math.max(s.oldest, oldest);
  for (const cell of Object.values(s.cells)) {
    const kept = cell.versions.filter((_, i, all) => (all[i + 1]?.at ?? Infinity) > s.oldest);
    const isGone = kept.length === 1 && kept[0].value === null && kept[0].at <= s.oldest;
    cell.versions = isGone ? [] : kept;
  }
};

/** Lists the overwritten versions and deletions, each with the first snapshot that can do without it. */
const listHistory = (s: State): { readonly length: number; readonly expiry: number }[] =>
  Object.entries(s.cells).flatMap(([key, { versions }]) =>
    versions.flatMap(({ at, value }, i) => {
      if (i === versions.length - 1 && value !== null) return [];
      const length = VERSION_OVERHEAD + key.length + (value?.length ?? 0);
      return [{ length, expiry: versions[i + 1]?.at ?? at }];
    }),
  );

const finish = (s: State, name: string, at: number | null, maxHistory = Infinity) => {
  if (at !== null) {
    for (const [key, value] of Object.entries(s.prepared[name] ?? {}))
      s.cells[key].versions = [...s.cells[key].versions, { at, value }];
    // Serializable transactions commit at 0, and so leave no history.
    forgetBefore(s, at - RETAINED_COMMITS.value);
    while (listHistory(s).reduce((sum, { length }) => sum + length, 0) > maxHistory)
      forgetBefore(s, Math.min(...listHistory(s).map(({ expiry }) => expiry)));
  }
  delete s.prepared[name];
  release(s, name);
  return DONE;
};

/** A transaction that its home does not know is presumed to have aborted. */
const describeFate = (s: State, name: string) => {
  if (!(name in s.begun)) return { type: "aborted" };
  const { beat, committed } = s.begun[name];
  return committed === null ? { type: "open", beat } : { type: "committed", ...committed };
};

const decide = (s: State, name: string, { at, shards }: Commit, maxHistory?: number) => {
  if (describeFate(s, name).type === "open") {
    s.begun[name].committed = { at, shards };
    finish(s, name, at, maxHistory);
  }
  const fate = describeFate(s, name);
  if (shards.length === 0) delete s.begun[name];
  return fate;
};

const prepare = (s: State, { transaction: name, begins, writes, snapshot }: ShardCommand) => {
  for (const { key } of writes) {
    const rejection = rejectMisrouted(s, name, toSpan(key));
    if (rejection) return rejection;
  }
  if (isTooOld(s, snapshot)) return OLD;
  const isBlocked = writes.map(({ key }) => acquire(s, name, toSpan(key), true)).includes(false);
  const waits = waitForBlockers(s, name);
  const hasConflict = writes.some(({ key }) => isWrittenSince(s, key, snapshot));
  // A snapshot transaction never queues.
  if (hasConflict || (isBlocked && snapshot !== null)) {
    release(s, name);
    return hasConflict ? CONFLICT : waits;
  }
  if (begins) begin(s, name);
  if (isBlocked) return waits;
  s.prepared[name] ??= {};
  for (const { key, value } of writes) s.prepared[name][key] = value;
  return { type: "prepared" };
};

const listLocksIn = (s: State, span: Span): Lock[] =>
  s.locks.filter((lock) => isInSpan(lock.from, span) || isInSpan(span.from, lock));

/** Returns the model's initial state. `keys` must be sorted. */
export const createShardState = (keys: readonly string[]): State => ({
  cells: Object.fromEntries(
    ["", ...keys].map((key) => [key, { state: "away", epoch: 0, versions: [] }]),
  ),
  locks: [],
  prepared: {},
  begun: {},
  oldest: 0,
});

export const shardModel: Omit<MachineModel<State, ShardCommand>, "initial"> = {
  reads: ["read", "fate", "wait", "waits", "leaving"],
  apply: {
    read: (s, command) => {
      if (isAway(s, command)) return ELSEWHERE;
      if (isTooOld(s, command.snapshot)) return OLD;
      const committing = listLocksIn(s, command)
        .filter((lock) => lock.isExclusive && lock.isGranted && lock.transaction in s.prepared)
        .map(({ transaction }) => transaction);
      return committing.length > 0
        ? waitFor(committing)
        : readRows(s, command, command.snapshot, MAX_READ_LENGTH.value);
    },
    lock: (s, command) => {
      const { transaction: name, forUpdate } = command;
      const rejection = rejectMisrouted(s, name, command);
      if (rejection) return rejection;
      if (command.begins) begin(s, name);
      if (forUpdate && isTooOld(s, forUpdate.snapshot)) return OLD;
      if (forUpdate && isWrittenSince(s, command.from, forUpdate.snapshot)) return CONFLICT;
      const isGranted = acquire(s, name, command, forUpdate !== undefined);
      return isGranted
        ? readRows(s, command, null, MAX_LOGGED_READ_LENGTH.value)
        : waitForBlockers(s, name);
    },
    prepare: (s, command) => {
      const { transaction: name, commits, begins } = command;
      if (commits && !begins && !(name in s.begun)) return describeFate(s, name);
      const answer = prepare(s, command);
      return commits && answer.type === "prepared" ? decide(s, name, commits) : answer;
    },
    finish: (s, { transaction, at, maxHistory }) => finish(s, transaction, at, maxHistory),
    decide: (s, command) => decide(s, command.transaction, command, command.maxHistory),
    abort: (s, { transaction: name }) => {
      if (describeFate(s, name).type !== "committed") {
        delete s.begun[name];
        finish(s, name, null);
      }
      return describeFate(s, name);
    },
    renew: (s, { transaction: name }) => {
      if (name in s.begun) s.begun[name].beat++;
      return describeFate(s, name);
    },
    fate: (s, { transaction }) => describeFate(s, transaction),
    forget: (s, { transactions }) => {
      for (const name of transactions) delete s.begun[name];
      return DONE;
    },
    wait: (s, { transaction: name, until }) => {
      if (until === "finished") return name in s.prepared ? waitFor([name]) : DONE;
      const waits = waitForBlockers(s, name);
      return waits.for.length > 0 ? waits : DONE;
    },
    waits: (s) => ({ type: "graph", waits: lockManager.waits(s.locks) }),

    close: (s, command) => {
      const older = listCells(s, command).filter(({ epoch }) => epoch < command.epoch);
      for (const cell of older) if (cell.state === "served") cell.state = "closing";
      const users = listLocksIn(s, command).map(({ transaction }) => transaction);
      if (users.length > 0 && !hasLeft(s, command)) return waitFor(users);
      for (const cell of older)
        if (cell.state === "closing") Object.assign(cell, { state: "away", epoch: command.epoch });
      return DONE;
    },
    leaving: readLeavingPage,
    receive: (s, command) => {
      if (!isNewEpoch(s, command)) return DONE;
      for (const cell of listCells(s, command)) {
        if (cell.state === "away") cell.state = "coming";
        cell.versions = [];
      }
      for (const { key, versions } of command.rows) s.cells[key].versions = versions;
      forgetBefore(s, command.oldest);
      return DONE;
    },
    take: (s, command) => {
      if (!isNewEpoch(s, command)) return DONE;
      forgetBefore(s, command.oldest);
      for (const cell of listCells(s, command))
        Object.assign(cell, { state: "served", epoch: command.epoch });
      return DONE;
    },
    drop: (s, command) => {
      for (const cell of hasLeft(s, command) ? listCells(s, command) : []) cell.versions = [];
      return DONE;
    },
  },
};

/** Translates a real shard to the model's form. */
export const viewShard = (
  { ranges, rows, locks, prepared, begun, oldest }: Shard,
  keys: readonly string[],
): State => ({
  cells: Object.fromEntries(
    ["", ...keys].map((key) => {
      const { state, epoch } = ranges.findLast(({ from }) => from <= key) ?? ranges[0];
      return [key, { state, epoch, versions: rows.find((row) => row.key === key)?.versions ?? [] }];
    }),
  ),
  locks: sortLocks(locks),
  prepared: Object.fromEntries(
    Object.entries(prepared).map(([name, writes]) => [
      name,
      Object.fromEntries(writes.map(({ key, value }) => [key, value])),
    ]),
  ),
  begun,
  oldest,
});
