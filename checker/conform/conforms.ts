import type { AnySpec, Instance, Mapping } from "../../specs/language/index.ts";
import type { Happened } from "../../specs/language/mapping.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { listMembers, rejectUnknownMembers } from "../../specs/language/unknown-members.ts";
import type { ConformOptions, ConformResult, Inconclusive } from "./conform-result.ts";
import { DEFAULT_SAMPLES, MatchTally, measureCoverage } from "./coverage.ts";
import type { Divergence } from "./divergence.ts";
import {
  explainDivergence,
  explainThrown,
  type LabeledStep,
  type ObservedRun,
} from "./explain-divergence.ts";
import {
  type ConformSystem,
  ImplementationError,
  ImplementationGraph,
  type Move,
} from "./implementation-graph.ts";
import { MappingAdapter } from "./mapping-adapter.ts";
import { type Candidates, type MatchOutcome, Tracker } from "./tracker.ts";

// The implementation and its spec side by side, breadth first: each pair of a state of the one and a set of states of the other
// is expanded once.

// A pair is looked up by one number, of which a state has the lower part.
const MAX_STATES = 2 ** 28;

export class ProductSearch<State, T extends Happened> {
  readonly tally: MatchTally;
  /** The first that is certain, and the first that was given up. */
  divergence: Divergence | undefined;
  abandoned: Divergence | undefined;
  /** A run fits only if hidden steps are taken earlier than they are needed: whoever asks again asks for all of them. */
  needsEager = false;
  mostCandidates = 0;
  private readonly tracker: Tracker;
  private readonly implementation: ImplementationGraph<State, T>;
  private readonly pairs = new Map<number, number>();
  private readonly states: number[] = [];
  private readonly sets: Candidates[] = [];
  private readonly parents: number[] = [];
  /** Which of the steps of its parent led to it. */
  private readonly moveIndices: number[] = [];
  private readonly depths: number[] = [];
  private next = 0;

  constructor(tracker: Tracker, implementation: ImplementationGraph<State, T>) {
    this.tracker = tracker;
    this.implementation = implementation;
    this.tally = new MatchTally(tracker.model);
  }

  get size(): number {
    return this.states.length;
  }
  get queue(): number {
    return this.size - this.next;
  }
  get depth(): number {
    return this.depths.at(-1) ?? 0;
  }

  begin(): void {
    for (const state of this.implementation.initial()) {
      const first = this.implementation.viewOf(state);
      const came = this.tracker.start(first);
      if (came.kind === "matched") this.addPair(state, came.to, -1, -1);
      else
        this.recordDivergence(came, () =>
          explainDivergence(this.tracker, { omitted: 0, first, start: undefined, steps: [] }, came),
        );
    }
  }

  /** Expands pairs for about so long. */
  advance(milliseconds: number, most: number): "more" | "exhausted" | "diverged" | "full" {
    const until = performance.now() + milliseconds;
    for (let i = 0; ; i++) {
      if (this.divergence || this.needsEager) return "diverged";
      if (this.next >= this.size) return "exhausted";
      if (this.size > most) return "full";
      if (i % 16 === 15 && performance.now() >= until) return "more";
      this.expand(this.next++);
    }
  }

  private expand(pair: number): void {
    const moves = this.listMoves(pair);
    for (let place = 0; place < moves.length && !this.divergence && !this.needsEager; place++)
      this.takeMove(pair, moves[place], place);
  }

  private listMoves(pair: number): readonly Move[] {
    try {
      return this.implementation.movesFrom(this.states[pair]);
    } catch (error) {
      if (!(error instanceof ImplementationError)) throw error;
      this.divergence ??= explainThrown(this.tracker, this.traceRunTo(pair), error);
      return [];
    }
  }

  private takeMove(pair: number, { to, observed: seen }: Move, place: number): void {
    const came = this.tracker.advance(this.sets[pair], seen);
    this.tally.add(came);
    if (came.kind === "matched") this.addPair(to, came.to, pair, place);
    else this.recordDivergence(came, () => this.explainMove(pair, place, came));
  }

  private recordDivergence(came: MatchOutcome, explained: () => Divergence): void {
    if (came.kind === "capped") this.abandoned ??= explained();
    else this.divergence ??= explained();
  }

  private explainMove(pair: number, place: number, came: MatchOutcome): Divergence {
    const before = this.traceRunTo(pair);
    const steps = [...before.steps, this.labelStep(this.states[pair], place)];
    if (came.kind === "none") this.needsEager = this.fitsEagerly(before.start, steps);
    return explainDivergence(this.tracker, { ...before, steps }, came);
  }

  /** The steps that led to a pair. */
  private traceRunTo(pair: number): ObservedRun & { readonly start: Candidates } {
    const path: number[] = [];
    for (let at = pair; at >= 0; at = this.parents[at]) path.push(at);
    path.reverse();
    const steps = path
      .slice(1)
      .map((at, i) => this.labelStep(this.states[path[i]], this.moveIndices[at]));
    return {
      omitted: 0,
      first: this.implementation.viewOf(this.states[path[0]]),
      start: this.sets[path[0]],
      steps,
    };
  }

  private labelStep(state: number, place: number): LabeledStep {
    const { action, args } = this.implementation.stepFrom(state, place);
    return { action, args, observed: this.implementation.movesFrom(state)[place].observed };
  }

