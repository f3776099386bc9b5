/**
 * Deadlock detection: transactions that lock keys at several sites can form a wait-for cycle that no single site sees. One of
 * them, the victim, has to be aborted.
 *
 * central:  each site reports its local wait-for graph, and a central detector looks for cycles in their union.
 * probes:   a waiting transaction sends a probe to the one it waits for, which forwards it. A probe that returns reveals a
 *           cycle. Only the cycle's highest transaction may detect it, or all of them would abort themselves. A probe can
 *           outlive a wait that it has followed, so its sender may be aborted without being deadlocked.
 * timeouts: a transaction that has waited too long is aborted, whether or not it is deadlocked.
 * none:     transactions wait forever.
 *
 * Source:     Chandy, Misra and Haas, "Distributed Deadlock Detection", ACM TOCS 1(2), 1983, for the probes; Knapp, "Deadlock
 *             Detection in Distributed Databases", ACM Computing Surveys 19(4), 1987, for the others, and for how easily they fail.
 * Simplified: Locks are exclusive and held until the transaction ends. A report is created and received in one step, and may
 *             then become stale. The central detector chooses and aborts its victim in one step. A probe may arrive at any time.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { weakFor } from "../../fairness.ts";
import { isOnCycle } from "../../histories/cycles.ts";
import type { Id, Read, Write } from "../../language/index.ts";
import { ids, leadsTo, mapOf, oneOf, optional, record, sentMessages, spec, typed, when } from "../../language/index.ts";
import { requireSiteForEachKey, type Txn } from "../programs.ts";
import { type Workload, workloadOf } from "../workload.ts";

export interface DeadlockDetection extends Workload {
  /** The keys of each site: `["xy", "z"]`. */
  readonly sites: readonly string[];
  readonly detection: "central" | "probes" | "timeouts" | "none";
  /** The transaction that the central detector always picks as victim, counted from 1 (default: any in the cycle). */
  readonly victim?: number;
  /** Users may abort their transactions. */
  readonly aborts?: boolean;
}

