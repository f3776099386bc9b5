// What both isolation levels have in common: a transaction has a name and a home, takes part in shards, and ends in all of them.
import { formatTransactionName, getHomeShard, type KeyValue } from "../schema.ts";
import { HEARTBEAT_MS } from "./cleanup.ts";
import type { ClientContext } from "./context.ts";
import { Again, toTransactionFailure } from "./errors.ts";
import type { ShardAnswer } from "./group-client.ts";
import { resumeStalledMoves } from "./range-moves.ts";
import { backoff } from "./timing.ts";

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

/** UTF-16 units in a request at most: a node takes 1 MB. */
const MAX_REQUEST_LENGTH = 300_000;

/** A list of writes, in parts that fit into a request each. At least one, which may be empty. */
export const splitWrites = (writes: readonly KeyValue[]): KeyValue[][] => {
  const parts: KeyValue[][] = [[]];
  let length = 0;
  for (const write of writes) {
    const own = write.key.length + (write.value?.length ?? 0);
    if (length + own > MAX_REQUEST_LENGTH) {
      parts.push([]);
      length = 0;
    }
    parts[parts.length - 1].push(write);
    length += own;
  }
  return parts;
};
