/**
 * Collaborative text editing by operational transformation, with a server that orders all changes.
 *
 * A site applies its own edits immediately, and has at most one change in flight to the server.
 * Further edits are buffered and sent as one change. Messages may be lost, duplicated or delayed:
 * it is safe to resend `site.sent`, and to fetch the server's changes again.
 *
 * Positions count UTF-16 units, as in JavaScript strings. States and messages are immutable and
 * plain JSON.
 *
 * Source: Nichols, Curtis, Dixon and Lamping, "High-Latency, Low-Bandwidth Windowing in the Jupiter
 *         Collaboration System", UIST 1995; Wang, Mah and Lassen, "Google Wave Operational
 *         Transformation", 2010, for the limit of one change in flight.
 * Spec:   specs/replication/operational-transform/operational-transform-server.ts
 */
import { apply, type Change, compose, splice, transform } from "./text-change.ts";

/** A change that a site sends to the server. */
export interface Submission {
  /** The name of the site. */
  readonly by: string;
  /** How many changes the site had sent before this one. */
  readonly number: number;
  /** How many of the server's changes the site had applied. */
  readonly revision: number;
  /** The edit, relative to that revision. */
  readonly change: Change;
}

/** A change in the form in which the server applied it. */
export type Entry = Omit<Submission, "revision">;

/** The state of the server. */
export interface TextServer {
  /** The current text. */
  readonly text: string;
  /** All changes so far, in order. Their number is the server's revision. */
  readonly changes: readonly Entry[];
}

/** Changes that the server sends to a site. */
export interface Update {
  /** The revision that the first change applies to. */
  readonly revision: number;
  /** The changes after that revision, in order. */
  readonly changes: readonly Entry[];
}

/** The state of one editor. */
export interface TextSite {
  /** The site's unique name. */
  readonly name: string;
  /** The text, including the site's unconfirmed edits. */
  readonly text: string;
  /** How many of the server's changes the site has applied. */
  readonly revision: number;
  /** Send this to the server until it comes back in an update. Null if there is nothing to send. */
  readonly sent: Submission | null;
  /** The change in `sent`, transformed against the changes received since. */
  readonly pending: Change | null;
  /** Later edits, which are sent once the pending change is confirmed. */
  readonly waiting: Change | null;
  /** How many changes the site has sent. */
  readonly count: number;
}

const startServer = (text = ""): TextServer => ({ text, changes: [] });

/**
 * Applies a site's change. Duplicates are ignored.
 * @throws RangeError if the change does not fit the revision that it names.
 */
const submit = (server: TextServer, { by, number, revision, change }: Submission): TextServer => {
  const { text, changes } = server;
  if (changes.some((entry) => entry.by === by && entry.number >= number)) return server;
  if (!(revision >= 0 && revision <= changes.length))
    throw new RangeError(
      `the change is for revision ${revision}, but the server is at revision ${changes.length}.`,
    );
  const rebased = changes
    .slice(revision)
    .reduce((rebased, entry) => transform(rebased, entry.change, by < entry.by), change);
  return { text: apply(text, rebased), changes: [...changes, { by, number, change: rebased }] };
};

/** Returns the changes after `revision`. */
const since = ({ changes }: TextServer, revision: number): Update => ({
  revision,
  changes: changes.slice(revision),
});

/**
 * Creates a site with the server's text. Each site needs a unique name, and a new one if it
 * rejoins.
 * @throws RangeError if the name has been used, because new changes would count as duplicates.
 */
const join = ({ text, changes }: TextServer, name: string): TextSite => {
  if (typeof name !== "string" || name === "")
    throw new TypeError("the site has no name. Give each site a unique, non-empty string.");
  if (changes.some(({ by }) => by === name))
    throw new RangeError(
      `a site named ${name} has already edited this text. Join with a new name, even when rejoining.`,
    );
  return {
    name,
    text,
    revision: changes.length,
    sent: null,
    pending: null,
    waiting: null,
    count: 0,
  };
};

/** Turns the buffered edits into a submission, unless one is already in flight. */
const sendIfIdle = (site: TextSite): TextSite => {
  const { name, revision, pending, waiting, count } = site;
  if (pending !== null || waiting === null) return site;
  const sent = { by: name, number: count, revision, change: waiting };
  return { ...site, sent, pending: waiting, waiting: null, count: count + 1 };
};

/**
 * Deletes `count` characters at position `at`, and inserts a string there.
 * @throws RangeError if the range is outside the text.
 */
const edit = (site: TextSite, at: number, count: number, inserted = ""): TextSite => {
  const change = splice(site.text, at, count, inserted);
  const waiting = site.waiting === null ? change : compose(site.waiting, change);
  return sendIfIdle({ ...site, text: apply(site.text, change), waiting });
};

/**
 * Applies the server's changes, skipping known ones. An update that leaves a gap is ignored, so
 * fetch again from `site.revision`.
 */
const receive = (site: TextSite, { revision, changes }: Update): TextSite =>
  revision > site.revision
    ? site
    : changes.slice(site.revision - revision).reduce(receiveOne, site);

const receiveOne = (site: TextSite, { by, change }: Entry): TextSite => {
  const { name, text, pending, waiting } = site;
  const revision = site.revision + 1;
  if (by === name) return sendIfIdle({ ...site, revision, sent: null, pending: null });
  const isFirst = by < name;
  const afterPending = pending === null ? change : transform(change, pending, isFirst);
  const afterAll = waiting === null ? afterPending : transform(afterPending, waiting, isFirst);
  return {
    ...site,
    revision,
    text: apply(text, afterAll),
    pending: pending && transform(pending, change, !isFirst),
    waiting: waiting && transform(waiting, afterPending, !isFirst),
  };
};

/** The server of a shared text: `start` it, `submit` changes, and fetch updates with `since`. */
export const textServer = { start: startServer, submit, since } as const;
/** An editor of a shared text: `join` a server, `edit` the text, and `receive` updates. */
export const textSite = { join, edit, receive } as const;
