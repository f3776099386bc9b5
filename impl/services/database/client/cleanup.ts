/**
 * Finishes transactions at their shards. `BackgroundCleanup` finishes this client's own, so that
 * the caller need not wait. `AbandonedTransactions` finishes those of clients that are gone: it
 * applies the decision at their home shard, or aborts them if there is none.
 *
 * Spec: specs/commit/two-phase-commit/recovery/, where a participant takes over from the
 *       coordinator.
 */

import { defineLimit } from "../../../runtime/limit.ts";
import { getHomeShard } from "../schema.ts";
import type { GroupClient } from "./group-client.ts";
import { limitHistory } from "./limits.ts";
import type { Timing } from "./timing.ts";

interface DecidedTransaction {
  readonly name: string;
  /** The commit number, or null if the transaction aborted. */
  readonly at: number | null;
}

/** How long finished transactions are collected before their home is told to forget them. */
const FORGET_BATCH_MS = defineLimit("database.forgetBatchMs", 200, { tiny: 0 });

export class BackgroundCleanup {
  readonly #groups: GroupClient;
  readonly #time: Timing;
  readonly #running = new Set<Promise<void>>();
  /** The current batch of transactions to forget, by home shard. */
  readonly #batches = new Map<number, string[]>();

  constructor(ask: GroupClient, time: Timing) {
    this.#groups = ask;
    this.#time = time;
  }

  /**
   * Runs a task in the background. Failures are ignored, because the next client that meets the
   * transaction finishes it.
   */
  later(run: () => Promise<void>): void {
    const running = run()
      .catch(() => undefined)
      .finally(() => this.#running.delete(running));
    this.#running.add(running);
  }

  /** Tells the shards the outcome. After that, the home can forget a committed transaction. */
  async finish({ name, at }: DecidedTransaction, shards: readonly number[]): Promise<void> {
    await Promise.all(
      shards.map((shard) =>
        this.#groups.shard(shard, { type: "finish", transaction: name, at, ...limitHistory(at) }),
      ),
    );
    if (at !== null && shards.length > 0) this.#forget(name);
  }

  /** Waits until all background tasks have ended, or until the timeout. */
  async settled(timeoutMs: number): Promise<void> {
    const end = this.#time.now() + timeoutMs;
    while (this.#running.size > 0 && this.#time.now() < end) await this.#time.sleep(10);
  }

  #forget(name: string): void {
    const home = getHomeShard(name);
    const names = this.#batches.get(home);
    if (names !== undefined) return void names.push(name);
    const transactions = [name];
    this.#batches.set(home, transactions);
    this.later(async () => {
      await this.#time.sleep(FORGET_BATCH_MS.value);
      this.#batches.delete(home);
      await this.#groups.shard(home, { type: "forget", transactions });
    });
  }
}

/** The interval between a transaction's heartbeats. */
export const HEARTBEAT_MS = 1_000;
/** A transaction counts as abandoned after this long without a heartbeat. */
const ABANDONED_AFTER_MS = defineLimit("database.abandonedAfterMs", 5_000, { tiny: 1_500 });

interface RecoveryContext {
  readonly ask: GroupClient;
  readonly time: Timing;
}

interface HeartbeatSample {
  readonly beat: number;
  readonly at: number;
}

export class AbandonedTransactions {
  readonly #context: RecoveryContext;
  readonly #samples = new Map<string, HeartbeatSample>();
  /** The checks in progress, which all transactions that meet the same blocker share. */
  readonly #checks = new Map<string, Promise<boolean>>();

  constructor(context: RecoveryContext) {
    this.#context = context;
  }

  /**
   * Checks a transaction that blocks this client at a shard, and finishes it there if it is decided
   * or abandoned.
   */
  async look(name: string, shard: number): Promise<void> {
    await this.finishIfOver(name, shard);
  }

  /** Like `look`, and returns whether the transaction was finished. */
  finishIfOver(name: string, shard: number): Promise<boolean> {
    const key = `${shard} ${name}`;
    const check =
      this.#checks.get(key) ?? this.#check(name, shard).finally(() => this.#checks.delete(key));
    this.#checks.set(key, check);
    return check;
  }

  async #check(name: string, shard: number): Promise<boolean> {
    const { ask } = this.#context;
    const home = getHomeShard(name);
    let outcome = await ask.shard(home, { type: "fate", transaction: name });
    if (outcome.type === "open") {
      if (!this.#isSilent(name, outcome.beat)) return false;
      outcome = await ask.shard(home, { type: "abort", transaction: name });
    }
    this.#samples.delete(name);
    const [at, shards] = outcome.type === "committed" ? [outcome.at, outcome.shards] : [null, []];
    await Promise.all(
      [shard, ...shards].map((one) =>
        ask.shard(one, { type: "finish", transaction: name, at, ...limitHistory(at) }),
      ),
    );
    if (outcome.type === "committed")
      await ask.shard(home, { type: "forget", transactions: [name] });
    return true;
  }

  #isSilent(name: string, beat: number): boolean {
    const now = this.#context.time.now();
    const sample = this.#samples.get(name);
    if (sample?.beat === beat) return now - sample.at >= ABANDONED_AFTER_MS.value;
    this.#samples.set(name, { beat, at: now });
    // Drop the samples of transactions that ended without this client's help.
    for (const [other, { at }] of this.#samples)
      if (now - at > 10 * ABANDONED_AFTER_MS.value) this.#samples.delete(other);
    return false;
  }
}
