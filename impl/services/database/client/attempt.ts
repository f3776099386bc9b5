// What both isolation levels have in common: a transaction has a name and a home, takes part in shards, and ends in all of them.
import { formatTransactionName, getHomeShard, type KeyValue } from "../words.ts";
import { HEARTBEAT_MS } from "./abandoned.ts";
import { Again } from "./again.ts";
import type { ShardAnswer } from "./asking.ts";
import { resumeStalledMoves } from "./moving.ts";
import type { ClientContext } from "./surroundings.ts";
import { backoff } from "./timing.ts";
import { toTransactionFailure } from "./transaction-failed.ts";

/** One try of a transaction, as an isolation level runs it. */
export interface IsolatedAttempt {
  /** The rows before `until`, which is where an answer ended because it was long enough. */
  read(
    from: string,
    until: string | null,
    most: number,
  ): Promise<{ readonly rows: KeyValue[]; readonly until: string | null }>;
  /** Throws `Again` if it was aborted. */
  commit(writes: readonly KeyValue[]): Promise<void>;
  /** Nothing of it stays. */
  abort(): void;
}

export class Attempt {
  readonly surroundings: ClientContext;
  readonly #since: number;
  #name = "";
  /** Its home knows of it. */
  hasBegun = false;
  /** Shards that may hold something for it. */
  readonly involved = new Set<number>();
  #stop: () => void = () => undefined;

  constructor(surroundings: ClientContext, since: number) {
    this.surroundings = surroundings;
    this.#since = since;
  }

  get name(): string {
    return this.#name;
  }
  get home(): number {
    return getHomeShard(this.#name);
  }

  /** The name with which to ask a shard: until the transaction has begun, that shard would be its home. */
  nameAt(shard: number): string {
    const { random } = this.surroundings.time;
    const digits = () => random().toString(36).slice(2);
    if (!this.hasBegun) this.#name = formatTransactionName(this.#since, digits() + digits(), shard);
    return this.#name;
  }

  /** From now on others may wait for it, and want to know that it is alive. */
  begun(): void {
    if (this.hasBegun) return;
    this.hasBegun = true;
    const { ask, time } = this.surroundings;
    this.#stop = time.every(HEARTBEAT_MS, () => {
      ask.shard(this.home, { type: "renew", transaction: this.name }).catch(() => undefined);
    });
  }

  /** A shard does not have the range, or not for long. */
  async misrouted(turn: number): Promise<void> {
    if (this.involved.size === 0) await resumeStalledMoves(this.surroundings);
    else {
      // Those who hold locks must not wait for a range that moves: it may wait for them.
      const { ranges } = await this.surroundings.routes.table(true);
      if (ranges.some(({ source }) => source !== null)) throw new Again("moved");
    }
    await backoff(this.surroundings, turn);
  }

  /** It has committed at its home. The others hear of it meanwhile, and whoever meets it there asks its home. */
  committed(at: number, shards: readonly number[]): void {
    this.#stop();
    const { endings } = this.surroundings;
    endings.later(() => endings.finish({ name: this.name, at }, shards));
  }

  /** Its home says first whether it may have committed after all: nobody else may undo anything then. */
  abort(): void {
    this.#stop();
    const { ask, endings } = this.surroundings;
    const { name } = this;
    if (name === "") return;
    const others = [...this.involved].filter((shard) => shard !== this.home);
    endings.later(async () => {
      const fate = await ask.shard(this.home, { type: "abort", transaction: name });
      await endings.finish({ name, at: fate.type === "committed" ? fate.at : null }, others);
    });
  }

  /** Asks the home for what decides the transaction. */
  async decided(command: Parameters<ClientContext["ask"]["shard"]>[1]): Promise<ShardAnswer> {
    try {
      return await this.surroundings.ask.shard(this.home, command);
    } catch (error) {
      throw toTransactionFailure(error, true);
    }
  }
}
