// The text of a kernel. kernel.ts says what each part of it does.

import type { Model } from "../../../model/definition/model.ts";
import { listLossyNetworks } from "../../../model/state/leaves.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { tableSource } from "../state/store/table-source.ts";
import { wordParameters } from "../state/store/words-source.ts";
import type { PropertyBits } from "./action-source.ts";
import { actionSource, finishStepSource, ifDirtySource } from "./action-source.ts";
import { batchSource } from "./batch-source.ts";
import { windowSource } from "./window-source.ts";

/** How states are kept. */
export interface TableOptions {
  /** Whether the place of a known state matters, and not only that it is known. */
  readonly isIndexed: boolean;
  /** Puts the representative of a state in its place. */
  readonly canonical?: ((words: Int32Array) => void) | undefined;
  /** Whether other threads may take part. */
  readonly isShared?: boolean;
  /** Not together with `isShared`. */
  readonly isCompressed?: boolean;
  /** How many states are stored before successors that were met a little before are left out; as a rule none ever are. */
  readonly recentCacheFrom?: number;
}

const propertySource = (model: Model, framed: PropertyBits): string => {
  const invariants = model.invariants.map(
    ({ premise }, i) =>
      `${premise ? `if (!premisesHeld[${i}] && ${ifDirtySource(framed.invariant[i])}PREMISE${i}(VIEW)) premisesHeld[${i}] = 1;` : ""} if (${ifDirtySource(framed.invariant[i])}!INVARIANT${i}(VIEW)) listener.invariantViolated(${i}, index, ordinal);`,
  );
  const witnesses = model.witnesses.map(
    (_, i) =>
      `if (!seen${i} && ${ifDirtySource(framed.witness[i])}WITNESS${i}(VIEW)) { seen${i} = true; listener.witnessed(${i}, index); }`,
  );
  return [...invariants, ...witnesses].join("\n");
};

/** What is told of in a window, and to whom, changes. */
const windowSettersSource = ({ witnesses }: Model): string => `
  window.setWitnessed = (witnessed) => { ${witnesses.map((_, i) => `seen${i} = witnessed[${i}] === 1;`).join(" ")} };
  window.setListener = (other) => { listener = other; };`;

/** Which properties of steps are not known to hold of a step that changes nothing. */
const stutterSource = (model: Model, framed: PropertyBits): string => {
  const asked = model.steps.map((_, i) => `if (!STEP${i}_STILL()) unstill |= ${framed.step[i]};`);
  return `unstill = together; at = -1; ${asked.join(" ")} UNSURE[1] = unstill;`;
};

const unionStatePropertyBits = ({ within, invariant, witness }: PropertyBits): number =>
  [...within, ...invariant, ...witness].reduce((bits, bit) => bits | bit, 0);

