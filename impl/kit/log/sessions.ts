// Applies each command of a replicated log only once, by remembering the results of each client
// session (Raft paper, section 8).
//
// The table is bounded in two ways. A session keeps only its latest results, and a session that is
// idle for a whole period loses them all. Both depend on the log alone, so all nodes forget the
// same results at the same entry. A running node also replaces large results with a placeholder
// when they take too much memory (retention.ts), and the leader limits the number of all results
// (machine/trim-results.ts) and of the sessions themselves (machine/evictions.ts).

import { defineLimit } from "../../runtime/limit.ts";
import { mayDropLateRequests } from "../../runtime/session.ts";
import { getBirth } from "../../runtime/session-birth.ts";
import {
  type EvictCommand,
  getEvictions,
  isEvicted,
  storeEvictions,
} from "../machine/evictions.ts";
import { getMetadata, getOrCreateMetadata, type Periods } from "../machine/metadata.ts";
import { getObserver, type Replica } from "../machine/replica.ts";
import { keepLatestResults, listResultNumbers, type TrimCommand } from "../machine/trim-results.ts";
import { runLoggedCommand, shortenVersionRefusal } from "../machine/versions.ts";
import type { RequestId } from "../protocol.ts";
import { ResultBudget } from "../retention.ts";
import type { Tagged } from "../schema.ts";
import type { AnyStateMachine } from "../state-machine.ts";
import { deepCopy } from "../values.ts";

/** The remembered results, by session and sequence number. */
export type SessionTable = Record<string, Record<number, Tagged>>;

export const MAX_RESULTS_PER_SESSION = defineLimit("sessions.maxResultsPerSession", 1_000, {
  tiny: 2,
});
/** A period ends when the table has grown by this much. Replacing a result is not growth. */
export const RESULTS_PER_PERIOD = defineLimit("sessions.resultsPerPeriod", 20_000, { tiny: 8 });

type Session = Record<number, Tagged> & {
  /** The highest sequence number so far. */
  latest?: number;
  /** The period of the session's last request. */
  period?: number;
  /** Results up to this number were dropped while the session was idle. */
  dropped?: number;
  /** The results up to `latest`, indexed by number modulo the ring's length. See `useRing`. */
  ring?: (Tagged | null)[];
};

const getPeriods = (answered: SessionTable): Periods =>
  (getOrCreateMetadata({ answered }).periods ??= { number: 0, grown: 0, used: [], usedBefore: [] });

/**
 * Whether a request is too old to tell if it ran. It is then neither run nor answered, and its
 * client reports the outcome as unknown.
 */
export const isForgotten = (
  state: { readonly answered: SessionTable },
  { session, seq }: RequestId,
): boolean => {
  const known: Session | undefined = state.answered[session];
  if (known === undefined) return isEvicted(state, session);
  return seq <= Math.max((known.latest ?? 0) - MAX_RESULTS_PER_SESSION.value, known.dropped ?? -1);
};

/** Returns the highest sequence number that a session has run. */
export const getLastSeq = (results: Session): number =>
  results.latest ??
  listResultNumbers(results).reduce((max, seq) => Math.max(max, seq), results.dropped ?? 0);

/** Returns the remembered result of a request, if there is one. */
export const findResult = (
  answered: SessionTable,
  { session, seq }: RequestId,
): Tagged | undefined => {
  const results: Session | undefined = answered[session];
  if (results?.ring === undefined) return results?.[seq];
  const { ring, latest = 0 } = results;
  return (
    results[seq] ??
    (seq <= latest && seq > latest - MAX_RESULTS_PER_SESSION.value
      ? (ring[seq % MAX_RESULTS_PER_SESSION.value] ?? undefined)
      : undefined)
  );
};

/** Call `evictOldResults` first, which frees the result's slot in a ring. */
export const storeResult = (
  answered: SessionTable,
  { session, seq }: RequestId,
  result: Tagged,
): void => {
  const results: Session = answered[session];
  if (results.ring === undefined) results[seq] = result;
  else results.ring[seq % MAX_RESULTS_PER_SESSION.value] = result;
};

