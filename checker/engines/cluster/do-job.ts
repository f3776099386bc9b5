import type { Job, JobResult, StateBatch, SuccessorBatch } from "./jobs.ts";
import type { ParquetStore } from "./store.ts";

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
