// The coordinator's end of the queue. It asks for answers and does not wait for events, so it also notices a job that Redis has lost.
import { setTimeout as sleep } from "node:timers/promises";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Dispatch, Job, JobResult } from "./jobs.ts";
import { importBullMq } from "./peers.ts";
import { connectToRedis, QUEUE_NAME, type QueuedJob, redactRedisError } from "./redis.ts";

/** What a killed coordinator leaves behind is dropped after a day. */
const RETENTION = { age: 24 * 60 * 60 };
const JOB_OPTIONS = {
  attempts: 4,
  backoff: { type: "exponential", delay: 250 },
  removeOnComplete: RETENTION,
  removeOnFail: RETENTION,
};
/** Milliseconds. */
const MAX_POLL_INTERVAL_MS = 100;
const NO_WORKER_NOTICE_MS = 3_000;
const CLEANUP_TIMEOUT_MS = 2_000;

export interface JobQueue {
  /** Throws the signal's reason as soon as that is aborted. */
  readonly dispatch: Dispatch;
  close(): Promise<void>;
}

export const openQueue = async (
  address: string,
  search: string,
  signal: AbortSignal,
  say: (line: string) => void,
): Promise<JobQueue> => {
  const { Queue } = await importBullMq();
  const connection = await connectToRedis(address, say);
  // The connection says itself when it is lost.
  const queue = new Queue<QueuedJob>(QUEUE_NAME, { connection }).on("error", () => {});
  const open = new Map<string, Job>();
  let made = 0;

  /** BullMQ ignores a job whose id it has. */
  const offer = () =>
    queue.addBulk(
      [...open].map(([jobId, job]) => ({
        name: job.kind,
        data: { search, job },
        opts: { ...JOB_OPTIONS, jobId },
      })),
    );

  const answerTo = async (id: string): Promise<unknown> => {
    for (let waited = 0, notice = NO_WORKER_NOTICE_MS; ; ) {
      const job = await queue.getJob(id);
      signal.throwIfAborted();
      if (job === undefined) await offer();
      else if (job.returnvalue) return job.returnvalue;
      else if (job.finishedOn)
        throw new SpecError(`a job of the cluster failed several times: ${job.failedReason}`);
      if (waited >= notice) {
        // Some hosted servers do not list their clients.
        const isAlone = (await queue.getWorkersCount().catch(() => undefined)) === 0;
        if (isAlone)
          say("waiting for a worker: start quorate worker with the same --cluster and --store");
        notice = isAlone ? Number.POSITIVE_INFINITY : notice + NO_WORKER_NOTICE_MS;
      }
      const pause = Math.min(MAX_POLL_INTERVAL_MS, 5 + waited / 8);
      await sleep(pause);
      waited += pause;
    }
  };

  const answers = async <J extends Job>(jobs: readonly J[]): Promise<JobResult<J>[]> => {
    for (const job of jobs) open.set(`${search}-${made++}`, job);
    await offer();
    const all: JobResult<J>[] = [];
    for (const id of open.keys()) {
      all.push((await answerTo(id)) as JobResult<J>);
      open.delete(id);
      await queue.remove(id);
    }
    return all;
  };

  return {
    dispatch: (jobs) =>
      new Promise((resolve, reject) => {
        signal.throwIfAborted();
        const abort = () => reject(signal.reason);
        signal.addEventListener("abort", abort);
        answers(jobs)
          .then(resolve, (error) =>
            reject(signal.aborted ? signal.reason : redactRedisError(error, address)),
          )
          .finally(() => signal.removeEventListener("abort", abort));
      }),
    close: async () => {
      const cleaned = Promise.allSettled([...open.keys()].map((id) => queue.remove(id))).then(() =>
        queue.close(),
      );
      await Promise.race([
        cleaned.catch(() => {}),
        sleep(CLEANUP_TIMEOUT_MS, undefined, { ref: false }),
      ]);
      connection.disconnect();
    },
  };
};
