// Sorts the timers of an application: which are background jobs, and which a schedule waits for.

import type { Actor } from "../run/actor.ts";
import type { Simulation } from "../run/simulation.ts";
import type { BackgroundJob, VirtualTimer } from "../sandbox/host.ts";

const POOL_PACKAGES = /node_modules[\\/](pg-pool|postgres|tarn|sequelize-pool|generic-pool)[\\/]/;
/** These compare the clock with a time of day, so firing their timers early would run nothing. */
const CRON_PACKAGES = /node_modules[\\/](cron|croner|node-cron|node-schedule|long-timeout)[\\/]/;
/** A pool's shorter timers are part of connecting. */
const MIN_IDLE_TIMEOUT_MS = 1000;

export class TimerSorter {
  /** The jobs that use `setTimeout`, and so may set their timer again, with their delays. */
  private readonly loops = new Map<BackgroundJob, number>();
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
    else this.adoptOwnTimer(timer, CRON_PACKAGES.test(callerFile));
  }

  private adoptPoolTimer(timer: VirtualTimer): void {
    if (timer.delayMs < MIN_IDLE_TIMEOUT_MS && !timer.repeats) return;
    timer.markAsExpiry();
    this.simulation.coverage.listAssumption(
      "a schedule ends without waiting for the timers of idle pools",
    );
  }

  private adoptOwnTimer(timer: VirtualTimer, isCron: boolean): void {
    const { hasFiredEarly, jobFirings } = this.simulation.background;
    const startsJob = timer.repeats || !(this.hasServed || hasFiredEarly);
    if (!isCron) timer.job = this.findLoop(timer) ?? (startsJob ? this.addJob(timer) : undefined);
    timer.continuesJob =
      this.actor.serving.size === 0 && jobFirings.some(({ app }) => app === this.actor.name);
    // A job would never end, so a schedule does not wait for its next round.
    if (!this.isRacing && (startsJob || (timer.job !== undefined && hasFiredEarly))) timer.unref();
  }

  /** A polling loop sleeps for the same time after each round. */
  private findLoop({ delayMs, repeats }: VirtualTimer): BackgroundJob | undefined {
    if (repeats) return undefined;
    for (const [job, periodMs] of this.loops) {
      if (periodMs !== delayMs || !job.hasFired) continue;
      if (!this.actor.timers.some(({ timer }) => timer.job === job)) return job;
    }
    return undefined;
  }

  private addJob({ delayMs, repeats }: VirtualTimer): BackgroundJob {
    const job = { kind: `${this.entry} ${delayMs}`, hasFired: false };
    if (!repeats) this.loops.set(job, delayMs);
    return job;
  }
}
