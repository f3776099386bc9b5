// Actions taken from what is known of their recipes. A recipe runs when it meets bits that it has not met before, and only then.

import { SpecError } from "../../../../specs/language/spec-error.ts";
import { requireSync } from "../../../../specs/language/synchronous.ts";
import type { Arguments, Model, ModelAction } from "../../../model/definition/model.ts";
import { indexInDomain } from "../../../model/schema/domain-index.ts";
import { formatStep } from "../../../model/semantics/step.ts";
import { getAccessors } from "../state/accessors/accessors.ts";
import {
  discardArrays,
  LOADED_ARRAYS,
  writeBackArrays,
} from "../state/accessors/array-accessors.ts";
import { QueueHeads, type ReceivableMessages } from "../state/accessors/queue-accessors.ts";
import { createSlots, type Slots } from "../state/accessors/slots.ts";
import {
  rejectEffectResult,
  runAndRethrowCaught,
  SpecRuleError,
} from "../state/encoding/errors.ts";
import type { Layout, QueuesLayout, SlotsLayout } from "../state/encoding/layout.ts";
import { clearLosses, LOSSES } from "../state/encoding/losses.ts";
import { CURRENT, currentStore } from "../state/encoding/words.ts";
import { runTraced, type SlotsOperation, tracingStore, Untraceable } from "../state/tracer.ts";
import {
  type ActionInstance,
  createReceivingInstances,
  listInstances,
  type ReceivingInstances,
} from "./action-instances.ts";
import { createCheckedActions } from "./checked-actions.ts";
import { CostMeter } from "./cost-meter.ts";
import type { DecisionLeaf, LeafOperation } from "./decision-tree.ts";
import type { ActionRunner, Equivariance, TracedAction } from "./equivariance.ts";
import type { PropertyDependencies } from "./property-dependencies.ts";

/** To learn one way takes as long as to run the recipe some hundred times. */
const PATHS_PER_REVIEW = 4_096;
const MIN_LOOKUPS_PER_PATH = 8;

/** Whether it has not paid to remember an action: hardly any state was like another to it. Asked whenever one more way is learnt. */
export const isMemoWasted = (learnt: number, lookUps: number): boolean =>
  learnt > 0 && learnt % PATHS_PER_REVIEW === 0 && lookUps < learnt * MIN_LOOKUPS_PER_PATH;

/** Beyond this many nodes, an action's recipe is cheaper run than remembered. */
const MAX_NODES = 50_000;

/** Of an action that behaves in ever new ways so many are verified, and then one in so many: to verify one takes longer than to learn it. */
const ALWAYS_VERIFIED_PATHS = 1_000;
const VERIFY_ONE_IN = 16;

export interface ReceivingAction {
  readonly receiving: ReceivingInstances;
  readonly messages: ReceivableMessages;
}
type ActionInstances = { readonly listed: readonly ActionInstance[] } | ReceivingAction | undefined;
/** The faces over one store, and the actions to run on them. */
type RunContext = ReturnType<typeof getAccessors> & { readonly actions: readonly ModelAction[] };
/** Is told of a step whose recipe ran for the first time on the like of a state: its words before and, if it is enabled, after. */
export type StepVerifier = (
  action: ModelAction,
  args: Arguments,
  before: Int32Array,
  after: Int32Array | undefined,
) => void;

/** Receives the steps that memoized actions take. The kernel is one; the simulator has its own. */
export interface StepSink {
  /** Index of the action that ran last, or -1 if a property did. Errors are attributed to it. */
  currentAction: number;
  /** For each action, a function that runs its guard and effect for all arguments, with no memo. */
  readonly runUnmemoized: readonly (() => void)[];
  /** For each action, a function that counts, checks, stages and undoes the step just applied. */
  readonly finishStep: readonly ((step: {
    readonly name: string;
    readonly args: object;
  }) => void)[];
  /**
   * Queues a successor for insertion. The arguments are its words, if a state has few, and then a
   * bit mask of the properties to evaluate on it, which defaults to all.
   */
  readonly stage: (...wordsAndDirty: number[]) => void;
  /** Counts steps that were passed straight to `stage`. */
  countSteps(action: number, count: number, isLive: boolean): void;
  /** Counts the current step for each network that dropped a message. Call it before finishing. */
  countLosses(): void;
  /** For each action, the index of its first guard condition in `falsified` and `evaluated`. */
  readonly firstCondition: readonly number[];
  /** For each guard condition, 1 if it was ever false. */
  readonly falsified: Uint8Array;
  /** For each guard condition, 1 if it was ever true. */
  readonly evaluated: Uint8Array;
  /** Tells which properties a step can affect. Without it, every step affects all of them. */
  readonly dependencies?: PropertyDependencies;
  /** The number of states expanded so far, which is used to decide whether memoizing pays. */
  readonly head?: number;
}

