import type { LivenessProperty } from "../../../model/definition/model.ts";
import { LivenessRecorder } from "../../../search/liveness/promises.ts";
import type { LivenessTable } from "../../../search/liveness/question.ts";
import type { Kernel } from "../kernel/kernel.ts";
import { runAndRethrowCaught } from "../state/encoding/uncatchable.ts";

/** What the view says of each liveness property, in each state; a plain state words the error of one that fails. */
export const buildLivenessTables = (
  kernel: Kernel,
  view: unknown,
  liveness: readonly LivenessProperty[],
  plainAt: (state: number) => unknown,
): readonly LivenessTable[] => {
  const promises = new LivenessRecorder(liveness, kernel.count);
  for (let state = 0; state < kernel.count; state++) {
    kernel.load(state);
    try {
      runAndRethrowCaught(() => promises.record(state, view));
    } catch (error) {
      promises.record(state, plainAt(state));
      throw error;
    }
  }
  return promises.tables;
};
