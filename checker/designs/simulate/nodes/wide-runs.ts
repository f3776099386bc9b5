// Random runs of a system with wide types (model/definition/wide-system.ts). Each counter, list, set and map gets climbs that
// make it grow (../counters/climb.ts), many short runs try large arguments, bursts fill the lists and tables (bursts.ts),
// and outages make the nodes retry (outages.ts). Real nodes repeat the runs. If the handlers have limits that are too high
// for that, all runs are taken again with lower ones (loader/limits/lower-limits.ts).
import type { AnySpec } from "../../../../specs/language/spec.ts";
import { findSystem } from "../../../../specs/language/system/definition.ts";
import { isOpaque } from "../../../../specs/language/system/opaque.ts";
import { findSystemStep } from "../../../../specs/language/system/steps.ts";
import { lowerLimits } from "../../../core/loader/limits/lower-limits.ts";
import { listLargeArguments } from "../../../core/model/definition/large-arguments.ts";
import type { Model } from "../../../core/model/definition/model.ts";
import { getRoomForKeys, WIDE_ROOM } from "../../../core/model/definition/network-room.ts";
import { findWrittenSystem } from "../../../core/model/definition/written-system.ts";
import { listLeaves } from "../../../core/model/state/leaves.ts";
import { listAllNumbers } from "../../../core/model/state/size-fields.ts";
import type { NetworkRoom, RaisedCounters } from "../../../core/result.ts";
import type { Untyped } from "../../../core/runner/schema/schema.ts";
import type { RunStep } from "../../../core/trace/reconstruct-run.ts";
import { type ClimbPlan, Climbs } from "../counters/climb.ts";
import { shortenRun } from "../counters/shorten-run.ts";
import { type BurstFindings, Bursts } from "./bursts.ts";
import { findLargeAmounts } from "./large-amounts.ts";
import { tryLargeNumbers } from "./large-numbers.ts";
import { Outages } from "./outages.ts";
import { repeatOnRealNodes } from "./real-nodes.ts";
import { selectLargeChoices, selectSmallChoices } from "./select-choices.ts";

const STEPS_PER_FIELD = 1_000;
const [MIN_STEPS, MAX_STEPS] = [1_500, 6_000];
const STEPS_WITH_LARGE_ARGUMENTS = 2_000;
const LAST_WALK_LENGTH = 40;
/** Each of the first runs is cut off after this many steps, and real nodes then go on alone (large-numbers.ts). */
const TRIAL_POINTS = [4, 12, 2, 30];

export interface WideOutcome extends BurstFindings {
  readonly summary: RaisedCounters;
  /** Says which runs were left out, and why. */
  readonly omission?: string | undefined;
}

/**
 * `buildInRoom` compiles `declared` with wide types. A failing run is one of the last model that it has built. Only the goals
 * among the `verified` properties are followed.
 */
export function* runWideSystem(
  declared: AnySpec,
  buildInRoom: (room: NetworkRoom) => Model,
  verified: readonly string[],
): Generator<void, WideOutcome> {
  const asWritten = yield* takeRuns(declared, buildInRoom, verified);
  const lowered = hasFound(asWritten) ? undefined : lowerLimits(declared);
  if (lowered === undefined) return asWritten;
  const { spec, limits } = lowered;
  const buildLowered = (room: NetworkRoom) => buildInRoom({ ...room, limits });
  const outcome = yield* takeRuns(spec, buildLowered, verified, Object.values(limits));
  const changes = Object.entries(limits).map(([was, is]) => `${was} lowered to ${is}`);
  const missedGoal = outcome.missedGoal && {
    ...outcome.missedGoal,
    cause: `with the handlers' limit ${changes.join(" and ")}, ${outcome.missedGoal.cause}`,
  };
  return { ...outcome, missedGoal, summary: addRuns(asWritten.summary, outcome.summary) };
}

const hasFound = ({ failing, missedGoal }: BurstFindings): boolean =>
  (failing ?? missedGoal) !== undefined;

