// Follows one replica of a running node: feeds its comparison and the check of its replay, collects
// applied commands for the `onApplied` hook, bounds what it retains, and describes its alarms.

import type { NodeId } from "../../runtime/core.ts";
import { mayDropLateRequests } from "../../runtime/session.ts";
import { usesTrustReads } from "../built-in-machines.ts";
import type { NodeEnvironment } from "../environment.ts";
import { countResults, createResultBudget, getLastSeq } from "../log/sessions.ts";
import { type EvictCommand, getEvictions } from "../machine/evictions.ts";
import { observeReplica, type ReplicaObserver } from "../machine/replica.ts";
import type { SessionTimes } from "../machine/snapshot-parts.ts";
import { planTrims, type TrimCommand } from "../machine/trim-results.ts";
import { getActiveVersion } from "../machine/versions.ts";
import type { ReplicaView, RequestId } from "../protocol.ts";
import { CommandBudget, getMaxResultCount, type ResultBudget } from "../retention.ts";
import type { Tagged } from "../schema.ts";
import { type AnyStateMachine, listVersions } from "../state-machine.ts";
import { deepCopy } from "../values.ts";
import { Comparison } from "./comparison.ts";
import { type DigestSlot, ReplayCheck } from "./replay-check.ts";
import { type SessionCounts, SessionLimit } from "./session-limit.ts";
import { isSupervisorSession, SessionOrder } from "./session-order.ts";

/** A command that has changed this node's state machine. */
export interface AppliedCommand<Command = Tagged, Result = Tagged> {
  /**
   * Identifies the command. It is the same on every node and after every restart, and it grows
   * from one command to the next, but not in steps of one.
   */
  readonly index: number;
  readonly command: Command;
  readonly result: Result;
}

/** More than fit into a bundle, which holds 2^16 characters. */
const INDEXES_PER_ENTRY = 10_000;

export class ReplicaMonitor implements ReplicaObserver {
  readonly view: ReplicaView;
  readonly machine: AnyStateMachine;
  readonly environment: NodeEnvironment;
  readonly comparison: Comparison;
  /** Undefined if the node stores no digests. */
  readonly replay: ReplayCheck | undefined;
  readonly #warn: (text: string) => void;
  readonly #warnedTopics = new Set<string>();
  /** Undefined if nobody wants them. */
  #applied: AppliedCommand[] | undefined;
  #command: Tagged | undefined;
  #entry = -1;
  #offset = 0;
  #isReplaying = true;
  #unsavable: string | undefined;
  /** This replica's share of the node's limits on retention. */
  readonly #share: number;
  #commandBudget: CommandBudget;
  /** It is created on first use, once a snapshot's results are in place. */
  #resultBudget: ResultBudget<RequestId> | undefined;
  readonly #sessionLimit: SessionLimit;
  /** Like `#resultBudget`, it is created on first use, from the snapshot's `#sessionTimes`. */
  #sessions: SessionOrder | undefined;
  #sessionTimes: SessionTimes = [];
  #lastUsedSession: string | undefined;
  #lastUsedEntry = -1;
  /** The round of the eviction that this node has submitted since the last tick. */
  #submittedRound: number | undefined;
  /** The sessions whose results never expire: those of nodes, and of the first releases' clients. */
  #lastingSessions = new Set<string>();
  /** An upper bound on the results that a trim could remove, so that they are rarely counted. */
  #resultCountBound = Number.POSITIVE_INFINITY;
  readonly streamingPeers = new Set<NodeId>();

