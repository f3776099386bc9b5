// The path of a walk as a text that fits into an address: `rmPrepare.rmPrepare~2.tmAbort`. The number says which of the choices
// of arguments that the action has in that state, counted from 1, which is left out. Nothing on an address's way encodes these signs.
import { SpecError } from "../../specs/language/spec-error.ts";
import type { Model } from "../model/definition/model.ts";
import { stateToJson } from "../model/semantics/json.ts";
import { buildState } from "../model/state/build-state.ts";
import type { TraceStep } from "../result.ts";
import type { EnabledStep } from "../search/enabled-steps.ts";
import { toNamedStep, Walker } from "./walker.ts";

/** Each possible step with its part of a route. */
export const listRouteSegments = (
  possible: readonly EnabledStep[],
): readonly { readonly turn: string; readonly choice: EnabledStep }[] => {
  const seen = new Map<string, number>();
  return possible.map((choice) => {
    const { name } = choice.action;
    const at = (seen.get(name) ?? 0) + 1;
    seen.set(name, at);
    return { turn: `${encodeActionName(name)}${at === 1 ? "" : `~${at}`}`, choice };
  });
};

/** Where a route came to, and why not further. */
export interface FollowedRoute {
  readonly taken: readonly string[];
  readonly error?: string;
}

/** Takes the steps of a route as far as they are possible: the spec may have changed since it was written down. */
export const followRoute = (walker: Walker, route: string): FollowedRoute => {
  const taken: string[] = [];
  for (const written of route.split(".").filter((one) => one !== "")) {
    const turn = written.replace(/~1$/, "");
    const name = decodeActionName(turn);
    try {
      const { possible, refused } = walker.choicesOf(name);
      const found = listRouteSegments(possible).find((one) => one.turn === turn);
      if (found === undefined) {
        if (!walker.model.actions.some((action) => action.name === name)) walker.take(name);
        const why =
          possible.length > 0
            ? `it can be taken in ${possible.length === 1 ? "one way" : `${possible.length} ways`} there`
            : (refused[0]?.reason ?? "it has no choices");
        return {
          taken,
          error: `Step ${taken.length + 1}, ${name}, cannot be taken as the address says: ${why}.`,
        };
      }
      walker.choose(found.choice);
      taken.push(found.turn);
    } catch (error) {
      if (error instanceof SpecError)
        return { taken, error: `Step ${taken.length + 1}: ${error.message}` };
      throw error;
    }
  }
  return { taken };
};

const encodeActionName = (name: string): string =>
  encodeURIComponent(name).replaceAll(".", "%2E").replaceAll("~", "%7E");

const decodeActionName = (turn: string): string => {
  const [name] = turn.split("~");
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
};

/** Where a walk begins, and how it goes on. */
export interface Route {
  /** The index of the initial state. */
  readonly from: number;
  readonly run: string;
}

/** The route along the steps of a trace, of which the first is the initial state. @throws SpecError where the spec has no such step. */
export const buildRoute = (model: Model, [{ state }, ...steps]: readonly TraceStep[]): Route => {
  const text = JSON.stringify(state);
  const from = model.initials.findIndex((initial) => {
    const built = buildState(model.variables, initial, `${model.spec.name}: init`);
    return JSON.stringify(stateToJson(model.variables, built)) === text;
  });
  if (from < 0)
    throw new SpecError(`${model.target}: the run begins in a state that is no initial state.`);
  const walker = new Walker(model, from);
  const run = steps.map(({ action, args }) => {
    const wanted = JSON.stringify(args);
    const found = listRouteSegments(walker.choicesOf(action).possible).find(
      ({ choice }) => JSON.stringify(toNamedStep(choice).args) === wanted,
    );
    // It says what is wrong.
    if (found === undefined) walker.take(action, args);
    else walker.choose(found.choice);
    return found?.turn;
  });
  return { from, run: run.join(".") };
};
