// The last search of a system. The exhaustive one stops at the bounds of its counters and lists, and tries two or three opaque
// values, but running nodes have no such limits. Random runs go on from there, and real nodes take the same steps.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { applyRoomAndLimits } from "../../core/loader/limits/lower-limits.ts";
import { buildModel } from "../../core/model/definition/build-model.ts";
import type { Model } from "../../core/model/definition/model.ts";
import { removeRoom } from "../../core/model/definition/network-room.ts";
import { isSystem } from "../../core/model/definition/systems.ts";
import { canWiden } from "../../core/model/definition/wide-system.ts";
import type { CheckOptions, NetworkRoom, Result } from "../../core/result.ts";
import { runInSlices } from "../../core/search/run-search.ts";
import { buildResult } from "./build-result.ts";
import { addRunFailure, NO_SEARCH } from "./counter-check.ts";
import { type Evidence, STOP_MESSAGES } from "./evidence.ts";

/** Returns the result, with what the runs have found. */
export const checkBeyondBounds = async (
  instance: Instance<AnySpec>,
  result: Result,
  options: CheckOptions,
): Promise<Result> => {
  const isOpen = result.verdict === "incomplete" && result.stoppedBy === undefined;
  if ((result.verdict !== "verified" && !isOpen) || !isSystem(instance)) return result;
  const declared = removeRoom(instance);
  if (!canWiden(declared)) return isOpen ? result : nameSkippedRuns(declared, result);
  const { runWideSystem } = await import("../simulate/nodes/wide-runs.ts");
  let model!: Model;
  const buildWideModel = (room: NetworkRoom): Model => {
    const wide = applyRoomAndLimits(declared, room);
    const selected = options.properties?.filter((name) => wide.spec.properties.includes(name));
    model = buildModel(wide, selected, false);
    return model;
  };
  const goals = Object.keys(result.properties).filter(
    (name) => result.properties[name].verdict === "verified",
  );
  const { value, ending, seconds } = await runInSlices(
    NO_SEARCH,
    () => runWideSystem(declared.spec, buildWideModel, goals),
    { limits: options, elapsedSeconds: result.seconds, getBytes: () => 0 },
  );
  const spent = { ...result, seconds: result.seconds + seconds };
  if (typeof ending === "object") {
    if (model === undefined) throw ending.thrown;
    return buildResult(model, { ...toEvidence(spent), error: { thrown: ending.thrown } }, options);
  }
  if (ending !== "exhausted") {
    const message = `the random runs beyond the bounds did not end, because ${STOP_MESSAGES[ending]}`;
    return {
      ...spent,
      verdict: "incomplete",
      stoppedBy: ending as Result["stoppedBy"] & string,
      message,
    };
  }
  const { summary, failing, missedGoal, omission } = value!;
  if (failing !== undefined)
    return buildResult(model, addRunFailure(toEvidence(spent), ...failing), options);
  if (missedGoal === undefined) {
    const sampled = { ...spent, raisedCounters: summary };
    return omission === undefined ? sampled : addSkippedRuns(sampled, omission);
  }
  const { name, cause } = missedGoal;
  const properties = {
    ...result.properties,
    [name]: { kind: "liveness", verdict: "incomplete" },
  } as const;
  const openReason = `${name}: not decided, because ${cause}`;
  return buildResult(model, { ...toEvidence(spent), properties, openReason }, options);
};

const nameSkippedRuns = ({ options }: Instance<AnySpec>, result: Result): Result => {
  const reason =
    options.init === undefined
      ? "this spec changes more of its system than handlers and properties"
      : "the instance has an init of its own; give the first values under the nodes' init";
  return addSkippedRuns(result, `the random runs beyond the bounds, because ${reason}`);
};

const addSkippedRuns = (result: Result, message: string): Result => ({
  ...result,
  skipped: [...(result.skipped ?? []), { check: "random-runs", message }],
});

/** What was proved within the bounds stays proved, and the counts stay those of that search. */
const toEvidence = (result: Result): Evidence => {
  const { engine, states, generated, depth, cut, actions, bytesPerState } = result;
  return {
    counts: {
      engine,
      states,
      generated,
      depth,
      cut,
      taken: actions,
      bytes: states * bytesPerState,
    },
    seconds: result.seconds,
    ending: "exhausted",
    isExhaustive: false,
    properties: result.properties,
    violations: [],
    witnessed: new Map(),
    hasCheckedDeadlines: false,
    assumptions: [],
    skipped: [],
  };
};
