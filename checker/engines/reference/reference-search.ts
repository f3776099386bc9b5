import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Arguments, Model, ModelAction } from "../../model/definition/model.ts";
import { DEADLOCK } from "../../model/definition/properties.ts";
import { assertDeterministicStep } from "../../model/semantics/determinism.ts";
import {
  PropertyEvaluator,
  type ViolatedProperty,
} from "../../model/semantics/property-evaluator.ts";
import { applyAction, findFailedCondition, listArguments } from "../../model/semantics/step.ts";
import { buildState } from "../../model/state/build-state.ts";
import { listLossyNetworks } from "../../model/state/leaves.ts";
import { recordLosses } from "../../model/state/networks.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import { getStateKey } from "../../model/state/state-key.ts";
import { Orbits } from "../../model/symmetry/orbits.ts";
import type { LivenessTable } from "../../search/liveness-table.ts";
import { LivenessRecorder } from "../../search/liveness-table.ts";
import type { Finding, Search, SearchCoverage, StepLabeler } from "../../search/search.ts";
import { GraphBuilder } from "../../search/state-graph.ts";
import { VisitedStates } from "../../search/visited-states.ts";
import { CoverageTally } from "./coverage-tally.ts";

/** The search as DESIGN.md §4 tells it, one step after the other through the reference engine. */
export const createReferenceSearch = (model: Model): Search => new ReferenceSearch(model);

// In the compiled engine, too, these are the steps that are taken twice.
const isSampled = (generated: number): boolean => generated <= 10_000 || generated % 4_096 === 0;

class ReferenceSearch implements Search {
  readonly engine = "reference";
  generated = 0;
  readonly cut: Record<string, number>;
  readonly taken: Record<string, number>;
  readonly witnessed = new Map<string, { readonly depth: number; run(): PlainState[] }>();
  failure: { run(): PlainState[] } | undefined;

  private readonly model: Model;
  private readonly judge: PropertyEvaluator;
  private readonly tally: CoverageTally;
  private readonly reached = new VisitedStates<PlainState>();
  private readonly found = new Map<string, Finding>();
  private readonly symmetric: Orbits | undefined;
  private work: Iterator<"step" | "room">;
  private wantsRoom = false;
  /** The action that is asked for, and taken. */
  private doing: string | undefined;
  /** How many properties were violated when it was told to go on. */
  private told = 0;
  /** The next state to expand, and the depth beyond which none is any more. */
  private next = 0;
  private last = Number.POSITIVE_INFINITY;

  /** What was counted before the state at hand was expanded. */
  private mark: ReturnType<ReferenceSearch["marked"]>;

  constructor(model: Model) {
    this.model = model;
    this.judge = new PropertyEvaluator(model);
    this.tally = new CoverageTally(model, this.judge.refinements);
    this.cut = Object.fromEntries(
      [...model.within, ...model.allow, ...listLossyNetworks(model.variables)].map(({ name }) => [
        name,
        0,
      ]),
    );
    this.taken = Object.fromEntries(model.actions.map(({ name }) => [name, 0]));
    this.mark = this.marked();
    this.symmetric = model.symmetric.length > 0 ? new Orbits(model) : undefined;
    this.work = this.search();
  }

  /** What tells states apart: up to symmetry, if that is asked for. */
  private key(state: PlainState): string {
    return this.symmetric?.key(state) ?? getStateKey(this.model.variables, state);
  }

  get states(): number {
    return this.reached.size;
  }
  get depth(): number {
    return this.reached.depth;
  }
  get queue(): number {
    return this.reached.size - this.next;
  }
  get bytes(): number {
    return this.reached.bytes;
  }
  get findings(): readonly Finding[] {
    return [...this.found.values()].sort((a, b) => a.depth - b.depth);
  }
  explainTimeout({ message }: Error): SpecError {
    const { name } = this.model.spec;
    return new SpecError(
      `${this.doing === undefined ? name : `${name}.${this.doing}, or a property after it,`} ${message}`,
    );
  }
  coverage(): SearchCoverage {
    return this.tally.coverage();
  }
  stored(): Iterable<PlainState> {
    return this.reached;
  }

  advance(
    milliseconds: number,
    limits: { readonly states: number; readonly bytes: number },
  ): ReturnType<Search["advance"]> {
    const until = performance.now() + milliseconds;
    do {
      if (this.bytes > limits.bytes) return "memory";
      if (this.wantsRoom && this.states >= limits.states) return "states";
      const { value, done } = this.work.next();
      if (done) return this.found.size > this.told ? "violated" : "exhausted";
      this.wantsRoom = value === "room";
    } while (performance.now() < until);
    return "more";
  }

  /** Pauses after each step, and before each state that is stored. */
  private *search(): Generator<"step" | "room", void> {
    for (const initial of this.model.initials)
      yield* this.start(buildState(this.model.variables, initial, `${this.model.spec.name}: init`));
    if (this.found.size === 0) yield* this.expandAll();
  }

  continueAfterViolation(): void {
    this.told = this.found.size;
    this.last = Number.POSITIVE_INFINITY;
    this.work = this.expandAll();
  }

  private marked(): {
    states: number;
    generated: number;
    cut: Record<string, number>;
    taken: Record<string, number>;
  } {
    return {
      states: this.states,
      generated: this.generated,
      cut: { ...this.cut },
      taken: { ...this.taken },
    };
  }

