// Predicates of states and of steps, evaluated once for each of the values that they read.

import { SpecError } from "../../../../specs/language/spec-error.ts";
import { requireSync } from "../../../../specs/language/synchronous.ts";
import { runAndRethrowCaught } from "../state/encoding/errors.ts";
import { BOTH_STATES, MAX_WORDS } from "../state/encoding/words.ts";
import { type BitAccess, runTraced } from "../state/tracer.ts";
import { InternedStep } from "./action-instances.ts";
import { CostMeter } from "./cost-meter.ts";
import type { DecisionTree } from "./decision-tree.ts";
import {
  type Equivariance,
  STUTTER_STEP,
  type StepLabel,
  type TracedResult,
  type TracedStepResult,
} from "./equivariance.ts";
import { FAILS, HOLDS, PredicateMemo } from "./predicate-memo.ts";
import { dependsOnSharing } from "./structural-sharing.ts";

/** Among what a predicate reads, these words stand for the action's name, and for the action with its arguments. */
export const NAME_WORD = 2 * MAX_WORDS;
export const STEP_WORD = NAME_WORD + 1;

/** A predicate of the state or the step at hand that keeps track of what it reads, even if it is too broad for a decision tree. */
export interface PredicateQuery {
  holds(step: InternedStep | undefined): boolean;
  /** All bits that any answer so far depended on: masks by word. Words from MOST_WORDS on are of the state before the step. */
  readonly reads: ReadonlyMap<number, number>;
  /** What the last answer depended on, in order; undefined if there is no tree. */
  path?(step: InternedStep | undefined): readonly Omit<BitAccess, "value">[] | undefined;
  /** Whether each answer takes a run of the predicate. */
  isBroad?(): boolean;
  /** Of a predicate of steps: the same answer, faster if it is broad, and without keeping track. */
  holdsUntraced?(step: InternedStep): boolean;
}

type Predicate = (state: unknown) => boolean;
type StepPredicate = (before: unknown, after: unknown, step: StepLabel) => boolean;

/** A predicate that leads to more nodes than this depends on too much to be remembered. */
const MAX_NODES = 50_000;
/** Likewise one that asks for the action, when that was taken with more arguments than this. */
const MAX_STEP_MEMOS = 4_096;

/** What a predicate said; one must mean what it says. */
export const requireBooleanResult = (answer: unknown): boolean => {
  if (answer === true || answer === false) return answer;
  throw new TypeError(
    `the predicate returned ${String(requireSync(answer, "the predicate"))} instead of true or false`,
  );
};

const addPath = (name: string, tree: DecisionTree, { result, reads }: TracedResult): boolean => {
  if (!tree.addPath(reads, result ? HOLDS : FAILS)) {
    throw new SpecError(
      `${name}: evaluated again on the same values, it reads others. A predicate may depend on what it is given alone.`,
    );
  }
  return result;
};

/** Adds what was read to all that was read before. */
const accumulateReads = <A extends TracedResult>(all: Map<number, number>, asked: A): A => {
  for (const { word, mask } of asked.reads) all.set(word, (all.get(word) ?? 0) | mask);
  return asked;
};

/** A predicate that may be asked, and told to make code of what it knows by now. */
export interface MemoizedPredicate<P> {
  readonly holds: P;
  /** Of a predicate of steps: whether it is known to hold of a step that leaves the state at hand as it is. */
  holdsOnStutter?(): boolean;
  /** The bits of the state at hand that it was ever seen to read, masks by word; undefined when it may read any. */
  readonly reads: ReadonlyMap<number, number> | undefined;
  readonly query: PredicateQuery;
  compile(): void;
  readonly meter?: CostMeter;
}

/** The predicate of the state at hand. */
export const memoizeStatePredicate = (
  name: string,
  holds: Predicate,
  tracingView: unknown,
  learnt: () => void = () => {},
  equivariance?: Equivariance,
): MemoizedPredicate<Predicate> => {
  let memory: PredicateMemo | undefined = new PredicateMemo();
  const meter = new CostMeter(name);
  const alone = () => runTraced(undefined, () => requireBooleanResult(holds(tracingView)));
  const alike = equivariance?.ofState(name, alone);
  const reads = new Map<number, number>();
  const ask = () => accumulateReads(reads, (alike ?? alone)());
  const remembered: MemoizedPredicate<Predicate> = {
    query: {
      reads,
      holds: () =>
        memory === undefined ? meter.timeTracedRun(ask).result : remembered.holds(undefined),
      path: () => memory?.tree.path(BOTH_STATES),
      isBroad: () => memory === undefined,
    },
    holds: (view) => {
      if (memory === undefined)
        return alike
          ? alike().result
          : meter.timeDirectRun(() => requireBooleanResult(runAndRethrowCaught(() => holds(view))));
      const { tree } = memory;
      const known = memory.lookUp();
      if (known >= 0) return known === 1;
      const result = meter.timeTracedRun(() => addPath(name, tree, ask()));
      if (memory.tree.size > MAX_NODES) memory = undefined;
      learnt();
      return result;
    },
    get reads() {
      return memory?.tree.reads;
    },
    compile: () => memory?.compile(),
    meter,
  };
  return remembered;
};

