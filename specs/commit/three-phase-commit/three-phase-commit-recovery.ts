/**
 * Three-phase commit with recovery: sites crash and restart, and each has its own view of who has crashed.
 *
 * A site that restarts with a record of the transaction takes no further part. It waits for the decision, and if all sites have
 * restarted undecided, they apply the termination rule to their logged states. A site that restarts without a record cannot
 * know that it missed anything. It may vote or coordinate while others still count it as crashed.
 *
 * So the coordinator has the votes confirmed before it pre-commits. By then every site has a record, and a site confirms only
 * if it suspects nobody. If one does not confirm, nobody ever pre-commits and false suspicions are harmless. If all confirm,
 * each later suspicion is of a site that takes no further part.
 *
 * With the constant `textbook`, votes are not confirmed. Every suspicion must then be right, and a site that restarts without a
 * record must abort. That is safe, but the site has to know that the transaction may have begun before it crashed.
 *
 * Source:     three-phase-commit.ts, for the three phases and the termination protocol.
 * Added:      The round in which the sites confirm their votes, unless `textbook` is set.
 * Simplified: A site's step takes effect when its record is on disk. A sent message can be received at any time, repeatedly, or
 *            never. Once a site has confirmed its vote, it takes another for crashed only if that one really has crashed. So
 *            there are no partitions or long pauses. Only safety is checked.
 */
import type { Id, Read, Write } from "../../language/index.ts";
import {
  implies,
  instance,
  mapOf,
  oneOf,
  orderedIds,
  record,
  refinement,
  sentMessages,
  setOf,
  spec,
  when,
} from "../../language/index.ts";
import { given } from "../given.ts";
import { transactionCommit } from "../transaction-commit.ts";

export interface ThreePhaseCommitRecovery {
  readonly sites: number;
  /** The published protocol, without the round that confirms the votes. */
  readonly textbook?: boolean;
  /** Also checks that the protocol refines transaction-commit.ts. */
  readonly refines?: boolean;
}

