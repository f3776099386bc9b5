// A worker: does one job after another, of any search in its store. It keeps nothing that another worker could not make again.

import { hostname } from "node:os";
import { resolve } from "node:path";
import { Database } from "./database.ts";
import { ExpanderThread } from "./expander-thread.ts";
import type { Job, JobResult, StateBatch, SuccessorBatch } from "./jobs.ts";
import { importBullMq } from "./peers.ts";
import { readPlan } from "./plan.ts";
import { connectToRedis, QUEUE_NAME, type QueuedJob, redactRedisError } from "./redis.ts";
import { ParquetStore } from "./store.ts";

interface BatchExpander {
  expand(
    states: StateBatch,
    witnessed: readonly boolean[],
  ): SuccessorBatch | Promise<SuccessorBatch>;
}

/** The states that a job writes depend on the job alone, and not on who does it or what they did before. */
export const runJob = async (
  job: Job,
  store: ParquetStore,
  expander: BatchExpander,
): Promise<JobResult<Job>> => {
  if (job.kind === "merge") return store.merge(job);
  const successors = await expander.expand(await store.read(job.states, job.ids), job.witnessed);
  return { ...(await store.write(job.depth, job.batch, successors)), report: successors.report };
};

/** The job of a dead worker is handed out again when its lock has run out. One that kills every worker fails in the end. */
const LOCK_OPTIONS = { lockDuration: 10_000, stalledInterval: 2_500, maxStalledCount: 10 };
/** So many searches keep their threads. */
const MAX_OPEN_SEARCHES = 2;

export interface ClusterWorkerOptions {
  readonly redis: string;
  readonly store: string;
  /** MiB for DuckDB. */
  readonly memory: number | undefined;
  log(line: string): void;
}

/** Gives what ends the worker, after the job at hand. */
export const startClusterWorker = async ({
  redis,
  store,
  memory,
  log: say,
}: ClusterWorkerOptions): Promise<() => Promise<void>> => {
  const { Worker } = await importBullMq();
  const database = await Database.open(memory);
  const connection = await connectToRedis(redis, say);
  const searches = new Map<
    string,
    { readonly files: ParquetStore; readonly thread: ExpanderThread }
  >();

  const leave = async (search: string): Promise<void> => {
    await searches.get(search)?.thread.end();
    searches.delete(search);
  };

  const join = async (search: string): Promise<void> => {
    if (!/^search-[\da-f-]+$/.test(search))
      throw new Error(`${JSON.stringify(search)} is no name of a search`);
    const folder = resolve(store, search);
    const plan = await readPlan(folder);
    if (searches.size >= MAX_OPEN_SEARCHES) await leave([...searches.keys()][0]);
    searches.set(search, {
      files: new ParquetStore(database, folder, plan.width),
      thread: await ExpanderThread.start(plan),
    });
    say(`working on ${plan.where.target}`);
  };

  const take = async ({ search, job }: QueuedJob): Promise<JobResult<Job>> => {
    try {
      if (!searches.has(search)) await join(search);
      const { files, thread } = searches.get(search)!;
      const answer = await runJob(job, files, thread);
      if ("report" in answer && answer.report.failure !== undefined) await leave(search);
      return answer;
    } catch (error) {
      await leave(search);
      const message = `worker ${process.pid} on ${hostname()}: ${error instanceof Error ? error.message : String(error)}`;
      say(message);
      throw new Error(message);
    }
  };

  const worker = new Worker<QueuedJob>(QUEUE_NAME, ({ data }) => take(data), {
    connection,
    ...LOCK_OPTIONS,
  });
  worker.on("error", (error) => {
    if (connection.status === "ready") say(redactRedisError(error, redis).message);
  });
  await worker.waitUntilReady().catch((error) => {
    throw redactRedisError(error, redis);
  });
  return async () => {
    await worker.close();
    for (const search of searches.keys()) await leave(search);
    connection.disconnect();
    database.close();
  };
};
