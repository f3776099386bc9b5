/**
 * Logs of several nodes without a common clock: each is in order, and between them only the spec says what came first. Looks for one
 * order of all events that the spec can follow. Where it cannot go on, it first goes back to where one of the events that come next was
 * still possible, and then tries some other orders.
 */
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { coverageOf, SAMPLES } from "../coverage.ts";
import type { Divergence } from "../divergence.ts";
import { explain, type SeenStep } from "../explain.ts";
import type { Seen } from "../seen.ts";
import { Tally } from "../tally.ts";
import { type Advance, type Candidates, NOTHING, Tracker } from "../tracker.ts";
import { lineOf } from "./follow-log.ts";
import type { Logged } from "./log-event.ts";
import type { LogOptions, LogResult } from "./log-result.ts";
import { Observer } from "./observer.ts";
import type { Log, Pool } from "./pool.ts";

/** So many steps can be taken back at least. */
const WINDOW = 1_000;
/** So often an event is put before others that made it impossible, and so many more orders are tried where there is none. */
const MOVES = 20_000;
const TRIES = 2_000;
const MEMORY = 50_000;

interface Taken {
  readonly log: Log;
  readonly logged: Logged;
  readonly step: SeenStep;
  from: Candidates;
  /** What else could have come next. */
  readonly others: Log[];
}

/** The furthest that any order came, and what was next in each log. */
interface Furthest {
  readonly steps: number;
  readonly path: readonly Taken[];
  readonly at: Candidates;
  readonly next: readonly Logged[];
}

export const interleave = async (
  instance: Instance<AnySpec>,
  pool: Pool,
  options: LogOptions,
): Promise<LogResult> => {
  const { window: _shown, ...limits } = options;
  const tracker = new Tracker(instance, limits);
  const search = new Interleaving(tracker, pool);
  const found = await search.run();
  const common = {
    schema: 1 as const,
    target: tracker.model.target,
    ...coverageOf(tracker, search, SAMPLES),
    steps: found.steps,
  };
  if (found.kind === "order") {
    const { empty } = search.tally;
    const because =
      "no action of the spec was ever matched to an observation, so nothing was checked";
    return {
      ...common,
      verdict: empty ? "inconclusive" : "conforms",
      ...(empty ? { because } : {}),
    };
  }
  const { divergence, at, waiting, isCertain } = found;
  return {
    ...common,
    verdict: isCertain ? "diverges" : "inconclusive",
    ...(isCertain ? {} : { because: "too many orders of the events are possible to try them all" }),
    ...(at ? { at: lineOf(at) } : {}),
    waiting: waiting.map(lineOf),
    divergence,
  };
};

type Found =
  | { readonly kind: "order"; readonly steps: number }
  | {
      readonly kind: "none";
      readonly steps: number;
      readonly divergence: Divergence;
      readonly at: Logged | undefined;
      readonly waiting: readonly Logged[];
      readonly isCertain: boolean;
    };

class Interleaving {
  readonly tally: Tally;
  mostCandidates = 1;
  private readonly tracker: Tracker;
  private readonly observer: Observer;
  private readonly pool: Pool;
  private readonly steps = new WeakMap<Logged, SeenStep>();
  private path: Taken[] = [];
  private settled = 0;
  private first: Seen = NOTHING;
  private furthest: Furthest | undefined;
  private failed = new Set<string>();
  private tried = new Set<string>();

  constructor(tracker: Tracker, pool: Pool) {
    this.tracker = tracker;
    this.pool = pool;
    this.observer = new Observer(tracker);
    this.tally = new Tally(tracker.model);
  }

  async run(): Promise<Found> {
    await this.pool.fill();
    const begun = this.begin();
    if (begun.kind !== "matched") return this.explained([], undefined, begun, undefined, [], true);
    let now = begun.to;
    let [moves, tries] = [0, 0];
    let next = this.heads();
    for (;;) {
      const taken = this.advance(now, next);
      if (taken) {
        now = taken;
        if (this.path.length >= 2 * WINDOW) this.settle();
        if (this.tracker.size > MEMORY) now = this.forget(now);
        if (this.pool.isShort) await this.pool.fill();
        next = this.heads();
        if (next.length > 0 && !this.failed.has(this.situation(now))) continue;
        if (next.length === 0) return this.done();
      } else if (this.path.length + this.settled > (this.furthest?.steps ?? -1)) {
        const blocked = this.heads().map((log) => log.next as Logged);
        this.furthest = {
          steps: this.path.length + this.settled,
          path: [...this.path],
          at: now,
          next: blocked,
        };
      }
      this.failed.add(this.situation(now));
      const moved = moves <= MOVES ? this.moved() : undefined;
      const back = moved ?? (++tries <= TRIES ? this.back() : undefined);
      if (moved) moves++;
      if (!back) return this.blamed(moves <= MOVES);
      now = back.from;
      next = back.others;
    }
  }

  /** The latest moment at which an event that comes next was possible: something after it has made it impossible. */
  private moved(): Pick<Taken, "from" | "others"> | undefined {
    const next = this.pool.logs.filter((log) => log.next !== undefined);
    for (let i = this.path.length - 1; i >= 0 && next.length > 0; i--) {
      const { from, log } = this.path[i];
      // Nothing of a log can come before what stands before it there.
      const own = next.indexOf(log);
      if (own >= 0) next.splice(own, 1);
      for (const other of next) {
        const key = `${this.settled + i} ${from.index} ${this.pool.logs.indexOf(other)} ${other.taken}`;
        const { seen } = this.stepOf(other.next as Logged);
        if (this.tried.has(key) || this.tracker.advance(from, seen).kind !== "matched") continue;
        this.tried.add(key);
        while (this.path.length > i) this.back();
        return { from, others: [other, ...this.heads().filter((each) => each !== other)] };
      }
    }
    return undefined;
  }