  recover(): void {
    const { states, generated, cut, taken } = this.mark;
    this.reached.truncate(states);
    this.generated = generated;
    Object.assign(this.cut, cut);
    Object.assign(this.taken, taken);
    this.wantsRoom = false;
    this.work = states === 0 ? this.search() : this.expandAll();
  }

  private *expandAll(): Generator<"step" | "room", void> {
    for (
      ;
      this.next < this.reached.size && this.reached.depthOf(this.next) <= this.last;
      this.next++
    ) {
      this.failure = { run: this.runTo(this.next) };
      this.mark = this.marked();
      yield* this.expand(this.next);
    }
    this.mark = this.marked();
    this.failure = undefined;
  }

  private *start(state: PlainState): Generator<"step" | "room", void> {
    this.generated++;
    this.failure = { run: () => [state] };
    const key = this.key(state);
    const isNew = !this.reached.has(key);
    this.report(
      [...(isNew ? this.judge.checkInvariants(state) : []), ...this.judge.checkInitialState(state)],
      -1,
      state,
    );
    if (isNew) yield* this.store(state, key, -1);
    yield "step";
  }

  private *expand(at: number): Generator<"step" | "room", void> {
    const { model } = this;
    const state = this.reached.at(at);
    this.symmetric?.check(state);
    let canAct = false;
    for (const action of model.actions) {
      this.doing = action.name;
      for (const args of listArguments(model, action, state)) {
        const refused = findFailedCondition(model, action, state, args);
        this.tally.recordGuard(action, refused);
        if (refused) continue;
        canAct ||= !action.environment;
        yield* this.take(at, state, action, args);
      }
    }
    if (!canAct && model.deadlock && !this.judge.isTerminal(state)) {
      this.find(
        {
          kind: "deadlock",
          property: DEADLOCK,
          depth: this.reached.depthOf(at),
          run: this.runTo(at),
        },
        at,
      );
    }
  }

  private *take(
    at: number,
    before: PlainState,
    action: ModelAction,
    args: Arguments,
  ): Generator<"step" | "room", void> {
    this.generated++;
    const [after, losses] = recordLosses(() => applyAction(this.model, action, before, args));
    for (const { name, schema } of listLossyNetworks(this.model.variables))
      if (losses.has(schema)) this.cut[name]++;
    if (isSampled(this.generated)) assertDeterministicStep(this.model, action, before, args, after);
    const step = { name: action.name, args };
    const refused = this.judge.findFailedAllow(before, after, step);
    if (refused !== undefined) {
      this.cut[refused]++;
    } else {
      this.taken[action.name]++;
      const key = this.key(after);
      const isNew = !this.reached.has(key);
      this.report(
        [
          ...(isNew ? this.judge.checkInvariants(after) : []),
          ...this.judge.checkStep(before, after, step),
        ],
        at,
        after,
      );
      if (isNew) yield* this.store(after, key, at);
    }
    yield "step";
  }

  private *store(state: PlainState, key: string, parent: number): Generator<"room", void> {
    const outside = this.judge.findFailedWithin(state);
    if (outside !== undefined) {
      this.symmetric?.checkProperties(state);
      this.cut[outside]++;
      return;
    }
    yield "room";
    const index = this.reached.add(state, key, parent);
    this.tally.recordState(state);
    for (const name of this.judge.findWitnesses(state, this.witnessed))
      this.witnessed.set(name, { depth: this.reached.depthOf(index), run: this.runTo(index) });
  }

  *buildGraph(labelOf: StepLabeler): Generator<GraphBuilder, GraphBuilder> {
    const { model, reached } = this;
    const indices = Array.from({ length: this.states }, (_, index) => index);
    const builder = new GraphBuilder(indices.filter((index) => reached.depthOf(index) === 1));
    for (const index of indices) {
      const state = reached.at(index);
      for (const action of model.actions) {
        for (const args of listArguments(model, action, state)) {
          if (findFailedCondition(model, action, state, args)) continue;
          const key = getStateKey(model.variables, applyAction(model, action, state, args));
          builder.addEdge(reached.indexOf(key)!, labelOf(action.index, args));
        }
      }
      builder.endState();
      yield builder;
    }
    return builder;
  }
  evaluateLiveness(): readonly LivenessTable[] {
    const promises = new LivenessRecorder(this.model.liveness, this.states);
    let index = 0;
    for (const state of this.reached) promises.record(index++, state);
    return promises.tables;
  }
  stateAt(index: number): PlainState {
    return this.reached.at(index);
  }

  private runTo(index: number): () => PlainState[] {
    return () => this.reached.traceTo(index);
  }

  private report(violated: readonly ViolatedProperty[], parent: number, state: PlainState): void {
    const depth = this.reached.depthOf(parent) + 1;
    const run = () => [...this.reached.traceTo(parent), state];
    for (const { kind, property } of violated) this.find({ kind, property, depth, run }, parent);
  }

  /** The first of each property counts; the depth being expanded is finished, and nothing deeper begun. */
  private find(finding: Finding, expanded: number): void {
    if (this.found.has(finding.property)) return;
    this.found.set(finding.property, finding);
    this.last = Math.min(this.last, this.reached.depthOf(expanded));
  }
}
