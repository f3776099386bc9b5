// The model of one client session: which of its requests a log has run, and with which results.
// reference-machine.mapping.ts fills it, and compares the session tables of the nodes with it.
import type { Mismatch } from "../../../specs/language/index.ts";
import { mayDropLateRequests } from "../../runtime/session.ts";
import {
  findResult,
  isForgotten,
  MAX_RESULTS_PER_SESSION,
  type SessionTable,
  withoutRing,
} from "../log/sessions.ts";
import type { Tagged } from "../schema.ts";
import { freezeDeeply } from "../values.ts";
import { compareAsJson, findDifference } from "./compare-json.mapping.ts";

type SessionResults = SessionTable[string];

/** A request that ran in the entry at `index`. */
export interface Execution {
  readonly seq: number;
  readonly index: number;
  readonly result: Tagged;
  /** The index of the entry that evicted its session, if any has. */
  evictedAt: number | undefined;
  /** The index of the entry that dropped its result, if any has. */
  trimmedAt: number | undefined;
  /** The latest frozen copy of the result that a table held. A checkpoint is likely to share it. */
  frozenCopy: Tagged;
}

/** The parts of one session table that earlier comparisons found to be correct. */
interface Match {
  /** For each execution, the stored result. It needs no second look while it stays in its place. */
  readonly results: (Tagged | undefined)[];
  /** The whole session if it is frozen, and the number of executions that it matched. */
  frozen?: { readonly session: SessionResults; readonly count: number } | undefined;
}

const NO_RESULTS: SessionResults = Object.freeze({});

export class SessionHistory {
  readonly #session: string;
  readonly #executions: Execution[] = [];
  /** The sequence number of each execution. A list of numbers is much faster to scan. */
  readonly #seqs: number[] = [];
  /** Only an evicted idempotency key can have more than one execution. */
  readonly #bySeq = new Map<number, Execution[]>();
  /** Whether a result was ever evicted or trimmed. Most sessions can skip the search for those. */
  #hasRemovals = false;
  /** The key is the name under which a table is compared. */
  readonly #matches = new Map<string, Match>();

  constructor(session: string) {
    this.#session = session;
  }

  add(seq: number, index: number, result: Tagged): void {
    const execution = {
      seq,
      index,
      result,
      evictedAt: undefined,
      trimmedAt: undefined,
      frozenCopy: result,
    };
    this.#executions.push(execution);
    this.#seqs.push(seq);
    this.#bySeq.set(seq, [...this.listExecutions(seq), execution]);
  }

  /** Drops all results, in the entry at `index`. */
  evict(index: number): void {
    this.#hasRemovals = true;
    for (const execution of this.listRemembered()) execution.evictedAt = index;
  }

  /** Drops all but the latest `keep` results, in the entry at `index`. */
  trim(keep: number, index: number): void {
    this.#hasRemovals = true;
    const latestFirst = this.#listResults().sort((a, b) => b.seq - a.seq);
    for (const execution of latestFirst.slice(keep)) execution.trimmedAt = index;
  }

  /**
   * Drops the results that are too far behind a new request, in the entry at `index`. Call it before
   * `add`. Returns how many it dropped.
   */
  slideWindow(newSeq: number, index: number): number {
    const size = MAX_RESULTS_PER_SESSION.value;
    if (newSeq < size) return 0;
    const latest = this.#findLatestSeq();
    const old = this.listRemembered().filter(
      ({ seq, trimmedAt }) =>
        trimmedAt === undefined && seq > latest - size && seq <= Math.min(latest, newSeq - size),
    );
    for (const execution of old) execution.trimmedAt = index;
    this.#hasRemovals ||= old.length > 0;
    return old.length;
  }

  #findLatestSeq(): number {
    return Math.max(0, ...this.#listResults().map(({ seq }) => seq));
  }

