// The symbolic engine: it represents sets of states as decision diagrams, so its cost depends on
// the structure of the state space and not on its size.
//
// How this folder fits together:
// - diagrams/ has the decision diagrams, and state/ maps a state to their bits.
// - learning/ turns the spec's guards, effects and properties into diagrams by running them.
// - source/ reads the text of those functions, to tell where paths can be merged.
// - state-space.ts finds all reachable states, under an order from variable-order.ts.
// - breadth-first.ts gets a share of the time, and more if a shortest trace is needed.
// - property-inspector.ts evaluates properties on sets, and step-counts.ts counts steps.
//   deadlocks.ts and overflows.ts help them with clocks and with steps that leave the types.
// - cross-check.ts compares samples with the reference engine.
// - All of them are generators of tasks (job.ts), which task-runner.ts runs.

import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Model } from "../../model/definition/model.ts";
import type { CheckOptions } from "../../result.ts";
import type { Finding, RunnableSearch, Search, Witnessed } from "../../search/search.ts";
import { auditPaths } from "./audit-paths.ts";
import { BreadthFirstSearch } from "./breadth-first.ts";
import { CrossCheck } from "./cross-check.ts";
import { type Diagram, OutOfMemory } from "./diagrams/node-table.ts";
import { type StateBits, StateCounter } from "./diagrams/traversal.ts";
import { Holder, runTask, type Work } from "./job.ts";
import { OUTSIDE, TooWideError } from "./learning/symbolic-model.ts";
import { endExploration } from "./learning/symbolic-state.ts";
import { PropertyInspector } from "./property-inspector.ts";
import { SideEffectCheck } from "./source/side-effects.ts";
import type { VariableOrder } from "./state/bit-layout.ts";
import { StateSpace } from "./state-space.ts";
import { countSteps, type StepCounts } from "./step-counts.ts";
import { TaskRunner, type Workspace } from "./task-runner.ts";
import { DEFAULT_TUNING, type SymbolicTuning } from "./tuning.ts";
import { isWorthTrials, listCandidateOrders, runTrials } from "./variable-order.ts";

export { TooWideError };

const WORK_PER_TURN = 100_000;
/** Counting the states for the progress line may take this share of the time. */
const PROGRESS_SHARE = 1 / 30;

export class SymbolicSearch implements RunnableSearch {
  readonly engine = "symbolic";
  readonly queue = 0;
  /** The number of states so far. */
  exactStates = 0n;
  /** Properties that are known to fail, while the search looks for their shortest traces. */
  untraced: readonly string[] = [];
  readonly #model: Model;
  readonly #options: CheckOptions;
  #tuning: SymbolicTuning;
  readonly #sideEffects = new SideEffectCheck();
  readonly #orders: readonly VariableOrder[];
  readonly #holder = new Holder();
  #runner: TaskRunner;
  #space: StateSpace;
  #breadthFirst: BreadthFirstSearch;
  #counts: StepCounts | undefined;
  /** The witnesses that hold in some state, which the breadth-first search may not have reached. */
  #distantWitnesses: readonly string[] = [];
  #witnessExamples: readonly StateBits[] = [];
  /** The order on trial, while there are trials. */
  #trial: StateSpace | undefined;
  /** A mistake in the spec. It may be the cause of any violation, so those are not reported. */
  #auditError: unknown;
  #isCountFinal = false;
  #elapsedMs = 0;
  #nextCountMs = 0;
  #maxBytes = Number.POSITIVE_INFINITY;

  /** The model must have no refinements, liveness properties or symmetry. */
  constructor(model: Model, options: CheckOptions, tuning: Partial<SymbolicTuning> = {}) {
    this.#model = model;
    this.#options = options;
    this.#tuning = { ...DEFAULT_TUNING, ...tuning };
    this.#orders = listCandidateOrders(model);
    this.#space = this.#createSpace(this.#orders[0]);
    this.#breadthFirst = this.#createBreadthFirst();
    this.#runner = this.#createRunner();
  }

