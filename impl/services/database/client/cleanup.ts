/**
 * Ends the transactions of clients that are gone. Their decision is at their home, or none was made: then they abort.
 *
 * Spec: specs/commit/two-phase-commit-recovery/, where a participant takes over from the coordinator.
 */
import { getHomeShard } from "../schema.ts";
import type { GroupClient } from "./group-client.ts";
import type { Timing } from "./timing.ts";

// What is left to be done for a transaction whose outcome is known. Its client need not wait for that.

interface DecidedTransaction {
  readonly name: string;
  /** The number of the commit; null if it has aborted. */
  readonly at: number | null;
}

/** Milliseconds in which those are collected that their homes can forget. */
const FORGET_BATCH_MS = 200;

export class BackgroundCleanup {
  readonly #ask: GroupClient;
  readonly #time: Timing;
  readonly #running = new Set<Promise<void>>();
  /** By home. */
  readonly #forgotten = new Map<number, string[]>();

  constructor(ask: GroupClient, time: Timing) {
    this.#ask = ask;
    this.#time = time;
  }

  /** Where an answer is missing, whoever meets the transaction there goes on. */
  later(run: () => Promise<void>): void {
    const running = run()
      .catch(() => undefined)
      .finally(() => this.#running.delete(running));
    this.#running.add(running);
  }

  /** Tells the shards. If it has committed, its home then need not remember it any more. */
  async finish({ name, at }: DecidedTransaction, shards: readonly number[]): Promise<void> {
    await Promise.all(
      shards.map((shard) => this.#ask.shard(shard, { type: "finish", transaction: name, at })),
    );
    if (at !== null && shards.length > 0) this.#forget(name);
  }

  /** Done when nothing is left to do, or when that takes too long. */
  async settled(milliseconds: number): Promise<void> {
    const end = this.#time.now() + milliseconds;
    while (this.#running.size > 0 && this.#time.now() < end) await this.#time.sleep(10);
  }

  #forget(name: string): void {
    const home = getHomeShard(name);
    const names = this.#forgotten.get(home);
    if (names !== undefined) return void names.push(name);
    const transactions = [name];
    this.#forgotten.set(home, transactions);
    this.later(async () => {
      await this.#time.sleep(FORGET_BATCH_MS);
      this.#forgotten.delete(home);
      await this.#ask.shard(home, { type: "forget", transactions });
    });
  }
}

/** Milliseconds between two signs of life, and without one until a client counts as gone. */
export const HEARTBEAT_MS = 1_000;
const ABANDONED_AFTER_MS = 5_000;

interface RecoveryContext {
  readonly ask: GroupClient;
  readonly time: Timing;
}

interface HeartbeatSample {
  readonly beat: number;
  readonly at: number;
}

export class AbandonedTransactions {
  readonly #surroundings: RecoveryContext;
  readonly #seen = new Map<string, HeartbeatSample>();

  constructor(surroundings: RecoveryContext) {
    this.#surroundings = surroundings;
  }

  /** Looks after a transaction that stands in the way at a shard, and ends it there if nobody else will. */
  async look(name: string, shard: number): Promise<void> {
    const { ask } = this.#surroundings;
    const home = getHomeShard(name);
    let fate = await ask.shard(home, { type: "fate", transaction: name });
    if (fate.type === "open") {
      if (!this.#isSilent(name, fate.beat)) return;
      fate = await ask.shard(home, { type: "abort", transaction: name });
    }
    this.#seen.delete(name);
    const [at, shards] = fate.type === "committed" ? [fate.at, fate.shards] : [null, []];
    await Promise.all(
      [shard, ...shards].map((one) => ask.shard(one, { type: "finish", transaction: name, at })),
    );
    if (fate.type === "committed") await ask.shard(home, { type: "forget", transactions: [name] });
  }

  #isSilent(name: string, beat: number): boolean {
    const now = this.#surroundings.time.now();
    const seen = this.#seen.get(name);
    if (seen?.beat === beat) return now - seen.at >= ABANDONED_AFTER_MS;
    this.#seen.set(name, { beat, at: now });
    // Those that ended by themselves.
    for (const [other, { at }] of this.#seen)
      if (now - at > 10 * ABANDONED_AFTER_MS) this.#seen.delete(other);
    return false;
  }
}