export const deadlockDetection = ({ programs, alternatives, sites, detection, victim, aborts = false }: DeadlockDetection) => {
  expectOneOf("detection", detection, ["central", "probes", "timeouts", "none"]);
  const workload = workloadOf({ programs, alternatives });
  const { Txn, Key, Done, next } = workload;
  if (detection === "central") requireSiteForEachKey(Key.values, sites);
  const Site = ids("site", sites.length);
  const isAt = (site: Id<"site">, key?: string) => key !== undefined && sites[Site.values.indexOf(site)].includes(key);

  /** A probe from the transaction `from` has reached `to`, directly or by forwarding. */
  const probes = sentMessages({ Probe: { from: Txn, to: Txn } });

  const state = {
    ...workload.state,
    txn: mapOf(Txn, record({ state: oneOf("running", "committed", "aborted"), done: Done })),
    /** The holder of each key's lock. */
    lock: mapOf(Key, optional(Txn)),
    /** The wait-for edges that each site last reported. */
    reported: mapOf(Site, mapOf(Txn, optional(Txn))),
    probes,
  };
  type Locks = Pick<Read<typeof state>, "txn" | "lock">;

  const nextKey = (s: Locks, t: Txn) => (s.txn[t].state === "running" ? next(s, t)?.keys[0] : undefined);

  const waitsFor = (s: Locks, t: Txn): Txn | null => {
    const key = nextKey(s, t);
    return key === undefined || s.lock[key] === t ? null : s.lock[key];
  };

  const isDeadlocked = (s: Locks, t: Txn) => isOnCycle(t, (from) => [waitsFor(s, from)]);
  const someDeadlock = (s: Locks) => Txn.some((t) => isDeadlocked(s, t));
  const noDeadlock = (s: Locks) => !someDeadlock(s);
  const count = (s: Locks, state: "running" | "committed") => Txn.count((t) => s.txn[t].state === state);
  const running = (s: Locks, { t }: { t: Txn }) => s.txn[t].state === "running";

  const end = (s: Write<typeof state>, t: Txn, outcome: "committed" | "aborted") => {
    s.txn[t].state = outcome;
    for (const key of Key) if (s.lock[key] === t) s.lock[key] = null;
  };

  return spec({
    name: "deadlock-detection",

    state,

    init: workload.init({ txn: { state: "running", done: 0 }, lock: null, reported: null, probes: [] }),

    actions: {
      lock: {
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => nextKey(s, t) !== undefined && waitsFor(s, t) === null,
        effect: (s, { t }) => {
          s.lock[nextKey(s, t)!] = t;
          s.txn[t].done++;
        },
      },

      commit: {
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => s.txn[t].state === "running" && next(s, t) === undefined,
        effect: (s, { t }) => end(s, t, "committed"),
      },

      userAborts: {
        when: aborts,
        environment: true,
        params: { t: Txn },
        guard: running,
        effect: (s, { t }) => end(s, t, "aborted"),
      },

      // Central detection.

      report: {
        when: detection === "central",
        params: { site: Site },
        by: "site",
        effect: (s, { site }) => {
          for (const t of Txn) s.reported[site][t] = isAt(site, nextKey(s, t)) ? waitsFor(s, t) : null;
        },
      },

      /** The central detector aborts any transaction in a reported cycle, and drops the victim's edges from its reports. */
      abortVictim: {
        when: detection === "central",
        params: { t: Txn },
        guard: {
          chosen: (_s, { t }) => victim === undefined || t === Txn.values[victim - 1],
          running,
          cycleReported: (s, { t }) => isOnCycle(t, (from) => Site.values.map((site) => s.reported[site][from])),
        },
        effect: (s, { t }) => {
          end(s, t, "aborted");
          for (const site of Site) {
            s.reported[site][t] = null;
            for (const other of Txn) if (s.reported[site][other] === t) s.reported[site][other] = null;
          }
        },
      },

      // Probes.

      probe: {
        when: detection === "probes",
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => waitsFor(s, t) !== null,
        effect: (s, { t }) => s.probes.add({ type: "Probe", from: t, to: waitsFor(s, t)! }),
      },

      passOn: {
        when: detection === "probes",
        params: { m: probes.any("Probe") },
        by: ({ m }) => m.to,
        guard: {
          waiting: (s, { m }) => waitsFor(s, m.to) !== null,
          fromLater: (_s, { m }) => Txn.precedes(m.to, m.from),
        },
        effect: (s, { m }) => s.probes.add({ type: "Probe", from: m.from, to: waitsFor(s, m.to)! }),
      },

      abortSelf: {
        when: detection === "probes",
        params: { t: Txn },
        by: "t",
        guard: {
          running,
          cameBack: (s, { t }) => s.probes.has({ type: "Probe", from: t, to: t }),
          stillWaiting: (s, { t }) => waitsFor(s, t) !== null,
        },
        effect: (s, { t }) => end(s, t, "aborted"),
      },

      // Timeouts.

      timeOut: {
        when: detection === "timeouts",
        role: "timeout",
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => waitsFor(s, t) !== null,
        effect: (s, { t }) => end(s, t, "aborted"),
      },
    },

    derived: {
      /** The edges of the true wait-for graph, which no site sees as a whole. */
      waitsFor: typed(mapOf(Txn, optional(Txn)), (s) => (t: Txn) => waitsFor(s, t)),
    },

    steps: {
      /** A victim is really deadlocked at the moment it is aborted. */
      onlyDeadlocks: (before, _after, { name, args }) =>
        (name !== "abortVictim" && name !== "abortSelf" && name !== "timeOut") || isDeadlocked(before, args.t),
    },

    fairness: {
      ...weakFor(["t"], ["lock", "commit", "probe", "abortSelf", "timeOut"]),
      report: { weak: ["site"] },
      abortVictim: "weak",
      passOn: { weak: ["m"] },
    },

    liveness: {
      /** Every deadlock is eventually resolved. */
      deadlocksEnd: when(detection !== "none", leadsTo(someDeadlock, noDeadlock)),
    },

    witnesses: {
      allCommit: (s) => Txn.every((t) => s.txn[t].state === "committed"),
      /** One transaction is aborted, and the others commit. */
      othersCommit: when(detection !== "none", (s) => count(s, "committed") === Txn.size - 1 && count(s, "running") === 0),
      allDeadlocked: (s) => Txn.every((t) => isDeadlocked(s, t)),
    },

    terminal: (s) => Txn.every((t) => s.txn[t].state !== "running"),
  });
};