  get states(): number {
    return Number(this.exactStates);
  }
  get exactGenerated(): bigint {
    return this.#counts?.generated ?? 0n;
  }
  get generated(): number {
    return Number(this.exactGenerated);
  }
  /** Zero unless the breadth-first search has come to its end. */
  get depth(): number {
    return this.#breadthFirst.job.isDone ? this.#breadthFirst.depth : 0;
  }
  get bytes(): number {
    return this.#space.diagrams.table.bytes;
  }
  get nodes(): number {
    return this.#space.diagrams.table.size;
  }
  get cut(): Record<string, number> {
    return toNumbers(this.#counts?.cut);
  }
  get taken(): Record<string, number> {
    return toNumbers(this.#counts?.taken);
  }
  get findings(): readonly Finding[] {
    return this.#auditError === undefined ? this.#breadthFirst.findings : [];
  }
  get witnessed(): ReadonlyMap<string, Witnessed> {
    const distant = this.#distantWitnesses.map((name) => [name, { run: () => [] }] as const);
    return new Map<string, Witnessed>([...distant, ...this.#breadthFirst.witnessed]);
  }
  get failure(): Search["failure"] {
    return this.#breadthFirst.fault;
  }

  /** The properties that were given up before they were decided. */
  get tooWide(): string[] {
    return [...this.#space.tooWide].filter((name) => !this.#breadthFirst.isDecided(name));
  }

  /** The action or property whose learning has taken most of the work, if there is one. */
  findWidestFunction(): string | undefined {
    const { symbolic, diagrams } = this.#space;
    const groups = [...symbolic.groups.values()].sort((a, b) => b.work - a.work);
    const total = groups.reduce((sum, { work }) => sum + work, 0);
    return 2 * total > diagrams.table.work ? groups[0].title : undefined;
  }

  /** Explains which of the widest and the given-up functions are slow because of a side effect. */
  explainSlowness(): string[] {
    const { symbolic } = this.#space;
    const widest = this.findWidestFunction();
    return [...symbolic.groups.values()]
      .filter(({ name, title }) => title === widest || this.tooWide.includes(name))
      .flatMap((group) => symbolic.explainSlowness(group) ?? []);
  }

  advance(
    milliseconds: number,
    limits: { readonly states: number; readonly bytes: number },
  ): ReturnType<Search["advance"]> {
    const start = performance.now();
    const { seconds = Number.POSITIVE_INFINITY } = this.#options;
    this.#maxBytes = limits.bytes;
    try {
      const hardEnd = start + 1_000 * seconds - this.#elapsedMs;
      const status = this.#runner.advance(start + milliseconds, hardEnd);
      if (status === "stuck") throw this.#createStuckError();
      if (status === "spent") throw new TooWideError("the search has reached its limit on work");
      if (status === "memory") return "memory";
      if (status === "done" && this.#breadthFirst.hasStopped) return "violated";
      if (status === "more") this.#updateCount(limits.states);
      if (this.states > limits.states) return "states";
      return status === "done" ? "exhausted" : "more";
    } catch (error) {
      if (error instanceof OutOfMemory) return "memory";
      throw error;
    } finally {
      this.#elapsedMs += performance.now() - start;
    }
  }

  /** With `keepGoing`, the search does not stop at a violation in the first place. */
  continueAfterViolation(): void {}

  /** A slice that was terminated may have left the tables in any state, so the search restarts. */
  recover(): void {
    endExploration();
    this.#holder.release();
    this.#trial = undefined;
    this.#isCountFinal = false;
    this.#space = this.#createSpace(this.#orders[0]);
    this.#breadthFirst = this.#createBreadthFirst();
    this.#runner = this.#createRunner();
  }

  /** A loop that ends in every reachable state may not end in the others. */
  retryAfterTimeout(): boolean {
    const { learning, symbolic } = this.#trial ?? this.#space;
    const { reachableOnly } = this.#tuning;
    if (learning === undefined || reachableOnly.includes(learning.group.title)) return false;
    // Step properties run the effects, too.
    const steps = symbolic.steps[0]?.properties ?? [];
    const titles = [learning, ...steps].map(({ group }) => group.title);
    this.#tuning = { ...this.#tuning, reachableOnly: [...reachableOnly, ...titles] };
    this.recover();
    return true;
  }

  explainTimeout({ message }: Error): SpecError {
    endExploration();
    const subject = this.#space.learning?.group.title ?? "a function of the spec";
    return new SpecError(`${this.#model.spec.name}: ${subject} ${message}`);
  }

  #createStuckError(): TooWideError {
    const subject = this.#space.learning?.group.title ?? "the set of states";
    return new TooWideError(`${subject} is too wide for the symbolic engine`);
  }

  #createSpace(order: VariableOrder): StateSpace {
    return new StateSpace(this.#model, order, this.#sideEffects, this.#tuning);
  }

  #createBreadthFirst(): BreadthFirstSearch {
    return new BreadthFirstSearch(this.#space, this.#options.keepGoing ?? false);
  }

  #createRunner(): TaskRunner {
    const getWorkspace = (): Workspace => {
      const trial = this.#trial;
      const { table } = (trial ?? this.#space).diagrams;
      table.maxBytes = this.#maxBytes;
      if (trial && trial !== this.#space) return { table, listRoots: () => trial.listRoots() };
      const listRoots = () => [
        ...this.#space.listRoots(),
        ...this.#breadthFirst.listRoots(),
        ...this.#holder.diagrams,
      ];
      return { table, listRoots };
    };
    return new TaskRunner(this.#search(), getWorkspace, this.#tuning.maxWork);
  }

  #updateCount(maxStates: number): void {
    const start = performance.now();
    const isWanted = this.#options.onProgress || maxStates < Number.POSITIVE_INFINITY;
    if (this.#isCountFinal || start < this.#nextCountMs) return;
    const counter = new StateCounter(this.#space.diagrams.table);
    for (const states of [this.#breadthFirst.seen, this.#space.collectStates()]) {
      const count = counter.count(states);
      if (count > this.exactStates) this.exactStates = count;
    }
    const share = isWanted ? PROGRESS_SHARE : PROGRESS_SHARE / 4;
    this.#nextCountMs = start + (performance.now() - start) / share;
  }

  *#search(): Work {
    yield* this.#explore(() => isWorthTrials(this.#space, this.#tuning.trialWork));
    if (!this.#space.job.isDone && !this.#breadthFirst.hasStopped) {
      yield* this.#chooseOrder();
      yield* this.#explore(() => false);
    }
    const breadthFirst = this.#breadthFirst;
    if (!breadthFirst.hasStopped) yield* this.#checkAllStates();
    const { fault, hasStopped } = breadthFirst;
    if (fault) throw fault.error;
    const states = hasStopped ? breadthFirst.seen : this.#space.collectStates();
    const expanded = hasStopped ? breadthFirst.expanded : states;
    if (breadthFirst.job.isDone && breadthFirst.seen !== states)
      throw new Error("internal error: saturation and breadth-first search found different states");
    yield* this.#countStates(states);
    this.#auditError = yield* auditPaths(this.#space.symbolic, states);
    if (this.#auditError !== undefined) throw this.#auditError;
    const counts = yield* countSteps(this.#space, expanded);
    yield* this.#compareSamples(expanded, counts.examples);
    this.#counts = counts;
  }

  /** Lets the breadth-first search and saturation take turns. */
  *#explore(canStop: () => boolean): Work {
    const { breadthFirstWork, breadthFirstShare } = this.#tuning;
    const { job } = this.#space;
    const breadthFirst = this.#breadthFirst;
    for (;;) {
      yield* breadthFirst.job.runUntil(breadthFirstWork + breadthFirstShare * job.spent);
      if (job.isDone || breadthFirst.hasStopped || canStop()) return;
      yield* job.runUntil(job.spent + WORK_PER_TURN, canStop);
    }
  }

  *#chooseOrder(): Work {
    const winner = yield* runTrials(
      this.#space,
      this.#orders.slice(1).map((order) => () => this.#createSpace(order)),
      (trial) => {
        this.#trial = trial;
      },
    );
    this.#trial = undefined;
    if (winner === this.#space) return;
    this.#space = winner;
    this.#breadthFirst = this.#createBreadthFirst();
  }

  *#countStates(states: Diagram): Work {
    this.exactStates = yield* runTask(() =>
      new StateCounter(this.#space.diagrams.table).count(states),
    );
    this.#isCountFinal = true;
  }

  #compareSamples(states: Diagram, examples: readonly StateBits[]): Work {
    const given = [...examples, ...this.#witnessExamples];
    return new CrossCheck(this.#space, this.#holder).compareSamples(states, given);
  }

  /** Checks all reachable states at once. Whatever fails, the breadth-first search must find. */
  *#checkAllStates(): Work {
    const { diagrams, symbolic } = this.#space;
    const breadthFirst = this.#breadthFirst;
    const holder = this.#holder;
    const states = this.#space.collectStates();
    const all = yield* holder.compute(() => {
      const outside = diagrams.image(states, symbolic.buildRelation(OUTSIDE));
      return diagrams.union(
        diagrams.union(states, outside),
        symbolic.buildInitialStates("outside"),
      );
    });
    const { outOfReach = [] } = this.#model.instance.options;
    while (!breadthFirst.job.isDone) {
      const inspector = new PropertyInspector(this.#space, holder, (name) =>
        breadthFirst.isDecided(name),
      );
      yield* inspector.checkInvariants(all);
      yield* inspector.checkSteps(states);
      yield* inspector.checkWitnesses(states);
      const { examples, faults } = inspector;
      const failures = examples.filter(
        ({ kind, property }) => kind !== "witness" || outOfReach.includes(property),
      );
      if (failures.length + faults.length === 0) {
        this.#distantWitnesses = examples.map(({ property }) => property);
        this.#witnessExamples = examples.map(({ state }) => state);
        return;
      }
      this.untraced = failures.map(({ property }) => property);
      // A witness that throws somewhere is in order once it has been reached.
      const countDecided = () => breadthFirst.findings.length + breadthFirst.witnessed.size;
      const decided = countDecided();
      const isSettled = (name: string) =>
        breadthFirst.isDecided(name) || this.#space.tooWide.has(name);
      const canStop = () =>
        !breadthFirst.hasStopped && countDecided() > decided && this.untraced.every(isSettled);
      yield* breadthFirst.job.runUntil(Number.POSITIVE_INFINITY, canStop);
      const missed = this.untraced.find((name) => !isSettled(name));
      if (missed !== undefined && !breadthFirst.hasStopped)
        throw new Error(`internal error: the breadth-first search found no trace for ${missed}`);
      this.untraced = [];
    }
  }
}

const toNumbers = (counts: ReadonlyMap<string, bigint> = new Map()): Record<string, number> =>
  Object.fromEntries([...counts].map(([name, count]) => [name, Number(count)]));