function* takeRuns(
  declared: AnySpec,
  buildInRoom: (room: NetworkRoom) => Model,
  verified: readonly string[],
  loweredLimits: readonly number[] = [],
): Generator<void, WideOutcome> {
  const buildWideModel = (keys: number) => buildInRoom(getRoomForKeys(keys));
  const system = findWrittenSystem(declared)!;
  const { amounts, omission } = findLargeAmounts(system);
  const model = buildInRoom({ ...WIDE_ROOM, ...(amounts.length > 0 && { amounts }) });
  const fields = listGrowingFields(model, declared);
  const starts: RunStep[][] = [];
  const shared: Partial<ClimbPlan> = {
    lastWalkLength: LAST_WALK_LENGTH,
    weigh: (action, run) => weighAction(model, action.name, run),
    confirm: ({ steps }) => {
      repeatOnRealNodes(model, system, steps);
      // Most runs end with their work done, so the trials start from an early step.
      if (starts.length < TRIAL_POINTS.length)
        starts.push(steps.slice(0, TRIAL_POINTS[starts.length]));
    },
  };
  const steps = Math.min(Math.max(STEPS_PER_FIELD * fields.length, MIN_STEPS), MAX_STEPS);
  const climbs = new Climbs(model, { ...shared, fields, steps, selectChoices: selectSmallChoices });
  const shortRuns = new Climbs(model, {
    ...shared,
    fields: [],
    steps: listLargeArguments(system).length > 0 ? STEPS_WITH_LARGE_ARGUMENTS : 0,
    selectChoices: selectLargeChoices,
  });
  const found = (yield* climbs.search()) ?? (yield* shortRuns.search());
  const summary = { ...climbs.summary, runs: climbs.summary.runs + shortRuns.summary.runs };
  if (found !== undefined) return { summary, failing: yield* shortenRun(...found) };

  const bursts = new Bursts(declared, buildWideModel, verified);
  const outages = new Outages(declared, buildWideModel, verified);
  let findings = yield* bursts.search();
  if (!hasFound(findings)) findings = yield* outages.search(loweredLimits);
  // These come last, because what they find has no trace.
  for (const start of hasFound(findings) || loweredLimits.length > 0 ? [] : starts) {
    tryLargeNumbers(system, () => repeatOnRealNodes(model, system, start, Infinity));
    yield;
  }
  return {
    ...findings,
    omission,
    summary: [bursts.summary, outages.summary].reduce(addRuns, summary),
  };
}

const addRuns = (
  total: RaisedCounters,
  added: Pick<RaisedCounters, "runs" | "highest">,
): RaisedCounters => {
  const higher = Object.entries(added.highest).filter(
    ([name, size]) => size > (total.highest[name] ?? 0),
  );
  const highest = { ...total.highest, ...Object.fromEntries(higher) };
  return { ...total, runs: total.runs + added.runs, highest };
};

/** Faults and old messages keep a system from getting far, so two runs in three have few of them. */
const weighAction = ({ spec }: Model, action: string, run: number): number => {
  if (run % 3 === 2) return 1;
  const { type } = findSystemStep(spec, action)!;
  if (type === "on") return 8;
  return ["restart", "stop", "duplicate"].includes(type) ? 0.1 : 1;
};

const listGrowingFields = ({ variables }: Model, declared: AnySpec): ClimbPlan["fields"] => {
  const kinds = findSystem(declared)!.kinds.map(({ name }) => name);
  const nodes = variables.filter(({ name }) => kinds.includes(name));
  // An optional field of each node also counts as a map, but its keys are only the nodes.
  const tables = listLeaves(nodes)
    .filter(({ keys }) => keys.some(([type]) => isOpaque(type) || type.bound !== undefined))
    .map(({ group }) => `${group.replace(/\[\]$/, "")}.size`);
  const canGrow = (name: string, schema: Untyped) =>
    schema.bound !== undefined ||
    schema.atMost !== undefined ||
    (schema.kind === "optional" && !schema.of.isInstant && tables.includes(name));
  return listAllNumbers(nodes)
    .filter(({ name, schema }) => canGrow(name, schema))
    .map((field) => ({ ...field, bound: 1 }));
};