  /** Lists the executions whose results are kept, except for membership changes. */
  #listResults(): Execution[] {
    return this.listRemembered().filter(
      ({ result, trimmedAt }) => trimmedAt === undefined && result.type !== "begun",
    );
  }

  /** Undoes all but the first `length` entries of the log. */
  truncate(length: number): void {
    const count = this.#countExecutions(length);
    for (const { seq } of this.#executions.splice(count)) this.#bySeq.get(seq)?.pop();
    this.#seqs.splice(count);
    for (const match of this.#matches.values()) {
      match.results.splice(count);
      match.frozen = undefined;
    }
    if (!this.#hasRemovals) return;
    for (const execution of this.#executions) {
      if (!isBefore(execution.evictedAt, length)) execution.evictedAt = undefined;
      if (!isBefore(execution.trimmedAt, length)) execution.trimmedAt = undefined;
    }
  }

  #countExecutions(length: number): number {
    let count = this.#executions.length;
    while (count > 0 && this.#executions[count - 1].index >= length) count--;
    return count;
  }

  listExecutions(seq: number): readonly Execution[] {
    return this.#bySeq.get(seq) ?? [];
  }

  /** Lists the executions since the last eviction. */
  listRemembered(): Execution[] {
    return this.#executions.filter(({ evictedAt }) => evictedAt === undefined);
  }

  /** Whether a request has run in the first `length` entries, and they have kept its result. */
  isStored(seq: number, length: number): boolean {
    return this.listExecutions(seq).some(
      ({ index, evictedAt, trimmedAt }) =>
        index < length && !isBefore(evictedAt, length) && !isBefore(trimmedAt, length),
    );
  }

  /** Whether the result of this request, or of a later one, was dropped or is too far behind. */
  isTrimmed(seq: number): boolean {
    const isBehind = seq <= this.#findLatestSeq() - MAX_RESULTS_PER_SESSION.value;
    if (isBehind && mayDropLateRequests(this.#session)) return true;
    return (
      this.#hasRemovals &&
      this.listRemembered().some((one) => one.trimmedAt !== undefined && one.seq >= seq)
    );
  }

  /**
   * Compares this session in a table that claims to have executed the first `length` entries.
   * @param isStable Whether the results in the table are never edited. If not, they are frozen.
   */
  compare(field: string, table: SessionTable, length: number, isStable: boolean): Mismatch[] {
    const session = this.#session;
    const results = table[session] ?? NO_RESULTS;
    const count = this.#countExecutions(length);
    let match = this.#matches.get(field);
    if (match === undefined) this.#matches.set(field, (match = { results: [], frozen: undefined }));
    if (!this.#hasRemovals && match.frozen?.session === results && match.frozen.count === count)
      return [];
    const report = (seq: number, expected: Tagged | undefined) =>
      compareAsJson(`${field}[${session}][${seq}]`, findResult(table, { session, seq }), expected);

    let storedCount = 0;
    for (let i = 0; i < count; i++) {
      const stored = results[this.#seqs[i]];
      const isKnown = stored !== undefined && stored === match.results[i];
      if (isKnown && !this.#hasRemovals) {
        storedCount++;
        continue;
      }
      const execution = this.#executions[i];
      const { seq, result, evictedAt, trimmedAt } = execution;
      if (isBefore(evictedAt, length)) continue;
      if (isBefore(trimmedAt, length)) {
        // Without a result, only this keeps a late copy of the request from running again.
        if (isForgotten({ answered: table }, { session, seq })) continue;
        return compareAsJson(`${field}[${session}][${seq}].isForgotten`, false, true);
      }
      if (stored !== undefined) storedCount++;
      if (isKnown) continue;
      const found = stored ?? findResult(table, { session, seq });
      if (found !== execution.frozenCopy && findDifference(found, result))
        return report(seq, result);
      match.results[i] = isStable ? stored : freezeDeeply(stored);
      if (stored !== undefined && Object.isFrozen(stored)) execution.frozenCopy = stored;
    }
    if (countFieldsBesideBookkeeping(results) > storedCount) {
      const extra = listSeqs(withoutRing(results)).find((seq) => !this.isStored(seq, length));
      if (extra !== undefined) return report(extra, undefined);
    }
    match.frozen = Object.isFrozen(results) ? { session: results, count } : undefined;
    return [];
  }
}

const isBefore = (index: number | undefined, length: number): boolean =>
  index !== undefined && index < length;

/** The fields of a session whose names are not numbers are its bookkeeping. */
const listSeqs = (results: SessionResults): number[] =>
  Object.keys(results).map(Number).filter(Number.isInteger);

/** Returns at least the number of stored results. It is much faster than listing them. */
const countFieldsBesideBookkeeping = (results: SessionResults): number =>
  Object.values(results).length - Number("latest" in results) - Number("period" in results);
