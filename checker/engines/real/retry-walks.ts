// Random real runs, with any faults and beyond `faultsWithin`, that try to make one step raise a term again and
// again. retry-evidence.ts says which step, and draws the conclusions.
//
// A plain random run soon elects a leader, and then nothing rises. So the walks remember where a term has just
// risen, and most of them start from the best of those places.

import { ignoreSpecErrors } from "../../model/call-spec.ts";
import { runWithoutLimits } from "../../model/schema/bounds.ts";
import { applyOrCut, CutStep } from "../../model/semantics/overflow.ts";
import { listLeaves, type StateLeaf } from "../../model/state/leaves.ts";
import type { NumberField } from "../../model/state/numbers.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import { createRandom } from "../../platform/random.ts";
import { CUT } from "../../search/state-graph.ts";
import type { CalmGraph, CalmStep } from "./calm-graph.ts";
import { listRaisedStarts } from "./raised-starts.ts";
import { identifyProcess, isInMessage, type Raiser, RiseLog } from "./terms.ts";
import { TryCounters } from "./try-counters.ts";

/** A walk ends after this many steps in which no term has risen, or after `MAX_STEPS` in all. */
const MAX_STEPS_WITHOUT_RISE = 40;
const MAX_STEPS = 200;
const MAX_STARTS_OF_LEVEL = 16;

/** The end of a real run. */
export interface WalkEnd {
  readonly state: number;
  /** For each raiser, the states to which its steps have led in that run. */
  readonly rises: ReadonlyMap<Raiser, readonly number[]>;
}

/** What a walk tries to do. */
export interface WalkAim {
  readonly field: NumberField;
  /** The raiser whose steps it wants. With `height`, those of the same action by any process will do. */
  readonly raiser?: Raiser | undefined;
  /** The value from which it wants a rise. Without one, it wants as many rises as possible. */
  readonly height?: number;
}

export class RetryWalks {
  /** What the walks have seen. A step that does not fit the types counts as a rise from infinity. */
  readonly seen: RiseLog;
  /** For each raiser, its step in the run in which it has risen most often. */
  readonly lastSteps = new Map<Raiser, { readonly end: WalkEnd; readonly step: CalmStep }>();
  /** The raisers that have taken two steps in one run, and left all counters as they were. */
  readonly cycling = new Set<Raiser>();
  /** For each raiser that is entered here, the highest value that its steps have replaced. */
  readonly replaced = new Map<Raiser, number>();
  readonly #graph: CalmGraph;
  readonly #leaves: readonly StateLeaf[];
  readonly #counters: TryCounters;
  readonly #random = createRandom(1, 0);
  readonly #values: (readonly number[])[] = [];
  readonly #processes = new WeakMap<CalmStep, string>();
  /** The places to start from: for a number by its value, and for a raiser by its count of rises. */
  readonly #starts = new Map<NumberField | Raiser, Map<number, WalkEnd[]>>();
  readonly #raisedStarts = new Map<NumberField, readonly number[]>();

  constructor(graph: CalmGraph, fields: readonly NumberField[]) {
    this.seen = new RiseLog(fields);
    this.#graph = graph;
    this.#leaves = listLeaves(graph.model.variables);
    this.#counters = new TryCounters(graph, fields);
  }

