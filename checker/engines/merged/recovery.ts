// Proves that a design recovers from every state within `faultsWithin`, even if it must go beyond that bound.
//
// Take an election whose faults end by term 2, when the votes are split. It needs term 3 or 4 to elect a leader.
// Beyond the bound its run is *calm*: it has no faults, its networks have room, and a timeout fires only in a
// wait. One merged graph cannot show that, because it does not know when the network is quiet. So there is one
// small graph for each *stage*, which is the time between two timeouts (recovery-stage.ts):
//
//     the graph within the bound --timeout--> stage 1 --timeout--> stage 2
//     split votes in term 2                   term 3               term 4, and every run elects a leader
//
// The rules of loop-rules.ts find the waits of a graph, and the messages that may be left in each. A timeout
// from a wait is an *entry* of the next stage, which starts with only those messages, and the ones that the
// timeout sends. Any other step that crosses the bound is an entry of stage 1, with all its state's messages.
//
// The goal is proved if some stage has no entry, no stage has a loop that a timeout need not end, and no step
// leaves the types. headroom.ts then rules out that a limit has ended the recovery, and recovery-audit.ts
// tests the graphs. Without a proof, rising-runs.ts looks for a real run that shows why.
//
// Weak fairness would let a node that cannot win use up any number of terms before another one tries. So the
// timeouts *take turns* here, and the result says so if that has left out a run.
//
// "Recovery beyond a bound" in docs/explanation/how-the-checker-works.md has the theorem.
import { SpecError } from "../../../specs/language/spec-error.ts";
import { FAULT_BOUND, type Model } from "../../model/definition/model.ts";
import { EngineDifference } from "../../model/semantics/engine-difference.ts";
import { findExhaustedNumber } from "../../model/semantics/fault-bound.ts";
import type { LivenessTable } from "../../search/liveness-table.ts";
import type { Finding } from "../../search/search.ts";
import { discardArrays } from "../compiled/state/accessors/array-accessors.ts";
import { CalmGraph, createCalmSteps } from "../real/calm-graph.ts";
import { RandomCalmRuns } from "../real/random-calm-runs.ts";
import type { RealSteps } from "../real/real-steps.ts";
import { RisingRuns } from "../real/rising-runs.ts";
import { findStrongTimeout, StepKinds } from "../real/step-kinds.ts";
import { type Guides, HASTY_WEIGHT } from "./guided-search.ts";
import { Headroom } from "./headroom.ts";
import type { LivenessProver } from "./liveness-prover.ts";
import type { MergedSteps } from "./merged-steps.ts";
import { RecoveryAudit } from "./recovery-audit.ts";
import type { RecoveryProof } from "./recovery-proof.ts";
import {
  type CutMove,
  type Entry,
  type Goal,
  listCrossings,
  Stage,
  type StageContext,
} from "./recovery-stage.ts";
import * as text from "./recovery-text.ts";

const MAX_STAGES = 200;
const BYTES_PER_ENTRY = 300;
/** The cases of a property share these runs. */
const AUDIT_RUNS = 60;
const MAX_STEMS = 6;
const MAX_STATES_FOR_STEMS = 20_000;
const RANDOM_STEMS = 40;
const MAX_RANDOM_STEM_STEPS = 30;
const STEM_SEED = 3;

export interface RecoveryFailure {
  /** Why the case is not proved. */
  readonly obstacle: string;
  /** Set if a more precise graph would not help. */
  readonly isFinal: boolean;
  /** A real violation, or a run with `rising`. */
  readonly finding?: Finding | undefined;
}

/** Ends a proof. A real run that shows why may go through `origin`. */
class Obstacle extends Error {
  readonly origin: Entry | undefined;

  constructor(message: string, origin?: Entry) {
    super(message);
    this.origin = origin;
  }
}

const getRoundKey = ({ round }: Entry): string => `${round.fired} ${round.owed}`;
const getKey = (entry: Entry): string =>
  `${entry.source} ${entry.possible.toString(32)} ${entry.instance.number} ${entry.owes} ${getRoundKey(entry)}`;

const groupByRound = (entries: Iterable<Entry>): Entry[][] => {
  const groups = new Map<string, Entry[]>();
  for (const entry of entries) {
    const key = getRoundKey(entry);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(entry);
  }
  return [...groups.values()];
};

/** Lists the entries on the way to this one, from the step across the bound. */
const listEntries = (last: Entry): Entry[] =>
  last.previous === undefined ? [last] : [...listEntries(last.previous), last];

export class Recovery {
  /** Why the steps beyond the bound cannot be merged. The merged steps are then of no further use. */
  refusal: string | undefined;
  readonly #context: StageContext;
  readonly #inner: LivenessProver;
  readonly #guides: Guides;
  readonly #calmSteps: RealSteps;
  #headroom: Headroom | undefined;
  /** These hold the memory of the case that is being proved. */
  #stage: Stage | undefined;
  #calm: CalmGraph | undefined;
  #rising: RisingRuns | undefined;
  #entryCount = 0;

