// Reads the delay of a timer, and says whether the check measures it on the system's clock.
import type { TimerDelay } from "../action-marks.ts";
import type { NodeKind, Untyped } from "../definition.ts";
import type { Compilation } from "./layout.ts";

/** Each step of a delay is another state. A longer timer may fire at any time, like one in a system without a clock. */
const MAX_CLOCKED_STEPS = 400;

/** The delay of a timer in whole steps of the clock. */
export interface ClockedDelay {
  readonly earliestMs: number;
  readonly latestMs: number;
  /** False for a timer that is shorter than a step. It may fire several times in one. */
  readonly spansStep: boolean;
}

const getLimitsMs = (timer: Untyped): [minMs: number, maxMs: number] => {
  const delaysMs: number[] = [timer.every ?? timer.after].flat();
  return [Math.min(...delaysMs), Math.max(...delaysMs)];
};

export const describeDelay = (kind: NodeKind, label: string): TimerDelay => {
  const timer = kind.timers[label];
  const [minMs, maxMs] = getLimitsMs(timer);
  const duration = minMs === maxMs ? `${minMs} ms` : `${minMs} to ${maxMs} ms`;
  return { minMs, maxMs, title: `${kind.name}.${label} (${timer.after === undefined ? "every" : "after"} ${duration})` };
};

/** Returns undefined if the timer may fire at any time. The period of `every` matters only to a goal or a bound on pauses. */
export const findClockedDelay = ({ system: { clock }, hasGoals }: Compilation, timer: Untyped): ClockedDelay | undefined => {
  if (clock === undefined) return undefined;
  const { stepMs, maxPauseMs } = clock;
  const [minMs, maxMs] = getLimitsMs(timer);
  const spansStep = maxMs >= stepMs;
  const matters = maxPauseMs !== undefined || (spansStep && (hasGoals || timer.after !== undefined));
  if (!matters || maxMs + (maxPauseMs ?? 0) > MAX_CLOCKED_STEPS * stepMs) return undefined;
  return { earliestMs: Math.floor(minMs / stepMs) * stepMs, latestMs: Math.ceil(maxMs / stepMs) * stepMs, spansStep };
};
