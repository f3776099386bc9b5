// Maps transactions on the versioned store to
// specs/transactions/snapshot-isolation/snapshot-isolation.ts with one node, for conformance tests.
import { type Instance, type Mapping, unobserved } from "../../../../specs/language/index.ts";
import type { snapshotIsolationStore } from "../../../../specs/transactions/snapshot-isolation/snapshot-isolation.ts";

type Spec = ReturnType<typeof snapshotIsolationStore>;

/** Transactions are numbered like the spec's programs. Each writes its own number as the value. */
export interface SnapshotRun {
  readonly transactions: readonly {
    readonly state: "waiting" | "running" | "committed" | "aborted";
    readonly snapshot: number;
    readonly found: readonly { readonly key: string; readonly value: string | null }[];
  }[];
  /** The committed transactions, in timestamp order. */
  readonly commits: readonly number[];
}

export interface SnapshotStep {
  readonly action: "begin" | "read" | "commit" | "abort";
  readonly args: { readonly transaction: number };
}

export const versionedStoreMapping = ({
  spec,
}: Instance<Spec>): Mapping<Spec, SnapshotRun, SnapshotStep> => {
  const names = spec.state.txn.keys.values;
  const named =
    <A extends SnapshotStep["action"]>(action: A) =>
    ({ transaction }: SnapshotStep["args"]) => ({ action, args: { t: names[transaction] } });
  return {
    view: ({ transactions, commits }) => ({
      txn: (t) => {
        const { state, snapshot, found } = transactions[names.indexOf(t)];
        return { state, snapshot, done: found.length };
      },
      commits: commits.map((number) => names[number]),
      node: unobserved,
      history: {
        reads: (t) => {
          const { state, found } = transactions[names.indexOf(t)];
          if (state === "aborted") return [];
          return found.map(
            ({ key, value }) =>
              [key, value === null ? null : names[Number(value)], "read"] as const,
          );
        },
        committed: unobserved,
        aborted: unobserved,
        after: unobserved,
        versions: unobserved,
      },
    }),
    actions: {
      begin: named("begin"),
      read: ({ transaction }) => ({
        action: "read",
        args: { t: names[transaction], n: unobserved },
      }),
      commit: named("commit"),
      abort: named("abort"),
    },
    // The node applies what was committed.
    hidden: ["apply"],
    maxHidden: 3,
  };
};
