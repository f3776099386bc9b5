/**
 * A job queue with heartbeats: a claim hides a job for a while, and the worker's heartbeats keep it hidden.
 *
 * It is tempting to trust the heartbeats. But a worker that pauses misses them, another worker claims the job, and both commit
 * their results. So the commit must check, in the same transaction and under a lock, that the job is not done yet. The first
 * worker to finish then wins, however long workers pause.
 *
 * Checking that the worker still owns the job is safe too. But then jobs finish only if heartbeats are on time: two slow workers
 * can take a job from each other forever.
 *
 * Source:     Written for this catalogue. The ownership check is the fencing of lock-service.
 * Simplified: A worker has one job at a time, so its id is enough to identify its claim. A heartbeat is due at every tick of
 *             the clock. A claim is one step, and so is a commit with its check.
 */
import { boolean, eventually, forEach, ids, mapOf, optional, program, range, timers, when } from "../language/index.ts";

export interface JobQueue {
  readonly jobs: number;
  readonly workers: number;
  /** The number of ticks for which a claim or a heartbeat hides a job. */
  readonly timeout: number;
  /** Whether a commit checks that the job is not done yet. */
  readonly checksDone?: boolean;
  /** Whether a commit checks that the worker still owns the job. */
  readonly fencing: boolean;
  /** Whether a worker can miss its heartbeats. */
  readonly pauses: boolean;
  /** Whether to check that every job finishes. */
  readonly live: boolean;
}

export const jobQueue = ({ jobs, workers, timeout, checksDone = false, fencing, pauses, live }: JobQueue) => {
  const Job = ids("job", jobs);
  const Worker = ids("worker", workers);

  return program({
    name: "job-queue",

    state: { owner: mapOf(Job, optional(Worker)), commits: mapOf(Job, range(0, 2)) },
    init: { owner: null, commits: 0 },
    parts: {
      clock: timers({
        hidden: { each: Job, ticks: timeout },
        heartbeat: { each: Worker, ticks: 1, deadline: !pauses },
      }),
    },

    processes: (process) => ({
      worker: process({
        each: Worker,
        locals: { job: Job },
        crashes: (_, me) => me.clock.cancel("heartbeat", me.id),
        fair: "strong",
        loop: {
          claim: {
            choose: { job: Job },
            guard: (s, me) => s.commits[me.job] === 0 && !me.clock.isRunning("hidden", me.job),
            effect: (s, me) => {
              s.owner[me.job] = me.id;
              me.clock.start("hidden", me.job);
              me.clock.start("heartbeat", me.id);
            },
          },
          /** The worker either finishes the job, or sends a heartbeat and goes on. */
          work: {
            choose: { finished: boolean },
            guard: (_, me) => me.finished || me.clock.hasFired("heartbeat", me.id),
            effect: (s, me) => {
              if (me.finished) return;
              if (s.owner[me.job] === me.id) me.clock.start("hidden", me.job);
              me.clock.start("heartbeat", me.id);
              me.goto("work");
            },
          },
          commit: (s, me) => {
            const isDuplicate = checksDone && s.commits[me.job] > 0;
            const isFenced = fencing && s.owner[me.job] !== me.id;
            if (!isDuplicate && !isFenced) s.commits[me.job]++;
            me.clock.cancel("heartbeat", me.id);
          },
        },
      }),
    }),

    symmetric: [Job, Worker],

    terminal: (s) => Job.every((j) => s.commits[j] > 0),

    invariants: {
      /** The result of a job is committed at most once. */
      committedOnce: (s) => Job.every((j) => s.commits[j] <= 1),
    },

    // No job takes forever.
    fairness: { work: { strong: ["self", "finished"] } },

    liveness: {
      /** Every job is eventually committed. */
      finishes: when(
        live,
        forEach(Job, (j) => eventually((s) => s.commits[j] > 0)),
      ),
    },

    witnesses: {
      /** Every job is committed. */
      allDone: (s) => Job.every((j) => s.commits[j] === 1),
    },
  });
};
