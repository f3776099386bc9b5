// The sites, what they tell one another, and what they know of who is up.
import type { Id, Read, Write } from "../language/index.ts";
import { boolean, mapOf, oneOf, orderedIds, record, sentMessages } from "../language/index.ts";
import type { Action } from "../language/spec.ts";

export interface ThreePhaseCommit {
  readonly participants: number;
  /** The network can split into two sides, each of which takes the other for crashed. */
  readonly partitions?: boolean;
  /** In place of a new coordinator: who misses the old one aborts if it is uncertain, and commits if it has pre-committed. */
  readonly alone?: boolean;
  /** A site may still vote after it has turned to a new coordinator, who ignores votes. */
  readonly lateVotes?: boolean;
  /** Whether it is checked that everybody comes to a decision. */
  readonly live?: boolean;
}

type Site = Id<"site">;

export const sitesOf = (constants: ThreePhaseCommit) => {
  const Site = orderedIds("site", constants.participants + 1);
  const [first, ...Participants] = Site.values;

  /** Who is uncertain has voted yes, and does not know how the others voted. */
  const State = oneOf("working", "uncertain", "preCommitted", "committed", "aborted");

  const site = mapOf(
    Site,
    record({
      up: boolean,
      state: State,
      /** The latest coordinator that it has answered. It ignores those before. */
      coordinator: Site,
      /** On which side of the partition it is, if there is one. */
      apart: boolean,
    }),
  );

  /** What has a field `by` goes from that coordinator to every other site. */
  const messages = sentMessages({
    CanCommit: { by: Site },
    Vote: { from: Site, vote: oneOf("yes", "no") },
    PreCommit: { by: Site },
    Ack: { from: Site, to: Site },
    DoCommit: { by: Site },
    DoAbort: { by: Site },
    /** The decision has arrived, and the coordinator may forget the transaction. */
    Done: { from: Site },
    StateRequest: { by: Site },
    State: { from: Site, to: Site, state: State },
  });

  const state = { site, messages };
  const init = {
    site: { up: true, state: "working", coordinator: first, apart: false },
    messages: [],
  } as const;

  type S = Read<typeof state>;

  const isDecided = (s: S, one: Site) => s.site[one].state === "committed" || s.site[one].state === "aborted";
  const isWorking = (s: S, args: { site: Site }) => s.site[args.site].state === "working";
  const isUndecided = (s: S, args: { site: Site }) => !isDecided(s, args.site);
  const isCollecting = (s: S) => s.site[first].up && s.site[first].state === "working";
  const hasVoted = (s: S, from: Site, vote: "yes" | "no") => s.messages.has({ type: "Vote", from, vote });

  const everyone = (s: S, state: "committed" | "aborted") => Site.every((one) => s.site[one].state === state);
  const someone = (s: S, state: "committed" | "aborted") => Site.some((one) => s.site[one].state === state);
  const someUncertain = (s: S) => Site.some((one) => s.site[one].up && s.site[one].state === "uncertain");
  const noneCommitted = (s: S) => !someone(s, "committed");
  const allDecided = (s: S) => Site.every((one) => !s.site[one].up || isDecided(s, one));

  const isConnected = (s: S, one: Site, other: Site) => s.site[one].apart === s.site[other].apart;

  /** The one has noticed that the other has crashed, or believes so. */
  const misses = (s: S, one: Site, other: Site) => !s.site[other].up || !isConnected(s, one, other);

  /** A coordinator waits for every site that it does not miss. */
  const everyOther = (s: S, one: Site, holds: (other: Site) => boolean) =>
    Site.every((other) => other === one || misses(s, one, other) || holds(other));

  const hears = (s: S, { site, m }: { site: Site; m: { by: Site } }) =>
    s.site[site].up && site !== m.by && isConnected(s, site, m.by) && !Site.precedes(m.by, s.site[site].coordinator);

  /** A site takes over the decision of its coordinator, and says so. */
  const obey = (s: Write<typeof state>, one: Site, decision: "committed" | "aborted") => {
    s.site[one].state = decision;
    s.messages.add({ type: "Done", from: one });
  };

  return {
    constants,
    Site,
    first,
    Participants,
    site,
    messages,
    state,
    init,
    isDecided,
    isUndecided,
    isWorking,
    isCollecting,
    hasVoted,
    everyone,
    someone,
    someUncertain,
    noneCommitted,
    allDecided,
    misses,
    everyOther,
    hears,
    obey,
  };
};

export type Sites = ReturnType<typeof sitesOf>;

/** Some of the actions: nothing but the type of the state, without which the compiler could not know what they act upon. */
export const actions = <A>(some: { readonly [K in keyof A]: Action<Sites["state"], A[K]> }): typeof some => some;
