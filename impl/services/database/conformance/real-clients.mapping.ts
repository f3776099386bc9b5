// Runs random transactions of the real client, which is the coordinator of their commits. Ranges
// move, commits time out, and clients die or stall, so that others have to finish their transactions.
// The plan's mapping compares every step. This file adds that each reported outcome is the true one.
import { isDeepStrictEqual } from "node:util";
import type { SimulatedCluster } from "../../../runtime/simulator/async-clients.ts";
import { drawOneOf } from "../../../runtime/simulator/tape.ts";
import { RequestFailed } from "../../../runtime/tcp/request-failed.ts";
import { TransactionFailed } from "../client/errors.ts";
import { createGroupClient, type GroupClient } from "../client/group-client.ts";
import type { Database, openDatabase } from "../client/open.ts";
import type { Timing } from "../client/timing.ts";
import type { Transaction } from "../client/transaction.ts";
import type { DatabaseTypes } from "./database.mapping.ts";
import type { IsolationCheck } from "./isolation.mapping.ts";

type Cluster = SimulatedCluster<DatabaseTypes>;
type ShardRequest = Parameters<GroupClient["shard"]>[1];

const CLIENTS = 3;
const TRANSACTIONS_PER_CLIENT = 5;
const MOVES = 2;
const MOVED_KEYS = ["b", "n"];
/** Other clients abort a transaction after 5 seconds without a heartbeat. */
const STALL_MS = 7_000;
/** The chance that a client stalls or dies before each request of a commit. */
const CLIENT_FAULT_PROBABILITY = 0.08;
const COMMIT_TIMEOUT_PROBABILITY = 0.3;
/** A timeout costs a real client seconds. A shorter one lets its abort race with the commit. */
const MAX_COMMIT_TIMEOUT_MS = 200;

/** One call of a transaction's function, and what the client reported about it. */
interface Attempt {
  readonly writes: Map<string, string | null>;
  /** It is known once the client sends a `prepare`. */
  name?: string;
  outcome?: "committed" | "aborted" | "unknown";
}

export class RealClients {
  readonly #cluster: Cluster;
  readonly #open: typeof openDatabase;
  readonly #shards: number;
  readonly #keys: readonly string[];
  readonly #attempts: Attempt[] = [];
  #areTransactionsOver = false;

  constructor(
    cluster: Cluster,
    open: typeof openDatabase,
    shards: number,
    keys: readonly string[],
  ) {
    this.#cluster = cluster;
    this.#open = open;
    this.#shards = shards;
    this.#keys = keys;
  }

  /** Takes one run. `getModel` returns what has really been committed so far. */
  async run(getModel: () => IsolationCheck): Promise<void> {
    await Promise.all([this.#moveRanges(), this.#runTransactions()]);
    // This reads every key, so it ends only once all abandoned transactions are decided.
    const rows = await this.#openClient("audit").transaction((tx) => tx.list(), {
      patienceMs: Number.MAX_SAFE_INTEGER,
    });
    const model = getModel();
    requireEqual("The final rows", rows, model.listRows({ from: "", until: null }));
    for (const attempt of this.#attempts) requireTrueOutcome(attempt, model);
    const { nodes } = this.#cluster.getSnapshot();
    if (Object.values(nodes).some(({ up }) => !up)) await this.#commitDuringOutage();
  }

  /** The random transactions may all have ended before the outage, and are allowed to fail. */
  async #commitDuringOutage(): Promise<void> {
    const writeKeys = async (tx: Transaction): Promise<void> => {
      for (const key of [this.#keys[0], ...this.#keys.slice(-1)]) await tx.put(key, "outage");
    };
    await this.#openClient("writer").transaction(writeKeys);
  }

  #openClient(id: string): Database {
    const { request } = this.#cluster.connect(id);
    return this.#open(createGroupClient(request), { close, time: this.#cluster.time });
  }

  async #moveRanges(): Promise<void> {
    const { draw, time } = this.#cluster;
    const db = this.#openClient("mover");
    let moves = 0;
    const changeRange = async (key: string): Promise<void> => {
      const range = (await db.ranges()).find(({ from }) => from === key);
      if (range === undefined) return db.split(key);
      if (draw.chance(0.2)) return db.merge(key);
      await db.move(key, (range.shard + 1) % this.#shards);
      moves++;
    };
    while (!this.#areTransactionsOver && moves < MOVES) {
      // A random merge may be invalid, and nodes may be down.
      await changeRange(drawOneOf(draw, MOVED_KEYS)).catch(() => undefined);
      await time.sleep(draw.choose(500));
    }
  }

  async #runTransactions(): Promise<void> {
    const runClient = async (_: unknown, client: number): Promise<void> => {
      for (let i = 0; i < TRANSACTIONS_PER_CLIENT; i++) await this.#runSession(`t${client}.${i}`);
    };
    await Promise.all(Array.from({ length: CLIENTS }, runClient));
    this.#areTransactionsOver = true;
    this.#cluster.heal();
  }

