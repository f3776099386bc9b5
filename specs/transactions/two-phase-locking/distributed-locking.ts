/**
 * Strict two-phase locking at several sites: each site locks its own keys, and a transaction commits at all sites or at none. A
 * prepared site keeps the transaction's locks until it learns the decision, since the writes may still be rolled back.
 *
 * If the coordinator crashes between the votes and its decision, the sites can neither commit nor abort unilaterally. The locks
 * stay held, and transactions that need them block until the coordinator recovers.
 *
 * Source:     Bernstein, Hadzilacos and Goodman, "Concurrency Control and Recovery in Database Systems", 1987, chapters 3
 *             and 7.
 * Simplified: Locks and transactions are as in the spec two-phase-locking. A message is sent and received in one step, since
 *             the spec two-phase-commit-recovery covers the commit protocol itself. Each transaction has its own coordinator. A
 *             crashed coordinator stays down.
 */
import { readCommitted, strictSerializable } from "../../histories/isolation.ts";
import type { Id, Read, Write } from "../../language/index.ts";
import { boolean, forEach, ids, leadsTo, mapOf, oneOf, record, spec } from "../../language/index.ts";
import { rejectScans, requireSiteForEachKey, type Txn } from "../programs.ts";
import { type Workload, workloadOf } from "../workload.ts";
import { lockedStore } from "./locked-store.ts";

export interface DistributedLocking extends Workload {
  /** The keys of each site. */
  readonly sites: readonly string[];
  /** Coordinators may crash. */
  readonly crashes?: boolean;
}

