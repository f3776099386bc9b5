/**
 * Ends the transactions of clients that are gone. Their decision is at their home, or none was made: then they abort.
 *
 * Spec: specs/commit/two-phase-commit-recovery/, where a participant takes over from the coordinator.
 */
import { getHomeShard } from "../words.ts";
import type { GroupClient } from "./asking.ts";
import type { Timing } from "./timing.ts";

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
