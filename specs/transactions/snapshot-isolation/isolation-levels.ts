/**
 * Isolation levels: which anomalies each level allows. The store keeps all versions of its keys, lets transactions read any
 * version and write freely, and rejects only commits that would violate its level. It therefore exhibits every behavior that
 * the level allows.
 *
 * Each initial state selects transactions that could exhibit one of the anomalies.
 *
 * Source:     For the levels and the anomalies see isolation.ts and anomalies.ts in specs/histories.
 * Simplified: Each anomaly has up to four fixed transactions on the keys x and y, and the constant `writers` adds some that
 *             write both keys. If the anomaly does not appear, that holds only for these transactions. A separate test tries
 *             others for the table of isolation levels. A scan searches one row, which may not exist yet.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { ANOMALIES, type Anomaly, isFreeOf } from "../../histories/anomalies.ts";
import { type IsolationLevel, LEVELS } from "../../histories/isolation.ts";
import { transactionsOf } from "../../histories/transactions.ts";
import { mapOf, oneOf, optional, type Read, record, spec, type Write } from "../../language/index.ts";
import { type Operation, programsOf, type Txn } from "../programs.ts";

/** For each anomaly, the transaction programs that could exhibit it. */
const PROGRAMS: Readonly<Record<Anomaly, readonly string[]>> = {
  dirtyWrite: ["w(x) w(y)", "w(x) w(y)"],
  dirtyRead: ["w(x)", "r(x)"],
  lostUpdate: ["r(x) w(x)", "r(x) w(x)"],
  nonRepeatableRead: ["r(x) r(x)", "w(x)"],
  readSkew: ["r(x) r(y)", "w(x) w(y)"],
  phantom: ["s(x) s(x)", "w(x)"],
  writeSkew: ["r(x) w(y)", "r(y) w(x)"],
  readOnlyAnomaly: ["r(y) w(x)", "w(y)", "r(x) r(y)"],
  longFork: ["w(x)", "w(y)", "r(x) r(y)", "r(x) r(y)"],
  staleRead: ["w(x)", "r(x)"],
};

export interface IsolationLevels {
  readonly level: IsolationLevel;
  /** The anomalies whose transactions run (default: all). */
  readonly anomalies?: readonly Anomaly[];
  /** The number of additional transactions, each of which writes both keys. */
  readonly writers?: number;
  /** Any read may be a scan instead. By default this holds only at repeatable read, since no other level tells them apart. */
  readonly scans?: boolean;
}

