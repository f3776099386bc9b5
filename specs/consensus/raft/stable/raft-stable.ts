/**
 * Raft's liveness: what must eventually happen once messages are delivered, no server crashes, and only one server times out.
 *
 * Before that, anything may happen for any length of time: servers time out, crash, are elected and deposed, and append
 * entries, and replies get lost. Then the cluster settles, and the server that still times out is the lone candidate. If from
 * some point on its log is at least as up-to-date as those of a majority, it is elected, stays leader and commits its log.
 * Otherwise it never wins, and no other server tries (`couldNotWin`).
 *
 * Read the files in this order: cluster-state.ts, steps.ts, the properties below, then numbered-terms.ts.
 *
 * Terms are unbounded and no state is pruned, because only the order of terms is kept. Each term is stored as its rank: one
 * plus the number of lower known terms, which are the servers' current terms and those of entries. This is sound because
 * guards and effects only compare terms, with one exception: a timeout adds one, and the result may or may not be a known
 * term. Ranks cannot tell which, so they allow both. So every step with numbers is a step with ranks, which numbered-terms.ts
 * checks up to a maximum term. The same actions are enabled for the same servers in both models. And once the cluster has
 * settled, any step that changes a state also changes its ranks, since a server times out only after all others have replied.
 * So a fair run with numbers is a fair run with ranks, and liveness with ranks implies liveness with numbers. The converse
 * need not hold: with ranks, a server may time out forever without catching up with another's term.
 *
 * Source:     Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014: section 5.6 on
 *            Raft's timing requirement, and section 8 on the no-op entry with which a leader starts its term.
 * Simplified: An exchange between two servers is one step: no message is delayed, but replies may be lost. A leader sends its
 *             whole log at once, so it never has to back up and retry. Only a leader knows what is committed. Logs are
 *             bounded until the network becomes stable. After that, each election adds one entry. Terms are unbounded,
 *             because the model keeps only their order.
 * Verified:   190,974 states with three servers and logs of one entry before the cluster settles, and 11,021 with empty logs.
 *            No independent count is known.
 */
import { eventuallyAlways, type Id, spec } from "../../../language/index.ts";
import { durable, type Stable, type State, termsOf, volatile } from "./cluster-state.ts";
import { stableModel, stableSteps } from "./steps.ts";

export const raftStable = (constants: Stable) => {
  const model = stableModel(constants);
  const { Server, state, lone, couldWin, hasOwnEntry } = model;

  const leads = (s: State) => s.server[lone].role === "leader";
  const isOther = (i: Id<"server">) => i !== lone;

  return spec({
    name: "raft-stable",

    state,

    init: { server: { ...durable, ...volatile }, isSettled: false },

    actions: stableSteps(model),

    invariants: {
      /** There is at most one leader in a term. */
      electionSafety: (s) =>
        Server.every((i) =>
          Server.every(
            (j) =>
              i === j ||
              s.server[i].role !== "leader" ||
              s.server[j].role !== "leader" ||
              s.server[i].currentTerm !== s.server[j].currentTerm,
          ),
        ),

      /** If two logs have an entry with the same index and term, they are identical up to that entry. */
      logMatching: (s) =>
        Server.every((i) =>
          Server.every((j) => {
            const [one, other] = [s.server[i].log, s.server[j].log];
            let count = Math.min(one.length, other.length);
            while (count > 0 && one[count - 1].term !== other[count - 1].term) count--;
            return one.slice(0, count).every(({ term }, k) => term === other[k].term);
          }),
        ),

      /** The model renumbers the terms in use as 1, 2, 3 and so on, to keep its states finite. No number is skipped. */
      ranksHaveNoGaps: (s) => termsOf(s, model).every((term, k) => term === k + 1),
    },

    // Once the cluster has settled, every exchange or local step that stays enabled is eventually taken.
    fairness: {
      timeOut: { weak: ["i"] },
      requestVote: { weak: ["i", "j"] },
      becomeLeader: { weak: ["i"] },
      append: { weak: ["i"] },
      replicate: { weak: ["i", "j"] },
      commit: { weak: ["i"] },
    },

    liveness: {
      /** If the log of the only server that still times out is as up to date as a majority's, it is elected and stays leader. */
      elected: eventuallyAlways((s) => !s.isSettled || !couldWin(s, lone) || leads(s)),

      /** Under the same condition, that server eventually commits its whole log, including an entry of its own term. */
      commits: eventuallyAlways(
        (s) => !s.isSettled || !couldWin(s, lone) || (leads(s) && hasOwnEntry(s, lone) && s.server[lone].isCommitted),
      ),
    },

    witnesses: {
      committed: (s) => s.isSettled && s.server[lone].isCommitted,

      /** A leader from before the cluster settled has a later term than the newly elected one. */
      laterLeader: (s) =>
        s.isSettled &&
        leads(s) &&
        Server.some((i) => isOther(i) && s.server[i].role === "leader" && s.server[i].currentTerm > s.server[lone].currentTerm),

      /** The lone candidate's log is behind those of a majority, and none of them will time out. */
      couldNotWin: (s) => s.isSettled && !couldWin(s, lone),
    },
  });
};
