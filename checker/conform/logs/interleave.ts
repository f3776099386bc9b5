/**
 * Logs of several nodes without a common clock: each is in order, and between them only the spec says what came first. Looks for one
 * order of all events that the spec can follow. Where it cannot go on, it first goes back to where one of the events that come next was
 * still possible, and then tries some other orders.
 */
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { DEFAULT_SAMPLES, MatchTally, measureCoverage } from "../coverage.ts";
import type { Divergence } from "../divergence.ts";
import { explainDivergence, type LabeledStep } from "../explain-divergence.ts";
import type { ObservedValues } from "../observation.ts";
import { type Candidates, EMPTY_VIEW, type MatchOutcome, Tracker } from "../tracker.ts";
import { EventDecoder } from "./event-decoder.ts";
import type { LogOptions, LogResult } from "./follow-log.ts";
import { toLogLine } from "./follow-log.ts";
import type { LogSet, NodeLog } from "./node-logs.ts";
import type { LogEntry } from "./read-log.ts";

/** So many steps can be taken back at least. */
const BACKTRACK_WINDOW = 1_000;
/** So often an event is put before others that made it impossible, and so many more orders are tried where there is none. */
const MAX_REORDERINGS = 20_000;
const MAX_BACKTRACKS = 2_000;
const MAX_CACHE_ENTRIES = 50_000;

interface OrderedEvent {
  readonly log: NodeLog;
  readonly entry: LogEntry;
  readonly step: LabeledStep;
  from: Candidates;
  /** What else could have come next. */
  readonly others: NodeLog[];
}

/** The furthest that any order came, and what was next in each log. */
interface LongestOrder {
  readonly steps: number;
  readonly path: readonly OrderedEvent[];
  readonly at: Candidates;
  readonly next: readonly LogEntry[];
}

export const followInterleavedLogs = async (
  instance: Instance<AnySpec>,
  pool: LogSet,
  options: LogOptions,
): Promise<LogResult> => {
  const { window: _shown, ...limits } = options;
  const tracker = new Tracker(instance, limits);
  const search = new InterleavingSearch(tracker, pool);
  const found = await search.run();
  const common = {
    schema: 1 as const,
    target: tracker.model.target,
    ...measureCoverage(tracker, search, DEFAULT_SAMPLES),
    steps: found.steps,
  };
  if (found.kind === "order") {
    const { isVacuous: empty } = search.tally;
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
    ...(at ? { at: toLogLine(at) } : {}),
    waiting: waiting.map(toLogLine),
    divergence,
  };
};

type InterleavingResult =
  | { readonly kind: "order"; readonly steps: number }
  | {
      readonly kind: "none";
      readonly steps: number;
      readonly divergence: Divergence;
      readonly at: LogEntry | undefined;
      readonly waiting: readonly LogEntry[];
      readonly isCertain: boolean;
    };

class InterleavingSearch {
  readonly tally: MatchTally;
  mostCandidates = 1;
  private readonly tracker: Tracker;
  private readonly decoder: EventDecoder;
  private readonly logSet: LogSet;
  private readonly steps = new WeakMap<LogEntry, LabeledStep>();
  private path: OrderedEvent[] = [];
  private committed = 0;
  private first: ObservedValues = EMPTY_VIEW;
  private longest: LongestOrder | undefined;
  private failed = new Set<string>();
  private tried = new Set<string>();

  constructor(tracker: Tracker, pool: LogSet) {
    this.tracker = tracker;
    this.logSet = pool;
    this.decoder = new EventDecoder(tracker);
    this.tally = new MatchTally(tracker.model);
  }

