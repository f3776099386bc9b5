// Instances whose commit checks nothing, the owner, or that the job is not done, with workers that pause or are on time.
import { instancesOf, mutant } from "../language/index.ts";
import { jobQueue } from "./job-queue.ts";

export { jobQueue };

const instance = instancesOf(import.meta.url);

export const unfenced = instance(
  jobQueue,
  { jobs: 1, workers: 2, timeout: 2, fencing: false, pauses: true, live: false },
  { name: "unfenced", expect: { verdict: "violated", breaks: "committedOnce", states: 121, generated: 435, depth: 9 } },
);
export const fixed = instance(
  jobQueue,
  { jobs: 1, workers: 2, timeout: 2, fencing: true, pauses: true, live: false },
  { name: "fixed", proof: {}, expect: { states: 121, generated: 557, depth: 11 } },
);
export const slowWorkers = instance(
  jobQueue,
  { jobs: 1, workers: 2, timeout: 2, fencing: true, pauses: true, live: true },
  { name: "slow-workers", expect: { verdict: "violated", breaks: "finishes", states: 121, generated: 557, depth: 11 } },
);
export const live = instance(
  jobQueue,
  { jobs: 1, workers: 2, timeout: 2, fencing: true, pauses: false, live: true },
  { name: "fixed-live", expect: { states: 21, generated: 71, depth: 6 } },
);
export const larger = instance(
  jobQueue,
  { jobs: 2, workers: 3, timeout: 2, fencing: true, pauses: true, live: false },
  { name: "fixed-larger", expect: { states: 40_357, generated: 288_604, depth: 19 } },
);

/** There are more jobs than workers. */
export const backlog = instance(
  jobQueue,
  { jobs: 2, workers: 1, timeout: 2, fencing: true, pauses: false, live: true },
  { name: "fixed-backlog", expect: { states: 97, generated: 252, depth: 9 } },
);

/** Several workers compete for several jobs. */
export const liveLarger = instance(
  jobQueue,
  { jobs: 2, workers: 2, timeout: 2, fencing: true, pauses: false, live: true },
  { name: "fixed-live-larger", expect: { states: 393, generated: 1_563, depth: 9 } },
);

/** The timeout expires just when a heartbeat is due, so even punctual workers can take the job from each other. */
export const shortTimeout = instance(
  jobQueue,
  { jobs: 1, workers: 2, timeout: 1, fencing: true, pauses: false, live: true },
  { name: "short-timeout", expect: { verdict: "violated", breaks: "finishes", states: 81, generated: 343, depth: 10 } },
);

/** The first worker to finish commits, whoever owns the job. So jobs finish although workers pause. */
export const firstWins = instance(
  jobQueue,
  { jobs: 1, workers: 2, timeout: 2, checksDone: true, fencing: false, pauses: true, live: true },
  { name: "first-wins", proof: {}, expect: { states: 133, generated: 605, depth: 11 } },
);
export const firstWinsBacklog = instance(
  jobQueue,
  { jobs: 2, workers: 2, timeout: 1, checksDone: true, fencing: false, pauses: true, live: true },
  { name: "first-wins-backlog", expect: { states: 1_457, generated: 7_135, depth: 12 } },
);

export const anyOwner = mutant(fixed, "a commit checks only that the job has an owner", {
  actions: {
    commit: {
      effect: (s, me) => {
        if (s.owner[me.job] !== null) s.commits[me.job] = Math.min(s.commits[me.job] + 1, 2);
        me.clock.cancel("heartbeat", me.id);
      },
    },
  },
  breaks: "committedOnce",
  after: 8,
});
export const uselessHeartbeat = mutant(live, "a heartbeat does not keep the job hidden", {
  actions: {
    work: {
      effect: (_, me) => {
        if (me.finished) return;
        me.clock.start("heartbeat", me.id);
        me.goto("work");
      },
    },
  },
  breaks: "finishes",
  after: 23,
});
export const neverFinishes = mutant(fixed, "no job is ever finished", {
  actions: { work: { guard: (_, me) => !me.finished } },
  breaks: "allDone",
});

export const oneJobEach = mutant(backlog, "a worker counts as busy with a job that it has committed", {
  actions: {
    claim: {
      guard: (s, me) =>
        s.commits[me.job] === 0 &&
        !me.clock.isRunning("hidden", me.job) &&
        backlog.spec.state.owner.keys.every((job) => s.commits[job] === 0 || s.owner[job] !== me.id),
    },
  },
  breaks: "allDone",
  also: ["finishes", "deadlock"],
});

export const claimsDoneJob = mutant(fixed, "a job that is done can be claimed again", {
  // The spec counts only up to two commits.
  actions: { claim: { guard: (s, me) => s.commits[me.job] < 2 && !me.clock.isRunning("hidden", me.job) } },
  breaks: "committedOnce",
  after: 8,
});
export const repeatsDoneJob = mutant(firstWinsBacklog, "workers keep claiming a job that is done", {
  actions: { claim: { guard: (_, me) => !me.clock.isRunning("hidden", me.job) } },
  breaks: "finishes",
  after: 22,
});
