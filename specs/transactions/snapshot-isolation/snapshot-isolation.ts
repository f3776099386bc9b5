/**
 * Snapshot isolation: a transaction reads the versions that were current when it began, and commits unless another transaction
 * has since committed a write to a key that it writes (first committer wins). Reads take no locks and block no write.
 *
 * No update is lost, but two transactions may each read what the other writes (write skew), so this is not serializable. It
 * becomes serializable if a commit also validates that nothing the transaction read has been written since it began.
 *
 * Commits have consecutive timestamps, and every node applies them in that order. A node's safe time is the last timestamp that
 * it has applied. It can serve any snapshot up to its safe time, and must wait before serving a later one.
 *
 * Source:     Berenson et al., "A Critique of ANSI SQL Isolation Levels", SIGMOD 1995; Fekete, O'Neil and O'Neil, "A Read-Only
 *             Transaction Anomaly Under Snapshot Isolation", SIGMOD Record 33(3), 2004; Corbett et al., "Spanner: Google's
 *             Globally-Distributed Database", OSDI 2012, section 4.1, for the safe time.
 * Simplified: Every node holds all keys. A commit is validated and gets its timestamp in one step, wherever it runs. A
 *             program's reads come before its writes, which are buffered until the commit. There are no scans.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { isFreeOf } from "../../histories/anomalies.ts";
import { readCommitted, serializable, snapshotIsolation, strictSerializable } from "../../histories/isolation.ts";
import { transactionsOf } from "../../histories/transactions.ts";
import { ids, listOf, mapOf, oneOf, type Read, range, record, spec, when } from "../../language/index.ts";
import { rejectScans, requireReadsFirst, type Txn } from "../programs.ts";
import { type Workload, workloadOf } from "../workload.ts";

export interface SnapshotIsolation extends Workload {
  /** The nodes that hold the data; a read may go to any of them. */
  readonly nodes: number;
  /** Whether a commit also validates what the transaction has read. */
  readonly level: "snapshot" | "serializable";
  /** Also checks serializability, even if the level does not guarantee it. */
  readonly promised?: "serializable";
}

