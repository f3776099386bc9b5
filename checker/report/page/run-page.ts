// A run as a page: the verdict, the steps as a space-time diagram, and what each did.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import type { Model } from "../../model/definition/model.ts";
import { buildModel } from "../../model/definition/model-of.ts";
import type { Json, Trace } from "../../result.ts";
import { documentOf } from "./document.ts";
import { Story } from "./happened.ts";
import { reasonsOf } from "./reasons.ts";
import { isSameJson, processesOf, shapesOf } from "./shape.ts";
import type { Sources } from "./sources.ts";

/** The page of a trace. `again` is the command that replays it. */
export const runPage = (
  trace: Trace,
  instance: Instance<AnySpec>,
  sources: Sources,
  again: string,
): string => {
  const model = buildModel(
    instance,
    trace.property === undefined ? undefined : [trace.property],
    false,
  );
  const title = `${trace.property ?? trace.verdict} – ${trace.target}`;
  return documentOf({ ...runData(trace, model, sources), command: again }, title, [
    "parts.js",
    "page.js",
  ]);
};

/** What the page is given of a run. */
export const runData = (trace: Trace, model: Model, sources: Sources): object => {
  const [{ state: initial }] = trace.steps;
  const shapes = shapesOf(model);
  const processes = processesOf(initial, shapes);
  const { steps: happened, messages } = new Story(model, processes, trace);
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
    because: reasonsOf(trace, found?.original ?? (() => undefined)),
  };
  const steps = trace.steps.map(({ action, args, state }, i) => ({
    ...{ action, args },
    patch: i === 0 ? [] : changesOf(trace.steps[i - 1].state, state),
  }));
  return { ...trace, facts, initial, steps };
};

/** What differs between two states, as paths with their new values: a run of 700 steps is not 700 whole states. */
export const changesOf = (
  before: Json,
  after: Json,
  path: readonly string[] = [],
): readonly (readonly [readonly string[], Json])[] => {
  if (isSameJson(before, after)) return [];
  const [old, now] = [namesIn(before), namesIn(after)];
  if (old === undefined || now === undefined || old.join("\0") !== now.join("\0"))
    return [[path, after]];
  type Fields = { readonly [name: string]: Json };
  return now.flatMap((name) =>
    changesOf((before as Fields)[name], (after as Fields)[name], [...path, name]),
  );
};

const namesIn = (value: Json): string[] | undefined =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.keys(value)
    : undefined;
