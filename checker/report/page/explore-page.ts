// The page of a walk: the run so far, and below it what can be done next.
import { buildState } from "../../model/semantics/build.ts";
import { stateToJson } from "../../model/semantics/state-json.ts";
import type { Json } from "../../result.ts";
import { turns } from "../../trace/route.ts";
import { named, type Walker } from "../../trace/walker.ts";
import { actionText } from "../value-text.ts";
import { documentOf } from "./document.ts";
import { changesOf, runData } from "./run-page.ts";
import type { Sources } from "./sources.ts";

export interface Place {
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
const MOST_STARTS = 60;

export const explorePage = (walker: Walker, place: Place, sources: Sources): string => {
  const { model, state } = walker;
  const { possible } = walker.choices();
  const now = stateToJson(model.variables, state);
  const choices = turns(possible).map(({ turn, choice }) => ({
    ...{ turn, ...named(choice) },
    ...(choice.action.environment && { environment: true }),
    patch: changesOf(now, stateToJson(model.variables, choice.after)),
  }));
  const trace = walker.trace();
  const explore = {
    ...place,
    choices,
    refused: grouped(walker.refused()),
    starts: place.taken.length > 0 ? [] : startsOf(walker, now),
    violated: walker.violated(),
    isTerminal: walker.isTerminal,
  };
  const title = `${place.taken.length === 0 ? "explore" : `step ${place.taken.length}`} – ${trace.target}`;
  return documentOf({ ...runData(trace, model, sources), explore }, title, [
    "parts.js",
    "explore.js",
    "page.js",
  ]);
};

interface Refused {
  readonly action: string;
  readonly args?: { readonly [name: string]: Json };
  readonly reason: string;
  readonly text?: string;
}

/** One line for each reason of an action, with the choices that it refuses. */
const grouped = (refused: readonly Refused[]) => {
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
      group.calls.push(actionText(action, args));
  }
  return [...groups.values()];
};

const startsOf = ({ model }: Walker, now: Json) =>
  model.initials.length === 1
    ? []
    : model.initials.slice(0, MOST_STARTS).map((initial) => ({
        patch: changesOf(
          now,
          stateToJson(
            model.variables,
            buildState(model.variables, initial, `${model.spec.name}: init`),
          ),
        ),
      }));
