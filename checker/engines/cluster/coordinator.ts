// Runs one check on a cluster: validates the options, sets up the shared folder and the job queue,
// runs the search, and cleans up.
//
// The coordinator and the workers share a Redis queue for jobs (jobs.ts, job-queue.ts, redis.ts)
// and a folder for states, which are Parquet files queried with DuckDB (store.ts, database.ts).
// plan.ts tells the workers which spec to load. cluster-search.ts runs the search depth by depth,
// with jobs that depth-index.ts plans. A worker (cluster-worker.ts) expands states with the
// compiled engine (expander.ts) in a separate thread (expander-thread.ts).

import { randomUUID } from "node:crypto";
import { mkdir, rm } from "node:fs/promises";
import { resolve } from "node:path";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { listMembers, rejectUnknownMembers } from "../../../specs/language/unknown-members.ts";
import type { Model } from "../../model/definition/model.ts";
import { hasLiveness, listLivenessNames } from "../../model/definition/model.ts";
import { DEADLOCK } from "../../model/definition/properties.ts";
import type { CheckOptions, ClusterOptions, StopReason } from "../../result.ts";
import { buildProgress, type SearchOutcome } from "../../search/run-search.ts";
import type { SearchSummary } from "../../search/search.ts";
import { ClusterSearch } from "./cluster-search.ts";
import { Database } from "./database.ts";
import { Expander } from "./expander.ts";
import { openQueue } from "./job-queue.ts";
import { createPlan, writePlan } from "./plan.ts";
import { ParquetStore } from "./store.ts";

const CLUSTER_OPTIONS = listMembers<ClusterOptions>({ redis: true, store: true, onNotice: true });

/** Throws a SpecError for invalid cluster settings, and for properties that it cannot check. */
const validateClusterOptions = (model: Model, cluster: ClusterOptions): void => {
  if ([cluster?.redis, cluster?.store].some((text) => typeof text !== "string" || text === ""))
    throw new SpecError(
      'a cluster needs a Redis address and a shared folder: { redis: "redis://HOST:PORT", store: "DIR" }.',
    );
  rejectUnknownMembers("the options of a cluster", cluster, CLUSTER_OPTIONS);
  if (hasLiveness(model)) throw createLivenessError(model);
};

const createLivenessError = (model: Model): SpecError => {
  const { target, invariants, steps, refinements, fairRefinements, witnesses, deadlock } = model;
  const livenessNames = listLivenessNames(model).join(", ");
  const safetyOnly = refinements.filter((refinement) => !fairRefinements.includes(refinement));
  const others = [
    ...invariants,
    ...steps,
    ...safetyOnly,
    ...witnesses,
    ...(deadlock ? [{ name: DEADLOCK }] : []),
  ];
  const advice =
    others.length === 0
      ? ""
      : `, and check the rest on the cluster with ${others.map(({ name }) => `--property ${name}`).join(" ")}`;
  return new SpecError(
    `a cluster cannot check liveness: ${livenessNames} of ${target}. Check liveness on one machine${advice}`,
  );
};

/** A batch is limited both in states and in total words. */
const MAX_BATCH_STATES = 2 ** 17;
const MAX_BATCH_WORDS = 2 ** 20;
const POLL_INTERVAL_MS = 100;

export interface ClusterOutcome {
  readonly search: SearchSummary;
  readonly ending: SearchOutcome;
  readonly seconds: number;
}

export const runClusterCheck = async (
  model: Model,
  cluster: ClusterOptions,
  options: CheckOptions,
): Promise<ClusterOutcome> => {
  validateClusterOptions(model, cluster);
  const plan = createPlan(model, options);
  const { redis, store, onNotice = () => {} } = cluster;
  const name = `search-${randomUUID()}`;
  const folder = resolve(store, name);
  const stop = new AbortController();
  const cleanups: (() => unknown)[] = [];
  try {
    const database = await Database.open();
    cleanups.push(() => database.close());
    await mkdir(folder, { recursive: true }).catch(({ code }: NodeJS.ErrnoException) => {
      throw new SpecError(
        `cannot write to the store ${store} (${code}). Choose a folder that all machines can write to.`,
      );
    });
    cleanups.push(() =>
      rm(folder, { recursive: true, force: true, maxRetries: 3 }).catch(() =>
        onNotice(`cannot remove ${folder}`),
      ),
    );
    await writePlan(folder, plan);
    const queue = await openQueue(redis, name, stop.signal, onNotice);
    cleanups.push(queue.close);

    const batchSize = Math.min(MAX_BATCH_STATES, Math.ceil(MAX_BATCH_WORDS / plan.width));
    const search = new ClusterSearch(
      new Expander(model),
      new ParquetStore(database, folder, plan.width),
      batchSize,
    );
    const start = performance.now();
    const seconds = () => (performance.now() - start) / 1_000;
    const poll = () => {
      if (options.signal?.aborted) stop.abort("interrupted" satisfies StopReason);
      if (seconds() >= (options.seconds ?? Number.POSITIVE_INFINITY))
        stop.abort("time" satisfies StopReason);
      try {
        options.onProgress?.(buildProgress(search, seconds()));
      } catch (thrown) {
        // An exception in a timer would end the process.
        stop.abort({ thrown } satisfies SearchOutcome);
      }
    };
    const timer = setInterval(poll, POLL_INTERVAL_MS);
    cleanups.push(() => clearInterval(timer));
    poll();
    const ending = await search
      .run(queue.dispatch, options)
      .catch(
        (thrown: unknown): SearchOutcome =>
          thrown === stop.signal.reason ? (thrown as SearchOutcome) : { thrown },
      );
    return { search, ending, seconds: seconds() };
  } finally {
    for (const cleanUp of cleanups.reverse()) await cleanUp();
  }
};