  constructor(
    view: ReplicaView,
    self: NodeId,
    collectsCommands: boolean,
    warn: (text: string) => void,
    replicaCount: number,
    environment: NodeEnvironment,
    sessionLimit: SessionLimit = new SessionLimit({}, replicaCount, environment.retention),
    digestSlot?: DigestSlot,
  ) {
    this.environment = environment;
    this.#sessionLimit = sessionLimit;
    this.#share = 1 / replicaCount;
    this.#commandBudget = new CommandBudget(this.#share * this.environment.retention.commands);
    this.view = view;
    this.machine = view.machine;
    this.replay = digestSlot && new ReplayCheck(view, digestSlot);
    this.comparison = new Comparison(view, self, this, environment.clock, this.replay);
    this.#applied = collectsCommands ? [] : undefined;
    this.#warn = warn;
    observeReplica(view.state, this);
  }

  beforeCommand(command: Tagged): void {
    const entry = this.view.index();
    this.comparison.beforeChange(entry);
    this.replay?.beforeChange(entry);
    this.#offset = entry === this.#entry ? this.#offset + 1 : 0;
    this.#entry = entry;
    if (this.#applied !== undefined) this.#command = deepCopy(command);
  }

  afterCommand(result: Tagged): void {
    this.comparison.afterChange(result);
    this.replay?.afterChange(result);
    this.#applied?.push({
      index: this.#entry * INDEXES_PER_ENTRY + this.#offset,
      command: this.#command as Tagged,
      result: deepCopy(result),
    });
  }

  index(): number {
    return this.view.index();
  }

  retainCommand(command: Tagged): void {
    this.#commandBudget.add(this.view.index(), command);
    this.#resultBudget ??= createResultBudget(
      this.view.state.answered,
      this.#share * this.environment.retention.results,
    );
  }

  retainResult(request: RequestId, result: Tagged): void {
    this.#resultBudget?.add(request, result);
    // A session's only result cannot be trimmed, so idempotency keys are no reason to count.
    if (request.seq > 1) this.#resultCountBound++;
  }

  /** Returns the commands that halve the number of results, if they are near their limit. */
  planTrims(replica: number): TrimCommand[] {
    const limit = this.#share * getMaxResultCount(this.environment.retention);
    if (this.#resultCountBound <= limit) return [];
    this.#loadSessions();
    const counts = countResults(this.view.state.answered, [...this.#lastingSessions]);
    const total = [...counts.values()].reduce((sum, count) => sum + count, 0);
    const trims = total > 0.75 * limit ? planTrims(counts, limit / 2, replica) : [];
    // A trim may be lost, so the next call counts again. Otherwise a quarter must be added first.
    if (trims.length === 0) this.#resultCountBound = Math.min(total, 0.75 * limit);
    return trims;
  }

  retainSession(session: string): void {
    // The commands of one entry are applied together, so a run of one client's is a single use.
    const entry = this.view.index();
    if (entry === this.#lastUsedEntry && session === this.#lastUsedSession) return;
    this.#lastUsedEntry = entry;
    this.#lastUsedSession = session;
    this.sessions.use(session);
    if (!mayDropLateRequests(session)) this.#lastingSessions.add(session);
  }

  releaseSession(session: string): void {
    this.#lastUsedSession = undefined;
    this.sessions.remove(session);
    this.#lastingSessions.delete(session);
  }

  get sessions(): SessionOrder {
    return this.#loadSessions();
  }

  #loadSessions(): SessionOrder {
    if (this.#sessions !== undefined) return this.#sessions;
    const names = Object.keys(this.view.state.answered).filter(Boolean);
    this.#lastingSessions = new Set(names.filter((session) => !mayDropLateRequests(session)));
    return (this.#sessions = new SessionOrder(names, this.#sessionTimes, this.environment.clock));
  }

  get #sessionCounts(): SessionCounts {
    return {
      name: this.view.name ?? this.machine.name,
      count: this.sessions.count,
      hasEvicted: getEvictions(this.view.state).rounds > 0,
    };
  }

  /** Returns the command that evicts the least recently used sessions, if one is due. */
  planEviction(replica: number): EvictCommand | undefined {
    if (this.sessions.count < this.#sessionLimit.max || !this.view.isLeader()) return undefined;
    const { state } = this.view;
    const round = getEvictions(state).rounds;
    // In a replica that has run no command, this one would count as the first of version 1.
    if (round === this.#submittedRound || getActiveVersion(state) === undefined) return undefined;
    const count = this.#sessionLimit.countDueEvictions(this.#sessionCounts);
    if (count === undefined) return undefined;
    this.#submittedRound = round;
    const sessions = this.sessions
      .listOldest(count)
      .map((name) => [name, getLastSeq(state.answered[name])] as const);
    return { type: "$evictSessions", round, sessions, replica };
  }

  /** An eviction may be lost, so each tick lets `planEviction` repeat it. */
  forgetSubmittedEviction(): void {
    this.#submittedRound = undefined;
  }

  /** Whether new sessions are refused. */
  get isFull(): boolean {
    return this.#sessionLimit.findRefusal(this.#sessionCounts) !== undefined;
  }

  refuseNewSession(session: string): string | undefined {
    const refusal = this.#sessionLimit.findRefusal(this.#sessionCounts);
    if (refusal === undefined || isSupervisorSession(session)) return undefined;
    return session in this.view.state.answered ? undefined : refusal;
  }

  get minLogBase(): number {
    return this.#commandBudget.minLogBase;
  }

  restored(sessionTimes: SessionTimes = []): void {
    this.#commandBudget = new CommandBudget(this.#share * this.environment.retention.commands);
    this.#resultBudget = undefined;
    this.#sessions = undefined;
    this.#lastUsedSession = undefined;
    this.#sessionTimes = sessionTimes;
    this.#resultCountBound = Number.POSITIVE_INFINITY;
    this.comparison.restored();
    this.replay?.restored();
    this.#entry = -1;
    // A log may begin with obsolete records, which were replayed on an incomplete state.
    if (this.#isReplaying) this.#applied &&= [];
  }

  /** Returns the commands that were applied since the last call, if any. */
  takeApplied(): readonly AppliedCommand[] | undefined {
    this.#isReplaying = false;
    return this.#applied?.length ? this.#applied.splice(0) : undefined;
  }

  reportUnsavable(why: string | undefined): void {
    this.#unsavable = why;
  }

  warnOnce(topic: string, text: string): void {
    if (this.#warnedTopics.has(topic)) return;
    this.#warnedTopics.add(topic);
    this.#warn(text);
  }

  /** Returns the current alarms, each with a key that stays the same while its details change. */
  listAlarms(): [key: string, text: string][] {
    const name = this.view.name ?? this.view.machine.name;
    const { divergedAt, mismatches } = this.comparison;
    const alarms: [string, string][] = [];
    const causes = listVersions(this.machine).some(usesTrustReads)
      ? "is not deterministic, was changed without a new version, or has a read that edits the state, which nothing prevents after trustReads"
      : "is not deterministic, or was changed without a new version";
    if (divergedAt !== undefined)
      alarms.push([
        `${name} diverged`,
        `${name}: this node's state has diverged from the cluster's at index ${divergedAt}, so it has stopped serving. Its state machine ${causes}. Fix the code and restart; if the alarm returns, replace this node.`,
      ]);
    else
      for (const [peer, index] of mismatches)
        alarms.push([
          `${name} differs ${peer}`,
          `${name}: the state of node ${peer} differs from this node's at index ${index}. The state machine ${causes}.`,
        ]);
    if (this.#unsavable !== undefined)
      alarms.push([
        `${name} unsavable`,
        `${this.#unsavable} Until then the log is not compacted, and a node that lags far behind cannot catch up.`,
      ]);
    const sessionAlarm = this.#sessionLimit.findAlarm(this.#sessionCounts);
    if (sessionAlarm !== undefined) alarms.push([`${name} sessions`, sessionAlarm]);
    // With its text as the key, an alarm of all the node's replicas appears only once.
    const ownAlarm = this.view.findAlarm?.();
    if (ownAlarm !== undefined) alarms.push([ownAlarm, ownAlarm]);
    return alarms;
  }
}
