// How far a search was at some time, and a new kernel that goes on from there: what ended the old one may have left it half changed.
import type { Kernel } from "../kernel/kernel.ts";

const SAVED_COUNTERS = [
  "taken",
  "withinCut",
  "allowCut",
  "falsified",
  "evaluated",
  "premisesHeld",
] as const;

export interface Savepoint {
  readonly count: number;
  readonly head: number;
  readonly counted: readonly (readonly number[])[];
  /** The depth being expanded, where it ends, and how many initial states were dealt with. */
  readonly place: readonly [level: number, levelEnd: number, initials: number];
  readonly initialCut: readonly number[];
}

export const createSavepoint = (
  kernel: Kernel,
  place: Savepoint["place"],
  initialCut: readonly number[],
): Savepoint => ({
  count: kernel.count,
  head: kernel.head,
  counted: SAVED_COUNTERS.map((name) => Array.from(kernel[name])),
  place,
  initialCut: [...initialCut],
});

/** Stores the states that the old kernel had stored by then, and goes on with the next one to be expanded. */
export const restoreSavepoint = (
  kernel: Kernel,
  old: Pick<Kernel, "load" | "parentOf">,
  mark: Savepoint,
): void => {
  kernel.copyStatesFrom(old, mark.count, mark.head);
  restoreCounters(kernel, mark);
};

export const restoreCounters = (kernel: Kernel, { counted }: Savepoint): void => {
  SAVED_COUNTERS.forEach((name, i) => {
    kernel[name].set(counted[i]);
  });
};
