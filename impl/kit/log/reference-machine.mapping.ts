// Gives meaning to the logs of a spec, whose entries are only numbers. A mapping numbers the
// implementation's entries, runs the spec's log on a model of the state machine, and compares the
// states and results of the nodes with the model's.
import type { Mismatch } from "../../../specs/language/index.ts";
import { isNoAnswer } from "../../runtime/no-answer.ts";
import { getBirth } from "../../runtime/session-birth.ts";
import type { EvictCommand } from "../machine/evictions.ts";
import type { TrimCommand } from "../machine/trim-results.ts";
import type { RequestId } from "../protocol.ts";
import type { Tagged } from "../schema.ts";
import { deepCopy, freezeDeeply } from "../values.ts";
import type { Member } from "./configuration.ts";
import { findResult, isForgotten, requestKey, type SessionTable } from "./sessions.ts";

/**
 * Says what the commands of a state machine must do. The machine itself has this form too, but as
 * its own model it would hide every bug in its commands.
 */
export interface MachineModel<State = never, Command = never> {
  /** The commands that change nothing. */
  readonly reads: readonly string[];
  readonly initial: () => unknown;
  /** Each function edits the state in place, and returns the result. */
  readonly apply: Readonly<Record<string, (state: State, command: Command) => unknown>>;
}

/** An entry of a replicated log. A no-op has none of the fields. */
interface Entry {
  readonly request?: RequestId | undefined;
  readonly command?: Tagged | undefined;
  /** Several requests, encoded as in bundle.ts. */
  readonly bundle?: string | undefined;
  /** The members of the cluster from this entry on. */
  readonly members?: readonly Member[] | undefined;
}

/** Numbers the entries of one run from 0. Equal entries get the same number. */
export class EntryNumbers {
  readonly entries: Entry[] = [];
  readonly #byText = new Map<string, number>();
  readonly #byIdentity = new WeakMap<Entry, number>();
  readonly #commands = new Map<string, Tagged[]>();

  /** Notes what a client asked for, so that a command that was changed on its way is noticed. */
  recordRequest(request: RequestId & { readonly command: Tagged }): void {
    const others = this.listCommands(request).filter((one) => findDifference(one, request.command));
    this.#commands.set(requestKey(request), [...others, request.command]);
  }

  /** A retried command has several forms if each node adds its own time. The latest is last. */
  listCommands(request: RequestId): readonly Tagged[] {
    return this.#commands.get(requestKey(request)) ?? [];
  }

  /** Returns the form of a request's command that `logged` stands for, or else the latest. */
  findCommand(request: RequestId, logged: object = {}): Tagged | undefined {
    const forms = this.listCommands(request);
    if (forms.length <= 1) return forms[0];
    return forms.findLast((one) => !findDifference({ ...one, ...logged }, one)) ?? forms.at(-1);
  }

  /** Replaces the number in an entry of the spec with what it stands for, for a report. */
  describe(entry: { readonly value: number } | undefined): object | null {
    if (entry === undefined) return null;
    const { value, ...rest } = entry;
    return { ...rest, ...this.entries[value] };
  }

  numberOf(entry: Entry): number {
    const cached = this.#byIdentity.get(entry);
    if (cached !== undefined) return cached;
    const { request, command, bundle, members } = entry;
    const text = JSON.stringify([request?.session, request?.seq, command, bundle, members]);
    const number =
      this.#byText.get(text) ?? this.entries.push({ request, command, bundle, members }) - 1;
    this.#byText.set(text, number);
    this.#byIdentity.set(entry, number);
    return number;
  }
}

interface Replica {
  readonly machine?: unknown;
  readonly answered?: unknown;
}

/** A request that ran in the entry at `index`. */
interface Execution {
  readonly request: RequestId;
  readonly index: number;
  readonly result: Tagged;
  /** The index of the entry that evicted its session, or infinity. */
  evictedAt: number;
  /** The index of the entry that dropped its result, or infinity. */
  trimmedAt: number;
  /** For each session table, by its number: the stored result that was last found to be equal. */
  readonly matched: (Tagged | undefined)[];
}

/**
 * Executes one log of the spec, and each request in it only once. It does not use the session
 * table of the implementation, so that it finds bugs in that too.
 */
export class ReferenceMachine {
  /** The numbers of the entries that it has executed. */
  readonly #executed: number[] = [];
  readonly #model: MachineModel;
  readonly #numbers: EntryNumbers;
  /** The state after each prefix of the log, starting with the empty one. */
  readonly #states: unknown[];
  /** The executions of each session, in their order. */
  readonly #bySession = new Map<string, Execution[]>();
  /** The same by request. Only an evicted idempotency key can have more than one. */
  readonly #byRequest = new Map<string, Execution[]>();
  /** Each eviction that took effect, with the latest birth of a client that it removed. */
  #evictions: { readonly index: number; readonly birth: number }[] = [];
  /** Saves a search in the runs that never trim. */
  #hasTrimmed = false;
  /** By name, the last stable session table that matched, with the length of its log. */
  readonly #matchingTables = new Map<string, { sessions: SessionTable; length: number }>();
  /** Numbers the session tables by the names under which they are compared. */
  readonly #tableNumbers = new Map<string, number>();

