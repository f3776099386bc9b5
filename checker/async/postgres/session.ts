// The server's side of a connection. A statement runs as a generator, and each `yield` ends a step.
//
// Outside a transaction block, a statement that wrote commits in a second step. Otherwise two such
// statements could never miss each other's rows, and INSERT … WHERE NOT EXISTS would look safe.

import { type Backend, MAX_STATEMENT_MS, SUPERUSER } from "./backend.ts";
import type { Statement } from "./framer.ts";
import { quoteLiteral, type SqlStatement, splitStatements } from "./sql-text.ts";
import {
  CLIENT,
  createParse,
  createQuery,
  FLUSH,
  findError,
  getType,
  RUN_UNNAMED,
  readField,
  readStrings,
  SERVER,
  SYNC,
} from "./wire.ts";

export type Pause = "waits for a lock" | "has yet to commit" | "has more statements";
type Work = AsyncGenerator<Pause, Buffer[]>;

const POLL_MS = 200;
/** ParseComplete, BindComplete and NoData, which a simple query does not get. */
const EXTENDED_ONLY = "12n";
const BLOCK_STARTS = ["begin", "start"];

export class Session {
  pause: Pause | undefined;
  isListening = false;
  private readonly queue: Work[] = [];
  private nowMs = 0;
  /** The time that the server has been told. */
  private clockMs: number | undefined;
  private isSynced = true;

  constructor(
    readonly backend: Backend,
    private readonly observer: Backend,
  ) {}

  get hasWork(): boolean {
    return this.queue.length > 0;
  }

  get isIdle(): boolean {
    return !this.hasWork && this.isSynced && !this.backend.isInBlock;
  }

  /** Seeds `random()`, and becomes the client's user if the schema has such a role. */
  async start(name: string, nowMs: number): Promise<void> {
    const [, user = ""] = /(?:^|\0)user\0([^\0]*)/.exec(this.backend.parameters) ?? [];
    this.clockMs = nowMs;
    const setUser =
      user === SUPERUSER
        ? ""
        : `select set_config('session_authorization', rolname, false) from pg_roles where rolname = ${quoteLiteral(user)}`;
    await this.backend.query(
      `set quorate.ms = ${nowMs}; select setseed(hashtext(${quoteLiteral(name)}) / 2 ^ 31); ${setUser}`,
    );
  }

  /** Takes one step, unless the input has to queue. Returns the reply if there is one. */
  async handle(action: Statement | "resume" | "close", nowMs: number): Promise<Buffer[]> {
    this.nowMs = nowMs;
    if (
      action !== "resume" &&
      this.queue.push(action === "close" ? this.close() : this.serve(action)) > 1
    )
      return [];
    const result = await this.queue[0].next();
    this.pause = result.done ? undefined : result.value;
    if (!result.done) return [];
    this.queue.shift();
    return result.value;
  }

  async canResume(): Promise<boolean> {
    return this.hasWork && !(this.pause === "waits for a lock" && (await this.isBlocked()));
  }

  /** Notifications arrive at any time, but always before the answer to a Sync. */
  async takeNotifications(): Promise<Buffer[]> {
    return this.isListening && this.isIdle ? (await this.backend.call([SYNC])).slice(0, -1) : [];
  }

  private async isBlocked(): Promise<boolean> {
    return (await this.observer.query(`select quorate.is_blocked(${this.backend.pid})`))[0] === "t";
  }

  // biome-ignore lint/correctness/useYield: it waits its turn in the queue, and then takes one step.
  private async *close(): Work {
    await this.backend.recycle();
    this.isSynced = true;
    this.isListening = false;
    return [];
  }

