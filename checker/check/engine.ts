import { DEFAULT_TUNING, type Tuning } from "../engines/compiled/kernel/tuning.ts";
import type { WorkerPool } from "../engines/compiled/threads/worker-pool.ts";
import { createReferenceSearch } from "../engines/reference/reference-search.ts";
import type { Model } from "../model/definition/model.ts";
import type { CheckOptions, ReductionReport, SingleThreadReason } from "../result.ts";
import type { Search } from "../search/search.ts";

/** A search, and why it is by one thread though more were asked for, where that is known from the start. */
export interface Engine {
  readonly search: Search;
  readonly alone?: SingleThreadReason;
  reduction?(): ReductionReport;
  /** What it took to prove the reduction sound, or to give that up, in the units of the limits. */
  readonly ofProof?: { readonly seconds: number; readonly memory: number };
}

/** The key of an internal option of `check`, which overrides parts of the pace of a search in one thread. */
export const PACE_OPTION: unique symbol = Symbol("pace");
export type EngineOptions = CheckOptions & { readonly [PACE_OPTION]?: Partial<Tuning> };

/** A search by the engine asked for: the compiled one, unless another is named. Its code is loaded when it is first needed. */
export const createSearch = async (
  engine: CheckOptions["engine"] = "compiled",
  model: Model,
  crew?: WorkerPool,
  isCompressed = false,
  pace: Partial<Tuning> = {},
): Promise<Search> => {
  if (engine === "reference") return createReferenceSearch(model);
  const { createCompiledSearch: compiledSearch } = await import(
    "../engines/compiled/compiled-search.ts"
  );
  return compiledSearch(model, { ...DEFAULT_TUNING, ...pace, isCompressed }, crew);
};

/** The same, by as many threads as are asked for where they can be had. */
export const createEngine = async (model: Model, options: EngineOptions): Promise<Engine> => {
  const { engine, workers = 1 } = options;
  if (options.partialOrder)
    return (await import("../engines/reduction/reduced-search.ts")).createReducedSearch(
      model,
      options,
    );
  if (workers === 1)
    return {
      search: await createSearch(engine, model, undefined, options.compress, options[PACE_OPTION]),
    };
  if (engine === "reference")
    return { search: await createSearch(engine, model), alone: { why: "reference" } };
  const crew = await createWorkerPool(model, options, workers);
  if ("why" in crew) return { search: await createSearch(engine, model), alone: crew };
  return { search: await createSearch(engine, model, crew) };
};

const createWorkerPool = async (
  model: Model,
  { properties, symmetry }: CheckOptions,
  workers: number,
): Promise<WorkerPool | SingleThreadReason> => {
  const { isCloneable: canBeSent, createLocator: whereaboutsOf } = await import(
    "../loader/instance-locator.ts"
  );
  const where = whereaboutsOf(model.instance);
  if (where === undefined) return { why: "unaddressed" };
  if (!canBeSent(where)) return { why: "uncloneable" };
  const { ThreadPool } = await import(
    "../engines/compiled/threads/workers/thread-pool.ts"
  );
  const { stampSpec } = await import("../loader/digest/spec-digest.ts");
  return new ThreadPool(workers - 1, { where, properties, symmetry, stamp: stampSpec(model) });
};
