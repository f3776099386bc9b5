// What the text of a kernel refers to by name: the author's functions over the words at hand, and what is remembered of them.

import { requireSync } from "../../../../specs/language/synchronous.ts";
import type {
  Model,
  ModelAction,
  Parameter,
  StepProperty,
} from "../../../model/definition/model.ts";
import { indexInDomain } from "../../../model/schema/domain-index.ts";
import type { InternedStep } from "../memo/action-instances.ts";
import { createCheckedActions } from "../memo/checked-actions.ts";
import type { Equivariance } from "../memo/equivariance.ts";
import {
  type MemoizedPredicate,
  memoizeStatePredicate,
  memoizeStepProperty,
  requireBooleanResult,
} from "../memo/memoized-predicates.ts";
import { PropertyDependencies } from "../memo/property-dependencies.ts";
import { getAccessors } from "../state/accessors/accessors.ts";
import { LOADED_ARRAYS, writeBackArrays } from "../state/accessors/array-accessors.ts";
import {
  rejectEffectResult,
  runAndRethrowCaught,
  SpecRuleError,
  UNCATCHABLE,
} from "../state/encoding/errors.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { clearLosses, createLossCounter } from "../state/encoding/losses.ts";
import { BEFORE, beforeStore, CURRENT, currentStore } from "../state/encoding/words.ts";
import { tracingBeforeStore, tracingStore } from "../state/tracer.ts";
import type { PropertyBits } from "./action-source.ts";
import type { KernelListener } from "./listener.ts";
import { buildQueries, type QueriesByKind } from "./queries.ts";

// What a parameter ranges over at the state at hand, where that is no domain.

/** Of the faces of networks, which are made from text, what is asked here. */
interface NetworkView {
  heads(): { readonly type: string }[];
  members(): unknown[];
  where(query: { readonly type: string | undefined }): unknown[];
}

/** The messages that can now be received; undefined of a parameter that is not drawn from a network. */
export const createMessageLister = (
  parameter: Parameter,
  view: Readonly<Record<string, unknown>>,
): (() => unknown[]) | undefined => {
  if (parameter.source.kind !== "drawn") return undefined;
  const { variable, network, tag } = parameter.source;
  const held = view[variable] as NetworkView;
  const query = { type: tag };
  if (network.discipline === "ordered") {
    return tag === undefined
      ? () => held.heads()
      : () => held.heads().filter((message) => message.type === tag);
  }
  return tag === undefined ? () => held.members() : () => held.where(query);
};

/** The values that a function of the state offers, in the order of their domain. */
export const createArgumentLister = (model: Model) => {
  return (action: number, parameter: number, view: unknown, earlier: object): unknown[] => {
    const { name, source } = model.actions[action].parameters[parameter];
    if (source.kind !== "from") return [];
    const given = source.from(view, earlier as Readonly<Record<string, unknown>>);
    const offered = new Set(Array.from(given, (value) => indexInDomain(source.of, value)));
    if (offered.has(-1))
      throw new SpecRuleError(`parameter ${name} was offered a value outside its domain`);
    return source.of.values.filter((_, position) => offered.has(position));
  };
};