export const isolationLevels = ({
  level,
  anomalies = ANOMALIES,
  writers = 0,
  scans = level === "repeatableRead",
}: IsolationLevels) => {
  expectOneOf("level", level, Object.keys(LEVELS));
  for (const anomaly of anomalies) expectOneOf("anomalies", anomaly, ANOMALIES);
  const programsFor = (anomaly: Anomaly) =>
    programsOf([...PROGRAMS[anomaly], ...Array.from({ length: writers }, () => "w(x) w(y)")]);
  const programs = new Map(anomalies.map((anomaly) => [anomaly, programsFor(anomaly)]));
  const { Txn, Key, Done } = programsFor("longFork");
  const Situation = oneOf(...anomalies);
  const transactions = transactionsOf({ transactions: Txn, keys: Key });

  const state = {
    /** The anomaly that this run's transactions could exhibit. */
    situation: Situation,
    txn: mapOf(Txn, record({ state: oneOf("running", "committed", "aborted"), done: Done })),
    history: transactions.visible,
  };
  type State = Read<typeof state>;

  const next = (s: Pick<State, "txn" | "situation">, t: Txn): Operation | undefined => {
    const { Txn: some, next: nextOf } = programs.get(s.situation)!;
    return s.txn[t].state === "running" && some.values.includes(t) ? nextOf(t, s.txn[t].done) : undefined;
  };
  const hasBegun = (s: Pick<State, "txn">, t: Txn) => s.txn[t].state === "running" && s.txn[t].done > 0;

  /** Records real-time order only for stale reads. For the other anomalies it would only multiply the states. */
  const begin = (s: Write<typeof state>, t: Txn) => {
    if (s.situation === "staleRead" && s.txn[t].done === 0) transactions.begin(s.history, t);
  };

  const versionExists = (s: State, { t, from }: { t: Txn; from: Txn | null }) =>
    from === null || (from !== t && s.history.versions[next(s, t)!.keys[0]].includes(from));

  const free = (anomaly: Anomaly) => (s: State) => isFreeOf(transactions.of(s.history), anomaly);

  return spec({
    name: "isolation-levels",

    state,

    init: {
      params: { situation: Situation },
      state: ({ situation }) => ({ situation, txn: { state: "running", done: 0 }, history: transactions.empty }),
    },

    actions: {
      /** A transaction reads any version of the key, committed or not. */
      read: {
        params: { t: Txn, from: optional(Txn) },
        by: "t",
        guard: {
          next: (s, { t }) => ["read", "scan"].includes(next(s, t)?.kind ?? "none"),
          exists: versionExists,
        },
        effect: (s, { t, from }) => {
          const { kind, keys } = next(s, t)!;
          begin(s, t);
          if (kind === "scan") transactions.scan(s.history, t, keys[0], from);
          else transactions.read(s.history, t, keys[0], from);
          s.txn[t].done++;
        },
      },

      /** A transaction searches for the row with a query, where its program reads it by key. */
      scan: {
        when: scans,
        params: { t: Txn, from: optional(Txn) },
        by: "t",
        guard: { next: (s, { t }) => next(s, t)?.kind === "read", exists: versionExists },
        effect: (s, { t, from }) => {
          begin(s, t);
          transactions.scan(s.history, t, next(s, t)!.keys[0], from);
          s.txn[t].done++;
        },
      },

      write: {
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => next(s, t)?.kind === "write",
        effect: (s, { t }) => {
          begin(s, t);
          transactions.write(s.history, t, next(s, t)!.keys[0]);
          s.txn[t].done++;
        },
      },

      commit: {
        params: { t: Txn },
        by: "t",
        guard: {
          atEnd: (s, { t }) => hasBegun(s, t) && next(s, t) === undefined,
          keepsLevel: (s, { t }) => LEVELS[level](transactions.of(s.history, { commits: t })),
        },
        effect: (s, { t }) => {
          s.txn[t].state = "committed";
          transactions.commit(s.history, t);
        },
      },

      /**
       * A transaction aborts, which affects only the transactions that read its writes. If one of those has committed, the
       * level may forbid the abort.
       */
      abort: {
        params: { t: Txn },
        by: "t",
        guard: {
          begun: (s, { t }) => s.situation === "dirtyRead" && hasBegun(s, t),
          keepsLevel: (s, { t }) => LEVELS[level](transactions.of(s.history, { aborts: t })),
        },
        effect: (s, { t }) => {
          s.txn[t].state = "aborted";
          transactions.abort(s.history, t);
        },
      },
    },

    invariants: {
      /** No two transactions overwrite each other's writes. */
      noDirtyWrite: free("dirtyWrite"),
      /** No committed transaction has read a write that was not committed. */
      noDirtyRead: free("dirtyRead"),
      /** No transaction overwrites a version that it has not seen. */
      noLostUpdate: free("lostUpdate"),
      /** A transaction that reads a key twice gets the same version. */
      noNonRepeatableRead: free("nonRepeatableRead"),
      /** No transaction sees only some of another's writes. */
      noReadSkew: free("readSkew"),
      /** A transaction that scans twice finds the same rows. */
      noPhantom: free("phantom"),
      /** No two transactions each overwrite what the other has read. */
      noWriteSkew: free("writeSkew"),
      /** No reader sees a state that contradicts the order of the writers. */
      noReadOnlyAnomaly: free("readOnlyAnomaly"),
      /** No two readers see two writes in opposite orders. */
      noLongFork: free("longFork"),
      /** A transaction sees every commit from before it began. */
      noStaleRead: free("staleRead"),
    },

    witnesses: {
      allCommit: (s) => Txn.every((t) => s.txn[t].state === "committed" || !programs.get(s.situation)!.Txn.values.includes(t)),
    },

    // Because the store rejects commits, a transaction may end up unable to commit or abort.
    terminal: () => true,
  });
};