  constructor(
    model: Model,
    steps: MergedSteps,
    real: RealSteps,
    inner: LivenessProver,
    guides: Guides,
  ) {
    const kinds = new StepKinds(model, inner.graph.stepLabels);
    this.#context = { model, steps, real, kinds, hasPairs: guides.graph.sets.hasPairs };
    this.#inner = inner;
    this.#guides = guides;
    this.#calmSteps = createCalmSteps(model);
  }

  get bytes(): number {
    const parts = [this.#stage, this.#calm, this.#rising];
    return parts.reduce((sum, one) => sum + (one?.bytes ?? 0), BYTES_PER_ENTRY * this.#entryCount);
  }

  /** Call this only for a case that holds in the runs within the bounds. `table` is about their graph. */
  *prove(index: number, table: LivenessTable): Generator<void, RecoveryProof | RecoveryFailure> {
    const { model, steps } = this.#context;
    const refusal = this.refusal ?? this.#findRefusal();
    if (refusal !== undefined) return { obstacle: refusal, isFinal: true };
    this.#calm = new CalmGraph(model, this.#calmSteps, index);
    try {
      return yield* this.#tryProof(index, table);
    } catch (error) {
      discardArrays();
      if (steps.hidden.refusal !== undefined) {
        this.refusal = text.describeRefusal(steps.hidden.refusal);
        // The graph within the bound is complete, so what it has proved still stands.
        steps.hidden.refusal = undefined;
        return { obstacle: this.refusal, isFinal: true };
      }
      if (!(error instanceof SpecError) || error instanceof EngineDifference) throw error;
      return { obstacle: text.describeError(error.message), isFinal: true };
    } finally {
      this.#stage = this.#calm = this.#rising = undefined;
      this.#entryCount = 0;
    }
  }

  #findRefusal(): string | undefined {
    const { model } = this.#context;
    const forced = findStrongTimeout(model);
    if (forced !== undefined) return text.describeStrongTimeout(model.actions[forced].name);
    if (this.#context.real.boundsOfInitials.has(FAULT_BOUND)) return text.STARTS_BEYOND;
    return this.#guides.graph.cut[FAULT_BOUND] === 0 ? text.NOTHING_CROSSES : undefined;
  }

  *#tryProof(
    index: number,
    table: LivenessTable,
  ): Generator<void, RecoveryProof | RecoveryFailure> {
    const { model, steps, real } = this.#context;
    if (this.#headroom === undefined) {
      this.#headroom = new Headroom(model, steps);
      yield* this.#headroom.findTerms(this.#inner.graph);
    }
    const headroom = this.#headroom;
    const audit = new RecoveryAudit(this.#calm!);
    const cases = model.liveness.filter(({ name }) => name === model.liveness[index].name);
    yield* audit.takeRuns(real.initials, Math.ceil(AUDIT_RUNS / cases.length));
    audit.addGraph(this.#guides.graph);
    const goal = this.#createGoal(index, table.kind);
    const highest = headroom.highestWithin;
    const idleActions: string[] = [];
    try {
      const crossings = yield* listCrossings(goal, this.#inner, table);
      yield* this.#followStages(goal, crossings, function* (stage, idle) {
        for (const [i, value] of (yield* headroom.addGraph(stage.prover!.graph)).entries())
          highest[i] = Math.max(highest[i], value);
        idleActions.push(...idle);
        audit.addGraph(stage.graph);
      });
    } catch (error) {
      if (error instanceof Obstacle) return yield* this.#explain(error);
      throw error;
    }
    audit.rejectUncovered();
    const limit = yield* headroom.findLimit(highest);
    if (limit !== undefined) return yield* this.#explain(new Obstacle(text.describeLimit(limit)));
    return {
      highest: Object.fromEntries(headroom.terms.map(({ name }, i) => [name, highest[i]])),
      needsTurns: goal.needsTurns,
      onlyWhileOwed: [...goal.onlyWhileOwed],
      isBounded: goal.isBounded,
      idleActions,
    };
  }

  #createGoal(index: number, kind: Goal["kind"]): Goal {
    const { model, steps } = this.#context;
    const { name, of } = steps.hidden.model.liveness[index];
    const memoize = (column: "raised" | "met") =>
      steps.memoize(name, (state) => of(state)[column], model.liveness[index].of);
    const [isRaised, isMet] = [memoize("raised"), memoize("met")];
    const notes = { needsTurns: false, isBounded: false, onlyWhileOwed: new Set<string>() };
    return { index, kind, isRaised, isMet, ...notes };
  }

  *#followStages(
    goal: Goal,
    crossings: Entry[],
    visit: (stage: Stage, idleActions: readonly string[]) => Generator<void, void>,
  ): Generator<void, void> {
    const frontiers = new Set<string>();
    // The goal of `eventuallyAlways` may hold through endless timeouts. These are the entries since the last
    // stage in which it may be false, and coming back to one of them does no harm.
    const harmless = new Set<string>();
    for (let entries = crossings; ; ) {
      const byKey = new Map(entries.map((entry) => [getKey(entry), entry]));
      for (const key of harmless) byKey.delete(key);
      if (byKey.size === 0) return;
      const frontier = `${harmless.size} ${[...byKey.keys()].sort()}`;
      if (frontiers.has(frontier) || frontiers.size >= MAX_STAGES)
        throw this.#createEndlessObstacle(entries[0]);
      frontiers.add(frontier);

      entries = [];
      let mayMissGoal = false;
      for (const group of groupByRound(byKey.values())) {
        const { stage, idleActions } = yield* this.#proveStage(goal, group);
        yield* visit(stage, idleActions);
        for (const exit of yield* stage.listExits()) entries.push(exit);
        mayMissGoal ||= stage.mayMissGoal;
        this.#entryCount = byKey.size + entries.length;
      }
      yield* this.#followOneRun(goal, entries.at(-1));
      if (mayMissGoal) harmless.clear();
      else for (const key of byKey.keys()) harmless.add(key);
    }
  }