export const distributedLocking = ({ programs, alternatives, sites, crashes = false }: DistributedLocking) => {
  const workload = workloadOf({ programs, alternatives });
  rejectScans(workload.allPrograms);
  const { Txn, Key, Done, next, operationsOf } = workload;
  requireSiteForEachKey(Key.values, sites);
  const Site = ids("site", sites.length);
  type Site = Id<"site">;
  const store = lockedStore(Txn, Key);
  const { transactions, canShare, canExclude } = store;

  const keysAt = (site: Site): readonly string[] => [...sites[Site.values.indexOf(site)]];
  const sitesOf = (s: object, t: Txn) =>
    Site.filter((site) => operationsOf(s, t).some(({ keys: [key] }) => keysAt(site).includes(key)));

  const state = {
    ...workload.state,
    txn: mapOf(
      Txn,
      record({
        decision: oneOf("none", "commit", "abort"),
        done: Done,
        coordinatorUp: boolean,
        at: mapOf(Site, oneOf("active", "prepared", "committed", "aborted")),
      }),
    ),
    ...store.state,
  };
  type State = Read<typeof state>;
  type Visible = Pick<State, "txn" | "lock">;

  const isRunning = (s: Visible, t: Txn) => s.txn[t].decision === "none" && s.txn[t].coordinatorUp;
  const isFree = (s: Visible, t: Txn, key: string, kind: string) => (kind === "read" ? canShare : canExclude)(s, t, key);
  const someSite = (s: Visible, t: Txn, is: "prepared" | "committed" | "aborted") => Site.some((at) => s.txn[t].at[at] === is);

  /** Ends a transaction at one site: rolls back its writes if it aborted, and releases its locks. */
  const end = (s: Write<typeof state>, t: Txn, site: Site, outcome: "committed" | "aborted") => {
    s.txn[t].at[site] = outcome;
    for (const key of keysAt(site)) {
      if (outcome === "aborted") store.undo(s, t, key);
      store.release(s, t, key);
    }
  };

  return spec({
    name: "distributed-locking",

    state,

    init: workload.init({ txn: { decision: "none", done: 0, coordinatorUp: true, at: "active" }, ...store.init }),

    actions: {
      /** A transaction locks the key of its next operation, and reads or writes it. */
      operate: {
        params: { t: Txn },
        by: "t",
        guard: {
          next: (s, { t }) => isRunning(s, t) && next(s, t) !== undefined,
          lockable: (s, { t }) => isFree(s, t, next(s, t)!.keys[0], next(s, t)!.kind),
        },
        effect: (s, { t }) => {
          const { kind, keys } = next(s, t)!;
          if (s.txn[t].done === 0) transactions.begin(s.history, t);
          if (kind === "read") store.read(s, t, keys[0]);
          else store.write(s, t, keys[0]);
          s.txn[t].done++;
        },
      },

      // Atomic commit.

      prepare: {
        params: { t: Txn, site: Site },
        by: "site",
        guard: {
          asked: (s, { t }) => isRunning(s, t) && next(s, t) === undefined,
          active: (s, { t, site }) => sitesOf(s, t).includes(site) && s.txn[t].at[site] === "active",
        },
        effect: (s, { t, site }) => {
          s.txn[t].at[site] = "prepared";
        },
      },

      decideCommit: {
        params: { t: Txn },
        by: "t",
        guard: {
          running: (s, { t }) => isRunning(s, t),
          allPrepared: (s, { t }) => sitesOf(s, t).every((site) => s.txn[t].at[site] === "prepared"),
        },
        effect: (s, { t }) => {
          s.txn[t].decision = "commit";
          transactions.commit(s.history, t);
        },
      },

      decideAbort: {
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => isRunning(s, t),
        effect: (s, { t }) => {
          s.txn[t].decision = "abort";
          transactions.abort(s.history, t);
        },
      },

      obey: {
        params: { t: Txn, site: Site },
        by: "site",
        guard: {
          decided: (s, { t }) => s.txn[t].decision !== "none",
          open: (s, { t, site }) => sitesOf(s, t).includes(site) && ["active", "prepared"].includes(s.txn[t].at[site]),
        },
        effect: (s, { t, site }) => end(s, t, site, s.txn[t].decision === "commit" ? "committed" : "aborted"),
      },

      /** A site that has not prepared may abort unilaterally when the coordinator is down. */
      abortAlone: {
        when: crashes,
        params: { t: Txn, site: Site },
        by: "site",
        guard: {
          silent: (s, { t }) => !s.txn[t].coordinatorUp,
          active: (s, { t, site }) => sitesOf(s, t).includes(site) && s.txn[t].at[site] === "active",
        },
        effect: (s, { t, site }) => end(s, t, site, "aborted"),
      },

      crash: {
        when: crashes,
        role: "fault",
        environment: true,
        params: { t: Txn },
        guard: (s, { t }) => isRunning(s, t),
        effect: (s, { t }) => {
          s.txn[t].coordinatorUp = false;
        },
      },
    },

    invariants: {
      /** No committed transaction has read a write that was not committed. */
      readCommitted: (s) => readCommitted(transactions.of(s.history)),

      /** The committed transactions could have run one after the other, in an order that respects real time. */
      strictSerializable: (s) => strictSerializable(transactions.of(s.history)),

      /** No site aborts a transaction that another site commits. */
      atomic: (s) => Txn.every((t) => !(someSite(s, t, "committed") && someSite(s, t, "aborted"))),

      /** A site commits only a transaction that its coordinator has committed, and never aborts such a transaction. */
      followsDecision: (s) => Txn.every((t) => !someSite(s, t, s.txn[t].decision === "commit" ? "aborted" : "committed")),
    },

    // A coordinator that is waiting for a lock eventually aborts.
    fairness: {
      prepare: { weak: ["t", "site"] },
      decideCommit: { weak: ["t"] },
      decideAbort: { weak: ["t"] },
      obey: { weak: ["t", "site"] },
      abortAlone: { weak: ["t", "site"] },
    },

    liveness: {
      /** Every exclusive lock is eventually released. */
      released: forEach(Key, (key) =>
        leadsTo(
          (s: State) => s.lock[key].exclusive !== null,
          (s: State) => s.lock[key].exclusive === null,
        ),
      ),
    },

    witnesses: {
      allCommit: (s) => Txn.every((t) => sitesOf(s, t).every((site) => s.txn[t].at[site] === "committed")),
      /** One site has committed and released its locks, while another has not learned the decision yet. */
      halfReleased: (s) => Txn.some((t) => someSite(s, t, "committed") && someSite(s, t, "prepared")),
    },

    terminal: (s) => Txn.every((t) => sitesOf(s, t).every((site) => ["committed", "aborted"].includes(s.txn[t].at[site]))),
  });
};
