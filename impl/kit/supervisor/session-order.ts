// Orders the sessions of a replica by their last use. Each node keeps its own order, which is not
// part of the replicated state: the leader's command names the sessions to evict.

import { defineLimit } from "../../runtime/limit.ts";
import { SESSION_PREFIX } from "../../runtime/session.ts";
import type { Clock } from "../environment.ts";
import type { SessionTimes } from "../machine/snapshot-parts.ts";

/** The sessions of supervisors start with this. They take no place from a client or key. */
const SUPERVISOR_SESSION_PREFIX = `${SESSION_PREFIX}$`;

/** The session has no birth, so it can be used again after it was evicted. */
export const toSupervisorSession = (id: string): string => SUPERVISOR_SESSION_PREFIX + id;

export const isSupervisorSession = (session: string): boolean =>
  session.startsWith(SUPERVISOR_SESSION_PREFIX);

const isCounted = (session: string): boolean => !isSupervisorSession(session);

/** A snapshot stores the times of about this many sessions. */
const TIMES_PER_SNAPSHOT = defineLimit("sessions.timesPerSnapshot", 256, { tiny: 1 });

/** Whole seconds are small integers, which V8 stores without allocating. */
const getSeconds = (clock: Clock): number => Math.round(clock.wallMs() / 1_000);

/** The slot that closes the ring: its `newer` is the oldest session, and its `older` the newest. */
const END = 0;

/**
 * A doubly linked list in parallel arrays, which take less memory than an object for each session.
 * The order of a Map would be simpler, but deleting and adding one key again and again makes V8
 * search ever longer for it.
 */
export class SessionOrder {
  readonly #clock: Clock;
  readonly #slots = new Map<string, number>();
  readonly #freeSlots: number[] = [];
  readonly #names: string[] = [""];
  /** The time of each session's last use, or a later one. */
  readonly #usedAt: number[] = [0];
  readonly #older: number[] = [END];
  readonly #newer: number[] = [END];
  /** The number of clients and keys. */
  count = 0;

  /** `sessions` and `times` come from a snapshot. A session without a time counts as used now. */
  constructor(sessions: readonly string[], times: SessionTimes, clock: Clock) {
    this.#clock = clock;
    let next = 0;
    sessions.forEach((session, position) => {
      while (next < times.length && times[next][0] < position) next++;
      this.use(session, times[next]?.[1]);
    });
  }

  use(session: string, seconds: number = getSeconds(this.#clock)): void {
    let slot = this.#slots.get(session);
    if (slot === undefined) {
      slot = this.#freeSlots.pop() ?? this.#names.length;
      this.#slots.set(session, slot);
      this.#names[slot] = session;
      if (isCounted(session)) this.count++;
    } else this.#unlink(slot);
    const newest = this.#older[END];
    this.#usedAt[slot] = seconds;
    this.#older[slot] = newest;
    this.#newer[slot] = END;
    this.#newer[newest] = slot;
    this.#older[END] = slot;
  }

  remove(session: string): void {
    const slot = this.#slots.get(session);
    if (slot === undefined) return;
    this.#unlink(slot);
    this.#slots.delete(session);
    this.#names[slot] = "";
    this.#freeSlots.push(slot);
    if (isCounted(session)) this.count--;
  }

  #unlink(slot: number): void {
    this.#newer[this.#older[slot]] = this.#newer[slot];
    this.#older[this.#newer[slot]] = this.#older[slot];
  }

  has(session: string): boolean {
    return this.#slots.has(session);
  }

  /** Lists all sessions, the least recently used first. */
  *list(): Iterable<string> {
    for (let slot = this.#newer[END]; slot !== END; slot = this.#newer[slot])
      yield this.#names[slot];
  }

  /** Returns the `count` least recently used clients and keys, and any other sessions among them. */
  listOldest(count: number): string[] {
    const oldest: string[] = [];
    let remaining = count;
    for (const session of this.list()) {
      if (remaining <= 0) break;
      oldest.push(session);
      if (isCounted(session)) remaining--;
    }
    return oldest;
  }

  /** The time since the least recently used session was used. */
  get windowSeconds(): number {
    const oldest = this.#newer[END];
    return oldest === END ? 0 : Math.max(0, getSeconds(this.#clock) - this.#usedAt[oldest]);
  }

  sampleTimes(): SessionTimes {
    const { size } = this.#slots;
    const interval = Math.ceil(size / TIMES_PER_SNAPSHOT.value);
    const times: [position: number, seconds: number][] = [];
    let slot = END;
    for (let position = 0; position < size; position++) {
      slot = this.#newer[slot];
      if (position % interval !== 0 && position < size - 1) continue;
      if (times.at(-1)?.[1] === this.#usedAt[slot]) times.pop();
      times.push([position, this.#usedAt[slot]]);
    }
    return times;
  }
}
