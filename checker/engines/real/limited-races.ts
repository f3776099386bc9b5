// Looks for a livelock that only a limit ends, whatever that limit is on and however it is written.
//
// Two nodes outbid each other while a pool of four ids lasts. The ids are no term, so no evidence about terms shows
// that limit. But a real calm run does, because it has a *lap* that it can repeat:
//
//     outbid(a), outbid(b) | outbid(a), outbid(b) | outbid(a) is disabled
//
// A lap is fair and misses the goal. It ends as it began, except that some numbers have moved on (state-shift.ts).
// A correct design has laps too, as when it copies a log entry by entry. So a lap counts only if it raises a term without
// waiting for a timeout, or if the run could have left it for the goal without using the numbers up.
//
// The walks are random, so they can miss a lap. They add to the evidence of retry-evidence.ts, and do not replace it.

import { ignoreSpecErrors } from "../../model/call-spec.ts";
import { isActionEnabled } from "../../model/semantics/step.ts";
import type { NumberField } from "../../model/state/numbers.ts";
import { createRandom } from "../../platform/random.ts";
import { describeCondition, listGuardReads } from "../../trace/explain/failed-guard.ts";
import {
  type CalmGraph,
  type CalmStep,
  isPossible,
  isTimeout,
  listPositions,
  type Position,
} from "./calm-graph.ts";
import { RandomCalmRuns } from "./random-calm-runs.ts";
import { quoteGuard } from "./retry-evidence.ts";
import { StateShifts } from "./state-shift.ts";
import { identifyProcess, isPathTo } from "./terms.ts";

const WALKS = 300;
const SEED = 5;
/** The walks take turns in how many random steps, with any faults, may come before them. */
const STEPS_WITH_FAULTS = [3, 6, 20];
const MAX_MOVES = 80;
/** An action of the lowest rank may have to wait for this many moves. */
const MAX_RANK = 16;
/** A walk gives up once the goal has been one step away for this many moves. */
const MAX_MOVES_NEAR_GOAL = 16;
/** One move in this many lets the run settle, and then fires a timeout. */
const MOVES_PER_TIMEOUT = 24;
const MAX_STATES_TO_GOAL = 300;
/** A number that wraps around could go on forever. */
const MAX_LAPS = 100;

export interface LimitedRace {
  /** The actions of a lap. */
  readonly actions: readonly string[];
  /** The one that the limit stops, and the condition of its guard that is false, if one is. */
  readonly stopped: string;
  readonly guard?: string;
  /** A number that each lap moves, and its last value. */
  readonly field: NumberField;
  readonly value: number;
}

/** A step and where it leads. A timeout comes after the steps that settle the run, which belong to its move. */
interface Move {
  readonly step: CalmStep;
  readonly end: Position;
}

/** Where a lap could not be repeated. */
interface Stop {
  readonly at: Position;
  readonly step: CalmStep;
  /** The complete laps before it, including the first. */
  readonly laps: number;
  readonly lastLap: readonly [start: Position, end: Position];
}

export class LimitedRaces {
  readonly #graph: CalmGraph;
  readonly #fields: readonly NumberField[];
  readonly #terms: readonly NumberField[];
  readonly #shifts: StateShifts;
  readonly #random = createRandom(SEED, 1);
  readonly #names = new WeakMap<CalmStep, string>();
  readonly #signatures: string[] = [];
  readonly #values: (readonly number[])[] = [];
  readonly #examined = new Set<string>();

  /** `fields` has all numbers and sizes of the state, and `terms` those that cross `faultsWithin`. */
  constructor(graph: CalmGraph, fields: readonly NumberField[], terms: readonly NumberField[]) {
    this.#terms = terms;
    this.#shifts = new StateShifts(graph.model.variables, fields);
    this.#graph = graph;
    this.#fields = fields;
  }

