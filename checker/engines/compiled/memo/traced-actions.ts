// Actions taken from what is known of their recipes. A recipe runs when it meets bits that it has not met before, and only then.

import { SpecError } from "../../../../specs/language/spec-error.ts";
import { requireSync } from "../../../../specs/language/synchronous.ts";
import type { Arguments, Model, ModelAction } from "../../../model/definition/model.ts";
import { indexInDomain } from "../../../model/definition/positions.ts";
import { formatStep } from "../../../model/semantics/step-text.ts";
import { forget, LOADED, writeBack } from "../state/accessors/array-faces.ts";
import { facesOf } from "../state/accessors/faces.ts";
import { QueueHeads, type Receivable } from "../state/accessors/queue-heads.ts";
import { type Slots, slotsAt } from "../state/accessors/slots.ts";
import type { Layout, QueuesPlace, SlotsPlace } from "../state/encoding/layout.ts";
import { clearLosses, LOSSES } from "../state/encoding/losses.ts";
import { rethrowingCaught } from "../state/encoding/uncatchable.ts";
import { CURRENT, current, Refusal, refuseReturned } from "../state/encoding/words.ts";
import { type SlotsOperation, traced, tracing, Untraceable } from "../state/tracer.ts";
import { checkedActions } from "./checked-actions.ts";
import type { Leaf, Operation } from "./decision-tree.ts";
import type { Equivariance, Recipes, Tried } from "./equivariance.ts";
import type { Frames } from "./frames.ts";
import { Meter } from "./meter.ts";
import { type DrawnRoots, drawnRoots, listedRoots, type Root } from "./roots.ts";
import { isWasted } from "./trial.ts";

/** Beyond this many nodes, an action's recipe is cheaper run than remembered. */
const MOST_NODES = 50_000;

/** Of an action that behaves in ever new ways so many are verified, and then one in so many: to verify one takes longer than to learn it. */
const ALL_VERIFIED = 1_000;
const ONE_IN = 16;

export interface DrawnWays {
  readonly drawn: DrawnRoots;
  readonly from: Receivable;
}
type Ways = { readonly listed: readonly Root[] } | DrawnWays | undefined;
/** The faces over one store, and the actions to run on them. */
type Faces = ReturnType<typeof facesOf> & { readonly actions: readonly ModelAction[] };
/** Is told of a step whose recipe ran for the first time on the like of a state: its words before and, if it is enabled, after. */
export type Verify = (
  action: ModelAction,
  args: Arguments,
  before: Int32Array,
  after: Int32Array | undefined,
) => void;

/** Receives the steps that memoized actions take. The kernel is one; the simulator has its own. */
export interface StepTaker {
  /** Index of the action that ran last, or -1 if a property did. Errors are attributed to it. */
  at: number;
  /** For each action, a function that runs its guard and effect for all arguments, with no memo. */
  readonly untraced: readonly (() => void)[];
  /** For each action, a function that counts, checks, stages and undoes the step just applied. */
  readonly done: readonly ((step: { readonly name: string; readonly args: object }) => void)[];
  /**
   * Queues a successor for insertion. The arguments are its words, if a state has few, and then a
   * bit mask of the properties to evaluate on it, which defaults to all.
   */
  readonly stage: (...wordsAndDirty: number[]) => void;
  /** Counts steps that were passed straight to `stage`. */
  tookSteps(action: number, count: number, isLive: boolean): void;
  /** Counts the current step for each network that dropped a message. Call it before finishing. */
  countLosses(): void;
  /** For each action, the index of its first guard condition in `falsified` and `evaluated`. */
  readonly firstCondition: readonly number[];
  /** For each guard condition, 1 if it was ever false. */
  readonly falsified: Uint8Array;
  /** For each guard condition, 1 if it was ever true. */
  readonly evaluated: Uint8Array;
  /** Tells which properties a step can affect. Without it, every step affects all of them. */
  readonly frames?: Frames;
  /** The number of states expanded so far, which is used to decide whether memoizing pays. */
  readonly head?: number;
}