export class MemoizedActions implements ActionRunner {
  readonly #model: Model;
  readonly #verify: StepVerifier;
  readonly #equivariance: Equivariance | undefined;
  /** What was verified. */
  readonly #verified = new WeakSet<DecisionLeaf>();
  /** Of each action, how many ways to behave were learnt. */
  readonly #learnt: number[];
  readonly #kernel: StepSink;
  readonly #words: Int32Array;
  readonly #tracing: RunContext;
  readonly #current: RunContext;
  readonly #slots = new Map<SlotsLayout, Slots>();
  readonly #heads = new Map<QueuesLayout, QueueHeads>();
  /** By action; undefined of one that is run as it is. */
  readonly instances: ActionInstances[];
  readonly #nodes: number[];
  readonly meters: readonly CostMeter[];
  /** How often a recipe was run. */
  runs = 0;
  /** Recipes that are not looked up in clusters: what those read takes too many values. */
  readonly unclustered = new Set<ActionInstance>();
  /** Whether an action was given up since code was last made: its code would go on trying. */
  isStale = false;

  constructor(
    model: Model,
    layout: Layout,
    kernel: StepSink,
    verify: StepVerifier = () => {},
    equivariance?: Equivariance,
  ) {
    this.#equivariance = equivariance;
    this.#verify = verify;
    this.#model = model;
    this.#kernel = kernel;
    this.#words = new Int32Array(layout.words);
    this.#tracing = {
      ...getAccessors(layout.root, tracingStore),
      actions: createCheckedActions(model, layout, tracingStore),
    };
    this.#current = {
      ...getAccessors(layout.root, currentStore),
      actions: createCheckedActions(model, layout, currentStore),
    };
    this.#nodes = model.actions.map(() => 0);
    this.meters = model.actions.map(({ name }) => new CostMeter(name));
    this.#learnt = model.actions.map(() => 0);
    this.instances = model.actions.map((action) => this.#waysOf(action, layout));
  }

  #waysOf(action: ModelAction, layout: Layout): ActionInstances {
    const listed = listInstances(action, layout);
    if (listed) return { listed };
    const drawn = createReceivingInstances(action, layout);
    return drawn && { receiving: drawn, messages: this.#receivable(drawn.part) };
  }

  /** One for each network. */
  #receivable(place: ReceivingInstances["part"]): ReceivableMessages {
    if (place.kind === "slots") return this.#slotsOf(place) as ReceivableMessages;
    const heads = this.#heads.get(place) ?? new QueueHeads(place);
    this.#heads.set(place, heads);
    return heads;
  }

  #slotsOf(place: SlotsLayout): Slots {
    if (!this.#slots.has(place)) this.#slots.set(place, createSlots(place, currentStore).slots);
    return this.#slots.get(place)!;
  }

  get sink(): StepSink {
    return this.#kernel;
  }

  /** The words of a state, if a step of which nothing is asked needs no more than to be counted and staged. */
  get fastPathWords(): number | undefined {
    const { allow, within } = this.#model;
    const isBounded = allow.length + within.length > 0;
    return isBounded || this.#kernel.stage.length === 0 ? undefined : this.#kernel.stage.length;
  }

  /** Whether every recipe is remembered, so that each way in which one behaves was verified when it was learnt. */
  get areAllMemoized(): boolean {
    return !this.instances.includes(undefined);
  }

  /** Gives up a cluster of recipes: each is looked up by itself from now on. */
  uncluster(roots: Iterable<ActionInstance>): void {
    for (const root of roots) this.unclustered.add(root);
    this.isStale = true;
  }

  isEnvironment(action: number): boolean {
    return this.#model.actions[action].environment;
  }

  /** Takes every step from the state at hand. */
  steps(): void {
    for (let action = 0; action < this.instances.length; action++) this.take(action);
  }

  take(action: number): void {
    const ways = this.instances[action];
    if (ways === undefined) this.meters[action].timeDirectRun(this.#kernel.runUnmemoized[action]);
    else if ("listed" in ways)
      for (let i = 0; i < ways.listed.length; i++) this.step(ways.listed[i]);
    else {
      const { receiving: drawn, messages: from } = ways;
      for (let before = 0; before < drawn.before; before++) {
        for (let i = 0, rank = from.rankAt(0); rank >= 0; rank = from.rankAt(++i)) {
          if (rank >= drawn.first && rank < drawn.end) this.takeReceiving(drawn, before, rank);
        }
      }
    }
  }

  /** The steps for one choice of the parameters before a message, and the message. */
  takeReceiving({ after, forMessage: of }: ReceivingInstances, before: number, rank: number): void {
    const roots = of(rank);
    for (let a = 0; a < after; a++) this.step(roots[before * after + a]);
  }

  /** Takes one step, if its message is there and its guard holds. */
  step(root: ActionInstance): void {
    for (let i = 0; i < root.present.length; i++)
      if ((CURRENT[root.present[i].word] & root.present[i].bit) === 0) return;
    const leaf =
      root.tree.find(CURRENT) ?? this.meters[root.action].timeTracedRun(() => this.#learn(root));
    if (leaf === undefined) this.#stepUntraced(root);
    else if (leaf.isEnabled) this.apply(leaf, root);
  }

  /** Does what a leaf says to the state at hand, which is then counted, staged and restored. */
  apply(leaf: DecisionLeaf, root: ActionInstance): void {
    this.applyLeaf(leaf, root.action);
    this.#kernel.countLosses();
    this.#kernel.finishStep[root.action](root.step);
  }

  applyLeaf({ writes, operations, losses }: DecisionLeaf, action: number): void {
    clearLosses();
    if (losses !== undefined) for (const network of losses) LOSSES.add(network);
    for (let i = 0; i < writes.length; i++) {
      const { word, mask, value } = writes[i];
      CURRENT[word] = (CURRENT[word] & ~mask) | value;
    }
    for (const operation of operations) this.#operate(operation, action);
  }

  #operate(
    { part: place, slots, verb, value, rank, losesNewest }: LeafOperation,
    action: number,
  ): void {
    if (verb === "take") {
      if (rank === undefined) slots.take(value);
      else slots.takeRank!(rank);
    } else if (!(rank === undefined ? slots.put(value) : slots.putRank!(rank))) {
      this.#kernel.currentAction = action;
      if (!losesNewest) throw new SpecRuleError("full");
      LOSSES.add(place.schema);
    }
  }

  /** Runs the recipe once, and remembers what it did; undefined when that cannot be. */
  #learn(root: ActionInstance): DecisionLeaf | undefined {
    let found: TracedAction;
    try {
      found =
        this.#equivariance === undefined
          ? this.trace(root)
          : this.#equivariance.ofAction(root, this);
    } catch (error) {
      if (!(error instanceof Untraceable)) throw error;
      this.#giveUp(root.action);
      return undefined;
    }
    this.runs++;
    const { leaf, reads } = found;
    const before = root.tree.size;
    if (!root.tree.addPath(reads, leaf)) {
      throw new SpecError(
        `${formatStep(this.#model, this.#model.actions[root.action], root.step.args)}: run again on the same values, it reads others. A recipe may depend on its arguments and on the state alone.`,
      );
    }
    this.#nodes[root.action] += root.tree.size - before;
    if (this.#nodes[root.action] > MAX_NODES || this.#isWasted(root.action))
      this.#giveUp(root.action);
    this.#hold(leaf, root);
    return leaf;
  }

  /** Up to symmetry, what is remembered is also what is certain of an action. */
  #isWasted(action: number): boolean {
    const { head: expanded } = this.#kernel;
    const ways = this.instances[action];
    if (expanded === undefined || ways === undefined || this.#equivariance !== undefined)
      return false;
    const each =
      "listed" in ways
        ? ways.listed.length
        : ways.receiving.before * ways.receiving.after * ways.receiving.maxMessages;
    return isMemoWasted(this.#learnt[action], expanded * each);
  }

  trace(root: ActionInstance): TracedAction {
    this.#kernel.currentAction = root.action;
    this.#words.set(CURRENT.subarray(0, this.#words.length));
    try {
      const trace = runTraced(root.received, () => this.#run(root, this.#tracing));
      const operations = trace.operations.map((operation) => this.#operation(operation));
      const leaf: DecisionLeaf = {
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
      discardArrays();
      throw error;
    } finally {
      CURRENT.set(this.#words);
    }
  }

  /** Holds what was learnt against whoever verifies it, before it is relied on. */
  #hold(leaf: DecisionLeaf, root: ActionInstance): void {
    if (this.#verified.has(leaf)) return;
    this.#verified.add(leaf);
    const learnt = this.#learnt[root.action]++;
    if (learnt >= ALWAYS_VERIFIED_PATHS && learnt % VERIFY_ONE_IN !== 0) return;
    this.#words.set(CURRENT.subarray(0, this.#words.length));
    if (leaf.isEnabled) this.applyLeaf(leaf, root.action);
    const after = leaf.isEnabled ? CURRENT.slice(0, this.#words.length) : undefined;
    CURRENT.set(this.#words);
    this.#verify(this.#model.actions[root.action], root.step.args, this.#words, after);
  }

  #giveUp(action: number): void {
    this.instances[action] = undefined;
    this.isStale = true;
  }

  #operation({ part: place, verb, value }: SlotsOperation): LeafOperation {
    const { schema, codec } = place;
    const slots = this.#slotsOf(place);
    const rank = slots.putRank === undefined ? undefined : codec.rank(value);
    const losesNewest = schema.kind === "network" && schema.whenFull === "loseNewest";
    const writes = place.slots.flat().map(({ word, shift, width }) => ({
      word,
      mask: width === 32 ? -1 : (2 ** width - 1) << shift,
    }));
    return { part: place, slots, verb, value, rank, losesNewest, writes };
  }

  /** Guard and effect over the given faces; false when the guard does not hold. */
  #run(
    { action: index, step: { args } }: ActionInstance,
    { guardView: seen, draft, actions }: RunContext,
  ): boolean {
    const action = actions[index];
    clearLosses();
    const face = (whole: Readonly<Record<string, unknown>>) =>
      action.upon === undefined ? whole : whole[action.upon];
    if (!this.#areOffered(action, args, seen)) return false;
    const first = this.#kernel.firstCondition[action.index];
    for (let c = 0; c < action.conditions.length; c++) {
      const holds: unknown = action.conditions[c].holds(face(seen), args);
      if (holds !== true && holds !== false)
        throw new SpecRuleError(
          `the guard gave ${String(requireSync(holds, "the guard"))} instead of true or false`,
        );
      (holds ? this.#kernel.evaluated : this.#kernel.falsified)[first + c] = 1;
      if (!holds) return false;
    }
    const returned = action.effect(face(draft), args);
    if (returned !== undefined) rejectEffectResult(returned);
    if (LOADED_ARRAYS.length !== 0) writeBackArrays();
    return true;
  }

  /** What the state offers for a parameter may depend on the earlier ones, and on no later one. */
  #areOffered(
    { parameters }: ModelAction,
    args: ActionInstance["step"]["args"],
    view: unknown,
  ): boolean {
    const earlier: Record<string, unknown> = {};
    for (const { name, source } of parameters) {
      if (source.kind === "from") {
        const offered = Array.from(
          requireSync(source.from(view, Object.freeze({ ...earlier })), "from"),
          (value) => indexInDomain(source.of, value),
        );
        if (offered.includes(-1))
          throw new SpecRuleError(`parameter ${name} was offered a value outside its domain`);
        if (!offered.includes(indexInDomain(source.of, args[name]))) return false;
      }
      earlier[name] = args[name];
    }
    return true;
  }

  /** The rest of this state's steps, once an action has turned out untraceable in the middle of them. */
  #stepUntraced(root: ActionInstance): void {
    if (runAndRethrowCaught(() => this.#run(root, this.#current))) {
      this.#kernel.countLosses();
      this.#kernel.finishStep[root.action](root.step);
    } else {
      CURRENT.set(this.#words);
    }
  }
}
