// Predicates of states and of steps, evaluated once for each of the values that they read.

import { SpecError } from "../../../../specs/language/spec-error.ts";
import { requireSync } from "../../../../specs/language/synchronous.ts";
import { rethrowingCaught } from "../state/encoding/uncatchable.ts";
import { WORDS } from "../state/encoding/words.ts";
import { traced } from "../state/tracer.ts";
import type { DecisionTree } from "./decision-tree.ts";
import {
  type Asked,
  type AskedOfStep,
  anyStep,
  type Equivariance,
  type Step,
} from "./equivariance.ts";
import { FAILS, HOLDS, Memory } from "./memory.ts";
import { Meter } from "./meter.ts";
import { NAME_WORD, type Question, STEP_WORD } from "./question.ts";
import { dependsOnSharing } from "./shared-parts.ts";
import { SharedStep } from "./shared-step.ts";

type Predicate = (state: unknown) => boolean;
type StepPredicate = (before: unknown, after: unknown, step: Step) => boolean;

/** A predicate that leads to more nodes than this depends on too much to be remembered. */
const MOST_NODES = 50_000;
/** Likewise one that asks for the action, when that was taken with more arguments than this. */
const MOST_STEPS = 4_096;

/** What a predicate said; one must mean what it says. */
export const decided = (answer: unknown): boolean => {
  if (answer === true || answer === false) return answer;
  throw new TypeError(
    `the predicate returned ${String(requireSync(answer, "the predicate"))} instead of true or false`,
  );
};

const learn = (name: string, tree: DecisionTree, { result, reads }: Asked): boolean => {
  if (!tree.graft(reads, result ? HOLDS : FAILS)) {
    throw new SpecError(
      `${name}: evaluated again on the same values, it reads others. A predicate may depend on what it is given alone.`,
    );
  }
  return result;
};

/** Adds what was read to all that was read before. */
const noted = <A extends Asked>(all: Map<number, number>, asked: A): A => {
  for (const { word, mask } of asked.reads) all.set(word, (all.get(word) ?? 0) | mask);
  return asked;
};

/** A predicate that may be asked, and told to make code of what it knows by now. */
export interface Remembered<P> {
  readonly holds: P;
  /** Of a predicate of steps: whether it is known to hold of a step that leaves the state at hand as it is. */
  holdsStill?(): boolean;
  /** The bits of the state at hand that it was ever seen to read, masks by word; undefined when it may read any. */
  readonly reads: ReadonlyMap<number, number> | undefined;
  readonly question: Question;
  code(): void;
  readonly meter?: Meter;
}

/** The predicate of the state at hand. */
export const tracedPredicate = (
  name: string,
  holds: Predicate,
  tracingView: unknown,
  learnt: () => void = () => {},
  equivariance?: Equivariance,
): Remembered<Predicate> => {
  let memory: Memory | undefined = new Memory();
  const meter = new Meter(name);
  const alone = () => traced(undefined, () => decided(holds(tracingView)));
  const alike = equivariance?.ofState(name, alone);
  const reads = new Map<number, number>();
  const ask = () => noted(reads, (alike ?? alone)());
  const remembered: Remembered<Predicate> = {
    question: {
      reads,
      holds: () => (memory === undefined ? meter.learns(ask).result : remembered.holds(undefined)),
      path: () => memory?.tree.path(WORDS),
      isBroad: () => memory === undefined,
    },
    holds: (view) => {
      if (memory === undefined)
        return alike
          ? alike().result
          : meter.runs(() => decided(rethrowingCaught(() => holds(view))));
      const { tree } = memory;
      const known = memory.recall();
      if (known >= 0) return known === 1;
      const result = meter.learns(() => learn(name, tree, ask()));
      if (memory.tree.size > MOST_NODES) memory = undefined;
      learnt();
      return result;
    },
    get reads() {
      return memory?.tree.reads;
    },
    code: () => memory?.code(),
    meter,
  };
  return remembered;
};

