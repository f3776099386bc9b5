// Sorts the timers of an application: which are background jobs, and which a schedule waits for.

import type { Actor } from "../run/actor.ts";
import { PROMPT_WORK_MS } from "../run/background-work.ts";
import type { Simulation } from "../run/simulation.ts";
import { findUserCallSite } from "../sandbox/call-site.ts";
import type { BackgroundJob, VirtualTimer } from "../sandbox/host.ts";

const POOL_PACKAGES = /node_modules[\\/](pg-pool|postgres|tarn|sequelize-pool|generic-pool)[\\/]/;
/** These compare the clock with a time of day, so firing their timers early would run nothing. */
const CRON_PACKAGES = /node_modules[\\/](cron|croner|node-cron|node-schedule|long-timeout)[\\/]/;
/** A pool's shorter timers are part of connecting. */
const MIN_IDLE_TIMEOUT_MS = 1000;
/** A job that sleeps more often than this is taken for a loop with changing delays. */
const MAX_JOB_SLEEPS = 3;

/** A job that uses `setTimeout`, and so may set its timer again. */
interface Loop {
  readonly job: BackgroundJob;
  readonly callerFile: string;
}

export class TimerSorter {
  private readonly loops: Loop[] = [];
  private sleeps = 0;
  private hasServed = false;

  constructor(
    private readonly simulation: Simulation,
    private readonly actor: Actor,
    private readonly entry: string,
    private readonly isRacing: boolean,
  ) {}

  noteRequest(): void {
    this.hasServed = true;
  }

  adopt(timer: VirtualTimer, callerFile: string): void {
    // Drivers connect after `setTimeout(0)`. Other requests must not always finish before that.
    if (timer.delayMs === 1 && !timer.repeats) timer.isDueAtOnce = true;
    else if (POOL_PACKAGES.test(callerFile)) this.adoptPoolTimer(timer);
    else this.adoptOwnTimer(timer, callerFile);
  }

  private adoptPoolTimer(timer: VirtualTimer): void {
    if (timer.delayMs < MIN_IDLE_TIMEOUT_MS && !timer.repeats) return;
    timer.markAsExpiry();
    this.simulation.coverage.listAssumption(
      "a schedule ends without waiting for the timers of idle pools",
    );
  }

  private adoptOwnTimer(timer: VirtualTimer, callerFile: string): void {
    const { hasFiredEarly, jobFirings } = this.simulation.background;
    const isCron = CRON_PACKAGES.test(callerFile);
    const startsJob = timer.repeats || !(this.hasServed || hasFiredEarly);
    timer.continuesJob =
      this.actor.serving.size === 0 && jobFirings.some(({ app }) => app === this.actor.name);
    if (!isCron)
      timer.job =
        this.findLoop(timer, callerFile) ??
        (startsJob ? this.addJob(timer, callerFile) : undefined);
    // A job would never end, so a schedule does not wait for its next round.
    const isNextRound =
      hasFiredEarly &&
      (isCron || timer.job !== undefined || (timer.continuesJob && ++this.sleeps > MAX_JOB_SLEEPS));
    if (!this.isRacing && (startsJob || isNextRound)) timer.unref();
  }

  /** A polling loop sleeps for the same time after each round, or else for a long time. */
  private findLoop(timer: VirtualTimer, callerFile: string): BackgroundJob | undefined {
    if (timer.repeats) return undefined;
    const isLong = timer.delayMs > PROMPT_WORK_MS && this.simulation.background.hasFiredEarly;
    return this.loops.find(
      (loop) =>
        loop.job.hasFired &&
        (loop.job.periodMs === timer.delayMs ||
          (isLong && (timer.continuesJob || loop.callerFile === callerFile))) &&
        !this.actor.timers.some((pending) => pending.timer.job === loop.job),
    )?.job;
  }

  private addJob({ delayMs, repeats }: VirtualTimer, callerFile: string): BackgroundJob {
    const kind = `${this.entry} ${delayMs}`;
    const { jobSites } = this.simulation.coverage;
    if (this.simulation.isReported && !jobSites.has(kind)) jobSites.set(kind, findUserCallSite());
    const job = { kind, periodMs: delayMs, at: jobSites.get(kind), hasFired: false };
    if (!repeats) this.loops.push({ job, callerFile });
    return job;
  }
}
