// What the text of a kernel refers to by name: the author's functions over the words at hand, and what is remembered of them.
import { requireSync } from "../../../../specs/language/synchronous.ts";
import type { Model, ModelAction, StepProperty } from "../../../model/definition/model.ts";
import { checkedActions } from "../memo/checked-actions.ts";
import type { Equivariance } from "../memo/equivariance.ts";
import { Frames } from "../memo/frames.ts";
import type { SharedStep } from "../memo/shared-step.ts";
import {
  decided,
  type Remembered,
  rememberedStep,
  tracedPredicate,
} from "../memo/traced-predicate.ts";
import { LOADED, writeBack } from "../state/accessors/array-faces.ts";
import { facesOf } from "../state/accessors/faces.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { clearLosses, lossCounter } from "../state/encoding/losses.ts";
import { rethrowingCaught, UNCATCHABLE } from "../state/encoding/uncatchable.ts";
import {
  BEFORE,
  before,
  CURRENT,
  current,
  Refusal,
  refuseReturned,
} from "../state/encoding/words.ts";
import { tracing, tracingBefore } from "../state/tracer.ts";
import { drawn, offeredBy } from "./arguments-at.ts";
import type { Framed } from "./framed.ts";
import type { Listener } from "./listener.ts";
import { type ByKind, questionsOf } from "./questions.ts";

/** Names bound for the text, with their values. */
export const bindingsOf = (
  model: Model,
  layout: Layout,
  listener: Listener,
  equivariance?: Equivariance,
): { readonly bindings: Readonly<Record<string, unknown>>; readonly framed: Framed } => {
  const frames = new Frames();
  const framed = {
    step: [] as number[],
    within: [] as number[],
    invariant: [] as number[],
    witness: [] as number[],
  };
  const { view, draft, seen } = facesOf(layout.root, current);
  const { view: viewBefore } = facesOf(layout.root, before);
  const upon = (action: ModelAction, face: Readonly<Record<string, unknown>>) =>
    action.upon === undefined ? face : face[action.upon];
  const name = (action: number) => `${model.spec.name}.${model.actions[action].name}`;
  const predicates: Remembered<unknown>[] = [];
  const questions: ByKind = { allow: [], steps: [], within: [], invariant: [], witness: [] };
  const bindings: Record<string, unknown> = {
    codePredicates: () => {
      for (const predicate of predicates) predicate.code();
    },
    predicateMeters: () => predicates.flatMap(({ meter }) => meter ?? []),
    W: CURRENT,
    BEFORE,
    VIEW: view,
    SEEN: seen,
    UNCATCHABLE,
    clearLosses,
    lossCounter: (counts: Float64Array) => lossCounter(model, counts, model.within.length),
    VIEW_BEFORE: viewBefore,
    LOADED,
    writeBack,
    listener,
    DOMAINS: model.actions.map(({ parameters }) =>
      parameters.map(({ source }) => (source.kind === "domain" ? source.values : [])),
    ),
    DRAWS: model.actions.map(({ parameters }) =>
      parameters.map((parameter) => drawn(parameter, view)),
    ),
    offered: offeredBy(model),
    notBoolean: (action: number, value: unknown) => {
      throw new Refusal(
        `${name(action)}: the guard gave ${String(value)} instead of true or false`,
      );
    },
    refuseReturned,
    disagree: () => {
      throw new Error(
        `${model.spec.name}: the code made of its recipes takes other steps than the recipes; this is a mistake of the checker`,
      );
    },
  };
  for (const action of checkedActions(model, layout, current)) {
    bindings[`EFFECT${action.index}`] = action.effect;
    bindings[`SEEN${action.index}`] = upon(action, seen);
    bindings[`DRAFT${action.index}`] = upon(action, draft);
    action.conditions.forEach(({ holds }, c) => {
      bindings[`GUARD${action.index}_${c}`] = holds;
    });
  }
  const { view: tracingView } = facesOf(layout.root, tracing);
  const { terminal } = model;
  const terminalName = `${model.spec.name}: terminal`;
  const isTerminal = tracedPredicate(
    terminalName,
    terminal ?? (() => false),
    tracingView,
    undefined,
    terminal && equivariance,
  );
  bindings.TERMINAL = equivariance
    ? isTerminal.holds
    : (state: unknown) => decided(rethrowingCaught(() => terminal!(state)));
  const ofState = { within: model.within, invariant: model.invariants, witness: model.witnesses };
  for (const kind of ["within", "invariant", "witness"] as const) {
    ofState[kind].forEach(({ name, holds }, i) => {
      const bit = frames.add(() => remembered);
      const remembered = tracedPredicate(
        `${model.spec.name}: ${name}`,
        holds,
        tracingView,
        () => frames.learnt(bit),
        equivariance,
      );
      framed[kind].push(bit);
      questions[kind].push(remembered.question);
      predicates.push(remembered);
      bindings[`${kind.toUpperCase()}${i}`] = remembered.holds;
    });
  }
  const { view: tracingViewBefore } = facesOf(layout.root, tracingBefore);
  const ofStep = (step: StepProperty, learnt?: () => void) => {
    const remembered = rememberedStep(
      model.spec.name,
      step,
      tracingViewBefore,
      tracingView,
      learnt,
      equivariance,
    );
    predicates.push(remembered);
    const untraced = (taken: SharedStep) => remembered.holds(viewBefore, view, taken);
    return Object.assign(remembered, { question: { ...remembered.question, untraced } });
  };
  model.steps.forEach((step, i) => {
    const bit = frames.add(() => remembered);
    const remembered = ofStep(step, () => frames.learnt(bit));
    framed.step.push(bit);
    questions.steps.push(remembered.question);
    frames.ofSteps = bit === 0 || frames.ofSteps === undefined ? undefined : frames.ofSteps | bit;
    bindings[`STEP${i}`] = remembered.holds;
    bindings[`STEP${i}_STILL`] = remembered.holdsStill;
  });
  model.allow.forEach((allow, i) => {
    const { holds, question } = ofStep(allow);
    bindings[`ALLOW${i}`] = holds;
    questions.allow.push(question);
  });
  model.invariants.forEach(({ premise }, i) => {
    bindings[`PREMISE${i}`] =
      premise && ((seen: unknown) => requireSync(premise(seen), "the premise"));
  });
  bindings.questions = questionsOf(model, questions, isTerminal.question, view);
  return { bindings: { ...bindings, FRAMES: frames, UNSURE: frames.unsure }, framed };
};
