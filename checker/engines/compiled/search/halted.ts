import type { Model } from "../../../model/definition/model.ts";
import type { PlainState } from "../../../model/semantics/plain.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Runs } from "./runs.ts";

/** Where a search could not go on: `spec.action`, or the spec where it was at a property. */
export interface Halted {
  readonly place: string;
  /** The state that was being expanded, or the initial state at hand. */
  state(): PlainState;
  /** To that state. */
  run(): PlainState[];
}

export const haltedAt = (
  { spec, actions }: Model,
  kernel: Kernel,
  runs: Runs,
  isExpanded: boolean,
): Halted => {
  const { at, head } = kernel;
  const last = kernel.words();
  return {
    place: at >= 0 ? `${spec.name}.${actions[at].name}` : spec.name,
    state: () => (isExpanded ? runs.at(head) : runs.decoded(last)),
    run: () => (isExpanded ? runs.to(head) : [runs.decoded(last)]),
  };
};
