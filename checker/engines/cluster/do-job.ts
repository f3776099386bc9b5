import type { Answer, Job, States, Successors } from "./jobs.ts";
import type { Store } from "./store.ts";

interface Expanding {
  expand(states: States, witnessed: readonly boolean[]): Successors | Promise<Successors>;
}

/** The states that a job writes depend on the job alone, and not on who does it or what they did before. */
export const doJob = async (job: Job, store: Store, expander: Expanding): Promise<Answer<Job>> => {
  if (job.kind === "merge") return store.merge(job);
  const successors = await expander.expand(await store.read(job.states, job.ids), job.witnessed);
  return { ...(await store.write(job.depth, job.batch, successors)), report: successors.report };
};
