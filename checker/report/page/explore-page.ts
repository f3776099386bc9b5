// The page of a walk: the run so far, and below it what can be done next.

import { stateToJson } from "../../model/semantics/json.ts";
import { buildState } from "../../model/state/build-state.ts";
import type { Json } from "../../result.ts";
import { listRouteSegments } from "../../trace/route.ts";
import { toNamedStep, type Walker } from "../../trace/walker.ts";
import { formatAction } from "../value-text.ts";
import { renderDocument } from "./document.ts";
import type { PageSources } from "./trace-page.ts";
import { buildTraceData, diffJson } from "./trace-page.ts";

export interface ExplorePosition {
  /** The address of the instance, to which `run` and `from` are added. */
  readonly base: string;
  /** The parts of the route that led here. */
  readonly taken: readonly string[];
  /** Which initial state the walk began in. */
  readonly from: number;
  /** What was wrong with the address. */
  readonly wrong?: string;
  /** Other instances that can be explored at this server. */
  readonly others: readonly { readonly name: string; readonly href: string }[];
}

/** More initial states are not offered one by one. */
const MAX_INITIAL_STATES = 60;

export const renderExplorePage = (
  walker: Walker,
  place: ExplorePosition,
  sources: PageSources,
): string => {
  const { model, state } = walker;
  const { possible } = walker.choices();
  const now = stateToJson(model.variables, state);
  const choices = listRouteSegments(possible).map(({ turn, choice }) => ({
    ...{ turn, ...toNamedStep(choice) },
    ...(choice.action.environment && { environment: true }),
    patch: diffJson(now, stateToJson(model.variables, choice.after)),
  }));
  const trace = walker.trace();
  const explore = {
    ...place,
    choices,
    refused: groupDisabledSteps(walker.refused()),
    starts: place.taken.length > 0 ? [] : listInitialStates(walker, now),
    violated: walker.violated(),
    isTerminal: walker.isTerminal,
  };
  const title = `${place.taken.length === 0 ? "explore" : `step ${place.taken.length}`} – ${trace.target}`;
  return renderDocument({ ...buildTraceData(trace, model, sources), explore }, title, [
    "parts.js",
    "explore.js",
    "page.js",
  ]);
};

interface DisabledStep {
  readonly action: string;
  readonly args?: { readonly [name: string]: Json };
  readonly reason: string;
  readonly text?: string;
}

/** One line for each reason of an action, with the choices that it refuses. */
const groupDisabledSteps = (refused: readonly DisabledStep[]) => {
  const groups = new Map<
    string,
    { action: string; reason: string; text?: string; calls: string[] }
  >();
  for (const { action, args, reason, text } of refused) {
    const key = JSON.stringify([action, reason]);
    const group = groups.get(key) ?? {
      action,
      reason,
      ...(text === undefined ? {} : { text }),
      calls: [],
    };
    groups.set(key, group);
    if (args !== undefined && Object.keys(args).length > 0)
      group.calls.push(formatAction(action, args));
  }
  return [...groups.values()];
};

const listInitialStates = ({ model }: Walker, now: Json) =>
  model.initials.length === 1
    ? []
    : model.initials.slice(0, MAX_INITIAL_STATES).map((initial) => ({
        patch: diffJson(
          now,
          stateToJson(
            model.variables,
            buildState(model.variables, initial, `${model.spec.name}: init`),
          ),
        ),
      }));
