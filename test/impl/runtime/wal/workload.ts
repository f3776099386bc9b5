// Runs operations on a log, records what the log acknowledged, and verifies it after each
// reopening.
import assert from "node:assert/strict";
import type { Lsn, Protocol } from "../../../../impl/runtime/core.ts";
import type { LogError } from "../../../../impl/runtime/wal/log-error.ts";
import { type LogOptions, type OpenedLog, openLog } from "../../../../impl/runtime/wal/open-log.ts";
import type { FakeDisk } from "./fake-disk.ts";

export interface Line {
  readonly type: "line";
  readonly number: number;
  readonly text: string;
}

export interface Lines extends Protocol {
  readonly record: Line;
}

export type Operation =
  | { readonly kind: "append"; readonly sizes: readonly number[] }
  | { readonly kind: "sync" }
  /** Discards all but the last `keep` records, once all records so far are durable. */
  | { readonly kind: "discard"; readonly keep: number }
  | { readonly kind: "meet"; readonly peer: string }
  /** The options also apply to all later openings. */
  | { readonly kind: "reopen"; readonly options?: Partial<LogOptions> };

export const DIRECTORY = "data";
export const OWNER: LogOptions = {
  cluster: "bank",
  node: "b",
  protocol: "lines",
  version: 1,
  segmentBytes: 400,
};

export const openOn = (
  disk: FakeDisk,
  options: Partial<LogOptions> = {},
): Promise<OpenedLog<Lines>> =>
  openLog<Lines>(
    DIRECTORY,
    { ...OWNER, ...options },
    { files: disk.files, lock: async () => ({ release: async () => {} }) },
  );

/** The operations and acknowledgements of a log, across all restarts. */
export class History {
  readonly appended: Line[] = [];
  readonly peers = new Map<string, string>();
  readonly discards: { readonly upTo: Lsn; readonly after: Lsn }[] = [];
  options: Partial<LogOptions> = {};
  incarnation: string | undefined;
  /** The highest position that the log reported as durable. */
  acknowledgedLsn: Lsn = 0;

  line(size: number): Line {
    const line: Line = { type: "line", number: this.appended.length + 1, text: "x".repeat(size) };
    this.appended.push(line);
    return line;
  }

  /** Forgets the unsynced records that a crash lost. */
  forgetAfter(lsn: Lsn): void {
    this.appended.length = lsn;
  }
}

/** Opens the log and checks it against the history. Initialises it if that has not yet succeeded. */
export const openAndVerify = async (
  history: History,
  disk: FakeDisk,
): Promise<OpenedLog<Lines>> => {
  const opened = await openOn(disk, history.options).catch((error: LogError) => {
    if (error.code !== "not-initialised" || history.incarnation !== undefined) throw error;
    return openOn(disk, { initialise: true });
  });
  expectConsistent(history, opened);
  history.incarnation = opened.log.identity.incarnation;
  history.forgetAfter(opened.durable.lsn);
  history.acknowledgedLsn = opened.durable.lsn;
  return opened;
};

/**
 * Checks that all durable records are present and unchanged, and that none was discarded too early.
 */
const expectConsistent = (
  { incarnation, appended, acknowledgedLsn, peers, discards }: History,
  { log, durable }: OpenedLog<Lines>,
): void => {
  if (incarnation !== undefined) assert.equal(log.identity.incarnation, incarnation);
  assert(durable.lsn >= acknowledgedLsn, `acknowledged record ${acknowledgedLsn} is lost`);
  assert(durable.lsn <= appended.length, `record ${durable.lsn} was never appended`);
  const first = durable.lsn - durable.records.length + 1;
  assert.deepEqual(durable.records, appended.slice(first - 1, durable.lsn));
  const allowed = discards.filter(({ after }) => after <= durable.lsn).map(({ upTo }) => upTo);
  assert(first <= Math.max(0, ...allowed) + 1, `record ${first - 1} was discarded too early`);
  for (const [peer, known] of peers) assert.equal(log.peers.get(peer), known);
};

/** Runs the operations until they finish, the process dies, or the log fails. */
export const runOperations = async (
  history: History,
  disk: FakeDisk,
  operations: readonly Operation[],
): Promise<"done" | "died" | LogError> => {
  const work = async (): Promise<"done" | LogError> => {
    try {
      let { log } = await openAndVerify(history, disk);
      for (const operation of operations) log = await perform(history, disk, log, operation);
      history.acknowledgedLsn = await log.sync();
      return "done";
    } catch (error) {
      if (error instanceof Error && error.name === "LogError") return error as LogError;
      throw error;
    }
  };
  return Promise.race([work(), disk.died]);
};

type OpenLog = OpenedLog<Lines>["log"];

const perform = async (
  history: History,
  disk: FakeDisk,
  log: OpenLog,
  operation: Operation,
): Promise<OpenLog> => {
  switch (operation.kind) {
    case "append":
      assert.equal(
        log.append(operation.sizes.map((size) => history.line(size))),
        history.appended.length,
      );
      return log;
    case "sync":
      history.acknowledgedLsn = await log.sync();
      assert.equal(history.acknowledgedLsn, history.appended.length);
      return log;
    case "discard": {
      const discard = { upTo: Math.max(0, log.lsn - operation.keep), after: log.lsn };
      history.discards.push(discard);
      const discarded = log.discard(discard.upTo, discard.after);
      history.acknowledgedLsn = await log.sync();
      await discarded;
      return log;
    }
    case "meet":
      await log.rememberPeer(operation.peer, `of ${operation.peer}`);
      history.peers.set(operation.peer, `of ${operation.peer}`);
      return log;
    case "reopen":
      await log.close();
      history.acknowledgedLsn = history.appended.length;
      history.options = operation.options ?? history.options;
      return (await openAndVerify(history, disk)).log;
  }
};