  constructor(model: MachineModel, numbers: EntryNumbers) {
    this.#model = model;
    this.#numbers = numbers;
    this.#states = [model.initial()];
  }

  /** Catches up with a log that has only grown, or only shrunk, since the last call. */
  follow(length: number, numberAt: (index: number) => number): void {
    this.#truncate(length);
    while (this.#executed.length < length) this.#execute(numberAt(this.#executed.length));
  }

  /** Catches up with a log in which any entry may have changed. */
  replace(log: readonly number[]): void {
    const firstDifferent = this.#executed.findIndex((number, i) => number !== log[i]);
    if (firstDifferent >= 0) this.#truncate(firstDifferent);
    this.follow(log.length, (i) => log[i]);
  }

  #truncate(length: number): void {
    if (length >= this.#executed.length) return;
    for (const [session, executions] of this.#bySession) {
      for (const execution of executions) {
        if (execution.index >= length) this.#byRequest.get(requestKey(execution.request))?.pop();
        if (execution.evictedAt >= length) execution.evictedAt = Infinity;
        if (execution.trimmedAt >= length) execution.trimmedAt = Infinity;
      }
      const remaining = executions.filter(({ index }) => index < length);
      this.#bySession.set(session, remaining);
    }
    this.#evictions = this.#evictions.filter(({ index }) => index < length);
    this.#executed.length = length;
    this.#states.length = length + 1;
    this.#matchingTables.clear();
  }

  /** Returns the result of a read after the first `length` entries. */
  read(command: Tagged, length: number): Tagged {
    return this.#apply(deepCopy(this.#states[length]), command);
  }

  #apply(state: unknown, command: Tagged): Tagged {
    const result = this.#model.apply[command.type](state as never, deepCopy(command) as never);
    return deepCopy(result as Tagged);
  }

  /** Compares the state machine and the client sessions of a node or a snapshot. */
  compareReplica(owner: string, replica: Replica, length: number): Mismatch[] {
    return this.#compareReplica(owner, replica, length, Object.isFrozen(replica.answered));
  }

  /**
   * Like `compareReplica`, for a state that is replayed from a disk and edited in place. A result
   * is compared when the log adds it, and again when a snapshot replaces it. A record that
   * damages an earlier result does so in the node's memory too, where `compareReplica` finds it.
   */
  compareReplayedReplica(owner: string, replica: Replica, length: number): Mismatch[] {
    return this.#compareReplica(owner, replica, length, true);
  }

