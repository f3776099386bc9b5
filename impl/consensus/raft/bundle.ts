// Requests that arrive together share one entry, as JSON. A text is sent, written and kept in one piece, while objects would be walked
// at each of these steps, and by the garbage collector.
import { z } from "zod";
import { natural } from "../../kit/fields.ts";
import type { Entry, RequestEntry } from "../../kit/log/log.ts";
import type { Tagged } from "../../kit/schema.ts";
import { deepCopy, estimateSize, isJson } from "../../kit/values.ts";

/** Requests of one session that follow one another. */
type SessionRun = readonly [session: string, requests: (readonly [seq: number, command: Tagged])[]];

/** Of the commands in a bundle, roughly. Escapes can make its text six times as long. */
const MAX_BUNDLE_CHARACTERS = 2 ** 16;

/** Entries that say the same, each with `most` requests at most. All are of one term. */
export const packIntoBundles = (entries: readonly RequestEntry[], most: number): Entry[] => {
  const groups: RequestEntry[][] = [];
  let room = 0;
  for (const entry of entries) {
    const size = estimateSize(entry.command);
    if (size > room || groups[groups.length - 1].length >= most) {
      groups.push([]);
      room = MAX_BUNDLE_CHARACTERS;
    }
    groups[groups.length - 1].push(entry);
    room -= size;
  }
  return groups.map((group) => (group.length === 1 ? group[0] : createBundle(group)));
};

const createBundle = (entries: readonly RequestEntry[]): Entry => {
  const runs: SessionRun[] = [];
  let run: SessionRun | undefined;
  for (const { request, command } of entries) {
    if (run?.[0] !== request.session) runs.push((run = [request.session, []]));
    run[1].push([request.seq, command]);
  }
  const bundle = JSON.stringify(runs);
  addToCache({ bundle, requests: runs, isOwn: false });
  return { term: entries[0].term, count: entries.length, bundle };
};

export const hasBundles = (entries: readonly Entry[]): boolean =>
  entries.some(({ bundle }) => bundle !== undefined);

/** A release that knows no bundles would skip them, so they stand in a record that it cannot read. */
export const createEntriesRecord = (prevLogIndex: number, entries: Entry[]) =>
  ({ type: hasBundles(entries) ? "Bundles" : "Entries", prevLogIndex, entries }) as const;

interface CachedBundle {
  readonly bundle: string;
  requests: SessionRun[];
  /** False while the commands are those of the waiting requests, which nobody may edit. */
  isOwn: boolean;
}

/** A leader writes a bundle, or a follower checks it, and applies it a message later. The last few are kept, to save parsing them. */
const cache: CachedBundle[] = [];
const MAX_CACHED_BUNDLES = 16;

const addToCache = (one: CachedBundle): void => {
  if (cache.push(one) > MAX_CACHED_BUNDLES) cache.shift();
};

/** A copy is faster than parsing. But the leader must apply exactly what the others read in the text. */
const ensureOwned = (one: CachedBundle): SessionRun[] => {
  if (one.isOwn) return one.requests;
  const isSame = one.requests.every((run) => run[1].every((request) => isJson(request[1])));
  one.requests = isSame ? one.requests.map(copyRun) : JSON.parse(one.bundle);
  one.isOwn = true;
  return one.requests;
};

const copyRun = ([session, requests]: SessionRun): SessionRun => [
  session,
  requests.map((request) => [request[0], deepCopy(request[1])]),
];

/** The caller may keep and edit them. */
export const unpackBundle = (bundle: string): SessionRun[] => {
  const at = cache.findIndex((one) => one.bundle === bundle);
  return at < 0 ? JSON.parse(bundle) : ensureOwned(cache.splice(at, 1)[0]);
};

/** Reads it now, while there is nothing else to do. */
export const prefetchBundle = (bundle: string | undefined): void => {
  if (bundle === undefined) return;
  const one = cache.find((other) => other.bundle === bundle);
  if (one === undefined) addToCache({ bundle, requests: JSON.parse(bundle), isOwn: true });
  else ensureOwned(one);
};

/** A field that holds a bundle of such commands. */
export const bundleField = (command: z.ZodType<Tagged>): z.ZodString => {
  let list: z.ZodType | undefined;
  return z.string().refine((bundle) => {
    list ??= z.compile(z.array(z.tuple([z.string(), z.array(z.tuple([natural, command]))])));
    const requests = tryParseJson(bundle);
    if (!z.validate(list, requests)) return false;
    addToCache({ bundle, requests: requests as SessionRun[], isOwn: true });
    return true;
  }, "not a JSON list of sessions with their numbered commands");
};

const tryParseJson = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
