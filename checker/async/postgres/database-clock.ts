// The clock of the database within one run.
//
// Where timestamps exist, each step of the database takes a little time, so that a later transaction
// has a later timestamp. The database's state already includes the order of its steps, so this adds
// no schedules. An application's `Date` catches up when it could otherwise notice that it is behind.

import type { Actor } from "../run/actor.ts";
import type { Simulation } from "../run/simulation.ts";
import { BEGIN_ORDER, DISTINCT_TIMESTAMPS } from "./assumptions.ts";
import type { Statement } from "./framer.ts";
import type { Template } from "./template.ts";
import { READS_CLOCK } from "./timestamp-order.ts";

/**
 * The database takes the odd milliseconds, and leaves the even ones to `Date`. Their timestamps then
 * differ even in a column that keeps only milliseconds.
 */
const STEP_MS = 2;
/** Real timestamps have microseconds, which a `Date` drops. */
const OFFSET_IN_STEP_MS = 1.25;
/** The time of the first rows. It has microseconds too, and rounds to the `Date` of the migrations. */
export const SEED_TIME_MS = 0.25;

/** A virtual time of day, as a date or as a number since 1970. */
const TIMESTAMP = /\b20[3-9]\d-\d\d-\d\d[ T]\d\d:\d\d|\b189[34]\d{6}/;

export class DatabaseClock {
  private hasDeferredBegin = false;

  constructor(
    private readonly simulation: Simulation,
    private readonly actor: Actor,
  ) {
    if (!simulation.details.has("clock")) return;
    // Creating the schema was the first step, so the first rows are in everybody's past.
    actor.leadMs = Math.max(actor.leadMs, STEP_MS);
    simulation.synchronizeClocks();
  }

  /** The time that queries of the scenario see. */
  get nowMs(): number {
    return this.simulation.clock.nowMs + this.actor.leadMs;
  }

  /** Returns the time of a new step. */
  advance(): number {
    if (!this.simulation.details.has("clock")) return this.nowMs;
    this.actor.leadMs += STEP_MS;
    return this.nowMs - STEP_MS + OFFSET_IN_STEP_MS;
  }

  /** The lead that a reply passes on. Without one, two applications can still read the same `Date`. */
  getLeadOfReply(text: string): number {
    const { leadMs } = this.actor;
    return leadMs > 0 && (this.simulation.details.has("begin") || TIMESTAMP.test(text))
      ? leadMs
      : 0;
  }

  /** Asks the search for the details that a statement can observe. */
  async inspect({ sql, text, begin }: Statement, template: Template): Promise<void> {
    const { simulation } = this;
    this.hasDeferredBegin ||= begin !== undefined;
    await template.timestampOrder.noteSchemaChange(sql);
    if (TIMESTAMP.test(text)) simulation.details.need("clock");
    await this.inspectQuery(sql, template, simulation.isInSetup);
  }

  /** `isAlone` says that nothing runs beside the query, so that no order needs to be tried. */
  async inspectQuery(sql: string, template: Template, isAlone = false): Promise<void> {
    const { simulation } = this;
    const { details } = simulation;
    const { timestampOrder, definitions } = template;
    if (timestampOrder.hasColumns || definitions.reaches(sql, READS_CLOCK)) details.need("clock");
    if (isAlone || !(await timestampOrder.mattersTo(sql))) return;
    details.need("begin");
    if (details.has("clock")) simulation.assume(DISTINCT_TIMESTAMPS, { statement: sql });
    else simulation.addNote("(timestamps tie, because this schedule lacks :with-clock)");
  }

  /** The application may sort the timestamps of a reply itself, which no statement shows. */
  inspectReply(text: string, sql: string): void {
    if (this.hasDeferredBegin && !this.simulation.isInSetup && TIMESTAMP.test(text))
      this.simulation.assume(BEGIN_ORDER, { statement: sql });
  }
}