  /** Takes one walk, and returns its states. */
  *walk(aim: WalkAim, start = this.#pickStart(aim)): Generator<void, number[]> {
    const states: number[] = [];
    const odds = 1 << this.#random.below(4);
    // An action that each process takes only once must be saved until the term is high.
    const savesAction = aim.height !== undefined && start.rises.size === 0 && this.#isOneIn(2);
    // Nothing may rise once the goal is met, but another design needs a leader before it can lose one.
    const avoidsGoal = this.#isOneIn(2);
    let [at, lastRise] = [start, 0];
    while (states.length < Math.min(MAX_STEPS, lastRise + MAX_STEPS_WITHOUT_RISE)) {
      states.push(at.state);
      const steps = this.#graph.listSteps(at).filter(({ target }) => target !== at.state);
      const ends = new Map(steps.map((step) => [step, this.#noteStep(at, step)]));
      const isLow = savesAction && this.#read(at.state, aim.field) < aim.height!;
      const possible = steps.filter(
        ({ action, target }) => target !== CUT && !(isLow && action === aim.raiser?.action),
      );
      if (possible.length === 0) break;
      const open = possible.filter(
        ({ target }) => avoidsGoal && !this.#graph.moveTo(undefined, target).isMet,
      );
      const step = this.#pickStep(
        this.#selectUseful(open.length > 0 ? open : possible, at, aim),
        aim,
        odds,
      );
      if (this.#read(step.target, aim.field) > this.#read(at.state, aim.field))
        lastRise = states.length;
      at = ends.get(step)!;
      yield;
    }
    return states;
  }

  /** Lets later walks to a height also start with a higher number. Returns whether that is new, and possible. */
  allowRaisedStarts({ field, height }: WalkAim): boolean {
    if (height === undefined || this.#raisedStarts.has(field)) return false;
    const starts = listRaisedStarts(this.#graph, field, height);
    this.#raisedStarts.set(field, starts);
    return starts.length > 0;
  }

  /** Returns the most rises of the wanted raiser, or else how near it and all others have come to the wanted value. */
  measureProgress({ field, raiser, height }: WalkAim): number {
    if (height === undefined) return raiser ? this.seen.getRaiser(raiser).times : 0;
    const own = raiser ? [...this.seen.getRaiser(raiser).to] : [];
    const reached = [...(this.#starts.get(field)?.keys() ?? [])];
    return Math.min(height, Math.max(...reached)) + Math.min(height, Math.max(0, ...own));
  }

  /** Records the steps of a run in a log. */
  logRun(log: RiseLog, run: readonly { state: number; step: CalmStep }[]): void {
    const sinceFault = new Set<Raiser>();
    for (const { state, step } of run) {
      if (step.type === "fault") sinceFault.clear();
      for (const [i, field] of log.fields.entries()) {
        const [from, to] = [this.#read(state, field), this.#read(step.target, field)];
        log.highest[i] = Math.max(log.highest[i], to);
        if (to <= from || step.type === "fault" || step.constraints === 0n) continue;
        for (const raiser of this.#addRise(log, step, field, from, to)) {
          raiser.times++;
          raiser.repeats ||= sinceFault.has(raiser);
          sinceFault.add(raiser);
        }
      }
    }
  }

  /** The terms have few values, so a walk that counts the rises of one raiser mostly avoids those of others. */
  #selectUseful(steps: readonly CalmStep[], at: WalkEnd, aim: WalkAim): readonly CalmStep[] {
    if (aim.height !== undefined || aim.raiser === undefined || this.#isOneIn(6)) return steps;
    const height = this.#read(at.state, aim.field);
    const raises = ({ target }: CalmStep) => this.#read(target, aim.field) > height;
    const { action, process } = aim.raiser;
    const isWanted = (step: CalmStep) =>
      step.constraints !== 0n &&
      (action ?? step.action) === step.action &&
      (process === undefined || this.#isOwn(step, aim));
    const wanted = steps.filter((step) => raises(step) && isWanted(step));
    const others = steps.filter((step) => !raises(step));
    return [wanted, others, steps].find(({ length }) => length > 0)!;
  }

  /** Most steps are deliveries, or losses and timeouts would keep the design from getting anywhere. */
  #pickStep(steps: readonly CalmStep[], aim: WalkAim, odds: number): CalmStep {
    const ordinary = steps.filter((step) => step.type === "ordinary" && !step.isRequest);
    const own = steps.filter((step) => step.type !== "fault" && this.#isOwn(step, aim));
    const preferred = [ordinary.filter((step) => step.isDelivery), ordinary, own];
    const some = preferred.find(({ length }) => length > 0 && !this.#isOneIn(odds)) ?? steps;
    const action = this.#pick([...new Set(some.map((step) => step.action))]);
    return this.#pick(some.filter((step) => step.action === action));
  }

  /** Most walks start as near to their aim as a walk has come. That may be a dead end, so others start lower. */
  #pickStart({ field, raiser, height }: WalkAim): WalkEnd {
    const raised = (height !== undefined && this.#raisedStarts.get(field)) || [];
    if (raised.length > 0 && this.#isOneIn(4))
      return { state: this.#pick(raised), rises: new Map() };
    // The highest terms may all come from runs in which the wanted process has stopped.
    const isOwn = raiser && (height === undefined || this.#isOneIn(2));
    const owner = isOwn ? this.seen.getRaiser(raiser) : field;
    const starts = this.#starts.get(owner) ?? new Map<number, WalkEnd[]>();
    const levels = [...starts.keys()].sort((a, b) => b - a);
    const wanted = isOwn ? Infinity : (height ?? Infinity);
    let at = Math.max(0, levels.filter((level) => level >= wanted).length - 1);
    while (this.#isOneIn(2)) at++;
    if (at < levels.length && !this.#isOneIn(8)) return this.#pick(starts.get(levels[at])!);
    const initial = this.#graph.start([this.#pick(this.#graph.real.initials)]);
    return { state: initial.state, rises: new Map() };
  }

  /** Records the rises of a step, whether the walk then takes it or not. Returns the end of the longer run. */
  #noteStep(at: WalkEnd, step: CalmStep): WalkEnd {
    const isCut = step.target === CUT;
    const before = this.#readAll(at.state);
    const after = isCut ? this.#readAfterCut(at, step) : this.#readAll(step.target);
    const reset = this.#counters.listReset(at.state, step);
    if (reset.length === 0 && after.every((value, i) => value <= before[i]))
      return { state: step.target, rises: at.rises };
    const rises = new Map(at.rises);
    const end = { state: step.target, rises };
    for (const [i, field] of this.seen.fields.entries()) {
      if (after[i] <= before[i]) continue;
      if (!isCut) this.#addStart(field, after[i], end, field);
      if (step.type === "fault") continue;
      for (const raiser of this.#addRise(this.seen, step, field, before[i], after[i])) {
        // A term that has fallen may be adopted again, which takes none of the tries that a limit counts.
        if (raiser.createsValues && isInMessage(step.args, after[i])) continue;
        if (this.replaced.has(raiser)) this.#noteReplaced(raiser, at, step);
        const earlier = rises.get(raiser) ?? [];
        const count = earlier.length + 1;
        rises.set(raiser, [...earlier, step.target]);
        this.#counters.noteTry(raiser, at.state, step);
        const isAlike = (state: number) => this.#counters.areAlike(state, step.target);
        if (!isCut && earlier.some(isAlike)) this.cycling.add(raiser);
        if (isCut) raiser.from.add(Number.POSITIVE_INFINITY);
        else this.#addStart(raiser, count, end, field);
        if (count <= raiser.times) continue;
        raiser.times = count;
        if (!isCut) this.lastSteps.set(raiser, { end, step });
      }
    }
    for (const raiser of reset) rises.delete(raiser);
    return end;
  }

  #addRise(log: RiseLog, step: CalmStep, field: NumberField, from: number, to: number): Raiser[] {
    const { action, args, constraints } = step;
    return log.addRise(
      { action, args, process: this.#getProcess(step), isFair: constraints !== 0n },
      field,
      from,
      to,
    );
  }

  /** A full level keeps the runs with the lowest terms, which have the most room left. */
  #addStart(owner: NumberField | Raiser, level: number, end: WalkEnd, field: NumberField): void {
    if (!this.#starts.has(owner)) this.#starts.set(owner, new Map());
    const levels = this.#starts.get(owner)!;
    const known = levels.get(level) ?? [];
    if (known.some(({ state }) => state === end.state)) return;
    const all = [end, ...known].sort(
      (a, b) => this.#read(a.state, field) - this.#read(b.state, field),
    );
    levels.set(level, all.slice(0, MAX_STARTS_OF_LEVEL));
  }

  #noteReplaced(raiser: Raiser, at: WalkEnd, step: CalmStep): void {
    const [before, after] = [this.#graph.decode(at), this.#decodeAfter(at, step)];
    const [values] = runWithoutLimits(() =>
      this.#leaves
        .filter(({ group, read }) => group === raiser.field.name && read(before) !== read(after))
        .map(({ read }) => Number(read(before))),
    );
    this.replaced.set(raiser, Math.max(this.replaced.get(raiser)!, ...values));
  }

  #readAfterCut(at: WalkEnd, step: CalmStep): readonly number[] {
    const after = this.#decodeAfter(at, step);
    return runWithoutLimits(() => this.#measure(after))[0];
  }

  /** The result may not fit the types. */
  #decodeAfter(at: WalkEnd, { action, args, target }: CalmStep): PlainState {
    if (target !== CUT) return this.#graph.decode({ state: target });
    const { model } = this.#graph;
    const before = this.#graph.decode(at);
    const result = ignoreSpecErrors(() => applyOrCut(model, model.actions[action], before, args));
    return result instanceof CutStep ? result.after : (result ?? before);
  }

  #read(state: number, field: NumberField): number {
    return this.#readAll(state)[this.seen.fields.indexOf(field)];
  }

  #readAll(state: number): readonly number[] {
    const graph = this.#graph;
    return (this.#values[state] ??= this.#measure(graph.real.decode(graph.pack({ state }))));
  }

  #measure(state: PlainState): number[] {
    return this.seen.fields.map((field) => field.readHighest(state));
  }

  #isOwn(step: CalmStep, { raiser }: WalkAim): boolean {
    return this.#getProcess(step) === raiser?.process;
  }

  #getProcess(step: CalmStep): string {
    if (!this.#processes.has(step))
      this.#processes.set(step, identifyProcess(this.#graph.model, step.action, step.args));
    return this.#processes.get(step)!;
  }

  #isOneIn(odds: number): boolean {
    return this.#random.below(odds) === 0;
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random.below(items.length)];
  }
}
