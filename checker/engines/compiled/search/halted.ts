import type { Model } from "../../../model/definition/model.ts";
import type { PlainState } from "../../../model/semantics/plain.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { TraceReader } from "./runs.ts";

/** Where a search could not go on: `spec.action`, or the spec where it was at a property. */
export interface FailureSite {
  readonly name: string;
  /** The state that was being expanded, or the initial state at hand. */
  state(): PlainState;
  /** To that state. */
  run(): PlainState[];
}

export const locateFailure = (
  { spec, actions }: Model,
  kernel: Kernel,
  runs: TraceReader,
  isExpanded: boolean,
): FailureSite => {
  const { currentAction: at, head } = kernel;
  const last = kernel.words();
  return {
    name: at >= 0 ? `${spec.name}.${actions[at].name}` : spec.name,
    state: () => (isExpanded ? runs.stateAt(head) : runs.decode(last)),
    run: () => (isExpanded ? runs.traceTo(head) : [runs.decode(last)]),
  };
};