/** A property of steps, which may have a way of its own to remember what it says. */
export interface MemoizableStepProperty {
  readonly name: string;
  readonly holds: (before: never, after: never, step: never) => boolean;
  memoize?(
    before: unknown,
    after: unknown,
    learnt?: () => void,
    equivariance?: Equivariance,
  ): MemoizedPredicate<StepPredicate>;
}

/** What a spec's property says of the step at hand, once for each of the values that it reads over these views. */
export const memoizeStepProperty = (
  spec: string,
  step: MemoizableStepProperty,
  before: unknown,
  after: unknown,
  learnt?: () => void,
  equivariance?: Equivariance,
): MemoizedPredicate<StepPredicate> =>
  step.memoize?.(before, after, learnt, equivariance) ??
  memoizeStepPredicate(
    `${spec}: ${step.name}`,
    step.holds as StepPredicate,
    before,
    after,
    learnt,
    equivariance,
  );

/**
 * The predicate of the step at hand. It has one tree for all actions until it asks which was taken, then one for each action, and one
 * for each choice of arguments once it asks for these.
 */
const memoizeStepPredicate = (
  name: string,
  holds: StepPredicate,
  before: unknown,
  after: unknown,
  learnt: () => void = () => {},
  equivariance?: Equivariance,
): MemoizedPredicate<StepPredicate> => {
  let common: PredicateMemo | undefined = new PredicateMemo();
  let bySteps: Map<InternedStep | string, PredicateMemo> | undefined = new Map();
  let nodes = 0;
  let areArgumentsAsked = false;
  let isUnsteady = false;
  const meter = new CostMeter(name);

  const memoryOf = (step: InternedStep): PredicateMemo => {
    const key = areArgumentsAsked ? step : step.name;
    let memory = bySteps!.get(key);
    if (memory === undefined) {
      memory = new PredicateMemo();
      bySteps!.set(key, memory);
    }
    return memory;
  };

  const alone = (step: StepLabel): TracedStepResult => {
    let isStepAsked = false;
    const watched: StepLabel = {
      get name() {
        isStepAsked = true;
        return step.name;
      },
      get args() {
        isStepAsked = true;
        areArgumentsAsked = true;
        return step.args;
      },
    };
    const { result, reads } = runTraced(undefined, () =>
      requireBooleanResult(holds(before, after, watched)),
    );
    return { result, reads, readsStep: isStepAsked };
  };
  const alike = equivariance?.ofStep(name, alone);
  const reads = new Map<number, number>();
  const wordOfStep = () => (areArgumentsAsked ? STEP_WORD : NAME_WORD);
  const ask = (step: StepLabel): TracedStepResult => {
    const asked = accumulateReads(reads, (alike ?? alone)(step));
    if (asked.readsStep) reads.set(wordOfStep(), -1);
    return asked;
  };

  const askNewPath = (step: StepLabel): TracedStepResult => {
    const asked = ask(step);
    if (dependsOnSharing((old, now) => holds(old, now, step), before, after, asked)) {
      throw new SpecError(
        `${name} compares a list, a set or a record before and after a step by identity. Compare them with equal(a, b), not with === or !==.`,
      );
    }
    return asked;
  };

  const remembered: MemoizedPredicate<StepPredicate> = {
    query: {
      reads,
      holds: (step) =>
        bySteps === undefined
          ? meter.timeTracedRun(() => ask(step!)).result
          : remembered.holds(undefined, undefined, step!),
      path: (step) => {
        const path = bySteps && (common ?? memoryOf(step!)).tree.path(BOTH_STATES);
        return path && (common ? path : [{ word: wordOfStep(), mask: -1 }, ...path]);
      },
      isBroad: () => bySteps === undefined,
    },
    holds: (viewBefore, view, step) => {
      if (bySteps === undefined || !(step instanceof InternedStep))
        return alike
          ? alike(step).result
          : meter.timeDirectRun(() =>
              requireBooleanResult(runAndRethrowCaught(() => holds(viewBefore, view, step))),
            );
      const memory = common ?? memoryOf(step);
      const known = memory.lookUp();
      if (known >= 0) return known === 1;
      const size = memory.tree.size;
      const asked = meter.timeTracedRun(() => askNewPath(step));
      const result = addPath(name, memory.tree, asked);
      nodes += memory.tree.size - size;
      if (asked.readsStep) common = undefined;
      if (nodes > MAX_NODES || bySteps.size > MAX_STEP_MEMOS) bySteps = undefined;
      learnt();
      return result;
    },
    holdsOnStutter: () => {
      if (bySteps === undefined || common === undefined || isUnsteady) return false;
      const known = common.lookUp();
      if (known >= 0) return known === 1;
      try {
        const result = addPath(name, common.tree, askNewPath(STUTTER_STEP));
        learnt();
        return result;
      } catch {
        // It asks which step that is, or expects that one changes something.
        isUnsteady = true;
        return false;
      }
    },
    get reads() {
      return bySteps === undefined ? undefined : common?.tree.reads;
    },
    compile: () => {
      common?.compile();
      for (const memory of bySteps?.values() ?? []) memory.compile();
    },
    meter,
  };
  return remembered;
};
