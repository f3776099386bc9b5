/**
 * Maps transactions that use the lock manager to
 * specs/transactions/two-phase-locking/two-phase-locking.ts, for conformance tests.
 *
 * The spec takes and uses a lock in one step. Here a lock can be granted before its transaction
 * retries, so it counts only from its first use.
 */
import { type Instance, type Mapping, unobserved } from "../../../../specs/language/index.ts";
import type { twoPhaseLocking } from "../../../../specs/transactions/two-phase-locking/two-phase-locking.ts";
import { type LockTable, onKey, overlap } from "../lock-manager.ts";

type Spec = ReturnType<typeof twoPhaseLocking>;

export interface KeyAccess {
  readonly kind: "read" | "write";
  readonly key: string;
  /** The number of the transaction whose version was read, or null for the initial version. */
  readonly from: number | null;
}

/** Transactions are numbered in the order of the spec's programs. */
export interface LockingRun {
  readonly locks: LockTable;
  readonly transactions: readonly {
    readonly state: "running" | "committed" | "aborted";
    readonly used: readonly KeyAccess[];
  }[];
  /** The writers of each key in order, without those that aborted. */
  readonly store: Readonly<Record<string, readonly number[]>>;
}

export type LockingStep =
  | {
      readonly action: "use";
      readonly args: { readonly transaction: number; readonly kind: "read" | "write" };
    }
  | {
      readonly action: "commit" | "abort" | "wait";
      readonly args: { readonly transaction: number };
    };

export const lockManagerMapping = ({
  spec,
}: Instance<Spec>): Mapping<Spec, LockingRun, LockingStep> => {
  const names = spec.state.txn.keys.values;
  const holdersOf = ({ locks, transactions }: LockingRun, key: string, kind: KeyAccess["kind"]) =>
    names.filter((_, i) => {
      const isUsed = transactions[i].used.some(
        (access) => access.kind === kind && access.key === key,
      );
      const isHeld = (lock: LockTable[number]) =>
        lock.transaction === String(i) && lock.isGranted && overlap(lock, onKey(key));
      return (
        isUsed && locks.some((lock) => isHeld(lock) && lock.isExclusive === (kind === "write"))
      );
    });
  return {
    view: (run) => ({
      txn: (t) => {
        const { state, used } = run.transactions[names.indexOf(t)];
        return { state, done: used.length };
      },
      lock: (key) => ({
        shared: holdersOf(run, key, "read"),
        exclusive: holdersOf(run, key, "write")[0] ?? null,
      }),
      store: (key) => (run.store[key] ?? []).map((writer) => names[writer]),
      history: {
        reads: (t) => {
          const own = names.indexOf(t);
          const { used, state } = run.transactions[own];
          const others = used.filter(({ kind, from }) => kind === "read" && from !== own);
          return state === "aborted"
            ? []
            : others.map(
                ({ key, from }) => [key, from === null ? null : names[from], "read"] as const,
              );
        },
        committed: unobserved,
        aborted: unobserved,
        after: unobserved,
        versions: unobserved,
      },
    }),
    actions: {
      use: ({ transaction, kind }) => ({ action: kind, args: { t: names[transaction] } }),
      commit: ({ transaction }) => ({ action: "commit", args: { t: names[transaction] } }),
      abort: ({ transaction }) => ({ action: "abort", args: { t: names[transaction] } }),
      wait: () => "stutter",
    },
  };
};
