// Which answers a replicated log remembers. It follows from the log alone, so all nodes forget the same ones at the same entry.

import { mayDropLateRequests } from "../../runtime/session.ts";
import { dictionary } from "../fields.ts";
import type { RequestId } from "../protocol.ts";
import type { Tagged } from "../schema.ts";
import { type AnyStateMachine, applyCommand } from "../state-machine.ts";
import { deepCopy } from "../values.ts";

/** By session and number. */
export type SessionTable = Record<string, Record<number, Tagged>>;

/** Answers that are remembered of one session. */
const MAX_RESULTS_PER_SESSION = 1_000;
/** A period ends when the answers have grown by so many. Sessions that only replace their own answers do not end it. */
const RESULTS_PER_PERIOD = 20_000;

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
const getPeriods = (answered: SessionTable): Periods => {
  const holder: Session & { periods?: Periods } = (answered[""] ??= {});
  return (holder.periods ??= { number: 0, grown: 0, used: [], usedBefore: [] });
};

/** Nobody knows any more whether it was done. So it is not done now, and gets no answer: to its client the outcome is unknown. */
export const isForgotten = (
  { answered }: { readonly answered: SessionTable },
  { session, seq }: RequestId,
): boolean => {
  const known: Session | undefined = answered[session];
  return (
    known !== undefined &&
    seq <= Math.max((known.latest ?? 0) - MAX_RESULTS_PER_SESSION, known.dropped ?? -1)
  );
};

export const findResult = (
  answered: SessionTable,
  { session, seq }: RequestId,
): Tagged | undefined => {
  const own: Session | undefined = answered[session];
  if (own?.ring === undefined) return own?.[seq];
  const { ring, latest = 0 } = own;
  return (
    own[seq] ??
    (seq <= latest && seq > latest - MAX_RESULTS_PER_SESSION
      ? (ring[seq % MAX_RESULTS_PER_SESSION] ?? undefined)
      : undefined)
  );
};

/** After `makeRoom`, which frees its place in a ring. */
export const storeResult = (
  answered: SessionTable,
  { session, seq }: RequestId,
  result: Tagged,
): void => {
  const own: Session = answered[session];
  if (own.ring === undefined) own[seq] = result;
  else own.ring[seq % MAX_RESULTS_PER_SESSION] = result;
};

/**
 * Moves the answers of a busy session into a list, since V8 is slow to add and delete large numbers as keys. Whoever calls this must
 * read them by `answerTo`, and store or send them by `withoutRings`.
 */
export const useRing = (answered: SessionTable, session: string): void => {
  const own: Session | undefined = answered[session];
  if (own?.latest === undefined || own.latest <= MAX_RESULTS_PER_SESSION || own.ring !== undefined)
    return;
  const ring: (Tagged | null)[] = Array.from({ length: MAX_RESULTS_PER_SESSION }, () => null);
  for (let seq = own.latest - MAX_RESULTS_PER_SESSION + 1; seq <= own.latest; seq++) {
    if (own[seq] === undefined || own[seq].type === "begun") continue;
    ring[seq % MAX_RESULTS_PER_SESSION] = own[seq];
    delete own[seq];
  }
  // A new object has no table of numbers left to search.
  answered[session] = Object.fromEntries([...Object.entries(own), ["ring", ring]]) as Session;
};

/** All answers by their numbers, as every release reads them. */
export const withoutRings = (answered: SessionTable): SessionTable =>
  Object.fromEntries(Object.entries(answered).map(([session, own]) => [session, withoutRing(own)]));

const withoutRing = (own: Session): Session => {
  if (own.ring === undefined) return own;
  const { ring, ...rest }: Session = own;
  const { latest = 0 } = own;
  for (let seq = latest - MAX_RESULTS_PER_SESSION + 1; seq <= latest; seq++) {
    const result = own.ring[seq % MAX_RESULTS_PER_SESSION];
    if (result !== null) rest[seq] ??= result;
  }
  return rest;
};

/** This request was answered: drops the answers that are too old now. */
export const evictOldResults = (
  answered: SessionTable,
  { session, seq }: RequestId,
  isNew: boolean,
): void => {
  const own: Session = answered[session];
  if (!mayDropLateRequests(session)) return void delete own[seq - MAX_RESULTS_PER_SESSION];
  const periods = getPeriods(answered);
  const { latest = 0, ring } = own;
  if (isNew) periods.grown++;
  for (
    let old = Math.max(0, latest - MAX_RESULTS_PER_SESSION + 1);
    old <= Math.min(latest, seq - MAX_RESULTS_PER_SESSION);
    old++
  ) {
    const isKeyed = own[old] !== undefined;
    if (isKeyed || ring?.[old % MAX_RESULTS_PER_SESSION]) periods.grown--;
    if (isKeyed) delete own[old];
    if (ring !== undefined) ring[old % MAX_RESULTS_PER_SESSION] = null;
  }
  own.latest = Math.max(latest, seq);
  if (own.period !== periods.number) periods.used.push(session);
  own.period = periods.number;
  if (periods.grown >= RESULTS_PER_PERIOD) endPeriod(answered, periods);
};

/** Of a session that was idle for the whole period one number stays, or its requests could be done again. */
const endPeriod = (answered: SessionTable, periods: Periods): void => {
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

// Applies the commands of a replicated log. The results are remembered, so a request that arrives twice runs only once.

/** The key of a request in a table. */
export const requestKey = ({ session, seq }: RequestId): string => `${seq} ${session}`;

/** Does what an entry says, once, and gives the answer, unless that is forgotten. */
export const applyOnce = (
  state: { machine: unknown; answered: SessionTable },
  machine: AnyStateMachine,
  request: RequestId,
  command: Tagged,
  copy: (command: Tagged) => Tagged = deepCopy,
): Tagged | undefined => {
  if (isForgotten(state, request)) return undefined;
  const { answered } = state;
  answered[request.session] ??= dictionary();
  const before = findResult(answered, request);
  // The state machine may keep what it is given, and edit it. It may also answer with a part of its state, which changes later.
  const result = before ?? deepCopy(applyCommand(machine, state.machine, copy(command)));
  evictOldResults(answered, request, before === undefined);
  if (before === undefined) storeResult(answered, request, result);
  return result;
};
