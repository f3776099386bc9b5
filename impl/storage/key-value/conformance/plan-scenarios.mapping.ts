// The workload and the kinds of run that the conformance plans of the replicated stores share.

import type { AnySpec, Instance } from "../../../../specs/language/index.ts";
import { PROMPT_REPLIES } from "../../../kit/conformance/calm.mapping.ts";
import {
  type ConformancePlan,
  type ConformanceSetup,
  defineDefaultsSetup,
  type KitSimulationOptions,
  kitSimulation,
  nameNodes,
} from "../../../kit/conformance/conformance-plan.mapping.ts";
import type { SimulatedLimits } from "../../../kit/conformance/simulated-core.mapping.ts";
import type { Protocol } from "../../../kit/protocol.ts";
import type { Schema, Tagged, Variants } from "../../../kit/schema.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { SESSION_PREFIX } from "../../../runtime/session.ts";
import type { Call } from "../../../runtime/simulator/calm.ts";
import type { Faults } from "../../../runtime/simulator/faults.ts";
import type { RunProfile } from "../../../runtime/simulator/profile.ts";
import { type Chooser, drawOneOf } from "../../../runtime/simulator/tape.ts";
import {
  drawSupervisorLimits,
  superviseSetup,
  superviseSimulation,
  TINY_SUPERVISOR_LIMITS,
  UNCHECKED_SUPERVISION,
} from "./supervised-runs.mapping.ts";
import { drawCommand } from "./workload.mapping.ts";

/** One kind of run. */
export interface Scenario {
  /** The protocol's options. */
  readonly config: object;
  readonly faults?: Partial<Faults>;
  /** Requests that arrive together share messages. */
  readonly gathers?: boolean;
  /** A client that gets no reply repeats its request at another node. */
  readonly retries?: boolean;
  /** The number of clients (default: 4). */
  readonly clients?: number;
  /** How long a client waits for a reply (default: 600). */
  readonly timeoutMs?: number;
  /** The longest pause between a client's requests (default: 100). */
  readonly thinkMs?: number;
  /** Idle clients rush to a node that a targeted fault strikes. */
  readonly rushes?: boolean;
  /** The number of surplus records that causes a checkpoint (default: 20). */
  readonly slack?: number;
  /** Virtual seconds with faults (default: 10). */
  readonly seconds?: number;
  /** If set, each node runs under a supervisor with these limits, as a real one does. */
  readonly limits?: SimulatedLimits;
  /** With `limits`, the store's `admit` often refuses `cas`, `run` and repeated writes. */
  readonly isNearlyFull?: boolean;
  /** Draws the next command (default: any command of the store). */
  readonly next?: (draw: Chooser, count: number, profile?: RunProfile) => Tagged;
  /** The profile of the current run. */
  readonly profile?: RunProfile | undefined;
}

/** More log entries than a run can have. */
export const MAX_ENTRIES = 10_000;
/** More rounds of ballots, or more views, than a run can have. */
export const MAX_ROUNDS = 200;

export const STORMY: Partial<Faults> = { latency: 40, crashes: 5, partitions: 5 };
export const SHORT_TIMEOUTS = { election: [60, 90], heartbeat: [30, 30] } as const;

/** The settings of the setup "supervised". Impatient clients keep a lagging node behind. */
export const SUPERVISED = {
  limits: TINY_SUPERVISOR_LIMITS,
  retries: true,
  timeoutMs: 200,
  seconds: 6,
};

/** With batches of one entry, each request takes its own round trip and disk write. */
const MAX_ROUND_TRIP_MS = 15;

/** Returns the time that a request may lose behind earlier ones. */
export const getLogDelayMs = ({ sentMs, overlapping }: Call<unknown>): number =>
  MAX_ROUND_TRIP_MS * overlapping.filter((other) => other.sentMs <= sentMs).length;

/** Without faults, a replicated log keeps its leader, and answers every request promptly. */
export const STABLE_LEADER = {
  ...PROMPT_REPLIES,
  failures: ["refused"],
  faultTimers: ["election"],
  extraTimeMs: getLogDelayMs,
  lossDelayMs: 2_000,
};

/** In a freeze, a log settles whenever a heartbeat falls between two writes. */
export const LOG_PROGRESS = { repliesWithoutRetry: true, settlesAtRate: 20 };

/**
 * A leader retains only so many entries for the receiver of a snapshot. With tiny limits, the
 * transfer outlasts them, and so it needs a pause in the writes.
 */
const hasSlowTransfers = ({
  keep = 20,
  piece = 100_000,
}: {
  keep?: number;
  piece?: number;
}): boolean => keep < 20 && piece < 100_000;

/**
 * A supervised leader also retains no more than `maxCommandsSize`, and 500 characters are about three
 * entries. If more arrive during each transfer, a correct follower needs one snapshot after another
 * until the writes slow down.
 */
const retainsFewEntries = ({ maxCommandsSize }: SimulatedLimits): boolean =>
  maxCommandsSize < TINY_SUPERVISOR_LIMITS.maxCommandsSize;

/** At this many requests per second, a whole transfer fits between two of them. */
const LIGHT_RATE = 1;

/** Returns the load under which a run must settle, if its limits call for less than the plan's. */
const findLighterLoad = (
  config: object,
  limits: SimulatedLimits | undefined,
  planRate: number | undefined,
): { settlesAtRate: number } | { fallbackRate: number } | undefined => {
  if (hasSlowTransfers(config)) return { settlesAtRate: LIGHT_RATE };
  // Most of these runs do settle at the plan's rate, so that is tried first.
  if (planRate !== undefined && limits !== undefined && retainsFewEntries(limits))
    return { fallbackRate: LIGHT_RATE };
  return undefined;
};