  /** Runs one transaction in a new session, until it ends or its client dies. */
  async #runSession(id: string): Promise<void> {
    let attempt: Attempt | undefined;
    const client = new FaultyClient(this.#cluster, id, (name) => {
      if (attempt) attempt.name = name;
    });
    const db = this.#open(client.groups, { close, time: client.time });
    const runAttempt = (tx: Transaction): Promise<void> => {
      attempt = { writes: new Map() };
      return this.#runOperations(tx, attempt, `${id}/${this.#attempts.push(attempt)}`);
    };
    const report = (outcome: Attempt["outcome"] & string): void => {
      if (attempt) attempt.outcome ??= outcome;
    };
    const ended = db.transaction(runAttempt, { onRetry: () => report("aborted") }).then(
      () => report("committed"),
      (error) =>
        error instanceof TransactionFailed ? report(error.outcome) : Promise.reject(error),
    );
    await Promise.race([ended, client.died]);
  }

  /** Reads, writes and deletes random keys. */
  async #runOperations(tx: Transaction, { writes }: Attempt, value: string): Promise<void> {
    const { draw } = this.#cluster;
    if (draw.chance(0.1)) await tx.list();
    for (let left = 1 + draw.choose(4); left > 0; left--) {
      const key = drawOneOf(draw, this.#keys);
      if (draw.chance(0.4)) await tx.get(key, { forUpdate: draw.chance(0.3) });
      else writes.set(key, draw.chance(0.2) ? null : value);
    }
    for (const [key, written] of writes)
      await (written === null ? tx.delete(key) : tx.put(key, written));
  }
}

const close = async (): Promise<void> => undefined;

/** The connection and the clock of a client that may stall, die, or time out while it commits. */
class FaultyClient {
  readonly groups: GroupClient;
  readonly time: Timing;
  /** Resolves if the client dies. */
  readonly died: Promise<void>;
  readonly #cluster: Cluster;
  #die: () => void = () => {};
  #stalls = 0;

  constructor(cluster: Cluster, id: string, onPrepare: (transaction: string) => void) {
    const session = cluster.connect(id);
    const groups = createGroupClient(session.request);
    this.#cluster = cluster;
    this.died = new Promise((resolve) => {
      this.#die = () => resolve(session.die());
    });
    this.time = {
      ...cluster.time,
      every: (milliseconds, run) =>
        cluster.time.every(milliseconds, () => this.#stalls === 0 && run()),
    };
    this.groups = {
      ...groups,
      shard: (of, command) => {
        if (command.type === "prepare") onPrepare(command.transaction);
        return this.#send(command, () => groups.shard(of, command));
      },
    };
  }

  async #send<T>(command: ShardRequest, send: () => Promise<T>): Promise<T> {
    const { draw, time, isCalm } = this.#cluster;
    if (isCalm || !["prepare", "decide", "finish"].includes(command.type)) return send();
    if (draw.chance(CLIENT_FAULT_PROBABILITY))
      await (draw.chance(0.6) ? this.#stall() : this.#die());
    const commits = command.type === "decide" || (command.type === "prepare" && command.commits);
    if (!commits || !draw.chance(COMMIT_TIMEOUT_PROBABILITY)) return send();
    // The reply is lost. The request arrives before the client gives up, or only afterwards.
    const delayMs = draw.chance(0.5) ? draw.choose(2 * MAX_COMMIT_TIMEOUT_MS) : 0;
    time
      .sleep(delayMs)
      .then(send)
      .catch(() => undefined);
    await time.sleep(draw.choose(MAX_COMMIT_TIMEOUT_MS));
    throw new RequestFailed(0, "unknown", "no answer");
  }

  async #stall(): Promise<void> {
    this.#stalls++;
    await this.#cluster.time.sleep(STALL_MS);
    this.#stalls--;
  }
}

const requireTrueOutcome = ({ name, writes, outcome }: Attempt, model: IsolationCheck): void => {
  const commit = model.commits.find((other) => other.name === name);
  if (outcome === "aborted" && commit !== undefined)
    throw new Error(`Transaction ${name} has committed, but its client reported an abort.`);
  if (outcome === "committed" || commit !== undefined)
    requireEqual(
      `The writes of the committed transaction ${name}`,
      Object.fromEntries(commit?.writes ?? []),
      Object.fromEntries(writes),
    );
};

const requireEqual = (subject: string, actual: unknown, expected: unknown): void => {
  if (!isDeepStrictEqual(actual, expected))
    throw new Error(
      `${subject} are ${JSON.stringify(actual)}, but should be ${JSON.stringify(expected)}.`,
    );
};
