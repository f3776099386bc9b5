// The simulated clients of the database's conformance runs. They follow the protocol of ../client/,
// which real-clients.mapping.ts runs. They are less patient than it: they abort each other's
// transactions and take over moves at random, and may die after any request.
import type { Tagged } from "../../../kit/schema.ts";
import { type Chooser, drawOneOf } from "../../../runtime/simulator/tape.ts";
import { onKey, type Span } from "../../../transactions/two-phase-locking/lock-manager.ts";
import type { DirectoryAnswer, ShardAnswer } from "../client/group-client.ts";
import type { Isolation, ShardRange } from "../directory.ts";
import { formatTransactionName, getHomeShard, type KeyValue } from "../schema.ts";
import type { GroupCommand } from "./database.mapping.ts";
import { KEYS } from "./keys.mapping.ts";
import { MAX_WRITES } from "./transaction.mapping.ts";

/** A task yields each request, and continues with its result. */
type Task<T = void> = Generator<GroupCommand, T, Tagged>;

type Fields = Tagged & Readonly<Record<string, unknown>>;

function* askShard(of: number, command: Fields): Task<ShardAnswer> {
  return (yield { type: "shard", of, command }) as ShardAnswer;
}

function* askDirectory(command: Fields): Task<DirectoryAnswer> {
  return (yield { type: "directory", of: 0, command }) as DirectoryAnswer;
}

/** About what one version of a row counts for in the length of a shard's history. */
const VERSION_LENGTH = 40;

/** How often a client repeats a request that is blocked. */
const MAX_TRIES = 4;

export interface ClientOptions {
  readonly isolation: Isolation;
  readonly shards: number;
  /** The share of a client's tasks that split, merge or move a range. */
  readonly moveShare: number;
  readonly keys: readonly string[];
  /** A shard keeps about this many overwritten versions (default: no limit). */
  readonly retainedVersions?: number;
}

interface Attempt {
  readonly number: number;
  /** Undefined until the first request that can begin the transaction. */
  name?: string;
  hasBegun: boolean;
  snapshot: number | null;
  readonly involved: Set<number>;
}

export class SimulatedClient {
  readonly #draw: Chooser;
  readonly #options: ClientOptions;
  /** Numbers the transactions of all clients, so that names sort by age. */
  readonly #nextNumber: () => number;
  #ranges: readonly ShardRange[] = [];
  #areRangesStale = true;

  constructor(draw: Chooser, options: ClientOptions, nextNumber: () => number) {
    this.#draw = draw;
    this.#options = options;
    this.#nextNumber = nextNumber;
  }

  *run(): Task<never> {
    for (;;) {
      if (this.#areRangesStale) yield* this.#changeRanges({ type: "table" });
      else if (this.#draw.chance(this.#options.moveShare))
        yield* this.#changeRanges(this.#drawRangeChange());
      else yield* this.#runTransaction();
    }
  }

  #drawRangeChange(): Fields {
    const { from, owner } = drawOneOf(this.#draw, this.#ranges);
    const move = { type: "move", key: from, to: (owner + 1) % this.#options.shards };
    const key = drawOneOf(this.#draw, this.#options.keys);
    return drawOneOf(this.#draw, [
      move,
      move,
      { type: "move", key, to: this.#draw.choose(this.#options.shards + 1) },
      { type: "split", key },
      { type: "merge", key },
    ]);
  }

  /** Sends the directory a command, and then helps with one of the moves that are under way. */
  *#changeRanges(command: Fields): Task {
    const answer = yield* askDirectory(command);
    this.#areRangesStale = answer.type !== "table" || answer.ranges.length === 0;
    if (answer.type !== "table") return;
    this.#ranges = answer.ranges;
    const moving = answer.ranges.filter(({ source }) => source !== null);
    if (moving.length > 0) yield* this.#moveRange(drawOneOf(this.#draw, moving));
  }

  *#moveRange({ from, owner, source, epoch }: ShardRange): Task {
    const span = { from, until: this.#findEnd(from) };
    const isInitial = source === null || source === owner;
    let oldest: number | undefined = 0;
    if (!isInitial) {
      for (let tries = 1; ; tries++) {
        const answer = yield* askShard(source, { type: "close", ...span, epoch });
        if (answer.type !== "waits") break;
        if (tries === MAX_TRIES) return;
        yield* this.#finishIfOver(drawOneOf(this.#draw, answer.for), source);
      }
      oldest = yield* this.#copyRows(span, source, owner, epoch);
      if (oldest === undefined) return;
    }
    yield* askShard(owner, { type: "take", ...span, epoch, oldest });
    yield* askDirectory({ type: "settled", key: from, epoch });
    if (!isInitial) yield* askShard(source, { type: "drop", ...span, epoch });
  }

  /** Copies a range page by page. Returns its oldest readable snapshot, or undefined on a failure. */
  *#copyRows(span: Span, source: number, owner: number, epoch: number): Task<number | undefined> {
    let oldest = 0;
    for (let { from } = span; ; ) {
      const page = yield* askShard(source, { type: "leaving", ...span, from, trims: true });
      if (page.type !== "page") return undefined;
      const { rows, until } = page;
      oldest = Math.max(oldest, page.oldest);
      // Clients of earlier releases send this only with `take`.
      const limit = oldest > 0 && this.#draw.chance(0.5) && { oldest };
      yield* askShard(owner, { type: "receive", from, until, epoch, rows, ...limit });
      if (until === null || until === span.until) return oldest;
      from = until;
    }
  }

  #findOwner(key: string): number {
    return this.#ranges.findLast(({ from }) => from <= key)?.owner ?? 0;
  }

  #findEnd(key: string): string | null {
    return this.#ranges.find(({ from }) => from > key)?.from ?? null;
  }

