import type { AnySpec, Instance, Mutant } from "../../specs/language/index.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { isWorker } from "../engines/compiled/threads/workers/is-worker.ts";
import { buildModel } from "../model/definition/build-model.ts";
import type { Model } from "../model/definition/model.ts";
import type { CheckOptions, ClusterOptions, Result } from "../result.ts";
import type { Checkpointer } from "../search/checkpoint/checkpointer.ts";
import {
  LIVENESS_NOT_CHECKED,
  type LivenessOutcome,
  runLiveness,
  runSearch,
  type SearchOutcome,
} from "../search/run-search.ts";
import type { Search, SearchSummary } from "../search/search.ts";
import { validateOptions } from "../search/validate-options.ts";
import { WATCHDOG_MS } from "../search/watchdog.ts";
import { buildTrace } from "../trace/build-trace.ts";
import { createEngine, type Engine } from "./engine.ts";
import { buildPropertyResults, concludeSearch } from "./verdict.ts";

const instanceByResult = new WeakMap<Result, Instance<AnySpec>>();

/** Remembers of which instance a result is, so that its text can show the source without being given the instance. */
export const rememberInstance = <R extends Result>(result: R, instance: Instance<AnySpec>): R => {
  instanceByResult.set(result, instance);
  return result;
};

export const getCheckedInstance = (result: Result): Instance<AnySpec> | undefined =>
  instanceByResult.get(result);

type AnyInstance = Instance<AnySpec>;

/**
 * Checks every reachable state of an instance. It never throws: an error is a result with the verdict `"error"`.
 *
 * ```ts
 * const result = await check(instance(lock, { nodes: 3 }));
 * expect(result.verdict, resultText(result)).toBe("verified");
 * ```
 */
export const check = async (instance: AnyInstance, options: CheckOptions = {}): Promise<Result> =>
  rememberInstance(await runCheck(instance, options), instance);

const runCheck = async (instance: AnyInstance, options: CheckOptions): Promise<Result> => {
  // The module that a worker imports may itself say what is to be checked: that is under way.
  if (isWorker()) return new Promise(() => {});
  let model: Model;
  let engine: Engine;
  try {
    validateOptions(options);
    model = buildModel(instance, options.properties, options.symmetry);
    rejectHashWithSymmetry(model, options);
    if (options.cluster !== undefined)
      return await searchOnCluster(model, options.cluster, options);
    engine = await createEngine(model, options);
  } catch (error) {
    return toErrorResult(createEmptyResult(instance, options), error);
  }
  const { search } = engine;
  let kept: Checkpointer | undefined;
  try {
    kept = await openCheckpoint(search, model, options);
    // Not spread: an error's stack, which is not for printing, would be lost.
    return Object.assign(
      await searchLocally(model, engine, options, kept),
      describeWorkers(engine, options),
      engine.reduction ? { partialOrder: engine.reduction() } : {},
      kept ? { checkpoint: kept.report() } : {},
      buildProfile(search, options),
    );
  } catch (error) {
    if (kept !== undefined) throw error;
    return toErrorResult(createEmptyResult(instance, options), error);
  } finally {
    await search.end?.();
  }
};

const openCheckpoint = async (search: Search, model: Model, { checkpoint }: CheckOptions) => {
  if (checkpoint === undefined) return undefined;
  const { Checkpointer } = await import("../search/checkpoint/checkpointer.ts");
  const { mutant } = getMutantField(model.instance);
  return new Checkpointer(
    search,
    model,
    checkpoint,
    mutant === undefined ? model.target : `${model.target} ${mutant}`,
  );
};

const MAX_PROFILE_ENTRIES = 5;

const buildProfile = (
  search: Search,
  { profile }: CheckOptions,
): Pick<Result, "profile" | "width"> => {
  if (!profile) return {};
  const costs = [...(search.costs?.() ?? [])].sort(
    (one, other) => other.milliseconds - one.milliseconds,
  );
  return {
    ...(search.width && { width: search.width() }),
    profile: costs
      .slice(0, MAX_PROFILE_ENTRIES)
      .map(({ of, milliseconds, learnt, isRemembered }) => ({
        of,
        seconds: Number((milliseconds / 1_000).toFixed(3)),
        ways: learnt,
        remembered: isRemembered,
      })),
  };
};

const searchLocally = async (
  model: Model,
  engine: Engine,
  options: CheckOptions,
  kept?: Checkpointer,
): Promise<Result> => {
  const { search, ofProof = { seconds: 0, memory: 0 } } = engine;
  const left = {
    ...options,
    ...(options.seconds !== undefined && { seconds: options.seconds - ofProof.seconds }),
    ...(options.memory !== undefined && { memory: options.memory - ofProof.memory }),
  };
  const { ending: searched, seconds } = await runSearch(search, left, WATCHDOG_MS, () =>
    kept?.saveIfDue(),
  );
  kept?.close(searched);
  const live =
    searched === "exhausted"
      ? await runLiveness(model, search, seconds, left)
      : LIVENESS_NOT_CHECKED;
  const ending = searched === "exhausted" ? live.ending : searched;
  return buildResult(
    model,
    search,
    { ending, live, seconds: ofProof.seconds + seconds + live.seconds, searched },
    options,
  );
};