/**
 * Moves a busy session's results into a ring buffer, because V8 is slow to add and delete large
 * integer keys. The caller must then read results with `findResult`, and store or send the table
 * only through `saveReplica` or `withoutRings`.
 */
export const useRing = (answered: SessionTable, session: string): void => {
  const results: Session | undefined = answered[session];
  if (
    results?.latest === undefined ||
    results.latest <= MAX_RESULTS_PER_SESSION.value ||
    results.ring !== undefined
  )
    return;
  const ring: (Tagged | null)[] = Array.from({ length: MAX_RESULTS_PER_SESSION.value }, () => null);
  for (let seq = results.latest - MAX_RESULTS_PER_SESSION.value + 1; seq <= results.latest; seq++) {
    if (results[seq] === undefined || results[seq].type === "begun") continue;
    ring[seq % MAX_RESULTS_PER_SESSION.value] = results[seq];
    delete results[seq];
  }
  // A fresh object drops V8's emptied table of integer keys, which lookups would still search.
  answered[session] = Object.fromEntries([...Object.entries(results), ["ring", ring]]) as Session;
};

/** Returns the table keyed by sequence number only, which is the form that all releases read. */
export const withoutRings = (answered: SessionTable): SessionTable =>
  Object.fromEntries(
    Object.entries(answered).map(([session, results]) => [session, withoutRing(results)]),
  );

export const withoutRing = (results: Session): Session => {
  if (results.ring === undefined) return results;
  const { ring, ...rest }: Session = results;
  const { latest = 0 } = results;
  for (let seq = latest - MAX_RESULTS_PER_SESSION.value + 1; seq <= latest; seq++) {
    const result = results.ring[seq % MAX_RESULTS_PER_SESSION.value];
    if (result !== null) rest[seq] ??= result;
  }
  return rest;
};

/** Records that a request was answered, and drops the results that are now too old. */
export const evictOldResults = (
  answered: SessionTable,
  { session, seq }: RequestId,
  isNew: boolean,
): void => {
  const results: Session = answered[session];
  // Only the size of this window keeps such a session's late requests from running twice.
  if (!mayDropLateRequests(session))
    return void delete results[seq - MAX_RESULTS_PER_SESSION.usual];
  const periods = getPeriods(answered);
  const { latest = 0, ring } = results;
  if (isNew) periods.grown++;
  for (
    let old = Math.max(0, latest - MAX_RESULTS_PER_SESSION.value + 1);
    old <= Math.min(latest, seq - MAX_RESULTS_PER_SESSION.value);
    old++
  ) {
    // Reading a missing index here makes V8 deoptimize this function and its callers again and again.
    const isKeyed = Object.hasOwn(results, old);
    if (isKeyed || ring?.[old % MAX_RESULTS_PER_SESSION.value]) periods.grown--;
    if (isKeyed) delete results[old];
    if (ring !== undefined) ring[old % MAX_RESULTS_PER_SESSION.value] = null;
  }
  results.latest = Math.max(latest, seq);
  if (results.period !== periods.number) periods.used.push(session);
  results.period = periods.number;
  if (periods.grown >= RESULTS_PER_PERIOD.value) endPeriod(answered, periods);
};

