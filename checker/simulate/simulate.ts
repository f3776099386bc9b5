import type { AnySpec, Instance, Mutant } from "../../specs/language/index.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { listMembers, rejectUnknownMembers } from "../../specs/language/unknown-members.ts";
import { buildModel } from "../model/definition/build-model.ts";
import type { Model } from "../model/definition/model.ts";
import { MEBIBYTE, SLICE_MS } from "../search/run-search.ts";
import {
  formatOptionValue,
  validateLimits,
  validatePropertyNames,
} from "../search/validate-options.ts";
import { runWithWatchdog, Suspended, WATCHDOG_MS, WatchdogTimeout } from "../search/watchdog.ts";
import { GUIDES, type Guide } from "./guide.ts";
import type { ShrunkRun } from "./shrink.ts";
import type { SimulateOptions, SimulateResult, SimulationStop } from "./simulate-result.ts";
import type { Simulator } from "./simulator.ts";

/** The options with what stands for those that were left out. */
export interface ResolvedOptions {
  readonly seed: number;
  readonly runs: number;
  /** The run that is to be shown. */
  readonly run: number | undefined;
  readonly depth: number;
  readonly guide: Guide;
  readonly memory: number;
  readonly seconds: number;
}

export const DEFAULTS = { runs: 1_000, depth: 100, guide: "mixed", memory: 128 } as const;
const RANDOM_SEED_RANGE = 2 ** 32;

const OPTIONS = listMembers<SimulateOptions>({
  seed: true,
  runs: true,
  depth: true,
  run: true,
  guide: true,
  seconds: true,
  memory: true,
  properties: true,
  signal: true,
  onProgress: true,
});

/** Refuses options that there are not or that mean nothing, before a run is begun. */
export const resolveOptions = (options: SimulateOptions): ResolvedOptions => {
  rejectUnknownMembers("the options of simulate", options, OPTIONS);
  validatePropertyNames(options.properties);
  const { seed, seconds, run } = options;
  const { runs, depth, guide, memory } = { ...DEFAULTS, ...omitUndefined(options) };
  for (const [name, value] of Object.entries({ runs, depth, run: run ?? 1 })) {
    if (!Number.isSafeInteger(value) || value < 1)
      throw new SpecError(
        `${name} is ${formatOptionValue(value)}. Give a whole number, at least 1, or leave it out.`,
      );
  }
  if (seed !== undefined && (!Number.isSafeInteger(seed) || seed < 0))
    throw new SpecError(
      `the seed is ${formatOptionValue(seed)}. Give a whole number from 0 to 2^53 - 1, or leave it out.`,
    );
  validateLimits({ memory, seconds });
  if (!GUIDES.includes(guide))
    throw new SpecError(`there is no guide "${String(guide)}"; there are ${GUIDES.join(", ")}.`);
  return {
    seed: seed ?? Math.floor(Math.random() * RANDOM_SEED_RANGE),
    runs: run === undefined ? runs : run - 1,
    run,
    depth,
    guide,
    memory,
    seconds: seconds ?? Number.POSITIVE_INFINITY,
  };
};

/** What is undefined counts as left out. */
const omitUndefined = ({
  runs,
  depth,
  guide,
  memory,
}: SimulateOptions): Partial<Pick<ResolvedOptions, "runs" | "depth" | "guide" | "memory">> =>
  Object.fromEntries(
    Object.entries({ runs, depth, guide, memory }).filter(([, value]) => value !== undefined),
  );

type AnyInstance = Instance<AnySpec>;

/**
 * Checks random runs of an instance that has too many states for `check`. Finding nothing proves nothing. It never throws: an error is a
 * result with the verdict `"error"`.
 */
export const simulate = async (
  instance: AnyInstance,
  options: SimulateOptions = {},
): Promise<SimulateResult> => simulateWithWatchdog(instance, options, WATCHDOG_MS);

/** The same, with so much patience for a slice of it. */
export const simulateWithWatchdog = async (
  instance: AnyInstance,
  options: SimulateOptions,
  patience: number,
): Promise<SimulateResult> => {
  let settled: ResolvedOptions | undefined;
  let model: Model;
  let simulator: Simulator;
  try {
    settled = resolveOptions(options);
    model = buildModel(instance, options.properties, false);
    const { Simulator } = await import("./simulator.ts");
    simulator = new Simulator(model, { ...settled, bytes: settled.memory * MEBIBYTE });
  } catch (error) {
    return toErrorResult(createEmptyResult(instance, settled ?? UNRESOLVED_OPTIONS), error);
  }
  const empty = createEmptyResult(instance, settled);
  try {
    const { buildSimulateResult: concludedRuns } = await import("./build-result.ts");
    const { ending, seconds } = await runAll(simulator, settled, options, patience);
    const shrunk = await shrinkFailingRun(simulator, seconds, options);
    return concludedRuns(model, simulator, { ending, seconds, empty, shrunk });
  } catch (error) {
    if (error instanceof Suspended)
      return simulateWithWatchdog(instance, { ...options, seed: settled.seed }, patience);
    return toErrorResult(
      empty,
      error instanceof WatchdogTimeout ? simulator.createHangError(error) : error,
    );
  }
};