/** A property of steps, which may have a way of its own to remember what it says. */
export interface RememberableStep {
  readonly name: string;
  readonly holds: (before: never, after: never, step: never) => boolean;
  remembered?(
    before: unknown,
    after: unknown,
    learnt?: () => void,
    equivariance?: Equivariance,
  ): Remembered<StepPredicate>;
}

/** What a spec's property says of the step at hand, once for each of the values that it reads over these views. */
export const rememberedStep = (
  spec: string,
  step: RememberableStep,
  before: unknown,
  after: unknown,
  learnt?: () => void,
  equivariance?: Equivariance,
): Remembered<StepPredicate> =>
  step.remembered?.(before, after, learnt, equivariance) ??
  tracedStepPredicate(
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
const tracedStepPredicate = (
  name: string,
  holds: StepPredicate,
  before: unknown,
  after: unknown,
  learnt: () => void = () => {},
  equivariance?: Equivariance,
): Remembered<StepPredicate> => {
  let common: Memory | undefined = new Memory();
  let bySteps: Map<SharedStep | string, Memory> | undefined = new Map();
  let nodes = 0;
  let areArgumentsAsked = false;
  let isUnsteady = false;
  const meter = new Meter(name);

  const memoryOf = (step: SharedStep): Memory => {
    const key = areArgumentsAsked ? step : step.name;
    let memory = bySteps!.get(key);
    if (memory === undefined) {
      memory = new Memory();
      bySteps!.set(key, memory);
    }
    return memory;
  };

  const alone = (step: Step): AskedOfStep => {
    let isStepAsked = false;
    const watched: Step = {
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
    const { result, reads } = traced(undefined, () => decided(holds(before, after, watched)));
    return { result, reads, isStepAsked };
  };
  const alike = equivariance?.ofStep(name, alone);
  const reads = new Map<number, number>();
  const wordOfStep = () => (areArgumentsAsked ? STEP_WORD : NAME_WORD);
  const ask = (step: Step): AskedOfStep => {
    const asked = noted(reads, (alike ?? alone)(step));
    if (asked.isStepAsked) reads.set(wordOfStep(), -1);
    return asked;
  };

  const askNewPath = (step: Step): AskedOfStep => {
    const asked = ask(step);
    if (dependsOnSharing((old, now) => holds(old, now, step), before, after, asked)) {
      throw new SpecError(
        `${name} compares a list, a set or a record before and after a step by identity. Compare them with equal(a, b), not with === or !==.`,
      );
    }
    return asked;
  };

  const remembered: Remembered<StepPredicate> = {
    question: {
      reads,
      holds: (step) =>
        bySteps === undefined
          ? meter.learns(() => ask(step!)).result
          : remembered.holds(undefined, undefined, step!),
      path: (step) => {
        const path = bySteps && (common ?? memoryOf(step!)).tree.path(WORDS);
        return path && (common ? path : [{ word: wordOfStep(), mask: -1 }, ...path]);
      },
      isBroad: () => bySteps === undefined,
    },
    holds: (viewBefore, view, step) => {
      if (bySteps === undefined || !(step instanceof SharedStep))
        return alike
          ? alike(step).result
          : meter.runs(() => decided(rethrowingCaught(() => holds(viewBefore, view, step))));
      const memory = common ?? memoryOf(step);
      const known = memory.recall();
      if (known >= 0) return known === 1;
      const size = memory.tree.size;
      const asked = meter.learns(() => askNewPath(step));
      const result = learn(name, memory.tree, asked);
      nodes += memory.tree.size - size;
      if (asked.isStepAsked) common = undefined;
      if (nodes > MOST_NODES || bySteps.size > MOST_STEPS) bySteps = undefined;
      learnt();
      return result;
    },
    holdsStill: () => {
      if (bySteps === undefined || common === undefined || isUnsteady) return false;
      const known = common.recall();
      if (known >= 0) return known === 1;
      try {
        const result = learn(name, common.tree, askNewPath(anyStep));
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
    code: () => {
      common?.code();
      for (const memory of bySteps?.values() ?? []) memory.code();
    },
    meter,
  };
  return remembered;
};