/** Drops the results of idle sessions. Each keeps its last number, so no request can run twice. */
const endPeriod = (answered: SessionTable, periods: Periods): void => {
  for (const name of periods.usedBefore) {
    const session: Session = answered[name];
    if (session.period === periods.number) continue;
    // Keep Raft's membership changes, because their code does not call `isForgotten`.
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

/** Counts the results of each session. The periods list all that have any, except for `others`. */
export const countResults = (
  answered: SessionTable,
  others: readonly string[],
): Map<string, number> => {
  const periods = getMetadata({ answered })?.periods;
  const sessions = new Set([...(periods?.used ?? []), ...(periods?.usedBefore ?? []), ...others]);
  return new Map(
    [...sessions].map((name) => [name, listResultNumbers(withoutRing(answered[name])).length]),
  );
};

const trimResults = (answered: SessionTable, { sessions, keep }: TrimCommand): Tagged => {
  for (const name of sessions)
    if (answered[name] !== undefined)
      answered[name] = keepLatestResults(withoutRing(answered[name]), keep);
  return { type: "$trimmed" };
};

/** `own` is the session of the command itself, which needs its place for the result. */
const evictSessions = (
  replica: Replica,
  { round, sessions }: EvictCommand,
  own: string,
): Tagged => {
  const { answered } = replica;
  let { rounds, count, minBirth } = getEvictions(replica);
  if (round !== rounds) return { type: "$evicted" };
  let isInPeriods = false;
  for (const [name, lastSeq] of sessions) {
    const session: Session | undefined = answered[name];
    if (session === undefined || name === own || getLastSeq(session) > lastSeq) continue;
    getObserver(replica)?.releaseSession(name);
    delete answered[name];
    count++;
    minBirth = Math.max(minBirth, (getBirth(name) ?? -1) + 1);
    isInPeriods ||= session.period !== undefined;
  }
  if (isInPeriods) {
    const periods = getPeriods(answered);
    periods.used = periods.used.filter((name) => name in answered);
    periods.usedBefore = periods.usedBefore.filter((name) => name in answered);
  }
  storeEvictions(replica, { rounds: rounds + 1, count, minBirth });
  return { type: "$evicted" };
};

/** Returns a budget that has counted the results which the table holds already. */
export const createResultBudget = (
  answered: SessionTable,
  maxSize: number,
): ResultBudget<RequestId> => {
  const budget = new ResultBudget<RequestId>(
    {
      has: (request) => findResult(answered, request) !== undefined,
      // A command that a rollout refused has not run, and its idempotency key may be used again.
      replace: (request, placeholder) => {
        const refusal = shortenVersionRefusal(findResult(answered, request) as Tagged);
        storeResult(answered, request, refusal ?? placeholder);
      },
    },
    maxSize,
  );
  for (const session in answered)
    for (const [key, result] of Object.entries(withoutRing(answered[session])))
      if (Number.isInteger(Number(key)))
        budget.add({ session, seq: Number(key) }, result as Tagged);
  return budget;
};

/** The key of a request in a table. */
export const requestKey = ({ session, seq }: RequestId): string => `${seq} ${session}`;

/** Runs a command that edits the table and not the machine. Returns undefined for any other. */
const runTableCommand = (
  replica: Replica,
  command: Tagged,
  { session }: RequestId,
): Tagged | undefined => {
  if (command.type === "$trimResults") return trimResults(replica.answered, command as TrimCommand);
  if (command.type === "$evictSessions")
    return evictSessions(replica, command as EvictCommand, session);
  return undefined;
};

/**
 * Applies a command unless it ran before. Returns its result, or undefined if that is forgotten.
 */
export const applyOnce = (
  state: { machine: unknown; answered: SessionTable },
  machine: AnyStateMachine,
  request: RequestId,
  command: Tagged,
  copy: (command: Tagged) => Tagged = deepCopy,
): Tagged | undefined => {
  const observer = getObserver(state);
  observer?.retainCommand(command);
  if (isForgotten(state, request)) return undefined;
  const { answered } = state;
  const earlier = findResult(answered, request);
  // Copy both ways: the machine may keep and edit the command, or return a part of its state.
  const result =
    earlier ??
    runTableCommand(state, command, request) ??
    deepCopy(runLoggedCommand(state, machine, copy(command)));
  observer?.retainSession(request.session);
  // An idempotency key has only this result. For a literal, V8 reserves no room for more.
  answered[request.session] ??= request.seq === 1 ? { 1: result } : {};
  evictOldResults(answered, request, earlier === undefined);
  if (earlier !== undefined) return earlier;
  storeResult(answered, request, result);
  observer?.retainResult(request, result);
  return result;
};

/** Notes that a membership change is committed, so that a retry does not start it again. */
export const markChangeStarted = (
  state: { answered: SessionTable },
  { session, seq }: RequestId,
): void => {
  // Adding an evicted session again would let its old requests run a second time.
  if (isEvicted(state, session)) return;
  const { answered } = state;
  getObserver(state as Replica)?.retainSession(session);
  answered[session] ??= {};
  answered[session][seq] = { type: "begun" };
};
