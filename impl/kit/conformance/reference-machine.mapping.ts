// Gives meaning to the logs of a spec, whose entries are only numbers. A mapping numbers the
// implementation's entries, runs the spec's log on a model of the state machine, and compares the
// states and results of the nodes with the model's.
import type { Mismatch } from "../../../specs/language/index.ts";
import { isNoAnswer } from "../../runtime/no-answer.ts";
import { mayDropLateRequests } from "../../runtime/session.ts";
import { getBirth } from "../../runtime/session-birth.ts";
import type { Member } from "../log/configuration.ts";
import { RESULTS_PER_PERIOD, requestKey, type SessionTable } from "../log/sessions.ts";
import type { EvictCommand } from "../machine/evictions.ts";
import type { TrimCommand } from "../machine/trim-results.ts";
import type { RequestId } from "../protocol.ts";
import type { Tagged } from "../schema.ts";
import { deepCopy } from "../values.ts";
import { compareAsJson, findDifference } from "./compare-json.mapping.ts";
import { SessionHistory } from "./session-history.mapping.ts";

export { compareAsJson };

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

/** A session that is idle for a whole period loses its results. */
interface Period {
  /** The net number of results that this period has added. */
  readonly growth: number;
  readonly used: readonly string[];
  readonly usedBefore: readonly string[];
}

interface Replica {
  readonly machine?: unknown;
  readonly answered?: unknown;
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
  /** The period after each of these prefixes. */
  readonly #periods: Period[] = [{ growth: 0, used: [], usedBefore: [] }];
  readonly #sessions = new Map<string, SessionHistory>();
  /** Each eviction that took effect, with the latest birth of a client that it removed. */
  #evictions: { readonly index: number; readonly birth: number }[] = [];
  /** By name, the last stable session table that matched, with the length of its log. */
  readonly #matchingTables = new Map<string, { sessions: SessionTable; length: number }>();
  /** For a frozen state of a node, the model's state that it equals. Neither can change. */
  readonly #matchingStates = new WeakMap<object, unknown>();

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
    for (const history of this.#sessions.values()) history.truncate(length);
    this.#evictions = this.#evictions.filter(({ index }) => index < length);
    this.#executed.length = length;
    this.#states.length = length + 1;
    this.#periods.length = length + 1;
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
   * Like `compareReplica`, for a state that is replayed from a disk and edited in place. Its
   * sessions are compared when the log has changed, and when a snapshot replaces them. A record that
   * damages them at another time does so in the node's memory too, where `compareReplica` finds it.
   */
  compareReplayedReplica(owner: string, replica: Replica, length: number): Mismatch[] {
    return this.#compareReplica(owner, replica, length, true);
  }

  /** `isStable` says that the session table changes only with the log, or by being replaced. */
  #compareReplica(owner: string, replica: Replica, length: number, isStable: boolean): Mismatch[] {
    const sessions = (replica.answered ?? {}) as SessionTable;
    const earlier = this.#matchingTables.get(owner);
    const isUnchanged = earlier?.sessions === sessions && earlier.length === length;
    const machineMismatches = this.compareState(`${owner}.machine`, replica.machine, length);
    if (isUnchanged) return machineMismatches;
    const mismatches = this.#compareSessions(`${owner}.sessions`, sessions, length, isStable);
    if (isStable && mismatches.length === 0) this.#matchingTables.set(owner, { sessions, length });
    return [...machineMismatches, ...mismatches];
  }

