// Requests that arrive together share one entry, as JSON. A text is sent, written and kept in one piece, while objects would be walked
// at each of these steps, and by the garbage collector.
import { z } from "zod";
import { natural } from "../../kit/fields.ts";
import type { Tagged } from "../../kit/schema.ts";
import { sizeOf } from "../../kit/size-of.ts";
import type { Entry, Requested } from "./log.ts";

/** Requests of one session that follow one another. */
type Run = readonly [session: string, requests: (readonly [seq: number, command: Tagged])[]];

/** Of the commands in a bundle, roughly. Escapes can make its text six times as long. */
const CHARACTERS = 2 ** 16;

/** Entries that say the same, each with `most` requests at most. All are of one term. */
export const bundled = (entries: readonly Requested[], most: number): Entry[] => {
  const groups: Requested[][] = [];
  let room = 0;
  for (const entry of entries) {
    const size = sizeOf(entry.command);
    if (size > room || groups[groups.length - 1].length >= most) {
      groups.push([]);
      room = CHARACTERS;
    }
    groups[groups.length - 1].push(entry);
    room -= size;
  }
  return groups.map((group) => (group.length === 1 ? group[0] : bundleOf(group)));
};

const bundleOf = (entries: readonly Requested[]): Entry => {
  const runs: Run[] = [];
  for (const { request, command } of entries) {
    if (runs.at(-1)?.[0] !== request.session) runs.push([request.session, []]);
    runs[runs.length - 1][1].push([request.seq, command]);
  }
  return { term: entries[0].term, count: entries.length, bundle: JSON.stringify(runs) };
};

export const hasBundles = (entries: readonly Entry[]): boolean => entries.some(({ bundle }) => bundle !== undefined);

/** A release that knows no bundles would skip them, so they stand in a record that it cannot read. */
export const recordOf = (prevLogIndex: number, entries: Entry[]) =>
  ({ type: hasBundles(entries) ? "Bundles" : "Entries", prevLogIndex, entries }) as const;

/** A follower reads a bundle to check it, and applies it a message later. The last few are kept, so that each is read once. */
const checked: { readonly bundle: string; readonly requests: Run[] }[] = [];
const KEPT = 16;

const keep = (bundle: string, requests: Run[]): void => {
  if (checked.push({ bundle, requests }) > KEPT) checked.shift();
};

/** The caller may keep and edit them. */
export const requestsIn = (bundle: string): Run[] => {
  const at = checked.findIndex((one) => one.bundle === bundle);
  return at < 0 ? JSON.parse(bundle) : checked.splice(at, 1)[0].requests;
};

/** Parses it now, while there is nothing else to do. */
export const readAhead = (bundle: string | undefined): void => {
  if (bundle !== undefined && !checked.some((one) => one.bundle === bundle)) keep(bundle, JSON.parse(bundle));
};

/** A field that holds a bundle of such commands. */
export const bundleField = (command: z.ZodType<Tagged>): z.ZodString => {
  let list: z.ZodType | undefined;
  return z.string().refine((bundle) => {
    list ??= z.compile(z.array(z.tuple([z.string(), z.array(z.tuple([natural, command]))])));
    const requests = parsed(bundle);
    if (!z.validate(list, requests)) return false;
    keep(bundle, requests as Run[]);
    return true;
  }, "not a JSON list of sessions with their numbered commands");
};

const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