  /** `isStable` says that the session table changes only with the log, or by being replaced. */
  #compareReplica(owner: string, replica: Replica, length: number, isStable: boolean): Mismatch[] {
    const field = `${owner}.sessions`;
    const sessions = (replica.answered ?? {}) as SessionTable;
    const mismatches = this.#compareSessions(field, sessions, length, isStable);
    if (isStable && mismatches.length === 0) this.#matchingTables.set(field, { sessions, length });
    return [...this.compareState(`${owner}.machine`, replica.machine, length), ...mismatches];
  }

  /** No run is long enough for a result to expire, so only commands in the log remove any. */
  #compareSessions(
    field: string,
    sessions: SessionTable,
    length: number,
    isStable: boolean,
  ): Mismatch[] {
    const earlier = this.#matchingTables.get(field);
    if (earlier?.sessions === sessions && earlier.length === length) return [];
    const changed = earlier && this.#listChangedSessions(earlier.length, length);
    const table = this.#tableNumbers.get(field) ?? this.#tableNumbers.size;
    this.#tableNumbers.set(field, table);
    const compare = (request: RequestId, expected: Tagged | undefined) =>
      compareAsJson(
        `${field}[${request.session}][${request.seq}]`,
        findResult(sessions, request),
        expected,
      );
    for (const [session, executions] of this.#bySession) {
      if (changed?.has(session) === false && sessions[session] === earlier?.sessions[session])
        continue;
      const results = sessions[session] ?? NO_RESULTS;
      // Usually the log has only added results, and the session still has all that matched before.
      const hasOnlyGrown = earlier && changed && earlier.length <= length && !this.#hasTrimmed;
      const kept = hasOnlyGrown ? countKeptResults(earlier.sessions[session], results) : undefined;
      const comparedUpTo = earlier && kept !== undefined ? earlier.length : 0;
      const first =
        comparedUpTo && executions.findLastIndex(({ index }) => index < comparedUpTo) + 1;
      let count = kept ?? 0;
      for (const { request, index, result, evictedAt, trimmedAt, matched } of executions.slice(
        first,
      )) {
        if (index >= length) break;
        if (evictedAt < length) continue;
        if (trimmedAt < length) {
          // Without a result, only this keeps a late copy of the request from running again.
          if (isForgotten({ answered: sessions }, request)) continue;
          return compareAsJson(`${field}[${session}][${request.seq}].isForgotten`, false, true);
        }
        const stored = results[request.seq];
        if (stored !== undefined) count++;
        if (stored !== undefined && stored === matched[table]) continue;
        if (findDifference(findResult(sessions, request), result)) return compare(request, result);
        // A result that cannot change needs no second look while it stays in its place.
        matched[table] = isStable ? stored : freezeDeeply(stored);
      }
      const extra =
        countFieldsBesideBookkeeping(results) > count &&
        listStoredRequests(session, results).find((one) => !this.#isStored(one, length));
      if (extra) return compare(extra, undefined);
    }
    for (const session in sessions) {
      if (this.#bySession.has(session)) continue;
      const [extra] = listStoredRequests(session, sessions[session]);
      if (extra) return compare(extra, undefined);
    }
    return [];
  }

  /** Lists the sessions that differ between two lengths of the log, or undefined if any may. */
  #listChangedSessions(one: number, other: number): Set<string> | undefined {
    const sessions = new Set<string>();
    for (const number of this.#executed.slice(Math.min(one, other), Math.max(one, other))) {
      const entry = this.#numbers.entries[number];
      if (entry.request) sessions.add(entry.request.session);
      for (const [{ session }, { type }] of listRequests(entry)) {
        // The kit's own commands remove the results of other sessions.
        if (type.startsWith("$")) return undefined;
        sessions.add(session);
      }
    }
    return sessions;
  }

  /** Compares a state machine that claims to have executed the first `length` entries. */
  compareState(field: string, state: unknown, length: number): Mismatch[] {
    return compareAsJson(field, state, this.#states[length]);
  }

  /** Compares the result of a request, which must have been executed unless it is forgotten. */
  compareResult(field: string, request: RequestId, result: Tagged): Mismatch[] {
    if (isNoAnswer(result) && (this.#isEvicted(request.session) || this.#isTrimmed(request)))
      return [];
    const executions = this.#byRequest.get(requestKey(request)) ?? [];
    if (executions.some((execution) => !findDifference(result, execution.result))) return [];
    return compareAsJson(field, result, executions.at(-1)?.result);
  }

  /** Whether a request has run in the first `length` entries, and they have kept its result. */
  #isStored(request: RequestId, length: number): boolean {
    const executions = this.#byRequest.get(requestKey(request)) ?? [];
    return executions.some(
      ({ index, evictedAt, trimmedAt }) =>
        index < length && Math.min(evictedAt, trimmedAt) >= length,
    );
  }

  /** Whether the result of this request, or of a later one of its session, was dropped. */
  #isTrimmed({ session, seq }: RequestId): boolean {
    return (
      this.#hasTrimmed &&
      this.#listRemembered(session).some(
        (one) => one.trimmedAt < Infinity && one.request.seq >= seq,
      )
    );
  }

  #listRemembered(session: string): Execution[] {
    return (this.#bySession.get(session) ?? []).filter(({ evictedAt }) => evictedAt === Infinity);
  }

  /** Whether a client is unknown, and at least as old as one that was evicted. */
  #isEvicted(session: string): boolean {
    if (this.#evictions.length === 0) return false;
    const birth = getBirth(session) ?? Infinity;
    return (
      this.#evictions.some((eviction) => eviction.birth >= birth) &&
      this.#listRemembered(session).length === 0
    );
  }

  #shouldRun(request: RequestId): boolean {
    return !this.#isStored(request, this.#executed.length) && !this.#isEvicted(request.session);
  }

  #record(request: RequestId, index: number, result: Tagged): void {
    const execution = {
      request,
      index,
      result,
      evictedAt: Infinity,
      trimmedAt: Infinity,
      matched: [],
    };
    const key = requestKey(request);
    if (!this.#bySession.has(request.session)) this.#bySession.set(request.session, []);
    this.#bySession.get(request.session)?.push(execution);
    this.#byRequest.set(key, [...(this.#byRequest.get(key) ?? []), execution]);
  }

  #evict({ round, sessions }: EvictCommand, own: string, index: number): Tagged {
    if (round !== this.#evictions.length) return { type: "$evicted" };
    let birth = -1;
    for (const [session, lastSeq] of sessions) {
      const remembered = this.#listRemembered(session);
      const isUsedSince = remembered.some(
        ({ request, result }) => request.seq > lastSeq && result.type !== "begun",
      );
      if (remembered.length === 0 || isUsedSince || session === own) continue;
      for (const execution of remembered) execution.evictedAt = index;
      birth = Math.max(birth, getBirth(session) ?? -1);
    }
    this.#evictions.push({ index, birth });
    return { type: "$evicted" };
  }

  #trim({ sessions, keep }: TrimCommand, index: number): Tagged {
    this.#hasTrimmed = true;
    for (const session of sessions) {
      const latestFirst = this.#listRemembered(session)
        .filter(({ result, trimmedAt }) => trimmedAt === Infinity && result.type !== "begun")
        .sort((a, b) => b.request.seq - a.request.seq);
      for (const execution of latestFirst.slice(keep)) execution.trimmedAt = index;
    }
    return { type: "$trimmed" };
  }

  #run(state: unknown, request: RequestId, command: Tagged, index: number): Tagged {
    if (command.type === "$trimResults") return this.#trim(command as TrimCommand, index);
    if (command.type === "$evictSessions")
      return this.#evict(command as EvictCommand, request.session, index);
    return this.#apply(state, command);
  }

  #execute(number: number): void {
    const entry = this.#numbers.entries[number];
    const index = this.#executed.push(number) - 1;
    const state = deepCopy(this.#states[index]);
    for (const [request, logged] of listRequests(entry)) {
      if (!this.#shouldRun(request) || this.#isTrimmed(request)) continue;
      const command = this.#numbers.findCommand(request, logged) ?? logged;
      this.#record(request, index, this.#run(state, request, command, index));
    }
    // A session also remembers that a membership change has begun, so that a retry starts no other.
    const { request, members } = entry;
    if (members && request && this.#shouldRun(request))
      this.#record(request, index, { type: "begun" });
    this.#states.push(state);
  }
}

function* listRequests({ request, command, bundle }: Entry): Iterable<[RequestId, Tagged]> {
  if (request !== undefined && command !== undefined) yield [request, command];
  if (bundle === undefined) return;
  for (const [session, requests] of JSON.parse(bundle))
    for (const [seq, bundled] of requests) yield [{ session, seq }, bundled];
}

type SessionResults = SessionTable[string];

const NO_RESULTS: SessionResults = {};

/** The fields of a session whose names are not numbers are its bookkeeping. */
const listStoredRequests = (session: string, results: SessionResults): RequestId[] =>
  Object.keys(results)
    .map((name) => ({ session, seq: Number(name) }))
    .filter(({ seq }) => Number.isInteger(seq));

/** Returns at least the number of stored results. It is much faster than listing them. */
const countFieldsBesideBookkeeping = (results: SessionResults): number =>
  Object.values(results).length - Number("latest" in results) - Number("period" in results);

/** Counts the results of a frozen session, or returns undefined unless `later` has each of them. */
const countKeptResults = (
  earlier: (SessionResults & { readonly latest?: number }) | undefined,
  later: SessionResults,
): number | undefined => {
  if (earlier?.latest === undefined || !Object.isFrozen(earlier)) return undefined;
  let count = 0;
  for (let seq = 0; seq <= earlier.latest; seq++) {
    if (earlier[seq] === undefined) continue;
    if (earlier[seq] !== later[seq]) return undefined;
    count++;
  }
  return count === countFieldsBesideBookkeeping(earlier) ? count : undefined;
};

/** Reports the first part in which two JSON values differ. The order of keys does not matter. */
export const compareAsJson = (
  field: string,
  implementation: unknown,
  spec: unknown,
): Mismatch[] => {
  const difference = findDifference(implementation, spec);
  return difference ? [{ ...difference, field: field + difference.field }] : [];
};

const findDifference = (implementation: unknown, spec: unknown): Mismatch | undefined => {
  if (implementation === spec) return undefined;
  if (areEqualLists(implementation, spec)) return undefined;
  if (!isObject(implementation) || !isObject(spec))
    return JSON.stringify(implementation) === JSON.stringify(spec)
      ? undefined
      : { field: "", implementation, spec: spec ?? null };
  for (const key in spec) {
    const difference = findDifference(implementation[key], spec[key]);
    if (difference) return { ...difference, field: `.${key}${difference.field}` };
  }
  for (const key in implementation)
    if (implementation[key] !== undefined && !Object.hasOwn(spec, key))
      return { field: `.${key}`, implementation: implementation[key], spec: null };
  return undefined;
};

/** Saves printing both lists as JSON, which is slow. */
const areEqualLists = (one: unknown, other: unknown): boolean =>
  Array.isArray(one) &&
  Array.isArray(other) &&
  one.length === other.length &&
  one.every((item, i) => findDifference(item, other[i]) === undefined);

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);
