// Remembers what the server answered after each sequence of inputs. A schedule touches the server
// only when it gets to a new sequence. The server is then reset, and catches up.

import type { Answer, Input, QueryResult, ScratchDatabase } from "./scratch-database.ts";

/** Only the reductions need every state. Without them, memory must not grow with the schedules. */
const MAX_OPTIONAL_STATES = 2000;
const MAX_QUERIES_PER_STATE = 100;

/** The server answered the same inputs in two ways. */
export class DivergenceError extends Error {}

interface State {
  readonly id: number;
  readonly transitions: Map<string, { readonly answer: Answer; readonly target: State }>;
  readonly queries: Map<string, QueryResult>;
}

/** Lasts for one search. */
export class AnswerCache {
  states = 0;
  readonly root: State = this.createState();
  /** The cursor whose inputs the server has seen since its last reset. */
  owner: Cursor | undefined;

  constructor(readonly database: ScratchDatabase) {}

  createState(): State {
    return { id: this.states++, transitions: new Map(), queries: new Map() };
  }
}

export interface CursorOptions {
  /** Whether to ask the server even if its answer is known. */
  readonly isLive: boolean;
  readonly needsStateIds: boolean;
}

const describeAnswer = (answer: Answer): string =>
  answer
    .map(({ reply, pause, canResume }) =>
      [reply?.text, pause, canResume && "can resume"].filter(Boolean).join(", "),
    )
    .join("; ");

const requireSame = (subject: string, before: string, now: string): void => {
  if (before !== now)
    throw new DivergenceError(
      `after the same statements, {${subject}} gave {${before}} in one run and {${now}} in another. It depends on something that the search cannot repeat, such as a transaction id, a process id or real randomness.`,
    );
};

/** One schedule's path through the cache. */
export class Cursor {
  state: State;
  private readonly path: { readonly input: Input; readonly answer: Answer }[] = [];
  /** How much of the path the server has seen. */
  private applied = 0;

  constructor(
    private readonly cache: AnswerCache,
    private readonly options: CursorOptions,
  ) {
    this.state = cache.root;
  }

  async apply(input: Input): Promise<Answer> {
    const { cache, options } = this;
    const { connection, nowMs, action } = input;
    const key = `${connection} ${nowMs} ${typeof action === "string" ? action : action.key}`;
    let transition = this.state.transitions.get(key);
    if (transition === undefined) {
      await this.catchUp();
      transition = { answer: await cache.database.apply(input), target: cache.createState() };
      this.applied++;
      if (options.needsStateIds || cache.states < MAX_OPTIONAL_STATES)
        this.state.transitions.set(key, transition);
    }
    this.path.push({ input, answer: transition.answer });
    this.state = transition.target;
    if (options.isLive) await this.catchUp();
    return transition.answer;
  }

  async read(sql: string, nowMs: number): Promise<QueryResult> {
    const { queries } = this.state;
    const key = `${nowMs} ${sql}`;
    const known = queries.get(key);
    if (known !== undefined && !this.options.isLive) return known;
    await this.catchUp();
    const result = await this.cache.database.read(sql, nowMs);
    if (known !== undefined) requireSame(sql, JSON.stringify(known), JSON.stringify(result));
    if (queries.size < MAX_QUERIES_PER_STATE) queries.set(key, result);
    return result;
  }

  /** Like `read`, for bookkeeping that ignores the clock and need not be the same in every run. */
  async readUnchecked(sql: string): Promise<QueryResult> {
    const { queries } = this.state;
    if (!queries.has(sql)) {
      await this.catchUp();
      queries.set(sql, await this.cache.database.read(sql, 0));
    }
    return queries.get(sql)!;
  }

  private async catchUp(): Promise<void> {
    const { cache, path } = this;
    if (cache.owner !== this) {
      cache.owner = this;
      this.applied = 0;
      await cache.database.reset();
    }
    while (this.applied < path.length) {
      const { input, answer } = path[this.applied++];
      const subject =
        typeof input.action === "string" ? "the rest of a statement" : input.action.text;
      requireSame(
        subject,
        describeAnswer(answer),
        describeAnswer(await cache.database.apply(input)),
      );
    }
  }
}