  async run(): Promise<InterleavingResult> {
    await this.logSet.fill();
    const begun = this.begin();
    if (begun.kind !== "matched")
      return this.buildFailure([], undefined, begun, undefined, [], true);
    let now = begun.to;
    let [moves, tries] = [0, 0];
    let next = this.heads();
    for (;;) {
      const taken = this.advance(now, next);
      if (taken) {
        now = taken;
        if (this.path.length >= 2 * BACKTRACK_WINDOW) this.commitOldSteps();
        if (this.tracker.size > MAX_CACHE_ENTRIES) now = this.evictCaches(now);
        if (this.logSet.needsFill) await this.logSet.fill();
        next = this.heads();
        if (next.length > 0 && !this.failed.has(this.positionKey(now))) continue;
        if (next.length === 0) return this.finish();
      } else if (this.path.length + this.committed > (this.longest?.steps ?? -1)) {
        const blocked = this.heads().map((log) => log.next as LogEntry);
        this.longest = {
          steps: this.path.length + this.committed,
          path: [...this.path],
          at: now,
          next: blocked,
        };
      }
      this.failed.add(this.positionKey(now));
      const moved = moves <= MAX_REORDERINGS ? this.moveEventEarlier() : undefined;
      const back = moved ?? (++tries <= MAX_BACKTRACKS ? this.undoLast() : undefined);
      if (moved) moves++;
      if (!back) return this.blameEvent(moves <= MAX_REORDERINGS);
      now = back.from;
      next = back.others;
    }
  }

  /** The latest moment at which an event that comes next was possible: something after it has made it impossible. */
  private moveEventEarlier(): Pick<OrderedEvent, "from" | "others"> | undefined {
    const next = this.logSet.logs.filter((log) => log.next !== undefined);
    for (let i = this.path.length - 1; i >= 0 && next.length > 0; i--) {
      const { from, log } = this.path[i];
      // Nothing of a log can come before what stands before it there.
      const own = next.indexOf(log);
      if (own >= 0) next.splice(own, 1);
      for (const other of next) {
        const key = `${this.committed + i} ${from.index} ${this.logSet.logs.indexOf(other)} ${other.taken}`;
        const { observed: seen } = this.decode(other.next as LogEntry);
        if (this.tried.has(key) || this.tracker.advance(from, seen).kind !== "matched") continue;
        this.tried.add(key);
        while (this.path.length > i) this.undoLast();
        return { from, others: [other, ...this.heads().filter((each) => each !== other)] };
      }
    }
    return undefined;
  }

  private undoLast(): OrderedEvent | undefined {
    const last = this.path.pop();
    last?.log.undoTake();
    return last;
  }

  /** What comes next in each log, the earliest first. */
  private heads(): NodeLog[] {
    return this.logSet.logs.filter((log) => log.next !== undefined).sort(compareNextEvents);
  }

  private begin(): MatchOutcome {
    const starts = this.logSet.logs.filter(({ next }) => next?.event.start !== undefined);
    const looks = starts.map((log) => this.decoder.start(log.next as LogEntry));
    for (const log of starts)
      if (log.next?.event.does === undefined) {
        log.take();
        log.commit(1);
      }
    this.first = {
      key: looks.map(({ key }) => key).join(),
      leaves: looks.flatMap(({ leaves }) => leaves),
    };
    return this.tracker.start(this.first);
  }

  /** Takes the first of the events that the spec can follow. */
  private advance(from: Candidates, next: readonly NodeLog[]): Candidates | undefined {
    for (const [i, log] of next.entries()) {
      const logged = log.next as LogEntry;
      const step = this.decode(logged);
      const came = this.tracker.advance(from, step.observed);
      if (came.kind !== "matched") continue;
      log.take();
      this.path.push({ log, entry: logged, step, from, others: next.slice(i + 1) });
      this.mostCandidates = Math.max(this.mostCandidates, came.to.states.length);
      return came.to;
    }
    return undefined;
  }

  private decode(logged: LogEntry): LabeledStep {
    const known = this.steps.get(logged);
    if (known) return known;
    const step = this.decoder.step(logged);
    this.steps.set(logged, step);
    return step;
  }

  private positionKey(now: Candidates): string {
    return `${now.index} ${this.logSet.logs.map(({ taken }) => taken).join()}`;
  }

  private finish(): InterleavingResult {
    for (const taken of this.path) this.count(taken);
    return { kind: "order", steps: this.committed + this.path.length };
  }

