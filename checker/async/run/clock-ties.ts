// A virtual clock often stands still where a real one would move on. This finds the ties that the
// user's code could compare, so that the verdict can print them as an assumption.

import type { SourceLocation } from "../result.ts";
import { locateFrame } from "../sandbox/call-site.ts";
import { START_TIME_MS } from "../sandbox/host.ts";
import { findUserCaller, isUserFrame } from "../sandbox/module-loading.ts";
import type { Coverage } from "./coverage.ts";

export const CLOCK_TIES =
  "no result depends on whether two readings of the clock give the same time, as they do here";

/** A process. */
type Reader = object;

interface Reading {
  readonly step: number;
  /** The user's line, or a package's if the user's code did not call it. */
  readonly at: SourceLocation;
  /** The position of the user's call. */
  readonly call: number | undefined;
}

export class ClockTies {
  /** For each process, its first reading of each time. */
  private readonly readings = new Map<Reader, Map<number, Reading>>();
  /** For each time, the first process that put its reading in a message. */
  private readonly senders = new Map<number, Reader>();

  constructor(private readonly coverage: Coverage) {}

  get isFound(): boolean {
    return this.coverage.assumptions.get(CLOCK_TIES) !== undefined;
  }

  /** A process can compare its own readings in memory. */
  noteReading(reader: Reader, timeMs: number, step: number, frame: NodeJS.CallSite): void {
    const caller = isUserFrame(frame) ? frame : findUserCaller();
    const reading = { step, at: locateFrame(caller ?? frame), call: caller?.getPosition() };
    const readings = this.readings.get(reader) ?? new Map<number, Reading>();
    this.readings.set(reader, readings);
    const first = readings.get(timeMs);
    if (first === undefined) {
      readings.set(timeMs, reading);
      return;
    }
    // One call of a package counts as one reading, however often the package looks at the clock.
    const isSameCall = caller !== frame && first.step === step && first.call === reading.call;
    if (!isSameCall) this.coverage.assume(CLOCK_TIES, { at: (caller ? reading : first).at });
  }

  /** Two processes must send theirs somewhere. timestamp-races.ts handles the dates in statements. */
  noteMessage(sender: Reader, text: string, isStatement: boolean): void {
    for (const [timeMs, { at }] of this.readings.get(sender) ?? []) {
      if (timeMs < START_TIME_MS) continue;
      const hasDate = !isStatement && text.includes(new Date(timeMs).toISOString());
      if (!hasDate && !text.includes(String(timeMs))) continue;
      if (!this.senders.has(timeMs)) this.senders.set(timeMs, sender);
      if (this.senders.get(timeMs) !== sender) this.coverage.assume(CLOCK_TIES, { at });
    }
  }
}
