// What is left to be done for a transaction whose outcome is known. Its client need not wait for that.
import { getHomeShard } from "../words.ts";
import type { GroupClient } from "./asking.ts";
import type { Timing } from "./timing.ts";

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