  private async *serve({ frames, begin, sql }: Statement): Work {
    const { backend } = this;
    const types = frames.map(getType).join("");
    if (!backend.isInBlock && this.isSynced && this.clockMs !== this.nowMs) {
      this.clockMs = this.nowMs;
      await backend.query(`set quorate.ms = ${this.nowMs}`);
    }
    if (/\b(reset|discard)\s+all\b/i.test(sql)) this.clockMs = undefined;
    if (begin !== undefined) await backend.query(begin);
    this.isSynced = !types.endsWith(CLIENT.flush);
    this.isListening ||= /\blisten\b/i.test(sql);
    if (types !== CLIENT.query) return yield* this.runExtended(frames);
    const statements = splitStatements(readStrings(frames[0])[0]) ?? [];
    if (statements.length > 1) return yield* this.runBatch(statements);
    if (statements.length === 0 || backend.isInBlock) return yield* this.exchange(frames);
    // Only the extended protocol can put off the commit without changing what a statement may do.
    const reply = yield* this.runExtended([createParse(statements[0].sql), ...RUN_UNNAMED, SYNC]);
    const omitted = findError(reply) ? EXTENDED_ONLY + SERVER.complete : EXTENDED_ONLY;
    return reply.filter((frame) => !omitted.includes(getType(frame)));
  }

  /** Each Execute is a step. */
  private async *runExtended(frames: readonly Buffer[]): Work {
    const [end, next] = frames.flatMap((frame, index) =>
      getType(frame) === CLIENT.execute ? [index + 1] : [],
    );
    const commits = end !== undefined && this.isSynced && !this.backend.isInBlock;
    if (next === undefined && !commits) return yield* this.exchange(frames);
    const reply = yield* this.exchange([...frames.slice(0, end), FLUSH]);
    if (next !== undefined) yield "has more statements";
    else if (await this.hasWritten(reply)) yield "has yet to commit";
    return [...reply, ...(yield* this.runExtended(frames.slice(end)))];
  }

  /** Runs the statements of one query a step at a time, in the implicit transaction that they share. */
  private async *runBatch(statements: readonly SqlStatement[]): Work {
    const { backend } = this;
    let reply: Buffer[] = [];
    let isImplicit = false;
    for (const { sql, verb } of statements) {
      if (findError(reply)) break;
      // Only the last ReadyForQuery is passed on.
      if (reply.pop()) yield "has more statements";
      if (BLOCK_STARTS.includes(verb)) isImplicit = false;
      else if (!backend.isInBlock) {
        await backend.query("begin");
        isImplicit = true;
      }
      reply = reply.concat(yield* this.exchange([createQuery(sql)]));
    }
    if (!isImplicit || !backend.isInBlock) return reply;
    if (await this.hasWritten(reply)) yield "has yet to commit";
    const end = yield* this.exchange([createQuery("commit")]);
    return [...reply.slice(0, -1), ...end.filter((frame) => getType(frame) !== SERVER.complete)];
  }

  private async hasWritten(reply: readonly Buffer[]): Promise<boolean> {
    if (findError(reply)) return false;
    return (
      (
        await this.observer.query(
          `select backend_xid from pg_stat_get_activity(${this.backend.pid})`,
        )
      )[0] !== null
    );
  }

  private async *exchange(frames: readonly Buffer[]): Work {
    const { backend } = this;
    backend.send(frames);
    while (await this.runsIntoLock()) {
      backend.setFrozen(true);
      yield "waits for a lock";
      backend.setFrozen(false);
    }
    const reply = backend.takeReceived();
    const error = findError(reply);
    if (error !== undefined && readField(error, "routine") === "ProcessInterrupts")
      throw new Error(
        `${readField(error, "message")}. The server's timeouts use real time, which the search cannot order. Raise the timeout or turn it off.`,
      );
    return reply;
  }

  /** Polling is for waits that send no notice. Two sightings outlast the check for deadlocks. */
  private async runsIntoLock(): Promise<boolean> {
    let sightings = 0;
    for (let waitedMs = 0; waitedMs < MAX_STATEMENT_MS; waitedMs += POLL_MS) {
      const outcome = await this.backend.wait(POLL_MS);
      if (outcome !== "slow") return outcome === "blocked";
      sightings = (await this.isBlocked()) ? sightings + 1 : 0;
      if (sightings === 2) return true;
    }
    throw new Error(
      `a statement neither ended nor waited for a lock within ${MAX_STATEMENT_MS} ms.`,
    );
  }
}
