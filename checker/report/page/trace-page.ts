// What a page shows of the spec's own text.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { buildModel } from "../../model/definition/build-model.ts";
import type { Model } from "../../model/definition/model.ts";
import type { Json, Trace } from "../../result.ts";
import { NO_COLORS } from "../colors.ts";
import { createReportContext, findInstanceModule } from "../context.ts";
import { explainViolation } from "../explanation.ts";
import { createDefinitionFinder, type DefinitionFinder } from "../source/definitions.ts";
import { findProcesses, getVariableShapes, isSameJson } from "../state-shape.ts";
import { TraceEvents } from "../trace-events.ts";
import { renderDocument } from "./document.ts";
import { buildReasons } from "./reasons.ts";

// A run as a page: the verdict, the steps as a space-time diagram, and what each did.

/** The page of a trace. `again` is the command that replays it. */
export const renderTracePage = (
  trace: Trace,
  instance: Instance<AnySpec>,
  sources: PageSources,
  again: string,
): string => {
  const model = buildModel(
    instance,
    trace.property === undefined ? undefined : [trace.property],
    false,
  );
  const title = `${trace.property ?? trace.verdict} – ${trace.target}`;
  return renderDocument({ ...buildTraceData(trace, model, sources), command: again }, title, [
    "parts.js",
    "page.js",
  ]);
};

/** What the page is given of a run. */
export const buildTraceData = (trace: Trace, model: Model, sources: PageSources): object => {
  const [{ state: initial }] = trace.steps;
  const shapes = getVariableShapes(model);
  const processes = findProcesses(initial, shapes);
  const { steps: happened, messages } = new TraceEvents(model, processes, trace);
  const found = trace.property === undefined ? undefined : sources.property(trace.property);
  const taken = new Set(trace.steps.slice(1).map(({ action }) => action));
  const actions = [...taken].flatMap((name) => {
    const { at, text } = sources.action(name) ?? {};
    return text === undefined ? [] : [[name, { at, text }] as const];
  });
  const facts = {
    ...{ processes, shapes, messages, steps: happened },
    ...(found && { source: { at: found.at, text: found.text, says: found.says } }),
    actions: Object.fromEntries(actions),
    why: sources.why(trace),
    because: buildReasons(trace, found?.original ?? (() => undefined)),
  };
  const steps = trace.steps.map(({ action, args, state }, i) => ({
    ...{ action, args },
    patch: i === 0 ? [] : diffJson(trace.steps[i - 1].state, state),
  }));
  return { ...trace, facts, initial, steps };
};

/** What differs between two states, as paths with their new values: a run of 700 steps is not 700 whole states. */
export const diffJson = (
  before: Json,
  after: Json,
  path: readonly string[] = [],
): readonly (readonly [readonly string[], Json])[] => {
  if (isSameJson(before, after)) return [];
  const [old, now] = [listKeys(before), listKeys(after)];
  if (old === undefined || now === undefined || old.join("\0") !== now.join("\0"))
    return [[path, after]];
  type Fields = { readonly [name: string]: Json };
  return now.flatMap((name) =>
    diffJson((before as Fields)[name], (after as Fields)[name], [...path, name]),
  );
};

const listKeys = (value: Json): string[] | undefined =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.keys(value)
    : undefined;

export interface PageSources {
  readonly property: DefinitionFinder;
  readonly action: DefinitionFinder;
  /** Why a run breaks its property, as the command line says it below the complaint. */
  readonly why: (trace: Trace) => readonly string[];
}

export const NO_SOURCES: PageSources = {
  property: () => undefined,
  action: () => undefined,
  why: () => [],
};

/** Places are relative to `cwd`. */
export const createPageSources = (instance: Instance<AnySpec>, cwd: string): PageSources => {
  const known = { ...createReportContext(instance, cwd, NO_COLORS), getReplayCommand: () => undefined };
  return {
    property: known.findDefinition,
    action: createDefinitionFinder(findInstanceModule(instance), instance.spec, cwd, ["actions"]),
    why: (trace) =>
      trace.kind === undefined
        ? []
        : explainViolation(trace, known)
            .slice(1)
            .map((line) => line.replace(/^ {4}/, "")),
  };
};
