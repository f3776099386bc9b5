/**
 * Parallel snapshot isolation: distant sites each run transactions against their local data and replicate commits to the others
 * asynchronously.
 *
 * A transaction reads the snapshot that its site had applied when it began. It commits unless a transaction outside that
 * snapshot has committed a write to a key that it also writes, so no update is lost. A site applies a transaction only after
 * everything in that transaction's snapshot. Concurrent transactions may arrive in any order, so two readers may see them in
 * opposite orders. This is a long fork, which snapshot isolation forbids.
 *
 * Source:     Sovran, Power, Aguilera and Li, "Transactional Storage for Geo-Replicated Systems", SOSP 2011.
 * Simplified: A transaction reads all its keys when it begins, which is equivalent to reading the same snapshot later. Write
 *             conflicts are detected in one step, whereas Sovran et al. assign each key to a site, and ask that site. A
 *             transaction's reads come before its writes.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { isFreeOf } from "../../histories/anomalies.ts";
import { parallelSnapshotIsolation, snapshotIsolation } from "../../histories/isolation.ts";
import { transactionsOf } from "../../histories/transactions.ts";
import { type Id, ids, listOf, mapOf, oneOf, type Read, record, setOf, spec, when } from "../../language/index.ts";
import { rejectScans, requireReadsFirst, type Txn } from "../programs.ts";
import { type Workload, workloadOf } from "../workload.ts";

export interface ParallelSnapshotIsolation extends Workload {
  /** The number of each transaction's site, from 1. */
  readonly at: readonly number[];
  /** Also checks snapshot isolation, which is stronger than the protocol guarantees. */
  readonly promised?: "snapshotIsolation";
}

export const parallelSnapshotStore = ({ programs, alternatives, at, promised }: ParallelSnapshotIsolation) => {
  if (promised !== undefined) expectOneOf("promised", promised, ["snapshotIsolation"]);
  const workload = workloadOf({ programs, alternatives });
  rejectScans(workload.allPrograms);
  requireReadsFirst(workload.allPrograms);
  const { Txn, Key, operationsOf } = workload;
  const Site = ids("site", Math.max(...at));
  const transactions = transactionsOf({ transactions: Txn, keys: Key });

  const state = {
    ...workload.state,
    txn: mapOf(
      Txn,
      record({
        state: oneOf("waiting", "running", "committed", "aborted"),
        /** The transactions whose writes this one can see. */
        snapshot: setOf(Txn),
      }),
    ),
    /** The transactions that each site has applied, in its own order. */
    applied: mapOf(Site, listOf(Txn, { atMost: Txn.size })),
    history: transactions.type,
  };
  type State = Read<typeof state>;

  const siteOf = (t: Txn): Id<"site"> => Site.values[at[Txn.values.indexOf(t)] - 1];
  const keysOf = (s: object, t: Txn, kind: "read" | "write") =>
    operationsOf(s, t).flatMap((each) => (each.kind === kind ? each.keys : []));
  const overlap = (s: object, t: Txn, other: Txn) =>
    keysOf(s, t, "write").some((key) => keysOf(s, other, "write").includes(key));

  return spec({
    name: "parallel-snapshot-isolation",

    state,

    init: workload.init({ txn: { state: "waiting", snapshot: [] }, applied: [], history: transactions.empty }),

    actions: {
      begin: {
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => s.txn[t].state === "waiting",
        effect: (s, { t }) => {
          const seen = s.applied[siteOf(t)];
          s.txn[t].state = "running";
          s.txn[t].snapshot.assign(seen);
          for (const key of keysOf(s, t, "read")) {
            transactions.read(s.history, t, key, seen.findLast((other) => keysOf(s, other, "write").includes(key)) ?? null);
          }
        },
      },

      commit: {
        params: { t: Txn },
        by: "t",
        guard: {
          running: (s, { t }) => s.txn[t].state === "running",
          noConflict: (s, { t }) =>
            Txn.every((other) => s.txn[other].state !== "committed" || s.txn[t].snapshot.has(other) || !overlap(s, t, other)),
        },
        effect: (s, { t }) => {
          s.txn[t].state = "committed";
          s.applied[siteOf(t)].push(t);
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

      /** A commit arrives from another site. */
      apply: {
        when: Site.size > 1,
        params: { site: Site, t: Txn },
        by: "site",
        guard: {
          committed: (s, { site, t }) => s.txn[t].state === "committed" && !s.applied[site].includes(t),
          causal: (s, { site, t }) => s.txn[t].snapshot.every((seen) => s.applied[site].includes(seen)),
        },
        effect: (s, { site, t }) => {
          s.applied[site].push(t);
        },
      },
    },

    invariants: {
      /** Every transaction reads a snapshot that respects cause and effect, and concurrent ones do not write the same key. */
      parallelSnapshotIsolation: (s) => parallelSnapshotIsolation(transactions.of(s.history)),

      /** No transaction overwrites a version that it has not seen. */
      noLostUpdate: (s) => isFreeOf(transactions.of(s.history), "lostUpdate"),

      /** All snapshots are prefixes of one order of the commits. */
      snapshotIsolation: when(promised === "snapshotIsolation", (s) => snapshotIsolation(transactions.of(s.history))),
    },

    witnesses: {
      allApplied: (s) => Site.every((site) => s.applied[site].length === Txn.size),

      /** Two sites have applied the same transactions in different orders. */
      apart: when(Site.size > 1, (s: State) =>
        Site.some((site) =>
          Site.some((other) => {
            const [one, two] = [s.applied[site], s.applied[other]];
            return one.length === two.length && one.every((t) => two.includes(t)) && one.some((t, i) => t !== two[i]);
          }),
        ),
      ),
    },

    terminal: (s) => Txn.every((t) => s.txn[t].state === "committed" || s.txn[t].state === "aborted"),
  });
};
