import type { Kernel } from "./kernel.ts";

type StepCounters = Pick<Kernel, "taken" | "withinCut" | "allowCut">;

/** What a kernel counts as it takes steps. */
export const getCounters = ({
  taken,
  withinCut,
  allowCut,
}: StepCounters): readonly Float64Array[] => [taken, withinCut, allowCut];

export const clearCounters = (kernel: StepCounters): void => {
  for (const counts of getCounters(kernel)) counts.fill(0);
};

/** Takes steps that are not to be counted, or not yet. */
export const withoutCounting = <T>(kernel: StepCounters, run: () => T): T => {
  const before = getCounters(kernel).map((counts) => counts.slice());
  try {
    return run();
  } finally {
    getCounters(kernel).forEach((counts, i) => {
      counts.set(before[i]);
    });
  }
};