const PROGRESS_INTERVAL_MS = 100;

/** Takes run after run in slices, between which the signal, the time and progress have their turn. */
const runAll = async (
  simulator: Simulator,
  { seconds: most, run }: ResolvedOptions,
  { signal, onProgress }: SimulateOptions,
  patience: number,
): Promise<{ readonly ending: SimulationStop; readonly seconds: number }> => {
  let spent = 0;
  let told = performance.now();
  let isShowing = false;
  const ended = (ending: SimulationStop) => ({ ending, seconds: spent / 1_000 });
  for (;;) {
    if (signal?.aborted) return ended("interrupted");
    if (spent >= most * 1_000) return ended("time");
    const start = performance.now();
    const slice = Math.min(SLICE_MS, most * 1_000 - spent);
    const came = runWithWatchdog(
      () => (isShowing ? simulator.advanceShown(slice) : simulator.advance(slice)),
      patience,
    );
    spent += performance.now() - start;
    if (came === "done" && run !== undefined && !isShowing) isShowing = true;
    else if (came !== "more") return ended(came);
    if (onProgress && performance.now() - told >= PROGRESS_INTERVAL_MS) {
      told = performance.now();
      const { runs, steps } = simulator.statistics;
      onProgress({ runs, steps, seconds: spent / 1_000 });
    }
    await new Promise((resolve) => setTimeout(resolve, 0));
  }
};

/** Makes the run that was found short, in slices; what there is by an interruption is shown. */
const shrinkFailingRun = async (
  simulator: Simulator,
  seconds: number,
  { signal, onProgress }: SimulateOptions,
): Promise<ShrunkRun | undefined> => {
  const { failingRun: broken, statistics: tally } = simulator;
  if (broken === undefined) return undefined;
  const shrinking = simulator.shrink(broken);
  const tell = (run: typeof broken.run) => {
    const { runs, steps } = tally;
    const [actions, shown] = [broken.run, run].map((one) => one.steps.length);
    onProgress?.({ runs, steps, seconds, shrinking: { actions, shown } });
  };
  tell(broken.run);
  let told = performance.now();
  for (;;) {
    const until = performance.now() + SLICE_MS;
    const step = runWithWatchdog(() => {
      let last = shrinking.next();
      while (!last.done && !signal?.aborted && performance.now() < until) last = shrinking.next();
      return last;
    });
    if (step.done) return step.value;
    if (signal?.aborted) return { ...step.value, isShortest: false, isUnfinished: true };
    if (performance.now() - told >= PROGRESS_INTERVAL_MS) {
      told = performance.now();
      tell(step.value);
    }
    await new Promise((resolve) => setTimeout(resolve, 0));
  }
};

const UNRESOLVED_OPTIONS = { seed: 0, guide: "mixed", depth: 0 } as const;

const createEmptyResult = (
  instance: AnyInstance,
  { seed, guide, depth }: Pick<ResolvedOptions, "seed" | "guide" | "depth">,
): SimulateResult => {
  const { mutant } = (instance ?? {}) as Partial<Mutant<AnySpec>>;
  return {
    schema: 1,
    verdict: "error",
    expected: instance?.options?.expect?.verdict ?? "verified",
    target: instance?.target ?? "unknown",
    ...(mutant === undefined ? {} : { mutant }),
    seed,
    guide,
    runs: 0,
    depth,
    steps: 0,
    longest: 0,
    distinct: 0,
    seconds: 0,
    stepsPerSecond: 0,
    ended: { depth: 0, nothing: 0, bounds: 0 },
    cut: {},
    actions: {},
    offeredOnly: [],
    witnesses: {},
    properties: {},
    violations: [],
  };
};

const toErrorResult = (result: SimulateResult, error: unknown): SimulateResult => {
  const said = error instanceof Error ? error.message : String(error);
  const message =
    error instanceof SpecError
      ? said
      : `unexpected ${error instanceof Error ? error.name : "error"}: ${said}`;
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  // For whoever asks where it was thrown; of no interest to whoever prints the result.
  return Object.defineProperty({ ...result, verdict: "error" as const, message }, "stack", {
    value: (cause as Error)?.stack ?? said,
  });
};