export const kernelSource = (
  model: Model,
  layout: Layout,
  framed: PropertyBits,
  {
    isIndexed,
    canonical,
    isShared = false,
    isCompressed = false,
    recentCacheFrom = Number.POSITIVE_INFINITY,
  }: TableOptions,
): string => {
  const { words } = layout;
  const lossy = listLossyNetworks(model.variables).length;
  let conditions = 0;
  const firstCondition: number[] = [];
  for (const action of model.actions) {
    firstCondition.push(conditions);
    conditions += action.conditions.length;
  }
  const actions = model.actions.flatMap((action) => [
    finishStepSource(model, action, words, framed),
    actionSource(action, firstCondition[action.index], lossy > 0),
  ]);
  const all = model.actions.map(({ index }) => `a${index}();`).join(" ");
  const asked = propertySource(model, framed);
  const deadlock = model.deadlock
    ? `if (!live) { at = -1; ${model.terminal ? "if (!TERMINAL(VIEW))" : ""} listener.deadlocked(head); }`
    : "";
  const stageParameters = wordParameters(words);
  const needsBefore = model.steps.length + model.allow.length > 0;
  return `"use strict";
  /** Properties of states that are asked after every step: other threads have asked of the state before, or, where states are symmetric, of one like it, and read what is not known here. */
  let together = ${canonical === undefined ? 0 : unionStatePropertyBits(framed)};
  let unstill = -1, head = 0, settled = 0, at = -1, ordinal = 0, live = false, recording = false, recorder = null;
  const taken = new Float64Array(${model.actions.length}), withinCut = new Float64Array(${model.within.length + lossy}), allowCut = new Float64Array(${model.allow.length});
  const countLosses = lossCounter(withinCut);
  const F = new Uint8Array(${conditions}), E = new Uint8Array(${conditions}), premisesHeld = new Uint8Array(${model.invariants.length});
  ${model.witnesses.map((_, i) => `let seen${i} = false;`).join(" ")}
  const record = (action, args) => recorder(action, args);
  const stepViolated = (step) => listener.stepViolated(step, head, ordinal);
  const outsideViolated = (invariant) => listener.outsideViolated(invariant, head, ordinal);
  ${tableSource(layout, { isIndexed, isSymmetric: canonical !== undefined, isShared, isCompressed, recentCacheFrom })}
  ${actions.join("\n")}
  function ask(index, ordinal, asked = -1) { at = -1; asked |= UNSURE[0] | together; ${asked} }
  function settle() {
    if (count > 10000) touch();
    for (; settled < staged; settled++) {
      const j = settled, before = count, index = insert(j, head);
      if (isFull) return;
      ${asked === "" ? "" : "if (index === before) { load(index); ask(index, O[j], M[j]); }"}
    }
    head++;
  }
  function untraced() { ${all} }
  let steps = untraced, recordedSteps = untraced;
  /** The steps recorded, and again as they are taken when they are not: both must stage the same. */
  function stepsTwice() {
    const counts = [taken, withinCut, allowCut].map((counted) => [counted, counted.slice()]);
    recordedSteps();
    if (batches !== undefined) compareBatch(counts);
    if (steps === recordedSteps) return;
    recording = false;
    const n = staged, expected = B.slice(0, n * ${words});
    for (const [counted, before] of counts) counted.set(before);
    staged = 0; ordinal = 0;
    ${needsBefore ? "loadBefore(head);" : ""}
    steps();
    if (staged !== n || expected.some((word, i) => word !== B[i])) disagree();
  }
  function takeSteps(areSifted) {
    load(head);
    keep();
    ${needsBefore ? "loadBefore(head);" : ""}
    staged = 0; settled = 0; ordinal = 0; live = false;
    ${stutterSource(model, framed)}
    if (recording) stepsTwice();
    else { sift(areSifted); steps(); sift(false); }
    ${deadlock}
  }
  function expand() {
    if (settled >= staged) takeSteps(true);
    settle();
  }
  ${batchSource(words)}
  function run(states, end) {
    if (batches !== undefined && settled >= staged && !isFull && runBatch(Math.min(end, head + states))) return;
    for (let done = 0; done < states && head < end && !isFull; done++) {
      expand();
      // Batches wait for no more than this state: one that was half expanded, or one that makes a table grow.
      if (batches !== undefined || count + batch > capacity || count + batch > mostInTable) return;
    }
  }
  ${isShared ? windowSource(layout, { isIndexed, hasStateProperties: asked !== "", statePropertyBits: unionStatePropertyBits(framed) }) : "const window = undefined;"}
  ${isShared ? windowSettersSource(model) : ""}
  return {
    addInitial(ordinal = 0) {
      staged = 0; stageCurrent();
      const before = count, index = insert(0, -1), isNew = index === before;
      staged = 0;
      // After clear, what the batches have met is no longer stored. Their filter needs a first state to begin with.
      if (before === 0) batches?.forgetRecent();
      // What bounds a state was asked before it came here; what is asked of it after a step hangs on what that reads of this one.
      if (isNew) { load(index); ${model.within.map((_, i) => `WITHIN${i}(VIEW);`).join(" ")} ask(index, ordinal); }
      return { index, isNew };
    },
    run,
    runRecorded() {
      recording = true; recorder = listener.record;
      try { expand(); } finally { recording = false; }
    },
    successors(index) {
      const headKept = head;
      head = index; staged = 0; load(head); keep();
      steps();
      const found = [];
      for (let j = 0; j < staged; j++) found.push(insert(j, -1));
      staged = 0; head = headKept;
      return found;
    },
    forEachStep(index, step) {
      const headKept = head, done = [];
      head = index; staged = 0; load(head); keep();
      ${needsBefore ? "loadBefore(head);" : ""}
      recording = true; recorder = (action, args) => { done.push({ action, args, staged }); };
      try { recordedSteps(); } finally { recording = false; }
      done.forEach(({ action, args, staged: j }, i) => {
        if (j < (i + 1 < done.length ? done[i + 1].staged : staged)) step(insert(j, -1), action, args);
      });
      staged = 0; head = headKept;
    },
    copyStatesFrom(from, states, next) {
      for (let index = 0; index < states; index++) {
        from.load(index);
        staged = 0; stageCurrent();
        insert(0, from.parentOf(index));
      }
      staged = settled = 0; head = next;
    },
    clear(witnessed) {
      count = head = staged = settled = 0; since = ++mark;
      for (const cleared of [T, taken, withinCut, allowCut]) cleared.fill(0);
      ${model.witnesses.map((_, i) => `seen${i} = witnessed[${i}];`).join(" ")}
    },
    dependencies: FRAMES,
    load, loadBefore, parentOf, arena, findIndexes: placesOf,
    words() { return W.slice(0, ${words}); },
    get count() { return count; },
    get head() { return batches === undefined ? head : head + batches.ahead; },
    setMaxStates(states) { most = states; if (count < most) isFull = false; },
    get isFull() { return isFull; },
    get isHalfExpanded() { return settled < staged; },
    get currentAction() { return at; },
    set currentAction(action) { at = action; },
    setStepFunctions(quick, recorded = quick) { steps = quick; recordedSteps = recorded; },
    stage: (${[...stageParameters, "asked = -1"].join(", ")}) => { ordinal++; stage(${[...stageParameters, "asked"].join(", ")}); },
    setBatchExpander(given) { batches = given; if (given !== undefined) together = ${unionStatePropertyBits(framed)}; },
    witnessed() { return [${model.witnesses.map((_, i) => `seen${i}`).join(", ")}]; },
    compilePredicates: codePredicates, predicateMeters, queries: questions, countLosses,
    countSteps(action, n, isLive) { taken[action] += n; if (isLive) live = true; },
    runUnmemoized: [${model.actions.map(({ index }) => `a${index}`).join(", ")}],
    finishStep: [${model.actions.map(({ index }) => `done${index}`).join(", ")}],
    firstCondition: ${JSON.stringify(firstCondition)},
    bytes, bytesAfterGrowth: bytesGrown, taken, withinCut, allowCut, falsified: F, evaluated: E, premisesHeld, window,
  };`;
};