const searchOnCluster = async (
  model: Model,
  cluster: ClusterOptions,
  options: CheckOptions,
): Promise<Result> => {
  const { runClusterCheck: coordinate } = await import("../engines/cluster/coordinator.ts");
  const { search, ending, seconds } = await coordinate(model, cluster, options);
  return buildResult(
    model,
    search,
    { ending, live: LIVENESS_NOT_CHECKED, seconds, searched: ending },
    options,
  );
};

const buildResult = (
  model: Model,
  search: SearchSummary,
  ended: Ended,
  options: CheckOptions,
): Result => {
  const { ending, live } = ended;
  const result = collectStatistics(model, search, ended);
  if (typeof ending === "object" && search.findings.length === 0)
    return toErrorResult(
      { ...result, ...buildErrorTrace(model, search, ending.thrown) },
      ending.thrown,
    );
  if (ending === "exhausted" && search.states === 0)
    return toErrorResult(result, createEmptySearchError(model, search));
  try {
    return {
      ...result,
      ...concludeSearch(
        model,
        search,
        { ...live, ending, findings: [...search.findings, ...live.findings] },
        options,
      ),
    };
  } catch (error) {
    return toErrorResult(result, error);
  }
};

/** What was not looked at must not count as verified. */
const createEmptySearchError = ({ target }: Model, { cut }: SearchSummary): SpecError => {
  const bounds = Object.entries(cut).flatMap(([name, times]) =>
    times > 0 ? [`${name} cuts off ${times}`] : [],
  );
  return new SpecError(
    `${target}: no initial state is within the bounds (${bounds.join(", ")}), so that there was nothing to check. Bounds must hold in some initial state.`,
  );
};

/** Which state stands for its orbit is the engine's choice. */
const rejectHashWithSymmetry = ({ symmetric }: Model, { hash }: CheckOptions): void => {
  if (hash && symmetric.length > 0)
    throw new SpecError(
      "the hash of all states is not told with symmetry. Leave the one or the other out.",
    );
};

const createEmptyResult = (
  instance: AnyInstance,
  { engine = "compiled" }: CheckOptions,
): Result => ({
  schema: 1,
  verdict: "error",
  expected: instance?.options?.expect?.verdict ?? "verified",
  target: instance?.target ?? "unknown",
  ...getMutantField(instance),
  engine,
  states: 0,
  generated: 0,
  depth: 0,
  cut: {},
  seconds: 0,
  statesPerSecond: 0,
  generatedPerSecond: 0,
  bytesPerState: 0,
  properties: {},
  actions: {},
  violations: [],
  mismatches: [],
});

const getMutantField = (instance: AnyInstance): { readonly mutant?: string } => {
  const { mutant } = (instance ?? {}) as Partial<Mutant<AnySpec>>;
  return mutant === undefined ? {} : { mutant };
};

interface Ended {
  readonly ending: SearchOutcome;
  /** How the search of the states ended. A limit may still come afterwards, while liveness is decided. */
  readonly searched: SearchOutcome;
  readonly live: LivenessOutcome;
  readonly seconds: number;
}

/** The counts of a search, as far as it came. */
const collectStatistics = (
  model: Model,
  search: SearchSummary,
  { ending, searched, live, seconds }: Ended,
): Result => {
  // An error may show that the spec is not deterministic, and then the search has proven nothing.
  const isComplete = searched === "exhausted" && typeof ending !== "object";
  const { engine, states, generated, depth, cut, taken, bytes } = search;
  const rate = (count: number) => (seconds > 0 ? Math.round(count / seconds) : 0);
  return {
    ...createEmptyResult(model.instance, { engine }),
    ...describeSymmetry(model, search),
    states,
    generated,
    depth,
    cut: { ...cut },
    seconds,
    statesPerSecond: rate(states),
    generatedPerSecond: rate(generated),
    bytesPerState: states > 0 ? Math.round(bytes / states) : 0,
    properties: buildPropertyResults(model, search, isComplete, live),
    actions: { ...taken },
  };
};

/** How many have searched, where more than one were asked for. */
const describeWorkers = (
  { search, alone }: Engine,
  { workers = 1 }: CheckOptions,
): Pick<Result, "workers"> => {
  if (workers === 1) return {};
  const { threads, alone: why } = search.threads ?? { threads: 1, alone };
  return {
    workers: { asked: workers, used: threads, ...(why === undefined ? {} : { alone: why }) },
  };
};

const describeSymmetry = (
  { symmetric }: Model,
  { perRepresentative, sampled = [] }: SearchSummary,
): Pick<Result, "symmetric"> => {
  if (symmetric.length === 0) return {};
  const ids = symmetric.map(({ title }) => title);
  const cost =
    perRepresentative === undefined ? {} : { microseconds: Number(perRepresentative.toFixed(2)) };
  return { symmetric: { ids, ...cost, ...(sampled.length > 0 ? { sampled } : {}) } };
};

/** The run to the state at which the spec turned out to be wrong, where the search knows it. */
const buildErrorTrace = (model: Model, search: SearchSummary, thrown: unknown): Partial<Result> => {
  if (!search.failure || !(thrown instanceof SpecError)) return {};
  try {
    return {
      violations: [
        buildTrace(model, search.failure.run(), { verdict: "error", error: thrown.message }),
      ],
    };
  } catch {
    // Where no run can be shown the message must do.
    return {};
  }
};

const toErrorResult = (result: Result, error: unknown): Result => {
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
