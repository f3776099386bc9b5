// A replica is one node's copy of a state machine, with the results that it keeps for retries.
//
// In this folder, versions.ts runs each command under the right version of the machine, capture.ts
// reads a state for snapshots, repairs.ts completes a loaded one, and digest.ts hashes it.
import type { Tagged } from "../schema.ts";
import type { AnyStateMachine } from "../state-machine.ts";

/** The fields that every protocol with a state machine has in its own state. */
export interface Replica {
  machine: unknown;
  answered: Record<string, Record<number, Tagged>>;
}

/** Says that the sessions of a snapshot up to each position were last used by that Unix time. */
export type SessionTimes = readonly (readonly [position: number, seconds: number])[];

/** A running node's record of when each session was last used. */
export interface SessionUses {
  has(session: string): boolean;
  /** Lists the sessions, the least recently used first. */
  list(): Iterable<string>;
  sampleTimes(): SessionTimes;
}

/** Follows a replica of a running node. Under the checker and the simulator there is none. */
export interface ReplicaObserver {
  readonly machine: AnyStateMachine;
  /** Called before a logged command runs, which may then edit `command`. */
  beforeCommand(command: Tagged): void;
  /** Called with the result of that command, unless the machine did not run it. */
  afterCommand(result: Tagged): void;
  /** Called in place of each write, which `apply` runs. Only a restore has this. */
  runWrite?(apply: () => Tagged): Tagged;
  /** Called when a snapshot replaces the state. */
  restored(sessionTimes?: SessionTimes): void;
  /** Reports why the state cannot be saved, or undefined once it can. */
  reportUnsavable(why: string | undefined): void;
  /** Writes a warning to the log, once for each topic. */
  warnOnce(topic: string, text: string): void;
  /** Returns the index of the entry that is being applied, or was applied last. */
  index(): number;
  /** Counts a command that stays in the log, whether or not the machine runs it. */
  retainCommand(command: Tagged): void;
  /** Notes that a session is about to be used, and added to `answered` if it is new. */
  retainSession(session: string): void;
  /** Notes that a session is about to be evicted. */
  releaseSession(session: string): void;
  readonly sessions: SessionUses;
  /** Returns the reason to refuse a session, if it is new and there is no room for it. */
  refuseNewSession(session: string): string | undefined;
  /** Counts a result that was just stored for retries, and may drop older ones. */
  retainResult(request: { readonly session: string; readonly seq: number }, result: Tagged): void;
  /** The entries up to this index take too much memory to be retained. */
  readonly minLogBase: number;
  /** The peers whose release is known to receive streamed snapshots. */
  readonly streamingPeers: ReadonlySet<string>;
}

/** The kit's node objects have this method, for replicas without an observer. */
export interface MachineFinder {
  findMachine?(replica: Replica): AnyStateMachine | undefined;
}

const observers = new WeakMap<Replica, ReplicaObserver>();

export const observeReplica = (replica: Replica, observer: ReplicaObserver): void =>
  void observers.set(replica, observer);

export const getObserver = (replica: Replica): ReplicaObserver | undefined =>
  observers.get(replica);

const restoreCounts = new WeakMap<Replica, number>();

/** Records that a snapshot has replaced the replica's state. */
export const markRestored = (replica: Replica, sessionTimes?: SessionTimes): void => {
  restoreCounts.set(replica, (restoreCounts.get(replica) ?? 0) + 1);
  getObserver(replica)?.restored(sessionTimes);
};

/**
 * The node cannot rebuild a replica from its log. A log may begin with obsolete records, so during
 * a replay this is an error only if no later snapshot replaces the state.
 */
export class ReplicaError extends Error {
  override readonly name = "ReplicaError";
  readonly #replica: Replica;
  readonly #restoreCount: number | undefined;

  constructor(replica: Replica, message: string, options?: ErrorOptions) {
    super(message, options);
    this.#replica = replica;
    this.#restoreCount = restoreCounts.get(replica);
  }

  isOfSameReplica(other: ReplicaError): boolean {
    return this.#replica === other.#replica;
  }

  get isSuperseded(): boolean {
    return restoreCounts.get(this.#replica) !== this.#restoreCount;
  }
}