  #compareSessions(
    field: string,
    sessions: SessionTable,
    length: number,
    isStable: boolean,
  ): Mismatch[] {
    // A session that the log does not know has an empty history, so it must have no results.
    for (const session of Object.keys(sessions)) this.#getHistory(session);
    for (const history of this.#sessions.values()) {
      const mismatches = history.compare(field, sessions, length, isStable);
      if (mismatches.length > 0) return mismatches;
    }
    return [];
  }

  #getHistory(session: string): SessionHistory {
    if (!this.#sessions.has(session)) this.#sessions.set(session, new SessionHistory(session));
    return this.#sessions.get(session) as SessionHistory;
  }

  /** Compares a state machine that claims to have executed the first `length` entries. */
  compareState(field: string, state: unknown, length: number): Mismatch[] {
    const expected = this.#states[length];
    if (expected !== undefined && this.#matchingStates.get(state as object) === expected) return [];
    const mismatches = compareAsJson(field, state, expected);
    if (mismatches.length === 0 && state instanceof Object && Object.isFrozen(state))
      this.#matchingStates.set(state, expected);
    return mismatches;
  }

  /** Compares the result of a request, which must have been executed unless it is forgotten. */
  compareResult(field: string, request: RequestId, result: Tagged): Mismatch[] {
    const history = this.#getHistory(request.session);
    if (isNoAnswer(result) && (this.#isEvicted(request.session) || history.isTrimmed(request.seq)))
      return [];
    const executions = history.listExecutions(request.seq);
    if (executions.some((execution) => !findDifference(result, execution.result))) return [];
    return compareAsJson(field, result, executions.at(-1)?.result);
  }

  /** Whether a client is unknown, and at least as old as one that was evicted. */
  #isEvicted(session: string): boolean {
    if (this.#evictions.length === 0) return false;
    const birth = getBirth(session) ?? Infinity;
    return (
      this.#evictions.some((eviction) => eviction.birth >= birth) &&
      this.#getHistory(session).listRemembered().length === 0
    );
  }

  #shouldRun({ session, seq }: RequestId): boolean {
    const isStored = this.#getHistory(session).isStored(seq, this.#executed.length);
    return !isStored && !this.#isEvicted(session);
  }

  #evict({ round, sessions }: EvictCommand, own: string, index: number): Tagged {
    if (round !== this.#evictions.length) return { type: "$evicted" };
    let birth = -1;
    for (const [session, lastSeq] of sessions) {
      const history = this.#getHistory(session);
      const remembered = history.listRemembered();
      const isUsedSince = remembered.some(
        ({ seq, result }) => seq > lastSeq && result.type !== "begun",
      );
      if (remembered.length === 0 || isUsedSince || session === own) continue;
      history.evict(index);
      birth = Math.max(birth, getBirth(session) ?? -1);
    }
    this.#evictions.push({ index, birth });
    return { type: "$evicted" };
  }

  #trim({ sessions, keep }: TrimCommand, index: number): Tagged {
    for (const session of sessions) this.#getHistory(session).trim(keep, index);
    return { type: "$trimmed" };
  }

  #run(state: unknown, request: RequestId, command: Tagged, index: number): Tagged {
    if (command.type === "$trimResults") return this.#trim(command as TrimCommand, index);
    if (command.type === "$evictSessions")
      return this.#evict(command as EvictCommand, request.session, index);
    return this.#apply(state, command);
  }

  /** Counts a use of a session that has added this many results, and ends the period if it is full. */
  #advancePeriod(period: Period, session: string, added: number, index: number): Period {
    const growth = period.growth + added;
    const used = period.used.includes(session) ? period.used : [...period.used, session];
    if (growth < RESULTS_PER_PERIOD.value) return { ...period, growth, used };
    for (const other of period.usedBefore)
      if (!used.includes(other)) this.#getHistory(other).trim(0, index);
    return { growth: 0, used: [], usedBefore: used };
  }

  #execute(number: number): void {
    const entry = this.#numbers.entries[number];
    const index = this.#executed.push(number) - 1;
    const state = deepCopy(this.#states[index]);
    let period = this.#periods[index];
    for (const [request, logged] of listRequests(entry)) {
      const { session, seq } = request;
      const history = this.#getHistory(session);
      if (this.#isEvicted(session) || history.isTrimmed(seq)) continue;
      const canExpire = mayDropLateRequests(session);
      let added = 0;
      if (this.#shouldRun(request)) {
        const command = this.#numbers.findCommand(request, logged) ?? logged;
        const result = this.#run(state, request, command, index);
        if (canExpire) added = 1 - history.slideWindow(seq, index);
        history.add(seq, index, result);
      }
      if (canExpire) period = this.#advancePeriod(period, session, added, index);
    }
    this.#periods.push(period);
    // A session also remembers that a membership change has begun, so that a retry starts no other.
    const { request, members } = entry;
    if (members && request && this.#shouldRun(request))
      this.#getHistory(request.session).add(request.seq, index, { type: "begun" });
    this.#states.push(state);
  }
}

function* listRequests({ request, command, bundle }: Entry): Iterable<[RequestId, Tagged]> {
  if (request !== undefined && command !== undefined) yield [request, command];
  if (bundle === undefined) return;
  for (const [session, requests] of JSON.parse(bundle))
    for (const [seq, bundled] of requests) yield [{ session, seq }, bundled];
}
