// The coordinator's end of the queue. It asks for answers and does not wait for events, so it also notices a job that Redis has lost.
import { setTimeout as sleep } from "node:timers/promises";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Answer, Dispatch, Job } from "./jobs.ts";
import { bullMq } from "./peers.ts";
import { connectTo, QUEUE, type Queued, redactRedisError } from "./redis.ts";

/** What a killed coordinator leaves behind is dropped after a day. */
const KEPT = { age: 24 * 60 * 60 };
const OPTIONS = {
  attempts: 4,
  backoff: { type: "exponential", delay: 250 },
  removeOnComplete: KEPT,
  removeOnFail: KEPT,
};
/** Milliseconds. */
const LONGEST_PAUSE = 100;
const UNTIL_NOTICE = 3_000;
const TO_CLEAN_UP = 2_000;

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
  const { Queue } = await bullMq();
  const connection = await connectTo(address, say);
  // The connection says itself when it is lost.
  const queue = new Queue<Queued>(QUEUE, { connection }).on("error", () => {});
  const open = new Map<string, Job>();
  let made = 0;

  /** BullMQ ignores a job whose id it has. */
  const offer = () =>
    queue.addBulk(
      [...open].map(([jobId, job]) => ({
        name: job.kind,
        data: { search, job },
        opts: { ...OPTIONS, jobId },
      })),
    );

  const answerTo = async (id: string): Promise<unknown> => {
    for (let waited = 0, notice = UNTIL_NOTICE; ; ) {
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
        notice = isAlone ? Number.POSITIVE_INFINITY : notice + UNTIL_NOTICE;
      }
      const pause = Math.min(LONGEST_PAUSE, 5 + waited / 8);
      await sleep(pause);
      waited += pause;
    }
  };

  const answers = async <J extends Job>(jobs: readonly J[]): Promise<Answer<J>[]> => {
    for (const job of jobs) open.set(`${search}-${made++}`, job);
    await offer();
    const all: Answer<J>[] = [];
    for (const id of open.keys()) {
      all.push((await answerTo(id)) as Answer<J>);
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
      await Promise.race([cleaned.catch(() => {}), sleep(TO_CLEAN_UP, undefined, { ref: false })]);
      connection.disconnect();
    },
  };
};