  /** Finishes another client's transaction at a shard, if it is decided or seems abandoned. */
  *#finishIfOver(transaction: string, shard: number): Task {
    const home = getHomeShard(transaction);
    let fate = yield* askShard(home, { type: "fate", transaction });
    if (fate.type === "open") {
      if (this.#draw.chance(0.6)) return;
      fate = yield* askShard(home, { type: "abort", transaction });
    }
    yield* this.#finish(transaction, fate, [shard]);
  }

  *#runTransaction(): Task {
    const number = this.#nextNumber();
    const attempt: Attempt = { number, hasBegun: false, snapshot: null, involved: new Set() };
    const decision = yield* this.#tryToCommit(attempt);
    const { name: transaction, involved } = attempt;
    if (transaction === undefined) return;
    const home = getHomeShard(transaction);
    const fate =
      decision?.type === "committed"
        ? decision
        : yield* askShard(home, { type: "abort", transaction });
    involved.delete(home);
    yield* this.#finish(transaction, fate, [...involved]);
  }

  /** Returns the home's answer to the commit, or undefined if the transaction gave up before. */
  *#tryToCommit(attempt: Attempt): Task<ShardAnswer | undefined> {
    const draw = this.#draw;
    const isSnapshot = this.#options.isolation === "snapshot";
    if (isSnapshot) attempt.snapshot = yield* this.#fetchTime("now");
    for (let reads = draw.choose(3); reads > 0; reads--)
      if (!(yield* this.#read(attempt))) return undefined;

    const parts = this.#drawWrites(attempt);
    if (parts.size === 0) return undefined;
    // A serializable transaction can send its home's writes with the decision. But the home must
    // know the transaction before any other shard does, or it would be presumed aborted.
    const home = attempt.hasBegun ? getHomeShard(attempt.name as string) : [...parts.keys()][0];
    const writesLast = !isSnapshot && (attempt.hasBegun || parts.size === 1);
    const lastWrites = (writesLast && parts.get(home)) || [];
    if (writesLast) parts.delete(home);
    for (const [shard, writes] of parts)
      if ((yield* this.#prepare(attempt, shard, writes, null)).type !== "prepared")
        return undefined;

    const shards = [...attempt.involved].filter((shard) => shard !== home);
    if (!isSnapshot) return yield* this.#prepare(attempt, home, lastWrites, { at: 0, shards });
    if (draw.chance(0.2)) yield* askShard(home, { type: "renew", transaction: attempt.name });
    const at = yield* this.#fetchTime("tick");
    return yield* askShard(home, {
      type: "decide",
      transaction: attempt.name,
      at,
      shards,
      ...this.#limitHistory(),
    });
  }

  #drawWrites({ number }: Attempt): Map<number, KeyValue[]> {
    const draw = this.#draw;
    // Among dozens of keys, only larger transactions conflict and fill the ranges.
    const length = draw.between(0, this.#options.keys.length > KEYS.length ? MAX_WRITES : 3);
    const keys = Array.from({ length }, () => drawOneOf(draw, this.#options.keys));
    const parts = new Map<number, KeyValue[]>();
    for (const key of new Set(keys)) {
      const write = { key, value: draw.chance(0.2) ? null : `t${number}` };
      parts.set(this.#findOwner(key), [...(parts.get(this.#findOwner(key)) ?? []), write]);
    }
    return parts;
  }

  /** Reads a key, or the first rows from it to the end of its range. Returns whether it could. */
  *#read(attempt: Attempt): Task<boolean> {
    const draw = this.#draw;
    const { snapshot } = attempt;
    const key = drawOneOf(draw, this.#options.keys);
    const shard = this.#findOwner(key);
    const kind = drawOneOf(draw, ["get", "get", "list", "for update"]);
    const span: Span = kind === "list" ? { from: key, until: this.#findEnd(key) } : onKey(key);
    const read = { type: "read", ...span, most: 1 + draw.choose(2), snapshot };
    if (snapshot === null || kind === "for update") {
      const forUpdate = kind === "for update" && { forUpdate: { snapshot } };
      const lock = { type: "lock", ...span, most: read.most, ...forUpdate };
      if ((yield* this.#acquire(attempt, shard, lock)).type !== "found") return false;
      // The real client reads the further pages of a locked span in this way.
      if (kind !== "list") return true;
    }
    for (let tries = 0; tries < MAX_TRIES; tries++) {
      const answer = yield* askShard(shard, read);
      this.#areRangesStale ||= answer.type === "elsewhere";
      if (answer.type !== "waits") return answer.type === "found";
      const [blocker] = answer.for;
      if ((yield* this.#wait(shard, blocker, "finished")).type === "waits")
        yield* this.#finishIfOver(blocker, shard);
    }
    return false;
  }

  #prepare(
    attempt: Attempt,
    shard: number,
    writes: readonly KeyValue[],
    commits: object | null,
  ): Task<ShardAnswer> {
    const { snapshot } = attempt;
    return this.#acquire(attempt, shard, { type: "prepare", writes, snapshot, commits });
  }

  /** Sends a `lock` or a `prepare`, and repeats it after waiting. The first one names the home. */
  *#acquire(attempt: Attempt, shard: number, command: Fields): Task<ShardAnswer> {
    const transaction = (attempt.name ??= formatTransactionName(attempt.number, "t", shard));
    attempt.involved.add(shard);
    for (let tries = 1; ; tries++) {
      const answer = yield* askShard(shard, { ...command, transaction, begins: !attempt.hasBegun });
      attempt.hasBegun = true;
      this.#areRangesStale ||= answer.type === "elsewhere" || answer.type === "moving";
      if (answer.type !== "waits" || tries === MAX_TRIES) return answer;
      // A blocked `prepare` of a snapshot transaction has released its locks, so it must abort.
      const isQueued = command.type === "lock" || attempt.snapshot === null;
      const waited = isQueued ? yield* this.#wait(shard, transaction, "granted") : answer;
      if (waited.type === "waits") yield* this.#finishIfOver(waited.for[0], shard);
      if (!isQueued || waited.type === "deadlock") return answer;
    }
  }

  #wait(shard: number, transaction: string, until: string): Task<ShardAnswer> {
    const timeoutMs = drawOneOf(this.#draw, [20, 125]);
    return askShard(shard, { type: "wait", transaction, until, timeoutMs });
  }

  *#fetchTime(type: "now" | "tick"): Task<number> {
    const answer = yield* askDirectory({ type });
    return answer.type === "time" ? answer.time : 0;
  }

  #limitHistory(): { readonly maxHistory?: number } {
    const { retainedVersions } = this.#options;
    return retainedVersions === undefined ? {} : { maxHistory: retainedVersions * VERSION_LENGTH };
  }

  /** Tells shards the outcome. The home may forget a commit once all of them know it. */
  *#finish(transaction: string, fate: ShardAnswer, shards: readonly number[]): Task {
    const [at, others] = fate.type === "committed" ? [fate.at, fate.shards] : [null, []];
    for (const shard of new Set([...shards, ...others]))
      yield* askShard(shard, { type: "finish", transaction, at, ...this.#limitHistory() });
    if (others.length > 0)
      yield* askShard(getHomeShard(transaction), { type: "forget", transactions: [transaction] });
  }
}

const DEATH_PROBABILITY = 0.02;

/** Returns the two functions with which the simulator drives the clients of one run. */
export const createClients = (options: ClientOptions) => {
  const tasks = new Map<number, Task<never>>();
  /** The results that their clients have not seen yet. */
  const results = new Map<number, Tagged>();
  let transactions = 0;
  return {
    onReply: (reply: { readonly session: string; readonly result: Tagged }): void => {
      const { result = reply.result } = reply.result as { readonly result?: Tagged };
      // The first number in the name of a session is its client's.
      results.set(Number(/\d+/.exec(reply.session)?.[0]), result);
    },
    next: (draw: Chooser, client: number): GroupCommand => {
      const result = results.get(client);
      results.delete(client);
      // A client that has given up on a request dies too. Its request may still take effect.
      if (result === undefined || draw.chance(DEATH_PROBABILITY))
        tasks.set(client, new SimulatedClient(draw, options, () => ++transactions).run());
      return (tasks.get(client) as Task<never>).next(result as Tagged).value;
    },
  };
};
