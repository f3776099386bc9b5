// The termination protocol of three-phase commit. When the coordinator is suspected, the next site takes over and applies the
// termination rule to the states that the other sites report.
import type { Args, Id } from "../language/index.ts";
import { actions, type Sites } from "./sites.ts";

export const termination = ({ Site, messages, misses, everyOther, hears }: Sites) => {
  type State = Parameters<typeof hears>[0];
  type Coordinator = Args<{ site: Id<"site"> }>;

  /** The new coordinator's own state, and the states reported to it. */
  const statesKnownTo = (s: State, site: Id<"site">) => [
    s.site[site].state,
    ...s.messages.where({ type: "State", to: site }).map(({ state }) => state),
  ];

  const hasAllStates = (s: State, { site }: Coordinator) =>
    s.site[site].up &&
    s.messages.has({ type: "StateRequest", by: site }) &&
    everyOther(s, site, (other) => s.messages.where({ type: "State", from: other, to: site }).length > 0);

  const hasNotActed = (s: State, { site }: Coordinator) =>
    !s.messages.has({ type: "PreCommit", by: site }) &&
    !s.messages.has({ type: "DoCommit", by: site }) &&
    !s.messages.has({ type: "DoAbort", by: site });

  return actions({
    takeOver: {
      params: { site: Site },
      by: "site",
      guard: {
        up: (s, { site }) => s.site[site].up,
        /** The site suspects all sites before it. The first site is excluded, because it is the initial coordinator. */
        missesAllBefore: (s, { site }) =>
          site !== Site.values[0] && Site.every((other) => !Site.precedes(other, site) || misses(s, site, other)),
        once: (s, { site }) => !s.messages.has({ type: "StateRequest", by: site }),
      },
      effect: (s, { site }) => {
        s.site[site].coordinator = site;
        s.messages.add({ type: "StateRequest", by: site });
      },
    },

    /** A site reports its state to the new coordinator, and ignores earlier coordinators from then on. */
    reportState: {
      params: { site: Site, m: messages.any("StateRequest") },
      by: "site",
      guard: { hears, once: (s, { site, m }) => s.site[site].coordinator !== m.by },
      effect: (s, { site, m }) => {
        s.site[site].coordinator = m.by;
        s.messages.add({ type: "State", from: site, to: m.by, state: s.site[site].state });
      },
    },

    commitAsOthers: {
      params: { site: Site },
      by: "site",
      guard: {
        hasAllStates,
        hasNotActed,
        someoneCommitted: (s, { site }) => statesKnownTo(s, site).includes("committed"),
      },
      effect: (s, { site }) => {
        s.site[site].state = "committed";
        s.messages.add({ type: "DoCommit", by: site });
      },
    },

    /** The new coordinator may also crash, so uncertain sites must learn that all can commit before any site commits. */
    preCommitAgain: {
      params: { site: Site },
      by: "site",
      guard: {
        hasAllStates,
        hasNotActed,
        someonePreCommitted: (s, { site }) => statesKnownTo(s, site).includes("preCommitted"),
        nobodyCommitted: (s, { site }) => !statesKnownTo(s, site).includes("committed"),
      },
      effect: (s, { site }) => {
        s.site[site].state = "preCommitted";
        s.messages.add({ type: "PreCommit", by: site });
      },
    },

    abortAll: {
      params: { site: Site },
      by: "site",
      guard: {
        hasAllStates,
        hasNotActed,
        nobodyPreCommitted: (s, { site }) =>
          statesKnownTo(s, site).every((state) => state !== "preCommitted" && state !== "committed"),
      },
      effect: (s, { site }) => {
        s.site[site].state = "aborted";
        s.messages.add({ type: "DoAbort", by: site });
      },
    },
  });
};