export const snapshotIsolationStore = ({ programs, alternatives, nodes, level, promised }: SnapshotIsolation) => {
  expectOneOf("level", level, ["snapshot", "serializable"]);
  if (promised !== undefined) expectOneOf("promised", promised, ["serializable"]);
  const workload = workloadOf({ programs, alternatives });
  rejectScans(workload.allPrograms);
  requireReadsFirst(workload.allPrograms);
  const { Txn, Key, Done, next, operationsOf } = workload;
  const Node = ids("node", nodes);
  const Timestamp = range(0, programs.length);
  const transactions = transactionsOf({ transactions: Txn, keys: Key });

  const state = {
    ...workload.state,
    txn: mapOf(
      Txn,
      record({
        state: oneOf("waiting", "running", "committed", "aborted"),
        /** The transaction reads what was committed up to this timestamp. */
        snapshot: Timestamp,
        done: Done,
      }),
    ),
    /** The committed transactions. A transaction's position in this list is its commit timestamp. */
    commits: listOf(Txn, { atMost: programs.length }),
    node: mapOf(Node, record({ safeTime: Timestamp })),
    history: transactions.type,
  };
  type State = Read<typeof state>;

  const keysOf = (s: object, t: Txn, kind: "read" | "write") =>
    operationsOf(s, t).flatMap((each) => (each.kind === kind ? each.keys : []));
  const isReading = (s: Pick<State, "txn">, t: Txn) => s.txn[t].state === "running" && next(s, t)?.kind === "read";

  /** Returns whether no transaction that committed since `t` began has written any of the keys. */
  const isUnchanged = (s: Pick<State, "txn" | "commits">, t: Txn, keys: readonly string[]) =>
    !s.commits.slice(s.txn[t].snapshot).some((other) => keysOf(s, other, "write").some((key) => keys.includes(key)));

  return spec({
    name: "snapshot-isolation",

    state,

    init: workload.init({
      txn: { state: "waiting", snapshot: 0, done: 0 },
      commits: [],
      node: { safeTime: 0 },
      history: transactions.empty,
    }),

    actions: {
      begin: {
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => s.txn[t].state === "waiting",
        effect: (s, { t }) => {
          s.txn[t].state = "running";
          s.txn[t].snapshot = s.commits.length;
          transactions.begin(s.history, t);
        },
      },

      read: {
        params: { t: Txn, n: Node },
        by: "t",
        guard: {
          next: (s, { t }) => isReading(s, t),
          safe: (s, { t, n }) => s.txn[t].snapshot <= s.node[n].safeTime,
        },
        effect: (s, { t, n }) => {
          const [key] = next(s, t)!.keys;
          const held = s.commits.slice(0, Math.min(s.txn[t].snapshot, s.node[n].safeTime));
          transactions.read(s.history, t, key, held.findLast((other) => keysOf(s, other, "write").includes(key)) ?? null);
          s.txn[t].done++;
        },
      },

      commit: {
        params: { t: Txn },
        by: "t",
        guard: {
          allRead: (s, { t }) => s.txn[t].state === "running" && !isReading(s, t),
          firstCommitterWins: (s, { t }) => isUnchanged(s, t, keysOf(s, t, "write")),
          readsAreCurrent: (s, { t }) => level === "snapshot" || isUnchanged(s, t, keysOf(s, t, "read")),
        },
        effect: (s, { t }) => {
          s.txn[t].state = "committed";
          s.commits.push(t);
          transactions.commit(s.history, t);
          for (const key of keysOf(s, t, "write")) transactions.write(s.history, t, key);
        },
      },

      abort: {
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => s.txn[t].state === "running",
        effect: (s, { t }) => {
          s.txn[t].state = "aborted";
          transactions.abort(s.history, t);
        },
      },

      apply: {
        params: { n: Node },
        by: "n",
        guard: (s, { n }) => s.node[n].safeTime < s.commits.length,
        effect: (s, { n }) => {
          s.node[n].safeTime++;
        },
      },
    },

    invariants: {
      /** No committed transaction has read a write that was not committed. */
      readCommitted: (s) => readCommitted(transactions.of(s.history)),

      /** Every transaction reads one snapshot, and concurrent ones do not write the same key. */
      snapshotIsolation: (s) => snapshotIsolation(transactions.of(s.history)),

      /** No transaction overwrites a version that it has not seen. */
      noLostUpdate: (s) => isFreeOf(transactions.of(s.history), "lostUpdate"),

      /** Every read of a transaction, at any node, comes from the snapshot that the transaction began with. */
      oneSnapshot: (s) =>
        Txn.every((t) =>
          [...s.history.reads[t]].every(([key, from]) => {
            const latest = s.commits.slice(0, s.txn[t].snapshot).findLast((other) => keysOf(s, other, "write").includes(key));
            return from === (latest ?? null);
          }),
        ),

      /** The committed transactions could have run one after the other. */
      serializable: when(level === "serializable" || promised === "serializable", (s) =>
        serializable(transactions.of(s.history)),
      ),

      /** The committed transactions could have run one after the other, in an order that respects real time. */
      strictSerializable: when(level === "serializable", (s) => strictSerializable(transactions.of(s.history))),
    },

    witnesses: {
      /** Every transaction commits. */
      allCommit: (s) => s.commits.length === programs.length,
      /** One node has applied a commit that another has not. */
      apart: when(nodes > 1, (s) => Node.some((n) => Node.some((m) => s.node[n].safeTime < s.node[m].safeTime))),
    },

    terminal: (s) => Txn.every((t) => s.txn[t].state === "committed" || s.txn[t].state === "aborted"),
  });
};