export class TracedActions implements Recipes {
  readonly #model: Model;
  readonly #verify: Verify;
  readonly #equivariance: Equivariance | undefined;
  /** What was verified. */
  readonly #verified = new WeakSet<Leaf>();
  /** Of each action, how many ways to behave were learnt. */
  readonly #learnt: number[];
  readonly #kernel: StepTaker;
  readonly #words: Int32Array;
  readonly #tracing: Faces;
  readonly #current: Faces;
  readonly #slots = new Map<SlotsPlace, Slots>();
  readonly #heads = new Map<QueuesPlace, QueueHeads>();
  /** By action; undefined of one that is run as it is. */
  readonly ways: Ways[];
  readonly #nodes: number[];
  readonly meters: readonly Meter[];
  /** How often a recipe was run. */
  runs = 0;
  /** Recipes that are not looked up in clusters: what those read takes too many values. */
  readonly scattered = new Set<Root>();
  /** Whether an action was given up since code was last made: its code would go on trying. */
  isStale = false;

  constructor(
    model: Model,
    layout: Layout,
    kernel: StepTaker,
    verify: Verify = () => {},
    equivariance?: Equivariance,
  ) {
    this.#equivariance = equivariance;
    this.#verify = verify;
    this.#model = model;
    this.#kernel = kernel;
    this.#words = new Int32Array(layout.words);
    this.#tracing = {
      ...facesOf(layout.root, tracing),
      actions: checkedActions(model, layout, tracing),
    };
    this.#current = {
      ...facesOf(layout.root, current),
      actions: checkedActions(model, layout, current),
    };
    this.#nodes = model.actions.map(() => 0);
    this.meters = model.actions.map(({ name }) => new Meter(name));
    this.#learnt = model.actions.map(() => 0);
    this.ways = model.actions.map((action) => this.#waysOf(action, layout));
  }

  #waysOf(action: ModelAction, layout: Layout): Ways {
    const listed = listedRoots(action, layout);
    if (listed) return { listed };
    const drawn = drawnRoots(action, layout);
    return drawn && { drawn, from: this.#receivable(drawn.place) };
  }

  /** One for each network. */
  #receivable(place: DrawnRoots["place"]): Receivable {
    if (place.kind === "slots") return this.#slotsOf(place) as Receivable;
    const heads = this.#heads.get(place) ?? new QueueHeads(place);
    this.#heads.set(place, heads);
    return heads;
  }

  #slotsOf(place: SlotsPlace): Slots {
    if (!this.#slots.has(place)) this.#slots.set(place, slotsAt(place, current).slots);
    return this.#slots.get(place)!;
  }

  get kernel(): StepTaker {
    return this.#kernel;
  }

  /** The words of a state, if a step of which nothing is asked needs no more than to be counted and staged. */
  get plainWords(): number | undefined {
    const { allow, within } = this.#model;
    const isBounded = allow.length + within.length > 0;
    return isBounded || this.#kernel.stage.length === 0 ? undefined : this.#kernel.stage.length;
  }

  /** Whether every recipe is remembered, so that each way in which one behaves was verified when it was learnt. */
  get areAllTraced(): boolean {
    return !this.ways.includes(undefined);
  }

  /** Gives up a cluster of recipes: each is looked up by itself from now on. */
  scatter(roots: Iterable<Root>): void {
    for (const root of roots) this.scattered.add(root);
    this.isStale = true;
  }

  isEnvironment(action: number): boolean {
    return this.#model.actions[action].environment;
  }

  /** Takes every step from the state at hand. */
  steps(): void {
    for (let action = 0; action < this.ways.length; action++) this.take(action);
  }

  take(action: number): void {
    const ways = this.ways[action];
    if (ways === undefined) this.meters[action].runs(this.#kernel.untraced[action]);
    else if ("listed" in ways)
      for (let i = 0; i < ways.listed.length; i++) this.step(ways.listed[i]);
    else {
      const { drawn, from } = ways;
      for (let before = 0; before < drawn.before; before++) {
        for (let i = 0, rank = from.rankAt(0); rank >= 0; rank = from.rankAt(++i)) {
          if (rank >= drawn.first && rank < drawn.end) this.takeDrawn(drawn, before, rank);
        }
      }
    }
  }

  /** The steps for one choice of the parameters before a message, and the message. */
  takeDrawn({ after, of }: DrawnRoots, before: number, rank: number): void {
    const roots = of(rank);
    for (let a = 0; a < after; a++) this.step(roots[before * after + a]);
  }

  /** Takes one step, if its message is there and its guard holds. */
  step(root: Root): void {
    for (let i = 0; i < root.present.length; i++)
      if ((CURRENT[root.present[i].word] & root.present[i].bit) === 0) return;
    const leaf =
      root.tree.find(CURRENT) ?? this.meters[root.action].learns(() => this.#learn(root));
    if (leaf === undefined) this.#stepUntraced(root);
    else if (leaf.isEnabled) this.apply(leaf, root);
  }

  /** Does what a leaf says to the state at hand, which is then counted, staged and restored. */
  apply(leaf: Leaf, root: Root): void {
    this.put(leaf, root.action);
    this.#kernel.countLosses();
    this.#kernel.done[root.action](root.step);
  }

  put({ writes, operations, losses }: Leaf, action: number): void {
    clearLosses();
    if (losses !== undefined) for (const network of losses) LOSSES.add(network);
    for (let i = 0; i < writes.length; i++) {
      const { word, mask, value } = writes[i];
      CURRENT[word] = (CURRENT[word] & ~mask) | value;
    }
    for (const operation of operations) this.#operate(operation, action);
  }

  #operate({ place, slots, verb, value, rank, losesNewest }: Operation, action: number): void {
    if (verb === "take") {
      if (rank === undefined) slots.take(value);
      else slots.takeRank!(rank);
    } else if (!(rank === undefined ? slots.put(value) : slots.putRank!(rank))) {
      this.#kernel.at = action;
      if (!losesNewest) throw new Refusal("full");
      LOSSES.add(place.schema);
    }
  }

  /** Runs the recipe once, and remembers what it did; undefined when that cannot be. */
  #learn(root: Root): Leaf | undefined {
    let found: Tried;
    try {
      found =
        this.#equivariance === undefined
          ? this.tried(root)
          : this.#equivariance.ofAction(root, this);
    } catch (error) {
      if (!(error instanceof Untraceable)) throw error;
      this.#giveUp(root.action);
      return undefined;
    }
    this.runs++;
    const { leaf, reads } = found;
    const before = root.tree.size;
    if (!root.tree.graft(reads, leaf)) {
      throw new SpecError(
        `${formatStep(this.#model, this.#model.actions[root.action], root.step.args)}: run again on the same values, it reads others. A recipe may depend on its arguments and on the state alone.`,
      );
    }
    this.#nodes[root.action] += root.tree.size - before;
    if (this.#nodes[root.action] > MOST_NODES || this.#isWasted(root.action))
      this.#giveUp(root.action);
    this.#hold(leaf, root);
    return leaf;
  }

  /** Up to symmetry, what is remembered is also what is certain of an action. */
  #isWasted(action: number): boolean {
    const { head: expanded } = this.#kernel;
    const ways = this.ways[action];
    if (expanded === undefined || ways === undefined || this.#equivariance !== undefined)
      return false;
    const each =
      "listed" in ways
        ? ways.listed.length
        : ways.drawn.before * ways.drawn.after * ways.drawn.most;
    return isWasted(this.#learnt[action], expanded * each);
  }

  tried(root: Root): Tried {
    this.#kernel.at = root.action;
    this.#words.set(CURRENT.subarray(0, this.#words.length));
    try {
      const trace = traced(root.drawn, () => this.#run(root, this.#tracing));
      const operations = trace.operations.map((operation) => this.#operation(operation));
      const leaf: Leaf = {
        kind: "leaf",
        isEnabled: trace.result,
        writes: trace.writes,
        operations,
      };
      return {
        leaf: LOSSES.size === 0 ? leaf : { ...leaf, losses: [...LOSSES] },
        reads: trace.reads,
      };
    } catch (error) {
      forget();
      throw error;
    } finally {
      CURRENT.set(this.#words);
    }
  }

  /** Holds what was learnt against whoever verifies it, before it is relied on. */
  #hold(leaf: Leaf, root: Root): void {
    if (this.#verified.has(leaf)) return;
    this.#verified.add(leaf);
    const learnt = this.#learnt[root.action]++;
    if (learnt >= ALL_VERIFIED && learnt % ONE_IN !== 0) return;
    this.#words.set(CURRENT.subarray(0, this.#words.length));
    if (leaf.isEnabled) this.put(leaf, root.action);
    const after = leaf.isEnabled ? CURRENT.slice(0, this.#words.length) : undefined;
    CURRENT.set(this.#words);
    this.#verify(this.#model.actions[root.action], root.step.args, this.#words, after);
  }

  #giveUp(action: number): void {
    this.ways[action] = undefined;
    this.isStale = true;
  }

  #operation({ place, verb, value }: SlotsOperation): Operation {
    const { schema, codec } = place;
    const slots = this.#slotsOf(place);
    const rank = slots.putRank === undefined ? undefined : codec.rank(value);
    const losesNewest = schema.kind === "network" && schema.whenFull === "loseNewest";
    const writes = place.slots.flat().map(({ word, shift, width }) => ({
      word,
      mask: width === 32 ? -1 : (2 ** width - 1) << shift,
    }));
    return { place, slots, verb, value, rank, losesNewest, writes };
  }

  /** Guard and effect over the given faces; false when the guard does not hold. */
  #run({ action: index, step: { args } }: Root, { seen, draft, actions }: Faces): boolean {
    const action = actions[index];
    clearLosses();
    const face = (whole: Readonly<Record<string, unknown>>) =>
      action.upon === undefined ? whole : whole[action.upon];
    if (!this.#areOffered(action, args, seen)) return false;
    const first = this.#kernel.firstCondition[action.index];
    for (let c = 0; c < action.conditions.length; c++) {
      const holds: unknown = action.conditions[c].holds(face(seen), args);
      if (holds !== true && holds !== false)
        throw new Refusal(
          `the guard gave ${String(requireSync(holds, "the guard"))} instead of true or false`,
        );
      (holds ? this.#kernel.evaluated : this.#kernel.falsified)[first + c] = 1;
      if (!holds) return false;
    }
    const returned = action.effect(face(draft), args);
    if (returned !== undefined) refuseReturned(returned);
    if (LOADED.length !== 0) writeBack();
    return true;
  }

  /** What the state offers for a parameter may depend on the earlier ones, and on no later one. */
  #areOffered({ parameters }: ModelAction, args: Root["step"]["args"], view: unknown): boolean {
    const earlier: Record<string, unknown> = {};
    for (const { name, source } of parameters) {
      if (source.kind === "from") {
        const offered = Array.from(
          requireSync(source.from(view, Object.freeze({ ...earlier })), "from"),
          (value) => indexInDomain(source.of, value),
        );
        if (offered.includes(-1))
          throw new Refusal(`parameter ${name} was offered a value outside its domain`);
        if (!offered.includes(indexInDomain(source.of, args[name]))) return false;
      }
      earlier[name] = args[name];
    }
    return true;
  }

  /** The rest of this state's steps, once an action has turned out untraceable in the middle of them. */
  #stepUntraced(root: Root): void {
    if (rethrowingCaught(() => this.#run(root, this.#current))) {
      this.#kernel.countLosses();
      this.#kernel.done[root.action](root.step);
    } else {
      CURRENT.set(this.#words);
    }
  }
}
