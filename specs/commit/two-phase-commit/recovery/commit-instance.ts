// A helper that creates instances of two-phase commit with recovery.
import { type InstanceOptions, instancesOf } from "../../../language/index.ts";
import type { Constants } from "./commit-state.ts";
import { twoPhaseCommitRecovery } from "./two-phase-commit-recovery.ts";

type Options = InstanceOptions<ReturnType<typeof twoPhaseCommitRecovery>>;
type Counts = readonly [states: number, generated: number, depth: number];

/** two-phase-commit-recovery.instances.ts exports every instance, wherever it is declared. */
// Without the annotation, the declaration file spells out a recursive type that takes minutes to check.
export const instanceOf: ReturnType<typeof instancesOf> = instancesOf(
  import.meta.url.replace("commit-instance.", "two-phase-commit-recovery.instances."),
);

export const instance = (name: string, constants: Constants, [states, generated, depth]: Counts, options: Options = {}) =>
  instanceOf(twoPhaseCommitRecovery, constants, { name, expect: { states, generated, depth }, ...options });
