// Which run of a node wrote which records. An older copy of a log may grow past the end of the original, so its length alone does not
// give it away. But another run has written its records, as another term has in Raft.
import type { Lsn } from "./core.ts";

/** A node's last runs, oldest first: each with a random name, and the end of the log when it started. */
export type RunHistory = readonly (readonly [run: string, after: Lsn])[];

/** They must fit into a hello. */
const MAX_RUNS = 64;

export const isRunHistory = (value: unknown): value is RunHistory =>
  Array.isArray(value) &&
  value.every(
    (one) => Array.isArray(one) && typeof one[0] === "string" && Number.isSafeInteger(one[1]),
  );

/** Runs that wrote nothing are dropped, so that a node which fails again and again does not push out the others. */
export const appendRun = (starts: RunHistory, run: string, after: Lsn): RunHistory =>
  [...starts.filter(([, lsn]) => lsn < after), [run, after] as const].slice(-MAX_RUNS);

/** Undefined if the record is older than all of them. */
export const findWritingRun = (starts: RunHistory | undefined, lsn: Lsn): string | undefined =>
  starts?.findLast(([, after]) => after < lsn)?.[0];