/** Names bound for the text, with their values. */
export const createBindings = (
  model: Model,
  layout: Layout,
  listener: KernelListener,
  equivariance?: Equivariance,
): { readonly bindings: Readonly<Record<string, unknown>>; readonly framed: PropertyBits } => {
  const frames = new PropertyDependencies();
  const framed = {
    step: [] as number[],
    within: [] as number[],
    invariant: [] as number[],
    witness: [] as number[],
  };
  const { view, draft, guardView: seen } = getAccessors(layout.root, currentStore);
  const { view: viewBefore } = getAccessors(layout.root, beforeStore);
  const upon = (action: ModelAction, face: Readonly<Record<string, unknown>>) =>
    action.upon === undefined ? face : face[action.upon];
  const name = (action: number) => `${model.spec.name}.${model.actions[action].name}`;
  const predicates: MemoizedPredicate<unknown>[] = [];
  const questions: QueriesByKind = { allow: [], steps: [], within: [], invariant: [], witness: [] };
  const bindings: Record<string, unknown> = {
    codePredicates: () => {
      for (const predicate of predicates) predicate.compile();
    },
    predicateMeters: () => predicates.flatMap(({ meter }) => meter ?? []),
    W: CURRENT,
    BEFORE,
    VIEW: view,
    SEEN: seen,
    UNCATCHABLE,
    clearLosses,
    lossCounter: (counts: Float64Array) => createLossCounter(model, counts, model.within.length),
    VIEW_BEFORE: viewBefore,
    LOADED: LOADED_ARRAYS,
    writeBack: writeBackArrays,
    listener,
    DOMAINS: model.actions.map(({ parameters }) =>
      parameters.map(({ source }) => (source.kind === "domain" ? source.values : [])),
    ),
    DRAWS: model.actions.map(({ parameters }) =>
      parameters.map((parameter) => createMessageLister(parameter, view)),
    ),
    offered: createArgumentLister(model),
    notBoolean: (action: number, value: unknown) => {
      throw new SpecRuleError(
        `${name(action)}: the guard gave ${String(value)} instead of true or false`,
      );
    },
    refuseReturned: rejectEffectResult,
    disagree: () => {
      throw new Error(
        `${model.spec.name}: the code made of its recipes takes other steps than the recipes; this is a mistake of the checker`,
      );
    },
  };
  for (const action of createCheckedActions(model, layout, currentStore)) {
    bindings[`EFFECT${action.index}`] = action.effect;
    bindings[`SEEN${action.index}`] = upon(action, seen);
    bindings[`DRAFT${action.index}`] = upon(action, draft);
    action.conditions.forEach(({ holds }, c) => {
      bindings[`GUARD${action.index}_${c}`] = holds;
    });
  }
  const { view: tracingView } = getAccessors(layout.root, tracingStore);
  const { terminal } = model;
  const terminalName = `${model.spec.name}: terminal`;
  const isTerminal = memoizeStatePredicate(
    terminalName,
    terminal ?? (() => false),
    tracingView,
    undefined,
    terminal && equivariance,
  );
  bindings.TERMINAL = equivariance
    ? isTerminal.holds
    : (state: unknown) => requireBooleanResult(runAndRethrowCaught(() => terminal!(state)));
  const ofState = { within: model.within, invariant: model.invariants, witness: model.witnesses };
  for (const kind of ["within", "invariant", "witness"] as const) {
    ofState[kind].forEach(({ name, holds }, i) => {
      const bit = frames.add(() => remembered);
      const remembered = memoizeStatePredicate(
        `${model.spec.name}: ${name}`,
        holds,
        tracingView,
        () => frames.onNewPath(bit),
        equivariance,
      );
      framed[kind].push(bit);
      questions[kind].push(remembered.query);
      predicates.push(remembered);
      bindings[`${kind.toUpperCase()}${i}`] = remembered.holds;
    });
  }
  const { view: tracingViewBefore } = getAccessors(layout.root, tracingBeforeStore);
  const ofStep = (step: StepProperty, learnt?: () => void) => {
    const remembered = memoizeStepProperty(
      model.spec.name,
      step,
      tracingViewBefore,
      tracingView,
      learnt,
      equivariance,
    );
    predicates.push(remembered);
    const untraced = (taken: InternedStep) => remembered.holds(viewBefore, view, taken);
    return Object.assign(remembered, { query: { ...remembered.query, holdsUntraced: untraced } });
  };
  model.steps.forEach((step, i) => {
    const bit = frames.add(() => remembered);
    const remembered = ofStep(step, () => frames.onNewPath(bit));
    framed.step.push(bit);
    questions.steps.push(remembered.query);
    frames.stepPropertyBits =
      bit === 0 || frames.stepPropertyBits === undefined
        ? undefined
        : frames.stepPropertyBits | bit;
    bindings[`STEP${i}`] = remembered.holds;
    bindings[`STEP${i}_STILL`] = remembered.holdsOnStutter;
  });
  model.allow.forEach((allow, i) => {
    const { holds, query: question } = ofStep(allow);
    bindings[`ALLOW${i}`] = holds;
    questions.allow.push(question);
  });
  model.invariants.forEach(({ premise }, i) => {
    bindings[`PREMISE${i}`] =
      premise && ((seen: unknown) => requireSync(premise(seen), "the premise"));
  });
  bindings.questions = buildQueries(model, questions, isTerminal.query, view);
  return { bindings: { ...bindings, FRAMES: frames, UNSURE: frames.alwaysDirty }, framed };
};
