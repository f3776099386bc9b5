// Shrinks the schedule of a failing run by delta debugging (Zeller and Hildebrandt, 2002).
import type { ScheduledStep } from "./schedule.ts";

type Schedule = readonly ScheduledStep[];

/** Steps that are often needless all together, such as those of one node or one type of message. */
const GROUPINGS: readonly ((step: ScheduledStep) => string | undefined)[] = [
  (step) => ("type" in step && step.action === "deliver" ? step.type : step.action),
  (step) => step.node,
  (step) => (step.action === "request" ? step.command.type : undefined),
  (step) => (step.action === "timer" ? `${step.node} ${step.timer}` : undefined),
  (step) => ("type" in step ? `${step.from} ${step.node} ${step.type}` : undefined),
];

/**
 * Returns a schedule that still fails and is no longer. If a candidate fails, `attempt` returns the
 * steps that were really taken, so removing a step also removes those that depended on it.
 */
export const shrinkSchedule = (
  schedule: Schedule,
  attempt: (candidate: Schedule) => Schedule | undefined,
): Schedule => {
  let best = schedule;

  const tryWithout = (steps: Schedule): void => {
    if (steps.length === 0) return;
    const removed = new Set(steps);
    best = attempt(best.filter((step) => !removed.has(step))) ?? best;
  };

  const removeGroups = (): void => {
    for (const getGroup of GROUPINGS)
      for (const group of new Set(best.map(getGroup)))
        if (group !== undefined) tryWithout(best.filter((step) => getGroup(step) === group));
  };

  /** Tries ever smaller chunks of the selected steps, until there are `maxChunks` of them. */
  const removeChunks = (isSelected: (step: ScheduledStep) => boolean, maxChunks: number): void => {
    const select = () => best.filter(isSelected);
    for (
      let size = select().length >> 1;
      size >= 1 && size * maxChunks >= select().length;
      size >>= 1
    )
      for (let end = select().length; end > 0; end = Math.min(end - size, select().length))
        tryWithout(select().slice(Math.max(0, end - size), end));
  };

  // An attempt costs as much as the schedule is long, so coarse cuts come first.
  for (let maxChunks = 10; ; maxChunks *= 3) {
    const { length } = best;
    removeChunks(() => true, maxChunks);
    removeChunks(({ action }) => action === "request", maxChunks);
    removeChunks(({ action }) => action === "timer", maxChunks);
    removeGroups();
    if (best.length === length && maxChunks >= length) return best;
  }
};
