/**
 * A text that several sites edit at once, with a server that puts their changes into one order.
 *
 * A site applies its own edits at once, and has one change on its way to the server; what is typed meanwhile waits and is sent as one.
 * Messages can be lost, repeated or late: `site.sent` can be sent again, and the server's changes asked for again.
 *
 * States and messages are immutable and plain JSON.
 *
 * Source: Nichols, Curtis, Dixon and Lamping, "High-Latency, Low-Bandwidth Windowing in the Jupiter Collaboration System", UIST 1995; one
 *         change on its way, as in Wang, Mah and Lassen, "Google Wave Operational Transformation", 2010.
 * Spec:   specs/replication/operational-transform/operational-transform-server.ts
 */
import { apply, type Change, compose, splice, transform } from "./text-change.ts";

/** A change on its way to the server. */
export interface Submission {
  readonly by: string;
  /** How many the site had sent before. */
  readonly number: number;
  /** How many of the server's changes the site knew. */
  readonly revision: number;
  readonly change: Change;
}

/** A change as the server has applied it. */
export type Entry = Omit<Submission, "revision">;

export interface TextServer {
  readonly text: string;
  readonly changes: readonly Entry[];
}

/** Changes of the server, from a revision on. */
export interface Update {
  readonly revision: number;
  readonly changes: readonly Entry[];
}

export interface TextSite {
  readonly name: string;
  readonly text: string;
  /** How many of the server's changes it knows. */
  readonly revision: number;
  /** To be sent to the server until it comes back; null if there is nothing to send. */
  readonly sent: Submission | null;
  /** The same change, as it would have to be applied now. */
  readonly pending: Change | null;
  /** What was edited since. */
  readonly waiting: Change | null;
  /** How many changes it has sent. */
  readonly count: number;
}

const startServer = (text = ""): TextServer => ({ text, changes: [] });

/**
 * Takes a site's change, once, however often it arrives.
 * @throws RangeError where the change does not fit the revision that it names.
 */
const submit = (server: TextServer, { by, number, revision, change }: Submission): TextServer => {
  const { text, changes } = server;
  if (changes.some((entry) => entry.by === by && entry.number >= number)) return server;
  if (!(revision >= 0 && revision <= changes.length))
    throw new RangeError(
      `the change is for revision ${revision}, and the server is at ${changes.length}.`,
    );
  const now = changes
    .slice(revision)
    .reduce((now, entry) => transform(now, entry.change, by < entry.by), change);
  return { text: apply(text, now), changes: [...changes, { by, number, change: now }] };
};

/** The server's changes for a site that knows as many as `revision` says. */
const since = ({ changes }: TextServer, revision: number): Update => ({
  revision,
  changes: changes.slice(revision),
});

/**
 * A site that begins with the server's text. Each needs a name of its own, and a new one if it begins again.
 * @throws RangeError where the server has changes by that name: it would take new ones for repetitions.
 */
const join = ({ text, changes }: TextServer, name: string): TextSite => {
  if (typeof name !== "string" || name === "")
    throw new TypeError("the site has no name. Give each site a text of its own.");
  if (changes.some(({ by }) => by === name))
    throw new RangeError(
      `the name ${name} has been used for this text. A site that joins again needs a new one.`,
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

/** What waits is sent as soon as nothing else is on its way. */
const sendIfIdle = (site: TextSite): TextSite => {
  const { name, revision, pending, waiting, count } = site;
  if (pending !== null || waiting === null) return site;
  const sent = { by: name, number: count, revision, change: waiting };
  return { ...site, sent, pending: waiting, waiting: null, count: count + 1 };
};

/**
 * Deletes as many characters as `count` says, and inserts a text in their place.
 * @throws RangeError where the text has no such place.
 */
const edit = (site: TextSite, at: number, count: number, inserted = ""): TextSite => {
  const change = splice(site.text, at, count, inserted);
  const waiting = site.waiting === null ? change : compose(site.waiting, change);
  return sendIfIdle({ ...site, text: apply(site.text, change), waiting });
};

/** Applies changes of the server. Those that it knows are skipped; where some are missing before them, nothing changes: ask again. */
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

export const textServer = { start: startServer, submit, since } as const;
export const textSite = { join, edit, receive } as const;
