// Finds the steps whose delay the guard of a tick bounds. Time need not wait for those.
//
// Under `assumeProgress` a tick is a timeout, so it eventually waits for the other steps. But take
// this guard, which says that a call may take up to four ticks:
//
//     tick: { clock: true, guard: (s) => s.startedAt === null || s.now < s.startedAt + 4, … }
//
// If the tick waited for `answer`, a client that aborts each call after one tick would pass. So
// `answer` has *slack* at the ages 0 to 3: time may go on without it. A step has slack in a state if
// all of this holds:
//
// 1. Time can pass while the step stays enabled.
// 2. It cannot pass forever like that. Beside a punctual heartbeat, a call of any latency has no slack.
// 3. The guard waits for the step somewhere, or for one that the step makes possible.
//
// A step can also miss its chance as time passes, as when a job must start before its lease ends.
// That is no bound on its delay, unless the guard would have waited for it later on.
//
// Whatever lies beyond the graph may let time pass forever. So a partial graph shows only real slack.
import { CUT, type StateGraph } from "../state-graph.ts";
import { stopIfOverdue } from "../time-limit.ts";
import type { ConstraintsByState, FairnessConstraints, LabelTiming } from "./fairness.ts";

export interface Slack {
  /** The fairness constraints that have slack in each state. */
  readonly constraints: ConstraintsByState;
  /**
   * Those of them that a tick from the state would rename. A stream of such messages looks like one
   * that stays deliverable, so their fairness must not rule a loop out. The guard delivers them.
   */
  readonly renamed: ConstraintsByState;
  /** The actions that have slack in some state. */
  readonly actions: ReadonlySet<number>;
  /** For each label, whether its action is a tick, or one that a tick enables somewhere. */
  readonly isTimed: readonly boolean[];
}

/** The steps that are put off together: those of one constraint, or all that a tick may rename. */
interface StepGroup {
  readonly constraints: Set<number>;
  readonly actions: Set<number>;
  readonly isRenamed: boolean;
  /** The states in which one of the steps is enabled. */
  readonly states: number[];
  /** The groups with a step that enables this one while time waits. */
  readonly enablers: Set<StepGroup>;
}

/** Returns undefined unless the spec has a clock whose guard may bound a delay. */
export const findSlack = (graph: StateGraph, fairness: FairnessConstraints): Slack | undefined =>
  fairness.timing && new DelayAnalysis(graph, fairness, fairness.timing).findSlack();

class DelayAnalysis {
  readonly #graph: StateGraph;
  readonly #fairness: FairnessConstraints;
  readonly #timing: readonly LabelTiming[];
  readonly #groupsOf: readonly (readonly StepGroup[])[];
  /** For each state, how many ticks can pass in a row. It is NaN if they leave the graph. */
  readonly #horizons: Float64Array;

  constructor(graph: StateGraph, fairness: FairnessConstraints, timing: readonly LabelTiming[]) {
    this.#graph = graph;
    this.#fairness = fairness;
    this.#timing = timing;
    this.#groupsOf = groupLabels(fairness, timing);
    this.#horizons = measureHorizons(graph, timing);
  }