  private count({ from, step }: OrderedEvent): void {
    this.tally.add(this.tracker.advance(from, step.observed));
  }

  /** The first half of the steps stays as it is. */
  private commitOldSteps(): void {
    const kept = this.path.slice(0, BACKTRACK_WINDOW);
    this.path = this.path.slice(BACKTRACK_WINDOW);
    this.committed += BACKTRACK_WINDOW;
    this.first = kept[BACKTRACK_WINDOW - 1].step.observed.after;
    this.failed.clear();
    this.tried.clear();
    for (const taken of kept) this.count(taken);
    for (const log of new Set(kept.map((taken) => taken.log)))
      log.commit(kept.filter((taken) => taken.log === log).length);
  }

  private evictCaches(now: Candidates): Candidates {
    const [kept, ...froms] = this.tracker.forget([now, ...this.path.map(({ from }) => from)]);
    this.path.forEach((taken, i) => {
      taken.from = froms[i];
    });
    this.failed.clear();
    this.tried.clear();
    this.longest = undefined;
    return kept;
  }

  /** How many of the others could go on if it had been allowed. */
  private countUnblocked(
    logged: LogEntry,
    { states }: Candidates,
    next: readonly LogEntry[],
  ): number {
    const { alternatives: ways } = this.decode(logged).observed.does;
    const after = ways.flatMap((way) =>
      way.length === 1
        ? states.flatMap((at) => this.tracker.states.applyIgnoringGuard(at, way[0]))
        : [],
    );
    if (after.length === 0 || after.length > 100) return 0;
    return next.filter(
      (other) =>
        other !== logged &&
        this.tracker.findPaths(after, this.decode(other).observed).ends.length > 0,
    ).length;
  }

  /** Of all that could not come next, that for which the others wait, or else which the spec comes closest to. */
  private blameEvent(isCertain: boolean): InterleavingResult {
    const { path, at, next } = this.longest as LongestOrder;
    for (const taken of path) this.count(taken);
    const told = next.map((logged) => {
      const step = this.decode(logged);
      const came = this.tracker.advance(at, step.observed);
      return { logged, found: this.buildFailure(path, step, came, logged, [], isCertain) };
    });
    const rank = new Map(
      told.map((one) => [
        one,
        CLASSES_BY_RELEVANCE.length * this.countUnblocked(one.logged, at, next) -
          CLASSES_BY_RELEVANCE.indexOf(one.found.divergence.class),
      ]),
    );
    told.sort((one, other) => (rank.get(other) as number) - (rank.get(one) as number));
    const [best, ...others] = told;
    return { ...best.found, waiting: others.map(({ logged }) => logged) };
  }

  private buildFailure(
    path: readonly OrderedEvent[],
    step: LabeledStep | undefined,
    came: MatchOutcome,
    at: LogEntry | undefined,
    waiting: readonly LogEntry[],
    isCertain: boolean,
  ): InterleavingResult & { kind: "none" } {
    const steps = [...path.map((taken) => taken.step), ...(step ? [step] : [])];
    const start = path[0]?.from ?? this.longest?.at;
    const run = { omitted: this.committed, first: this.first, start, steps };
    const divergence = explainDivergence(this.tracker, run, came);
    return {
      kind: "none",
      steps: this.committed + path.length,
      divergence,
      at,
      waiting,
      isCertain,
    };
  }
}

const CLASSES_BY_RELEVANCE: readonly Divergence["class"][] = [
  "invariant-violated",
  "post-mismatch",
  "needs-more-hidden",
  "guard-false",
  "pre-mismatch",
  "no-action-enabled",
];

/** In one file by their lines, else by their clocks, else whoever has done least. */
const compareNextEvents = (one: NodeLog, other: NodeLog): number => {
  const [a, b] = [one.next as LogEntry, other.next as LogEntry];
  if (a.event.time !== undefined && b.event.time !== undefined) return a.event.time - b.event.time;
  return a.file === b.file ? a.line - b.line : one.taken - other.taken;
};
