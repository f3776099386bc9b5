import type { Liveness } from "../../../model/definition/model.ts";
import { Promises } from "../../../search/liveness/promises.ts";
import type { Promised } from "../../../search/liveness/question.ts";
import type { Kernel } from "../kernel/kernel.ts";
import { rethrowingCaught } from "../state/encoding/uncatchable.ts";

/** What the view says of each liveness property, in each state; a plain state words the error of one that fails. */
export const promisedBy = (
  kernel: Kernel,
  view: unknown,
  liveness: readonly Liveness[],
  plainAt: (state: number) => unknown,
): readonly Promised[] => {
  const promises = new Promises(liveness, kernel.count);
  for (let state = 0; state < kernel.count; state++) {
    kernel.load(state);
    try {
      rethrowingCaught(() => promises.state(state, view));
    } catch (error) {
      promises.state(state, plainAt(state));
      throw error;
    }
  }
  return promises.all;
};
