// The default check that a spec can always still finish. It finds what the deadlock check misses:
// processes that poll or retry forever. A failure is only a warning, and leaves the verdict as it is.
import { isFromCatalogue } from "../loader/catalogue-origin.ts";
import type { Model } from "../model/definition/model.ts";
import { type Goal, getFinishingGoal } from "../model/semantics/reachability.ts";
import { describeWayToBound, findCutAction } from "../model/semantics/way-to-bound.ts";
import type { CheckOptions, Result } from "../result.ts";
import { runInSlices } from "../search/run-search.ts";
import type { Search } from "../search/search.ts";
import { buildStuckTrace } from "../trace/build-trace.ts";

const MAX_STATES = 100_000;

const findGoal = (model: Model, result: Result, options: CheckOptions): Goal | undefined =>
  result.verdict === "verified" &&
  result.states <= MAX_STATES &&
  options.properties === undefined &&
  !model.skipsAudits
    ? getFinishingGoal(model)
    : undefined;

const addAssumption = (result: Result, advice: string): Result => ({
  ...result,
  assumptions: [...(result.assumptions ?? []), `the spec can always still finish; ${advice}`],
});

const markInterrupted = ({ strength: _, ...result }: Result): Result => ({
  ...result,
  verdict: "incomplete",
  stoppedBy: "interrupted",
  message: "the check that the spec can always finish was interrupted",
});

/**
 * Adds `stuckRun` to the result of an exhausted search if some state cannot finish, or an assumption
 * if the bounds or a limit leave that open. After an interruption, the result is incomplete.
 */
export const checkFinishing = async (
  model: Model,
  search: Search,
  result: Result,
  options: CheckOptions,
): Promise<Result> => {
  const goal = findGoal(model, result, options);
  if (goal === undefined) return result;
  const { checkCanFinish } = await import("../search/liveness/stuck-states.ts");
  function* addFindings(goal: Goal): Generator<number, Result> {
    // The bounds of a built-in instance are chosen on purpose, and its reader cannot change them.
    const outcome = yield* checkCanFinish(model, search, goal, isFromCatalogue(model));
    if (outcome.verdict === "reachable") return result;
    const run = search.traceTo(outcome.state);
    if (outcome.verdict === "stuck")
      return { ...result, stuckRun: buildStuckTrace(model, goal, run) };
    const cut = findCutAction(model, goal, run[run.length - 1]);
    const way = describeWayToBound(model, run, "finishes", cut);
    return addAssumption(result, `that was not decided: ${way}`);
  }
  const { value, ending } = await runInSlices(search, () => addFindings(goal), {
    limits: options,
    elapsedSeconds: result.seconds,
    getBytes: (bytes) => bytes,
  });
  if (value !== undefined) return value;
  if (ending === "interrupted") return markInterrupted(result);
  if (typeof ending !== "object")
    return addAssumption(result, "the check of that was stopped by a limit");
  const reason = ending.thrown instanceof Error ? ending.thrown.message : String(ending.thrown);
  return addAssumption(result, `the check of that failed: ${reason}`);
};

/** For a search that does not have all states at hand: says that the check was left out. */
export const skipFinishing = (model: Model, result: Result, options: CheckOptions): Result =>
  findGoal(model, result, options) === undefined || isFromCatalogue(model)
    ? result
    : addAssumption(
        result,
        "to check that, use the default engine on one machine, without partial order reduction",
      );