  findSlack(): Slack {
    const createSets = () =>
      Array.from(
        { length: Math.ceil(this.#fairness.kinds.length / 32) },
        () => new Int32Array(this.#graph.states),
      );
    const [constraints, renamed] = [createSets(), createSets()];
    const actions = new Set<number>();
    for (const group of this.#findAwaitedGroups()) {
      const states = this.#listStatesWithSlack(group);
      if (states.length > 0) for (const action of group.actions) actions.add(action);
      for (const state of states) {
        const isRenamed = group.isRenamed && this.#horizons[state] !== 0;
        for (const constraint of group.constraints) {
          const [word, bit] = [constraint >>> 5, 1 << (constraint & 31)];
          constraints[word][state] |= bit;
          if (isRenamed) renamed[word][state] |= bit;
        }
      }
    }
    return { constraints, renamed, actions, isTimed: this.#markTimedLabels() };
  }

  /** Returns the groups that satisfy rule 3, and fills in the states of all groups. */
  #findAwaitedGroups(): Set<StepGroup> {
    const { states, offsets, targets, labels } = this.#graph;
    const awaited = new Set<StepGroup>();
    for (let state = 0; state < states; state++) {
      stopIfOverdue(state);
      for (let edge = offsets[state]; edge < offsets[state + 1]; edge++) {
        for (const group of this.#groupsOf[labels[edge]]) {
          if (group.states.at(-1) !== state) group.states.push(state);
          if (this.#gainsTime(state, edge)) awaited.add(group);
          else if (this.#horizons[state] === 0 && this.#isInside(targets[edge]))
            this.#noteEnabler(group, state, targets[edge]);
        }
      }
    }
    // A set's iterator also visits the members that are added during the loop.
    for (const { enablers } of awaited) for (const enabler of enablers) awaited.add(enabler);
    return awaited;
  }

  #noteEnabler(enabler: StepGroup, from: number, to: number): void {
    const { offsets, labels } = this.#graph;
    for (let edge = offsets[to]; edge < offsets[to + 1]; edge++)
      for (const group of this.#groupsOf[labels[edge]])
        if (!group.enablers.has(enabler) && !this.#isEnabled(group, from))
          group.enablers.add(enabler);
  }

  /** Applies rules 1 and 2. */
  #listStatesWithSlack(group: StepGroup): number[] {
    const { escapes, lastChances, ticks, sourcesOf } = this.#listDelays(group);
    const findSources = (starts: readonly number[]): Set<number> => {
      const found = new Set(starts);
      for (const state of found) {
        stopIfOverdue(found.size);
        for (const source of sourcesOf.get(state) ?? []) found.add(source);
      }
      return found;
    };
    // Each round keeps the states from which one more tick can pass.
    let unbounded = new Set(group.states);
    for (let size = -1; size !== unbounded.size; ) {
      size = unbounded.size;
      const lasting = ticks.flatMap(([from, to]) => (unbounded.has(to) ? [from] : []));
      unbounded = findSources([...escapes, ...lasting]);
    }
    const canTick = findSources([...lastChances, ...ticks.map(([from]) => from)]);
    return [...canTick].filter((state) => !unbounded.has(state));
  }

  /** Sorts the steps that a run can take while it puts the group off. */
  #listDelays(group: StepGroup) {
    const { offsets, targets, labels } = this.#graph;
    /** The states with a step after which the group may be put off forever. */
    const escapes: number[] = [];
    /** The states with a tick that disables the group, although the guard would wait for it. */
    const lastChances: number[] = [];
    const ticks: (readonly [from: number, to: number])[] = [];
    const sourcesOf = new Map(group.states.map((state): [number, number[]] => [state, []]));
    for (const state of group.states) {
      stopIfOverdue(state);
      if (hasIdleTick(this.#graph, this.#timing, state)) escapes.push(state);
      for (let edge = offsets[state]; edge < offsets[state + 1]; edge++) {
        const [target, timing] = [targets[edge], this.#timing[labels[edge]]];
        if (timing === "optional" || this.#groupsOf[labels[edge]].includes(group)) continue;
        if (!this.#isInside(target)) escapes.push(state);
        else if (sourcesOf.has(target)) {
          sourcesOf.get(target)!.push(state);
          if (timing === "tick") ticks.push([state, target]);
        } else if (timing === "tick")
          (this.#isAwaitedLater(group, state, target) ? lastChances : escapes).push(state);
      }
    }
    return { escapes, lastChances, ticks, sourcesOf };
  }

  /** Whether the group would lift a deadline that lies beyond the tick between these states. */
  #isAwaitedLater(group: StepGroup, from: number, to: number): boolean {
    const { offsets, labels } = this.#graph;
    if (this.#horizons[to] === 0) return false;
    for (let edge = offsets[from]; edge < offsets[from + 1]; edge++)
      if (this.#groupsOf[labels[edge]].includes(group) && this.#gainsTime(from, edge)) return true;
    return false;
  }

  #markTimedLabels(): boolean[] {
    const { states, offsets, targets, labels } = this.#graph;
    const { actionOf = [], isFinite = [] } = this.#fairness;
    const listFinite = (state: number): number[] =>
      [...labels.subarray(offsets[state], offsets[state + 1])].filter((label) => isFinite[label]);
    const timed = new Set<number>();
    for (let state = 0; state < states; state++) {
      stopIfOverdue(state);
      for (let edge = offsets[state]; edge < offsets[state + 1]; edge++) {
        if (this.#timing[labels[edge]] !== "tick" || !this.#isInside(targets[edge])) continue;
        const before = listFinite(state);
        for (const label of listFinite(targets[edge]))
          if (!before.includes(label)) timed.add(actionOf[label]);
      }
    }
    return this.#timing.map((timing, label) => timing === "tick" || timed.has(actionOf[label]));
  }

  /** Whether more ticks can pass after this step than before it. */
  #gainsTime(from: number, edge: number): boolean {
    const to = this.#graph.targets[edge];
    return this.#isInside(to) && this.#horizons[to] > this.#horizons[from];
  }

  #isEnabled(group: StepGroup, state: number): boolean {
    const { offsets, labels } = this.#graph;
    for (let edge = offsets[state]; edge < offsets[state + 1]; edge++)
      if (this.#groupsOf[labels[edge]].includes(group)) return true;
    return false;
  }

  #isInside(state: number): boolean {
    return state !== CUT && state < this.#graph.states;
  }
}

/** Lists the groups of each label. Timeouts and faults have none, since nothing waits for them. */
const groupLabels = (
  { constraintsOf, isFinite = [], actionOf = [] }: FairnessConstraints,
  timing: readonly LabelTiming[],
): StepGroup[][] => {
  const groups = new Map<string, StepGroup>();
  return constraintsOf.map((constraints, label) =>
    (isFinite[label] ? [] : constraints).map((constraint) => {
      const isRenamed = timing[label] === "renamed";
      const key = isRenamed ? `action ${actionOf[label]}` : `constraint ${constraint}`;
      if (!groups.has(key))
        groups.set(key, {
          constraints: new Set(),
          actions: new Set(),
          isRenamed,
          states: [],
          enablers: new Set(),
        });
      const group = groups.get(key)!;
      group.constraints.add(constraint);
      group.actions.add(actionOf[label]);
      return group;
    }),
  );
};

/** Once all instants are old, a tick changes nothing. */
const hasIdleTick = (
  { selfLoops }: StateGraph,
  timing: readonly LabelTiming[],
  state: number,
): boolean =>
  selfLoops?.labels
    .subarray(selfLoops.offsets[state], selfLoops.offsets[state + 1])
    .some((label) => timing[label] === "tick") ?? false;

const UNMEASURED = -1;

/** If a state has several ticks, this follows the first. */
const measureHorizons = (graph: StateGraph, timing: readonly LabelTiming[]): Float64Array => {
  const { states, offsets, targets, labels } = graph;
  const findNext = (state: number): number | undefined => {
    for (let edge = offsets[state]; edge < offsets[state + 1]; edge++)
      if (timing[labels[edge]] === "tick") return targets[edge];
    return hasIdleTick(graph, timing, state) ? state : undefined;
  };
  const horizons = new Float64Array(states).fill(UNMEASURED);
  for (let start = 0; start < states; start++) {
    stopIfOverdue(start);
    const path: number[] = [];
    let state: number | undefined = start;
    while (state !== undefined && horizons[state] === UNMEASURED) {
      // If the ticks come back to this state, they go on forever.
      horizons[state] = Infinity;
      path.push(state);
      state = findNext(state);
    }
    let horizon = state === undefined ? -1 : (horizons[state] ?? Number.NaN);
    for (const earlier of path.reverse()) horizons[earlier] = ++horizon;
  }
  return horizons;
};