export const threePhaseCommitRecovery = ({ sites, textbook = false, refines = false }: ThreePhaseCommitRecovery) => {
  const Site = orderedIds("site", sites);
  const [first, ...Participants] = Site.values;
  const State = oneOf("working", "uncertain", "preCommitted", "committed", "aborted");
  const Decision = oneOf("committed", "aborted");

  /** A message with a `by` field is broadcast by that coordinator to all other sites. */
  const messages = sentMessages({
    Yes: { from: Site },
    /** From the first site, it asks for the votes to be confirmed. From any other, it starts the termination protocol. */
    StateRequest: { by: Site },
    State: { from: Site, to: Site, state: State },
    PreCommit: { by: Site },
    Ack: { from: Site, to: Site },
    /** Any site that knows the decision may pass it on. A vote against is such a message. */
    Decided: { state: Decision },
    /** The sender has restarted in this undecided state. */
    Back: { from: Site, state: State },
  });

  const state = {
    /** Only `state` is on disk. A site is `back` once it has restarted with a record of the transaction. */
    site: mapOf(Site, record({ status: oneOf("active", "down", "back"), state: State, suspects: setOf(Site) })),
    messages,
  };
  type S = Read<typeof state>;
  type Draft = Write<typeof state>;
  type Site = Id<"site">;
  type At = { site: Site };
  type SiteState = (typeof State.values)[number];

  const isIn = (s: S, site: Site, state: SiteState) => s.site[site].state === state;
  const isActive = (s: S, { site }: At) => s.site[site].status === "active";
  const isUp = (s: S, { site }: At) => s.site[site].status !== "down";
  const isUndecided = (s: S, { site }: At) => !isIn(s, site, "committed") && !isIn(s, site, "aborted");
  const isWorking = (s: S, { site }: At) => isIn(s, site, "working");
  const suspectsNobody = (s: S, site: Site) => s.site[site].suspects.size === 0;
  const collecting = (s: S) => isActive(s, { site: first }) && isIn(s, first, "uncertain");
  const hasReported = (s: S, from: Site, to: Site, state: SiteState) => s.messages.has({ type: "State", from, to, state });
  const hasAsked = (s: S, { site }: At) => s.messages.has({ type: "StateRequest", by: site });
  const hasConfirmed = (s: S, site: Site) =>
    site === first ? hasAsked(s, { site }) : hasReported(s, site, first, "uncertain");
  const tookOver = (s: S, { site }: At) => site !== first && hasAsked(s, { site });
  /** A coordinator waits for every other site that it does not suspect. */
  const everyLiveSite = (s: S, site: Site, holds: (other: Site) => boolean) =>
    Site.every((other) => other === site || s.site[site].suspects.has(other) || holds(other));

  const hasCrashed = (s: S, site: Site) => s.site[site].status !== "active";
  const everyoneVoted = (s: S) => Participants.every((from) => s.messages.has({ type: "Yes", from }));

  const decide = (s: Draft, site: Site, decision: "committed" | "aborted") => {
    s.site[site].state = decision;
    s.site[site].suspects.clear();
    s.messages.add({ type: "Decided", state: decision });
  };
  const sendPreCommit = (s: Draft, site: Site) => {
    s.site[site].state = "preCommitted";
    s.messages.add({ type: "PreCommit", by: site });
  };

  // The textbook asks less of the termination protocol.
  /** A new coordinator need not send the pre-commit to a site that has reported one. */
  const everyoneIsPreCommitted = (s: S, { site }: At) =>
    everyLiveSite(
      s,
      site,
      (from) => s.messages.has({ type: "Ack", from, to: site }) || hasReported(s, from, site, "preCommitted"),
    );
  /** The election ignores the states, so it may choose a site that has decided. Such a site keeps no suspicions. */
  const isElected = (s: S, { site }: At) => {
    const isGone = (other: Site) => (isUndecided(s, { site }) ? s.site[site].suspects.has(other) : hasCrashed(s, other));
    return site !== first && Site.every((other) => !Site.precedes(other, site) || isGone(other));
  };

  const bySite = { params: { site: Site }, by: "site" } as const;

  return spec({
    name: "three-phase-commit-recovery",
    state,
    init: { site: { status: "active", state: "working", suspects: [] }, messages: [] },

    actions: {
      // Phase one: the first site collects the votes, and has them confirmed.
      voteYes: {
        ...bySite,
        guard: { isActive, isWorking },
        effect: (s, { site }) => {
          s.site[site].state = "uncertain";
          s.messages.add({ type: "Yes", from: site });
        },
      },
      voteNo: { ...bySite, guard: { isActive, isWorking }, effect: (s, { site }) => decide(s, site, "aborted") },
      askToConfirm: {
        when: !textbook,
        guard: {
          collecting,
          everyoneVoted,
          suspectsNobody: (s) => suspectsNobody(s, first),
        },
        effect: (s) => s.messages.add({ type: "StateRequest", by: first }),
      },
      confirm: {
        when: !textbook,
        ...bySite,
        guard: {
          isActive,
          asked: (s, { site }) => site !== first && hasAsked(s, { site: first }),
          isUncertain: (s, { site }) => isIn(s, site, "uncertain"),
          suspectsNobody: (s, { site }) => suspectsNobody(s, site),
        },
        effect: (s, { site }) => s.messages.add({ type: "State", from: site, to: first, state: "uncertain" }),
      },
      /** Until it pre-commits, the first site may abort for any reason, such as a timeout. */
      abort: { guard: { collecting }, effect: (s) => decide(s, first, "aborted") },

      // Phases two and three.
      preCommit: {
        guard: {
          collecting,
          ...given(!textbook, () => ({ everyoneConfirmed: (s: S) => Site.every((site) => hasConfirmed(s, site)) })),
          ...given(textbook, () => ({ everyoneVoted })),
        },
        effect: (s) => sendPreCommit(s, first),
      },
      receivePreCommit: {
        params: { site: Site, m: messages.any("PreCommit") },
        by: "site",
        guard: { isActive, isUndecided, trusted: (s, { site, m }) => site !== m.by && !s.site[site].suspects.has(m.by) },
        effect: (s, { site, m }) => {
          s.site[site].state = "preCommitted";
          s.messages.add({ type: "Ack", from: site, to: m.by });
        },
      },
      commit: {
        ...bySite,
        guard: {
          isActive,
          sentPreCommit: (s, { site }) => isIn(s, site, "preCommitted") && s.messages.has({ type: "PreCommit", by: site }),
          everyoneKnows: textbook
            ? everyoneIsPreCommitted
            : (s, { site }) => everyLiveSite(s, site, (from) => s.messages.has({ type: "Ack", from, to: site })),
        },
        effect: (s, { site }) => decide(s, site, "committed"),
      },
      learn: {
        params: { site: Site, m: messages.any("Decided") },
        by: "site",
        guard: { isUp, isUndecided },
        effect: (s, { site, m }) => decide(s, site, m.state),
      },

      // Termination. A new coordinator that is told of a decision adopts it with `learn`.
      suspect: {
        role: "timeout",
        params: { site: Site, other: Site },
        by: "site",
        guard: {
          isActive,
          isUndecided,
          isOther: (_, { site, other }) => site !== other,
          accurate: textbook
            ? (s, { other }) => hasCrashed(s, other)
            : (s, { site, other }) => !hasConfirmed(s, site) || s.site[other].status !== "active",
        },
        effect: (s, { site, other }) => s.site[site].suspects.add(other),
      },
      /** A site that has not voted aborts instead, since it would not remember after a restart that it took over. */
      takeOver: {
        ...bySite,
        guard: {
          isActive,
          hasVoted: (s, at) => !isWorking(s, at),
          suspectsAllBefore: textbook
            ? isElected
            : (s, { site }) =>
                site !== first && Site.every((other) => !Site.precedes(other, site) || s.site[site].suspects.has(other)),
        },
        effect: (s, { site }) => s.messages.add({ type: "StateRequest", by: site }),
      },
      /** From now on, the site ignores all coordinators before the one that asks. */
      reportState: {
        params: { site: Site, m: messages.any("StateRequest") },
        by: "site",
        guard: {
          answers: (s, at) => (isUndecided(s, at) ? isActive(s, at) : isUp(s, at)),
          fromSuccessor: (_, { site, m }) => m.by !== first && m.by !== site,
        },
        effect: (s, { site, m }) => {
          if (isUndecided(s, { site }))
            for (const other of Site) if (Site.precedes(other, m.by)) s.site[site].suspects.add(other);
          s.messages.add({ type: "State", from: site, to: m.by, state: s.site[site].state });
        },
      },
      preCommitAgain: {
        ...bySite,
        guard: {
          isActive,
          isUndecided,
          tookOver,
          hasAllStates: (s, { site }) => everyLiveSite(s, site, (from) => State.some((one) => hasReported(s, from, site, one))),
          someonePreCommitted: (s, { site }) =>
            isIn(s, site, "preCommitted") || Site.some((from) => hasReported(s, from, site, "preCommitted")),
        },
        effect: (s, { site }) => sendPreCommit(s, site),
      },
      abortAll: {
        ...bySite,
        guard: {
          isActive,
          tookOver,
          isUncertain: (s, { site }) => isIn(s, site, "uncertain"),
          nobodyPreCommitted: (s, { site }) =>
            everyLiveSite(s, site, (from) => hasReported(s, from, site, "working") || hasReported(s, from, site, "uncertain")),
        },
        effect: (s, { site }) => decide(s, site, "aborted"),
      },

      /** After a total failure, every site reaches the same decision from the same logged states. */
      recover: {
        params: { site: Site, decision: Decision },
        by: "site",
        guard: {
          isBack: (s, { site }) => s.site[site].status === "back",
          isUndecided,
          everyoneIsBack: (s) => Site.every((from) => s.messages.where({ type: "Back", from }).length > 0),
          followsRule: (s, { decision }) =>
            decision === (s.messages.where({ type: "Back", state: "preCommitted" }).length > 0 ? "committed" : "aborted"),
        },
        effect: (s, { site, decision }) => decide(s, site, decision),
      },

      // The environment.
      crash: {
        role: "fault",
        params: { site: Site },
        environment: true,
        guard: { isUp },
        effect: (s, { site }) => {
          s.site[site].status = "down";
          s.site[site].suspects.clear();
        },
      },
      restart: {
        role: "recovery",
        params: { site: Site },
        environment: true,
        guard: { isDown: (s, at) => !isUp(s, at) },
        effect: (s, { site }) => {
          if (textbook && isWorking(s, { site })) decide(s, site, "aborted");
          const hasRecord = !isWorking(s, { site });
          s.site[site].status = hasRecord ? "back" : "active";
          if (hasRecord && isUndecided(s, { site })) s.messages.add({ type: "Back", from: site, state: s.site[site].state });
        },
      },
    },

    invariants: {
      /** Atomicity: no site aborts if another commits, even one that has since crashed. */
      consistent: (s) => !(Site.some((site) => isIn(s, site, "aborted")) && Site.some((site) => isIn(s, site, "committed"))),

      /** While a site that still takes part is uncertain, no site has committed, so it is safe to abort. */
      uncertainMayAbort: implies(
        (s) => Site.some((site) => isActive(s, { site }) && isIn(s, site, "uncertain")),
        (s) => Site.every((site) => !isIn(s, site, "committed")),
      ),

      /** A site commits only if every site has voted yes. */
      commitNeedsEveryVote: implies(
        (s) => Site.some((site) => isIn(s, site, "committed")),
        (s) => Site.every((from) => s.messages.has({ type: "Yes", from })),
      ),
    },

    steps: {
      /** A site never changes its decision. */
      decisionIsFinal: (before, after) =>
        Site.every((site) => isUndecided(before, { site }) || after.site[site].state === before.site[site].state),
    },

    witnesses: {
      everyoneCommits: (s) => Site.every((site) => isIn(s, site, "committed")),

      commitsAfterTotalFailure: (s) =>
        Site.every((from) => isIn(s, from, "committed") && s.messages.where({ type: "Back", from }).length > 0),

      /** A new coordinator has committed while a site that still takes part has only reported its pre-commit. */
      commitsOnReports: when(textbook && sites > 2, (s) => {
        const [second, third] = Participants;
        const isAlone = Site.every((site) => isIn(s, site, "committed") === (site === second));
        return isAlone && isActive(s, { site: third }) && !s.messages.has({ type: "Ack", from: third, to: second });
      }),
    },

    /** Only a site that has crashed may have to wait. */
    terminal: (s) => Site.every((site) => !isActive(s, { site }) || !isUndecided(s, { site })),

    refines: {
      /** Every site is a resource manager, including the first. */
      transactionCommit: when(
        refines,
        refinement(instance(transactionCommit, { resourceManagers: sites }), (s: S) => ({
          rm: (rm) => {
            const { state } = s.site[rm as symbol as Site];
            return { state: state === "uncertain" || state === "preCommitted" ? "prepared" : state };
          },
        })),
      ),
    },

    reasons: {
      suspect: { accurate: "The other site has not crashed. Partitions and timeouts that expire too early are not supported." },
      takeOver: { suspectsAllBefore: "It is not this site's turn. Electing coordinators in another order is not supported." },
      recover: { everyoneIsBack: "Some site has not come back undecided. Recovery by the last site to fail is not supported." },
    },

    // A resent or duplicated message makes correct code take these steps again.
    repeatable: {
      voteYes: (s, { site }) => !isIn(s, site, "aborted") && s.messages.has({ type: "Yes", from: site }),
      voteNo: (s, { site }) => isIn(s, site, "aborted"),
      abort: (s) => isIn(s, first, "aborted"),
      preCommit: (s) => s.messages.has({ type: "PreCommit", by: first }),
      receivePreCommit: (s, { site, m }) => s.messages.has({ type: "Ack", from: site, to: m.by }) && !isUndecided(s, { site }),
      commit: (s, { site }) => isIn(s, site, "committed"),
      // A site that has decided keeps no suspicions.
      suspect: (s, { site, other }) => !isUndecided(s, { site }) && hasCrashed(s, other),
      takeOver: tookOver,
      preCommitAgain: (s, { site }) => site !== first && s.messages.has({ type: "PreCommit", by: site }),
      abortAll: (s, { site }) => isIn(s, site, "aborted"),
      learn: (s, { site, m }) => isIn(s, site, m.state),
    },
  });
};