  private fitsEagerly(start: Candidates, steps: readonly LabeledStep[]): boolean {
    const { settings: freedom } = this.tracker;
    if (freedom.eager || freedom.hidden.length === 0) return false;
    let at = start.states;
    for (const { observed: seen } of steps) {
      const paths = this.tracker.findPaths(at, seen, { ...freedom, eager: true });
      if (paths.capped) return true;
      at = paths.ends;
    }
    return at.length > 0;
  }

  private addPair(state: number, set: Candidates, parent: number, place: number): void {
    const key = set.index * MAX_STATES + state;
    if (this.pairs.has(key)) return;
    this.pairs.set(key, this.size);
    this.states.push(state);
    this.sets.push(set);
    this.parents.push(parent);
    this.moveIndices.push(place);
    this.depths.push(parent < 0 ? 1 : this.depths[parent] + 1);
    this.mostCandidates = Math.max(this.mostCandidates, set.states.length);
  }
}

const SLICE_MS = 50;
type StopReason = "exhausted" | "diverged" | "states" | "time" | "interrupted";

const OPTIONS = listMembers<ConformOptions>({
  states: true,
  seconds: true,
  candidates: true,
  samples: true,
  eager: true,
  signal: true,
  onProgress: true,
});

/**
 * Checks that every run of a system is a run of the spec, as the mapping sees it. The instance's own bounds do not apply.
 *
 * The system is explored breadth first, so a divergence is found on a shortest run. The system must be deterministic: its
 * successors depend on the state alone. If it throws while it lists them, that is a divergence, too.
 * @throws SpecError if the spec, the mapping or an option is wrong. Errors of the mapping are passed on.
 */
export const conforms = async <D extends AnySpec, State, T extends Happened>(
  instance: Instance<D>,
  system: ConformSystem<State, T>,
  mapping: NoInfer<Mapping<D, State, T>>,
  options: ConformOptions = {},
): Promise<ConformResult> => {
  validateOptions(options);
  const { hidden, maxHidden } = mapping;
  const { candidates, eager } = options;
  const tracker = new Tracker(instance, { hidden, maxHidden, candidates, eager });
  const implementation = new ImplementationGraph(
    system,
    new MappingAdapter(tracker, mapping as unknown as Mapping<AnySpec, State, T>),
  );
  const clock = { spent: 0 };
  const explore = () =>
    runSearch(new ProductSearch(tracker, implementation), implementation, options, clock);
  let explored = await explore();
  if (explored.product.needsEager) {
    tracker.settings = { ...tracker.settings, eager: true };
    tracker.forget([]);
    explored = await explore();
  }
  return buildResult(
    tracker,
    implementation,
    explored.product,
    explored.ending,
    options,
    clock.spent / 1_000,
  );
};

const validateOptions = (options: ConformOptions): void => {
  rejectUnknownMembers("the options of conforms", options, OPTIONS);
  for (const name of ["states", "seconds", "samples"] as const) {
    const limit = options[name];
    if (limit !== undefined && !(limit >= 0))
      throw new SpecError(`the option ${name}: expected a number of at least 0, got ${limit}.`);
  }
};

/** In slices, so that signals and whoever waits have their turn. */
const runSearch = async <State, T extends Happened>(
  product: ProductSearch<State, T>,
  implementation: ImplementationGraph<State, T>,
  options: ConformOptions,
  clock: { spent: number },
): Promise<{ readonly product: ProductSearch<State, T>; readonly ending: StopReason }> => {
  const {
    states = Number.POSITIVE_INFINITY,
    seconds = Number.POSITIVE_INFINITY,
    signal,
    onProgress,
  } = options;
  const timed = <R>(work: () => R): R => {
    const start = performance.now();
    try {
      return work();
    } finally {
      clock.spent += performance.now() - start;
    }
  };
  timed(() => product.begin());
  for (;;) {
    if (signal?.aborted) return { product, ending: "interrupted" };
    if (clock.spent >= seconds * 1_000) return { product, ending: "time" };
    const came = timed(() => product.advance(SLICE_MS, states));
    if (came === "full") return { product, ending: "states" };
    if (came !== "more") return { product, ending: came };
    const { size, depth, queue } = product;
    const { size: found, transitions } = implementation;
    onProgress?.({
      states: found,
      transitions,
      product: size,
      depth,
      queue,
      seconds: clock.spent / 1_000,
    });
    await new Promise((resolve) => setTimeout(resolve, 0));
  }
};

const buildResult = <State, T extends Happened>(
  tracker: Tracker,
  implementation: ImplementationGraph<State, T>,
  product: ProductSearch<State, T>,
  ending: StopReason,
  { samples = DEFAULT_SAMPLES }: ConformOptions,
  seconds: number,
): ConformResult => {
  const because = findInconclusiveReason(product, ending);
  const divergence = product.divergence ?? product.abandoned;
  return {
    schema: 1,
    target: tracker.model.target,
    verdict: product.divergence ? "diverges" : because ? "inconclusive" : "conforms",
    ...(because === undefined ? {} : { because }),
    states: implementation.size,
    transitions: implementation.transitions,
    product: product.size,
    depth: product.depth,
    cut: { ...implementation.cut },
    eager: tracker.settings.eager,
    seconds,
    ...measureCoverage(tracker, product, samples),
    ...(divergence === undefined ? {} : { divergence }),
  };
};

const findInconclusiveReason = <State, T extends Happened>(
  product: ProductSearch<State, T>,
  ending: StopReason,
): Inconclusive | undefined => {
  if (product.divergence) return undefined;
  if (ending !== "exhausted" && ending !== "diverged") return ending;
  if (product.abandoned) return "candidates";
  return product.tally.isVacuous ? "nothing-matched" : undefined;
};
