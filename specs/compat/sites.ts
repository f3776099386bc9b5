// The sites of three-phase commit: their state, their messages, and how they detect failures.
import type { Id, Read, Write } from "../language/index.ts";
import { boolean, mapOf, oneOf, orderedIds, record, sentMessages } from "../language/index.ts";
import type { Action } from "../language/spec.ts";

export interface ThreePhaseCommit {
  readonly participants: number;
  /** The network can partition into two sides, each of which believes that the other has crashed. */
  readonly partitions?: boolean;
  /** Without a new coordinator, a site that suspects the old one aborts if uncertain, or commits if pre-committed. */
  readonly alone?: boolean;
  /** A site may still vote after it has switched to a new coordinator, which ignores votes. */
  readonly lateVotes?: boolean;
  /** Whether to check that every site eventually decides. */
  readonly live?: boolean;
}

type Site = Id<"site">;

export const sitesOf = (constants: ThreePhaseCommit) => {
  const Site = orderedIds("site", constants.participants + 1);
  const [first, ...Participants] = Site.values;

  /** An uncertain site has voted yes, and does not know how the others voted. */
  const State = oneOf("working", "uncertain", "preCommitted", "committed", "aborted");

  const site = mapOf(
    Site,
    record({
      up: boolean,
      state: State,
      /** The latest coordinator that this site has replied to. It ignores earlier coordinators. */
      coordinator: Site,
      /** The side of the partition that this site is on, if there is a partition. */
      apart: boolean,
    }),
  );

  /** A message with a `by` field is broadcast by that coordinator to every other site. */
  const messages = sentMessages({
    CanCommit: { by: Site },
    Vote: { from: Site, vote: oneOf("yes", "no") },
    PreCommit: { by: Site },
    Ack: { from: Site, to: Site },
    DoCommit: { by: Site },
    DoAbort: { by: Site },
    /** Acknowledges the decision, so that the coordinator may forget the transaction. */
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

  /** Whether `one` suspects `other`, which has either crashed or is on the other side of the partition. */
  const misses = (s: S, one: Site, other: Site) => !s.site[other].up || !isConnected(s, one, other);

  /** Whether `holds` is true of every other site that `one` does not suspect. A coordinator waits for these sites. */
  const everyOther = (s: S, one: Site, holds: (other: Site) => boolean) =>
    Site.every((other) => other === one || misses(s, one, other) || holds(other));

  const hears = (s: S, { site, m }: { site: Site; m: { by: Site } }) =>
    s.site[site].up && site !== m.by && isConnected(s, site, m.by) && !Site.precedes(m.by, s.site[site].coordinator);

  /** A site adopts its coordinator's decision, and acknowledges it. */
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

/** An identity function that gives a group of actions their state type, which the compiler could not otherwise infer. */
export const actions = <A>(some: { readonly [K in keyof A]: Action<Sites["state"], A[K]> }): typeof some => some;
