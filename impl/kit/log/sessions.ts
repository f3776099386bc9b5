// Which answers a replicated log remembers. It follows from the log alone, so all nodes forget the same ones at the same entry.

import { dropsLate } from "../../runtime/session.ts";
import type { RequestId } from "../protocol.ts";
import type { Tagged } from "../schema.ts";

/** By session and number. */
export type Answered = Record<string, Record<number, Tagged>>;

/** Answers that are remembered of one session. */
const MOST = 1_000;
/** A period ends when the answers have grown by so many. Sessions that only replace their own answers do not end it. */
const PERIOD = 20_000;

type Session = Record<number, Tagged> & {
  /** The highest number, and the period of the last request. */
  latest?: number;
  period?: number;
  /** Answers up to this number were dropped while the session was idle. */
  dropped?: number;
  /** See `useRing`: the answers up to `latest`, each at its number modulo `MOST`. */
  ring?: (Tagged | null)[];
};

interface Periods {
  number: number;
  grown: number;
  /** The sessions that were used in this period, and in the one before. */
  used: string[];
  usedBefore: string[];
}

/** They lie among the sessions, so that every protocol's snapshots hold them. */
const periodsOf = (answered: Answered): Periods => {
  const holder: Session & { periods?: Periods } = (answered[""] ??= {});
  return (holder.periods ??= { number: 0, grown: 0, used: [], usedBefore: [] });
};

/** Nobody knows any more whether it was done. So it is not done now, and gets no answer: to its client the outcome is unknown. */
export const isForgotten = (
  { answered }: { readonly answered: Answered },
  { session, seq }: RequestId,
): boolean => {
  const known: Session | undefined = answered[session];
  return known !== undefined && seq <= Math.max((known.latest ?? 0) - MOST, known.dropped ?? -1);
};

export const answerTo = (answered: Answered, { session, seq }: RequestId): Tagged | undefined => {
  const own: Session | undefined = answered[session];
  if (own?.ring === undefined) return own?.[seq];
  const { ring, latest = 0 } = own;
  return (
    own[seq] ?? (seq <= latest && seq > latest - MOST ? (ring[seq % MOST] ?? undefined) : undefined)
  );
};

/** After `makeRoom`, which frees its place in a ring. */
export const remember = (answered: Answered, { session, seq }: RequestId, result: Tagged): void => {
  const own: Session = answered[session];
  if (own.ring === undefined) own[seq] = result;
  else own.ring[seq % MOST] = result;
};

/**
 * Moves the answers of a busy session into a list, since V8 is slow to add and delete large numbers as keys. Whoever calls this must
 * read them by `answerTo`, and store or send them by `withoutRings`.
 */
export const useRing = (answered: Answered, session: string): void => {
  const own: Session | undefined = answered[session];
  if (own?.latest === undefined || own.latest <= MOST || own.ring !== undefined) return;
  const ring: (Tagged | null)[] = Array.from({ length: MOST }, () => null);
  for (let seq = own.latest - MOST + 1; seq <= own.latest; seq++) {
    if (own[seq] === undefined || own[seq].type === "begun") continue;
    ring[seq % MOST] = own[seq];
    delete own[seq];
  }
  // A new object has no table of numbers left to search.
  answered[session] = Object.fromEntries([...Object.entries(own), ["ring", ring]]) as Session;
};

/** All answers by their numbers, as every release reads them. */
export const withoutRings = (answered: Answered): Answered =>
  Object.fromEntries(Object.entries(answered).map(([session, own]) => [session, withoutRing(own)]));

const withoutRing = (own: Session): Session => {
  if (own.ring === undefined) return own;
  const { ring, ...rest }: Session = own;
  const { latest = 0 } = own;
  for (let seq = latest - MOST + 1; seq <= latest; seq++) {
    const result = own.ring[seq % MOST];
    if (result !== null) rest[seq] ??= result;
  }
  return rest;
};

/** This request was answered: drops the answers that are too old now. */
export const makeRoom = (answered: Answered, { session, seq }: RequestId, isNew: boolean): void => {
  const own: Session = answered[session];
  if (!dropsLate(session)) return void delete own[seq - MOST];
  const periods = periodsOf(answered);
  const { latest = 0, ring } = own;
  if (isNew) periods.grown++;
  for (let old = Math.max(0, latest - MOST + 1); old <= Math.min(latest, seq - MOST); old++) {
    const isKeyed = own[old] !== undefined;
    if (isKeyed || ring?.[old % MOST]) periods.grown--;
    if (isKeyed) delete own[old];
    if (ring !== undefined) ring[old % MOST] = null;
  }
  own.latest = Math.max(latest, seq);
  if (own.period !== periods.number) periods.used.push(session);
  own.period = periods.number;
  if (periods.grown >= PERIOD) endPeriod(answered, periods);
};

/** Of a session that was idle for the whole period one number stays, or its requests could be done again. */
const endPeriod = (answered: Answered, periods: Periods): void => {
  for (const name of periods.usedBefore) {
    const session: Session = answered[name];
    if (session.period === periods.number) continue;
    // Raft's changes of members do not ask whether they are forgotten.
    const changes = Object.entries(answered[name]).filter(([, { type }]) => type === "begun");
    answered[name] = Object.fromEntries([...changes, ["dropped", session.latest]]);
  }
  Object.assign(periods, {
    number: periods.number + 1,
    grown: 0,
    used: [],
    usedBefore: periods.used,
  });
};
