/**
 * Replacement in two-phase commit: a store, the coordinator or both lose their disks, and are replaced by empty nodes.
 *
 * A new store does not vote in transactions that began before it joined, and is in doubt about any that its resource manager
 * still holds. A new coordinator fences the old one at all stores, and decides only what their reports prove. If they prove
 * nothing, a client may have been told either outcome, or the lost store may have applied one. An operator has to stop the old
 * coordinator, and find out which. The new coordinator never uses a transaction id that the old one may have used.
 *
 * With `losesCommits`, work that a store has finished can turn up as prepared again: its resource manager loses the commit, or
 * carries out a `prepare` after the abort. The two look the same, so a store repeats only an outcome that it remembers. For the
 * same reason, a new store does not abort what it holds merely because a coordinator presumes an abort.
 *
 * Source:     Designed for this project, based on two-phase-commit-recovery. Reports are interpreted as in cooperative
 *            termination: Bernstein, Hadzilacos and Goodman, "Concurrency Control and Recovery in Database Systems", 1987,
 *            section 7.4.
 * Added:      The whole procedure for replacing a store or the coordinator, and for finishing work that is prepared again.
 * Simplified: There is one transaction, which writes at all stores. Every step is durable immediately, and a decision may be
 *            received at any later time. One store and the coordinator are lost, once each. If the lost store had promised to
 *            ignore the old coordinator, the store that replaces it keeps that promise.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { boolean, type Id, ids, mapOf, oneOf, optional, type Read, range, record, setOf, spec } from "../../language/index.ts";
import { given } from "../given.ts";

export const twoPhaseCommitReplacement = ({
  stores,
  presumed,
  losesCommits = false,
}: {
  stores: number;
  presumed: "abort" | "commit";
  losesCommits?: boolean;
}) => {
  expectOneOf("presumed", presumed, ["abort", "commit"]);
  const Store = ids("store", stores);
  const Outcome = oneOf("commit", "abort");
  /** `held` means prepared in the resource manager of a new store, which does not know how the lost store voted. */
  const Log = oneOf("empty", "prepared", "held", "commit", "abort");

  const state = {
    begun: range(0, 2),
    log: mapOf(Store, Log),
    who: record({
      voted: setOf(Store),
      acknowledged: setOf(Store),
      fenced: setOf(Store),
      /** The stores whose finished work is prepared again, and those that have forgotten its outcome. */
      ...given(losesCommits, () => ({ preparedAgain: setOf(Store), forgot: setOf(Store) })),
    }),
    /** The new store is `blind` (it may have missed part of the transaction) unless it joined before the transaction began. */
    lost: record({ store: optional(Store), blind: boolean }),
    old: record({ decision: optional(Outcome), stopped: boolean }),
    next: record({
      phase: oneOf("none", "asking", "ready"),
      decision: optional(Outcome),
      /** Whether the decision rests only on a report that the transaction has ended. */
      ...given(losesCommits, () => ({ presumes: boolean })),
    }),
    report: mapOf(Store, optional(oneOf("empty", "prepared", "held", "commit", "abort", "blind", "ended"))),
    /** The outcomes that any store has applied. */
    done: setOf(Outcome),
    /** The outcomes known outside the nodes, because the client was told or the lost store had applied them. */
    outside: setOf(Outcome),
  };
  type State = Read<typeof state>;

  const isBlind = (s: State, store: Id<"store">) => s.lost.blind && s.lost.store === store;
  const isInDoubt = (s: State, store: Id<"store">) => s.log[store] === "prepared" || s.log[store] === "held";
  /** Whether the old coordinator is finished with the transaction. It then answers by presumption, and stores may forget. */
  const hasEnded = (s: State) => s.old.decision === presumed || Store.every((store) => s.who.acknowledged.has(store));
  const oldSays = (s: State) => (hasEnded(s) ? presumed : s.old.decision);
  const isTold = (s: State, store: Id<"store">, outcome: "commit" | "abort") =>
    s.done.has(outcome) || s.next.decision === outcome || (!s.who.fenced.has(store) && oldSays(s) === outcome);
  /** Whether a store learns of an abort from a node that knows of it, and does not merely presume it. */
  const isAbortCertain = (s: State, store: Id<"store">) =>
    s.done.has("abort") ||
    (s.next.decision === "abort" && !s.next.presumes) ||
    (!s.who.fenced.has(store) && s.old.decision === "abort");
  const reported = (s: State, what: string | null) => Store.some((store) => s.report[store] === what);

  const proven = (s: State) => {
    for (const outcome of Outcome) if (reported(s, outcome)) return outcome;
    if (reported(s, "ended")) return presumed;
    // A resource manager does not know who else takes part.
    return reported(s, "empty") && (reported(s, "prepared") || !reported(s, "held")) ? "abort" : null;
  };

  return spec({
    name: "two-phase-commit-replacement",
    state,
    symmetric: [Store],

    init: {
      begun: 0,
      log: "empty",
      who: { voted: [], acknowledged: [], fenced: [], ...given(losesCommits, () => ({ preparedAgain: [], forgot: [] })) },
      lost: { store: null, blind: false },
      old: { decision: null, stopped: false },
      next: { phase: "none", decision: null, ...given(losesCommits, () => ({ presumes: false })) },
      report: null,
      done: [],
      outside: [],
    },

    actions: {
      begin: {
        guard: { unknown: (s) => s.begun < (s.next.phase === "ready" ? 2 : 1), ownId: (s) => s.next.phase === "none" },
        effect: (s) => void s.begun++,
      },
      vote: {
        params: { store: Store, yes: boolean },
        guard: {
          asked: (s, { store }) => s.begun > 0 && s.log[store] === "empty",
          sees: (s, { store }) => !isBlind(s, store),
          unfenced: (s, { store, yes }) => !yes || !s.who.fenced.has(store),
        },
        effect: (s, { store, yes }) => {
          s.log[store] = yes ? "prepared" : "abort";
          if (yes) s.who.voted.add(store);
          else s.done.add("abort");
        },
      },
      decide: {
        params: { outcome: Outcome },
        guard: (s, { outcome }) =>
          s.begun > 0 && s.old.decision === null && (outcome === "abort" || Store.every((store) => s.who.voted.has(store))),
        effect: (s, { outcome }) => {
          s.old.decision = outcome;
        },
      },
      answer: {
        params: { outcome: Outcome },
        guard: { decided: (s, { outcome }) => s.old.decision === outcome, running: (s) => !s.old.stopped },
        effect: (s, { outcome }) => void s.outside.add(outcome),
      },
      carryOut: {
        params: { store: Store, outcome: Outcome },
        guard: {
          inDoubt: (s, { store }) => isInDoubt(s, store),
          told: (s, { store, outcome }) =>
            isTold(s, store, outcome) &&
            (!losesCommits || s.log[store] !== "held" || outcome === "commit" || isAbortCertain(s, store)),
        },
        effect: (s, { store, outcome }) => {
          s.log[store] = outcome;
          s.done.add(outcome);
        },
      },
      /** A store acknowledges the decision, once its resource manager has also finished. */
      acknowledge: {
        params: { store: Store },
        guard: {
          told: (s, { store }) => s.old.decision !== null && s.old.decision !== presumed && !s.who.fenced.has(store),
          finished: (s, { store }) => !isInDoubt(s, store) && (s.log[store] !== "empty" || isBlind(s, store)),
        },
        effect: (s, { store }) => void s.who.acknowledged.add(store),
      },
      loseStore: {
        role: "fault",
        params: { store: Store, held: boolean },
        environment: true,
        guard: (s, { store, held }) =>
          s.lost.store === null &&
          (!held ||
            (presumed === "abort" && s.begun > 0 && !s.who.acknowledged.has(store)) ||
            (losesCommits && s.who.preparedAgain.has(store))),
        effect: (s, { store, held }) => {
          const log = s.log[store];
          if (log === "commit" || log === "abort") s.outside.add(log);
          s.log[store] = held ? "held" : "empty";
          s.lost.store = store;
          s.lost.blind = true;
          if (losesCommits) {
            s.who.preparedAgain.delete(store);
            s.who.forgot.delete(store);
          }
        },
      },
      joinEarly: {
        guard: (s) => s.lost.blind && s.begun === 0,
        effect: (s) => {
          s.lost.blind = false;
        },
      },
      /** The coordinator is replaced. The old one may only be partitioned, and keep running. */
      loseCoordinator: {
        role: "fault",
        environment: true,
        guard: (s) => s.next.phase === "none",
        effect: (s) => {
          s.next.phase = "asking";
        },
      },
      fence: {
        params: { store: Store },
        guard: (s) => s.next.phase !== "none",
        effect: (s, { store }) => void s.who.fenced.add(store),
      },
      report: {
        params: { store: Store, ended: boolean },
        guard: {
          asked: (s, { ended }) => s.next.phase === "asking" && (!ended || hasEnded(s)),
          fenced: (s, { store }) => s.who.fenced.has(store),
        },
        effect: (s, { store, ended }) => {
          const log = s.log[store];
          s.report[store] = ended ? "ended" : log === "empty" && isBlind(s, store) ? "blind" : log;
        },
      },
      succeed: {
        params: { outcome: optional(Outcome) },
        guard: { all: (s) => !reported(s, null), proven: (s, { outcome }) => outcome === proven(s) },
        effect: (s, { outcome }) => {
          s.next.phase = "ready";
          s.next.decision = outcome;
          if (losesCommits) s.next.presumes = reported(s, "ended") && !reported(s, "commit") && !reported(s, "abort");
          for (const store of Store) s.report[store] = null;
        },
      },
      /** The operator stops the old coordinator, and commits only what is known to be committed. */
      resolve: {
        params: { outcome: Outcome },
        guard: {
          inDoubt: (s) => s.next.phase === "ready" && s.next.decision === null,
          informed: (s, { outcome }) => (outcome === "commit") === s.outside.has("commit"),
        },
        effect: (s, { outcome }) => {
          s.old.stopped = true;
          s.next.decision = outcome;
        },
      },

      /** The resource manager fails over to a standby that has the prepared work, but not its commit. */
      loseCommit: {
        when: losesCommits,
        role: "fault",
        params: { store: Store },
        environment: true,
        guard: (s, { store }) => s.log[store] === "commit",
        effect: (s, { store }) => void s.who.preparedAgain.add(store),
      },
      /** A `prepare` that seemed to have failed takes effect after the abort. */
      prepareLate: {
        when: losesCommits,
        role: "fault",
        params: { store: Store },
        environment: true,
        guard: (s, { store }) => s.log[store] === "abort",
        effect: (s, { store }) => void s.who.preparedAgain.add(store),
      },
      /** A store remembers only its latest outcomes. */
      forget: {
        when: losesCommits,
        params: { store: Store },
        guard: (s, { store }) => hasEnded(s) && (s.log[store] === "commit" || s.log[store] === "abort"),
        effect: (s, { store }) => void s.who.forgot.add(store),
      },
      /** A store finishes work that is prepared again. If it has forgotten the outcome, it leaves the work to an operator. */
      sweep: {
        when: losesCommits,
        params: { store: Store, outcome: Outcome },
        guard: {
          listed: (s, { store }) => s.who.preparedAgain.has(store),
          remembered: (s, { store, outcome }) => !s.who.forgot.has(store) && s.log[store] === outcome,
        },
        effect: (s, { store, outcome }) => {
          s.who.preparedAgain.delete(store);
          s.done.add(outcome);
        },
      },
    },

    invariants: {
      /** The client and all stores, including the lost one, see the same outcome. */
      agreement: (s) => !Outcome.every((outcome) => s.done.has(outcome) || s.outside.has(outcome)),
      /** The transaction is begun at most once. */
      once: (s) => s.begun <= 1,
    },

    witnesses: {
      operatorCommits: (s) => s.old.stopped && Store.every((store) => s.log[store] === "commit"),
      newStoreCommits: (s) => Store.some((store) => s.lost.store === store && s.log[store] === "commit"),
    },
  });
};