  private back(): Taken | undefined {
    const last = this.path.pop();
    last?.log.giveBack();
    return last;
  }

  /** What comes next in each log, the earliest first. */
  private heads(): Log[] {
    return this.pool.logs.filter((log) => log.next !== undefined).sort(earlier);
  }

  private begin(): Advance {
    const starts = this.pool.logs.filter(({ next }) => next?.event.start !== undefined);
    const looks = starts.map((log) => this.observer.start(log.next as Logged));
    for (const log of starts)
      if (log.next?.event.does === undefined) {
        log.take();
        log.settle(1);
      }
    this.first = {
      key: looks.map(({ key }) => key).join(),
      leaves: looks.flatMap(({ leaves }) => leaves),
    };
    return this.tracker.start(this.first);
  }

  /** Takes the first of the events that the spec can follow. */
  private advance(from: Candidates, next: readonly Log[]): Candidates | undefined {
    for (const [i, log] of next.entries()) {
      const logged = log.next as Logged;
      const step = this.stepOf(logged);
      const came = this.tracker.advance(from, step.seen);
      if (came.kind !== "matched") continue;
      log.take();
      this.path.push({ log, logged, step, from, others: next.slice(i + 1) });
      this.mostCandidates = Math.max(this.mostCandidates, came.to.states.length);
      return came.to;
    }
    return undefined;
  }

  private stepOf(logged: Logged): SeenStep {
    const known = this.steps.get(logged);
    if (known) return known;
    const step = this.observer.step(logged);
    this.steps.set(logged, step);
    return step;
  }

  private situation(now: Candidates): string {
    return `${now.index} ${this.pool.logs.map(({ taken }) => taken).join()}`;
  }

  private done(): Found {
    for (const taken of this.path) this.count(taken);
    return { kind: "order", steps: this.settled + this.path.length };
  }

  private count({ from, step }: Taken): void {
    this.tally.add(this.tracker.advance(from, step.seen));
  }

  /** The first half of the steps stays as it is. */
  private settle(): void {
    const kept = this.path.slice(0, WINDOW);
    this.path = this.path.slice(WINDOW);
    this.settled += WINDOW;
    this.first = kept[WINDOW - 1].step.seen.after;
    this.failed.clear();
    this.tried.clear();
    for (const taken of kept) this.count(taken);
    for (const log of new Set(kept.map((taken) => taken.log)))
      log.settle(kept.filter((taken) => taken.log === log).length);
  }

  private forget(now: Candidates): Candidates {
    const [kept, ...froms] = this.tracker.forget([now, ...this.path.map(({ from }) => from)]);
    this.path.forEach((taken, i) => {
      taken.from = froms[i];
    });
    this.failed.clear();
    this.tried.clear();
    this.furthest = undefined;
    return kept;
  }

  /** How many of the others could go on if it had been allowed. */
  private unblockedBy(logged: Logged, { states }: Candidates, next: readonly Logged[]): number {
    const { ways } = this.stepOf(logged).seen.does;
    const after = ways.flatMap((way) =>
      way.length === 1 ? states.flatMap((at) => this.tracker.states.forced(at, way[0])) : [],
    );
    if (after.length === 0 || after.length > 100) return 0;
    return next.filter(
      (other) =>
        other !== logged && this.tracker.paths(after, this.stepOf(other).seen).ends.length > 0,
    ).length;
  }

  /** Of all that could not come next, that for which the others wait, or else which the spec comes closest to. */
  private blamed(isCertain: boolean): Found {
    const { path, at, next } = this.furthest as Furthest;
    for (const taken of path) this.count(taken);
    const told = next.map((logged) => {
      const step = this.stepOf(logged);
      const came = this.tracker.advance(at, step.seen);
      return { logged, found: this.explained(path, step, came, logged, [], isCertain) };
    });
    const rank = new Map(
      told.map((one) => [
        one,
        TELLING.length * this.unblockedBy(one.logged, at, next) -
          TELLING.indexOf(one.found.divergence.class),
      ]),
    );
    told.sort((one, other) => (rank.get(other) as number) - (rank.get(one) as number));
    const [best, ...others] = told;
    return { ...best.found, waiting: others.map(({ logged }) => logged) };
  }

  private explained(
    path: readonly Taken[],
    step: SeenStep | undefined,
    came: Advance,
    at: Logged | undefined,
    waiting: readonly Logged[],
    isCertain: boolean,
  ): Found & { kind: "none" } {
    const steps = [...path.map((taken) => taken.step), ...(step ? [step] : [])];
    const start = path[0]?.from ?? this.furthest?.at;
    const run = { omitted: this.settled, first: this.first, start, steps };
    const divergence = explain(this.tracker, run, came);
    return { kind: "none", steps: this.settled + path.length, divergence, at, waiting, isCertain };
  }
}

const TELLING: readonly Divergence["class"][] = [
  "invariant-violated",
  "post-mismatch",
  "needs-more-hidden",
  "guard-false",
  "pre-mismatch",
  "no-action-enabled",
];

/** In one file by their lines, else by their clocks, else whoever has done least. */
const earlier = (one: Log, other: Log): number => {
  const [a, b] = [one.next as Logged, other.next as Logged];
  if (a.event.time !== undefined && b.event.time !== undefined) return a.event.time - b.event.time;
  return a.file === b.file ? a.line - b.line : one.taken - other.taken;
};
