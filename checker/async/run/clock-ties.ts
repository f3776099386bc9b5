// A virtual clock often stands still where a real one would move on. This finds the ties that the
// user's code could compare, so that the verdict can print them as an assumption.

import type { SourceLocation } from "../result.ts";
import { locateFrame } from "../sandbox/call-site.ts";
import { START_TIME_MS } from "../sandbox/host.ts";
import { findUserCaller, isUserFrame } from "../sandbox/module-loading.ts";
import type { Coverage } from "./coverage.ts";

export const CLOCK_TIES =
  "no result depends on whether two readings of the clock give the same time, as they do here";

/** It has its own line, so that it cannot hide a tie in the user's code. */
export const PACKAGE_CLOCK_TIES = "it does not matter that a package reads the same time twice";

interface Reader {
  /** Its open requests. */
  readonly serving: ReadonlySet<object>;
}

export class ClockTies {
  /** For each process, the first line of the user's code that read each time. */
  private readonly readings = new Map<Reader, Map<number, SourceLocation>>();
  /** For each process, file of a package and time, the first use of the package that read it. */
  private readonly packageUses = new Map<Reader, Map<string, unknown>>();
  /** For each time, the first process that put its reading in a message. */
  private readonly senders = new Map<number, Reader>();

  constructor(private readonly coverage: Coverage) {}

  get isFound(): boolean {
    return this.coverage.assumptions.get(CLOCK_TIES) !== undefined;
  }

  /** A process can compare its own readings in memory. */
  noteReading(reader: Reader, timeMs: number, step: number, frame: NodeJS.CallSite): void {
    if (!isUserFrame(frame)) {
      this.notePackageReading(reader, timeMs, step, frame);
      return;
    }
    const readings = this.readings.get(reader) ?? new Map<number, SourceLocation>();
    this.readings.set(reader, readings);
    if (readings.has(timeMs)) this.coverage.assume(CLOCK_TIES, { at: locateFrame(frame) });
    else readings.set(timeMs, locateFrame(frame));
  }

  /**
   * One use of a package counts as one reading, however often the package looks at the clock. A use
   * is a call by the user's code, or else the package's work on one request, as with middleware.
   */
  private notePackageReading(
    reader: Reader,
    timeMs: number,
    step: number,
    frame: NodeJS.CallSite,
  ): void {
    if (this.coverage.assumptions.get(PACKAGE_CLOCK_TIES) !== undefined) return;
    const caller = findUserCaller();
    const [request, another] = reader.serving;
    if (caller === undefined && request === undefined) return;
    const use = caller || another ? `${step} ${caller?.getPosition()}` : request;
    const key = `${frame.getFileName()} ${caller !== undefined} ${timeMs}`;
    const uses = this.packageUses.get(reader) ?? new Map<string, unknown>();
    this.packageUses.set(reader, uses);
    if (!uses.has(key)) uses.set(key, use);
    if (uses.get(key) !== use)
      this.coverage.assume(PACKAGE_CLOCK_TIES, { at: locateFrame(caller ?? frame) });
  }

  /** Two processes must send theirs somewhere. timestamp-races.ts handles the dates in statements. */
  noteMessage(sender: Reader, text: string, isStatement: boolean): void {
    for (const [timeMs, at] of this.readings.get(sender) ?? []) {
      if (timeMs < START_TIME_MS) continue;
      const hasDate = !isStatement && text.includes(new Date(timeMs).toISOString());
      if (!hasDate && !text.includes(String(timeMs))) continue;
      if (!this.senders.has(timeMs)) this.senders.set(timeMs, sender);
      if (this.senders.get(timeMs) !== sender) this.coverage.assume(CLOCK_TIES, { at });
    }
  }
}