/** With short timeouts, one lost heartbeat rightly starts an election. */
const toleratesLoss = ({ config }: Scenario): boolean =>
  !("election" in config && config.election === SHORT_TIMEOUTS.election);

const STEADY_LOAD = { clients: 4 };
/** With a quiet cluster between the bursts, a deposed leader's log is longer than its successor's. */
const BURSTS = { clients: 16, thinkMs: 4_000, rushes: true };

/** Draws the settings of a swarm run of Raft, Zab or Multi-Paxos. Other runs have no `draw`. */
export const varyScenario = (scenario: Scenario, draw: Chooser | undefined): Scenario => {
  if (draw === undefined) return scenario;
  return {
    ...scenario,
    config: {
      ...scenario.config,
      ...drawOneOf(draw, [{}, SHORT_TIMEOUTS, SHORT_TIMEOUTS]),
      keep: drawOneOf(draw, [0, 0, 1, 1, 3]),
      batch: drawOneOf(draw, [1, 2, 100]),
    },
    gathers: draw.chance(0.5),
    retries: draw.chance(0.5),
    ...drawOneOf(draw, [STEADY_LOAD, BURSTS, BURSTS, BURSTS]),
    timeoutMs: drawOneOf(draw, [150, 600]),
    slack: drawOneOf(draw, [5, 20, 200]),
    seconds: 4,
    ...(scenario.limits && { limits: drawSupervisorLimits(draw) }),
  };
};

/** A new `put` always passes, so that the log keeps growing. */
const NEARLY_FULL = { nearlyFullFor: ["cas", "run"] };

/** Creates one run of a protocol that replicates the store. `progress` says what it must achieve. */
export const simulateScenario = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  scenario: Scenario,
  nodes: readonly NodeId[],
  progress: Pick<
    KitSimulationOptions<W, NoInfer<S>>,
    "unsettled" | "failures" | "toleratedCrashes" | "tolerance" | "lastingFaults" | "calm"
  > = {},
): ReturnType<typeof kitSimulation<W, S>> => {
  const {
    gathers = false,
    slack = 20,
    retries,
    timeoutMs = 600,
    thinkMs = 100,
    rushes = false,
    next = drawCommand,
    limits,
    ...options
  } = scenario;
  const drawNode = (draw: Chooser) => drawOneOf(draw, nodes);
  const config = { ...scenario.config, ...scenario.profile?.drawLimits({ keep: 0, batch: 1 }) };
  const lighterLoad = findLighterLoad(config, limits, progress.lastingFaults?.settlesAtRate);
  const simulation = kitSimulation(protocol, {
    ...options,
    ...progress,
    ...(lighterLoad && { lastingFaults: { ...progress.lastingFaults, ...lighterLoad } }),
    nodes,
    config,
    next: (draw, count) => next(draw, count, scenario.profile) as never,
    core: { gathers, slack },
  });
  const run: typeof simulation = {
    ...simulation,
    ...(simulation.calm &&
      !toleratesLoss(scenario) && { calm: { ...simulation.calm, lossDelayMs: undefined } }),
    workload: {
      ...simulation.workload,
      think: thinkMs,
      rushes,
      patience: timeoutMs,
      sessionPrefix: SESSION_PREFIX,
      ...(retries && { impatient: "asks again", elsewhere: drawNode }),
    },
  };
  if (limits === undefined) return run;
  const isNearlyFull = scenario.isNearlyFull && !scenario.profile?.isCalm;
  return superviseSimulation(run, protocol, { ...limits, ...(isNearlyFull && NEARLY_FULL) });
};

/** The invariants of these specs read the whole history, so they are not checked in every step. */
export const INVARIANT_INTERVAL = 250;

/** The behavior that no plan of a replicated log checks. */
export const NEVER_CHECKED = `a watch from an earlier cursor; ${UNCHECKED_SUPERVISION}; invariants that fail for fewer than ${INVARIANT_INTERVAL} steps`;

/** Builds each instance only once. */
export const cacheInstances = <D extends AnySpec>(
  create: (...bounds: number[]) => Instance<D>,
): ((...bounds: number[]) => Instance<D>) => {
  const instances = new Map<string, Instance<D>>();
  return (...bounds) => {
    const target = instances.get(bounds.join()) ?? create(...bounds);
    instances.set(bounds.join(), target);
    return target;
  };
};

/**
 * Rounds a bound up, so that the runs of a setup need only a few instances. A large one grows by at
 * most a quarter, because invariants take time in proportion to their bounds.
 */
export const roundBound = (needed: number, max: number): number => {
  const step = Math.max(4, 2 ** Math.ceil(Math.log2(needed)) / 8);
  return Math.min(max, Math.max(1, Math.ceil(needed / step)) * step);
};

/**
 * Builds the `setups` of a plan: one for each scenario, and one with the default settings. Pass
 * `commands` for another machine than the store.
 */
export const createSetups = (
  scenarios: Readonly<Record<string, Scenario>>,
  createSetup: (scenario: Scenario, nodes: readonly NodeId[]) => ConformanceSetup,
  commands?: Variants,
): ConformancePlan["setups"] => ({
  ...Object.fromEntries(
    Object.entries(scenarios).map(([name, scenario]) => [
      name,
      (count: number) => {
        const setup = createSetup(scenario, nameNodes(count));
        return scenario.limits === undefined ? setup : superviseSetup(setup, commands);
      },
    ]),
  ),
  ...defineDefaultsSetup((count) => createSetup({ config: {}, retries: true }, nameNodes(count))),
});