  *search(): Generator<void, LimitedRace | undefined> {
    const { real } = this.#graph;
    const runs = new RandomCalmRuns(this.#graph, SEED);
    for (let count = 0; count < WALKS; count++) {
      const maxSteps = STEPS_WITH_FAULTS[count % STEPS_WITH_FAULTS.length];
      const race = yield* this.#walk(yield* runs.takeFaults(real.initials, maxSteps));
      if (race !== undefined) return race;
    }
    return undefined;
  }

  /**
   * Keeps away from the goal, and examines each lap that it closes. Random steps would hardly ever close one, so a walk
   * ranks the actions at random, and then always takes the best. A step that has waited long goes first.
   */
  *#walk(start: Position): Generator<void, LimitedRace | undefined> {
    const ranks = this.#graph.model.actions.map(() => this.#random.below(MAX_RANK));
    const moves: Move[] = [];
    const getStart = (index: number) => moves[index - 1]?.end ?? start;
    let waited = new Map<number, number>();
    for (let nearGoal = 0; moves.length < MAX_MOVES && nearGoal < MAX_MOVES_NEAR_GOAL; yield) {
      const at = getStart(moves.length);
      const all = this.#listOwnMoves(at);
      const own = all.filter((move) => this.#mayTake(move));
      nearGoal = own.length < all.length ? nearGoal + 1 : 0;
      const mayWait = own.length === 0 || (moves.length + 1) % MOVES_PER_TIMEOUT === 0;
      const timeouts = mayWait ? yield* this.#listTimeouts(at) : [];
      waited = new Map(own.map(({ step }) => [step.label, (waited.get(step.label) ?? 0) + 1]));
      const getRank = ({ step }: Move) => ranks[step.action] + waited.get(step.label)!;
      const move =
        this.#pick(timeouts.filter((one) => this.#mayTake(one))) ??
        own.sort((a, b) => getRank(b) - getRank(a))[0];
      if (move === undefined) break;
      waited.delete(move.step.label);
      moves.push(move);
      for (let first = moves.length - 1; first >= 0; first--) {
        if (!this.#isLap(getStart(first), move.end)) continue;
        const race = yield* this.#examineLap(getStart(first), moves.slice(first));
        if (race !== undefined) return race;
        break;
      }
    }
    return undefined;
  }

  *#examineLap(start: Position, lap: readonly Move[]): Generator<void, LimitedRace | undefined> {
    const { end } = lap[lap.length - 1];
    const key = `${start.state} ${end.state}`;
    if (this.#examined.has(key)) return undefined;
    this.#examined.add(key);
    const stop = yield* this.#repeatUntilStopped(start, lap);
    if (stop === undefined) return undefined;
    const graph = this.#graph;
    const moved = this.#listMoved(start, end);
    const guard = this.#findFalseCondition(stop);

    const counters = moved.filter(({ schema }) =>
      this.#terms.every((term) => term.schema !== schema),
    );
    const isDuel = counters.length < moved.length && !lap.some(({ step }) => isTimeout(step));
    // The messages at the start of the first lap may be old ones. So a single lap is enough only if something counts it.
    const isCounted = counters.some((field) => isDuel || guard?.reads(field));
    if (stop.laps === 1 && !isCounted) return undefined;
    const [before, after] = stop.lastLap.map((at) => graph.decode(at));
    if (!this.#shifts.keepsOrder(before, after)) return undefined;
    if (!isDuel && !(yield* this.#canWin(start, end, stop.at))) return undefined;

    const field =
      [...counters, ...moved].find((one) => guard?.reads(one)) ?? counters[0] ?? moved[0];
    const positions = listPositions(end, start).slice(1);
    const mover = positions.find((at) => this.#listMoved(at.previous!, at).includes(field))!;
    const getName = ({ action }: CalmStep) => graph.model.actions[action].name;
    return {
      actions: positions.map(({ step }) => getName(step!)),
      stopped: getName(guard ? stop.step : mover.step!),
      ...(guard && { guard: guard.text }),
      field,
      value: this.#read(stop.at, field),
    };
  }

  #isLap(start: Position, end: Position): boolean {
    const graph = this.#graph;
    if (this.#getSignature(start) !== this.#getSignature(end)) return false;
    const moved = this.#listMoved(start, end);
    const hasValues = (field: NumberField) =>
      Number.isFinite(this.#read(start, field) + this.#read(end, field));
    return (
      moved.length > 0 &&
      moved.every(hasValues) &&
      graph.countMessages(end) >= graph.countMessages(start) &&
      this.#missesGoal(start, end) &&
      this.#shifts.differOnlyIn(moved, graph.decode(start), graph.decode(end))
    );
  }

  /** Whether these steps miss the goal, although each step that is due is taken or disabled at some point. */
  #missesGoal(start: Position, end: Position): boolean {
    const positions = listPositions(end, start);
    let starved = this.#graph.findDue(start);
    for (const at of positions.slice(1)) starved &= this.#graph.findDue(at) & ~at.step!.constraints;
    if (starved !== 0n) return false;
    return this.#graph.kind === "eventuallyAlways"
      ? positions.some(({ owes }) => owes)
      : positions.every(({ owes }) => owes);
  }

  /** Returns undefined if it is fairness that ends the laps, as when only the messages of low ballots may be ignored. */
  *#repeatUntilStopped(first: Position, lap: readonly Move[]): Generator<void, Stop | undefined> {
    let lastLap: Stop["lastLap"] = [first, lap[lap.length - 1].end];
    for (let laps = 1; laps < MAX_LAPS; laps++) {
      const [, start] = lastLap;
      // A process may have several messages of one type to receive, so there may be several ways to repeat a step.
      let ends = [start];
      for (const { step } of lap) {
        const next = new Map<number, Position>();
        for (const at of ends) {
          const moves = isTimeout(step) ? yield* this.#listTimeouts(at) : this.#listOwnMoves(at);
          for (const move of moves)
            if (this.#getName(move.step) === this.#getName(step) && this.#mayTake(move))
              next.set(move.end.state, move.end);
        }
        if (next.size === 0)
          return this.#isOnlyEarly(ends[0], step)
            ? undefined
            : { at: ends[0], step, laps, lastLap };
        ends = [...next.values()];
        yield;
      }
      const end = ends.find((one) => this.#isLap(start, one));
      if (end === undefined) {
        // The limit may show only in what is enabled after this lap.
        const at = ends.find((one) => this.#missesGoal(start, one));
        return at && { at, step: lap[0].step, laps, lastLap };
      }
      lastLap = [start, end];
    }
    return undefined;
  }

  /** Whether a timeout is enabled, and only has to wait for other steps. */
  #isOnlyEarly(at: Position, step: CalmStep): boolean {
    const isSame = (one: CalmStep) =>
      this.#getName(one) === this.#getName(step) && one.target !== at.state;
    return isTimeout(step) && this.#graph.listSteps(at).some(isSame);
  }

  /** Whether a run can leave the lap for the goal, with its numbers no further than at its end, and not all used up. */
  *#canWin(start: Position, end: Position, last: Position): Generator<void, boolean> {
    const moved = this.#listMoved(start, end);
    const measureLead = (field: NumberField, at: Position, other: Position) =>
      Math.sign(this.#read(end, field) - this.#read(start, field)) *
      (this.#read(at, field) - this.#read(other, field));
    const isEarly = (at: Position) =>
      moved.every((field) => measureLead(field, at, end) <= 0) &&
      moved.some((field) => measureLead(field, at, last) < 0);
    const open = listPositions(end, start).filter(isEarly);
    const seen = new Set(open.map(({ state }) => state));
    for (let count = 1; open.length > 0 && count <= MAX_STATES_TO_GOAL; count++, yield) {
      const at = open.pop()!;
      if (at.isMet) return true;
      const own = this.#listOwnMoves(at);
      const waits = own.length === 0 || count % MOVES_PER_TIMEOUT === 0;
      for (const { end: next } of [...own, ...(waits ? yield* this.#listTimeouts(at) : [])]) {
        if (!seen.has(next.state) && isEarly(next)) open.push(next);
        seen.add(next.state);
      }
    }
    return false;
  }

  /** The arguments of a step that receives a message have changed since the first lap, so its guard cannot be asked. */
  #findFalseCondition({ at, step }: Stop) {
    const { model } = this.#graph;
    const action = model.actions[step.action];
    if (action.parameters.some(({ source }) => source.kind === "drawn")) return undefined;
    const state = this.#graph.decode(at);
    const condition = action.conditions.find((one) =>
      ignoreSpecErrors(
        () => !isActionEnabled(model, { ...action, conditions: [one] }, state, step.args),
      ),
    );
    if (condition === undefined) return undefined;
    const reads = listGuardReads(model, action, step.args, condition, state);
    return {
      text: quoteGuard(describeCondition(condition)),
      // A guard reads the size of a set or a map through its members.
      reads: (field: NumberField) =>
        reads.some(({ path }) =>
          isPathTo(path, { ...field, name: field.name.replace(/\.size$/, "[]") }),
        ),
    };
  }

  /** A spec may rightly allow only a few requests, so they are no part of a lap. */
  #listOwnMoves(at: Position): Move[] {
    return this.#graph
      .listOwnSteps(at)
      .filter((step) => isPossible(step) && !step.isRequest)
      .map((step) => ({ step, end: this.#graph.take(at, step) }));
  }

  *#listTimeouts(at: Position): Generator<void, Move[]> {
    const wait = yield* this.#graph.settle(at);
    if (!wait?.missesGoal) return [];
    return wait.timeouts
      .filter((step) => isPossible(step) && step.target !== wait.position.state)
      .map((step) => ({ step, end: this.#graph.take(wait.position, step) }));
  }

  /** The goal of `eventuallyAlways` may hold for a while in each lap. */
  #mayTake({ end }: Move): boolean {
    return this.#graph.kind === "eventuallyAlways" || end.owes || !end.previous!.owes;
  }

  /** Names a step without the numbers and ids in its arguments, which each lap changes. */
  #getName(step: CalmStep): string {
    if (!this.#names.has(step))
      this.#names.set(
        step,
        `${step.action}(${identifyProcess(this.#graph.model, step.action, step.args)})`,
      );
    return this.#names.get(step)!;
  }

  /** It is the same for two states in which the same processes can take the same actions. */
  #getSignature(at: Position): string {
    return (this.#signatures[at.state] ??= this.#graph
      .listSteps(at)
      .filter((step) => step.type !== "fault" && !step.isRequest && step.target !== at.state)
      .map((step) => this.#getName(step))
      .sort()
      .join());
  }

  #pick(moves: readonly Move[]): Move | undefined {
    return moves[this.#random.below(moves.length)];
  }

  #listMoved(start: Position, end: Position): NumberField[] {
    const [before, after] = [this.#measure(start), this.#measure(end)];
    return this.#fields.filter((_, i) => before[i] !== after[i]);
  }

  #read(at: Position, field: NumberField): number {
    return this.#measure(at)[this.#fields.indexOf(field)];
  }

  #measure(at: Position): readonly number[] {
    return (this.#values[at.state] ??= this.#fields.map((field) =>
      field.readHighest(this.#graph.decode(at)),
    ));
  }
}