  /** A stage with one entry is tiny, so this finds most livelocks long before the whole stages do. */
  *#followOneRun(goal: Goal, first: Entry | undefined): Generator<void, void> {
    const seen = new Set<string>();
    for (let entry = first; entry !== undefined && !seen.has(getKey(entry)); ) {
      if (seen.size >= MAX_STAGES) throw this.#createEndlessObstacle(entry);
      seen.add(getKey(entry));
      const { stage } = yield* this.#proveStage(goal, [entry]);
      entry = (yield* stage.listExits()).at(-1);
    }
  }

  /** Throws unless every run of the stage meets its goal, or goes on to a timeout. */
  *#proveStage(goal: Goal, entries: readonly Entry[]) {
    const stage = (this.#stage = new Stage(this.#context, goal, entries));
    yield* stage.explore();
    if (stage.cut !== undefined) throw this.#createCutObstacle(stage.cut);
    const { suspects, obstacle, idleActions } = yield* stage.prove();
    if (stage.graph.error !== undefined) throw new Obstacle(text.describeError(stage.graph.error));
    const origin = stage.findOrigin(suspects[0]?.states[0] ?? 0);
    if (obstacle !== undefined) throw new Obstacle(text.describeBeyond(obstacle), origin);
    return { stage, idleActions };
  }

  #createEndlessObstacle(last: Entry): Obstacle {
    const names = listEntries(last).map(({ instance }) => instance.step.name);
    return new Obstacle(text.describeEndlessRun(names), last);
  }

  #createCutObstacle({ source, instance, leavesTypes, origin }: CutMove): Obstacle {
    const { model, steps } = this.#context;
    if (!leavesTypes) return new Obstacle(text.describeOtherBound(instance.step.name));
    const { action, before, args } = steps.toRealStep(source, instance);
    const field = findExhaustedNumber(model, action, before, args);
    const names = [...listEntries(origin), { instance }].map((one) => one.instance.step.name);
    return new Obstacle(text.describeOverflow(field, names), origin);
  }

  /** A real run says more than the merged one, and it may be a violation. */
  *#explain({ message, origin }: Obstacle): Generator<void, RecoveryFailure> {
    const headroom = this.#headroom!;
    this.#stage = undefined;
    this.#rising = new RisingRuns(this.#calm!, headroom.terms, (top) => headroom.findLimit(top));
    const [initial] = this.#context.real.initials;
    const stems = origin === undefined ? [] : yield* this.#findStems(listEntries(origin)[0]);
    const starts = [[initial], ...stems].map((run) => this.#calm!.start(run));
    // No real run may follow the merged one, although other faults do lead to a livelock.
    const random = new RandomCalmRuns(this.#calm!, STEM_SEED);
    for (let i = 0; i < RANDOM_STEMS; i++)
      starts.push(yield* random.takeFaults(this.#context.real.initials, MAX_RANDOM_STEM_STEPS));
    const finding = yield* this.#rising.search(starts);
    const limit = finding ? undefined : this.#rising.limit;
    const obstacle = finding?.rising
      ? text.describeRisingRun(finding.rising)
      : limit
        ? text.describeLimit(limit)
        : message;
    return { obstacle, isFinal: finding !== undefined || limit !== undefined, finding };
  }

  /** Returns real runs to the merged state from which an entry crosses the bound. */
  *#findStems({ source }: Entry): Generator<void, Int32Array[][]> {
    const { graph } = this.#guides;
    const wanted = graph.table.find(source);
    const guide = yield* this.#guides.start([wanted], HASTY_WEIGHT);
    const stems: Int32Array[][] = [];
    let visits = 0;
    for (let state = 0; state < MAX_STATES_FOR_STEMS && stems.length < MAX_STEMS; state++) {
      if (!(yield* guide.reach(state))) break;
      // The first real states of a merged one have nearly the same messages, so later ones are skipped.
      if (graph.findState(guide.table.copy(state)) === wanted && ++visits === 2 ** stems.length)
        stems.push(guide.buildRun(state));
    }
    return stems;
  }
}
