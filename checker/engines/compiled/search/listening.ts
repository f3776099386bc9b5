// What a search makes of what its kernel tells.
import type { Model } from "../../../model/definition/model.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { KernelListener } from "../kernel/listener.ts";
import type { ViolationHandler } from "./beginning.ts";
import { createDeadlock, type Findings } from "./findings.ts";

interface ListenerContext {
  readonly found: ViolationHandler;
  readonly findings: Findings;
  /** By witness, the first state that is one. */
  readonly witnessed: Map<string, number>;
  readonly kernel: () => Kernel;
  readonly level: () => number;
}

export const createListener = (
  { invariants, steps, witnesses }: Model,
  { found, findings, witnessed, kernel, level }: ListenerContext,
): KernelListener => ({
  invariantViolated: (i, state, ordinal) =>
    found("invariant", invariants[i].name, i, state, ordinal, undefined),
  outsideViolated: (i, parent, ordinal) =>
    found("invariant", invariants[i].name, i, parent, ordinal, kernel().words()),
  stepViolated: (i, parent, ordinal) =>
    found("step", steps[i].name, invariants.length + i, parent, ordinal, kernel().words()),
  deadlocked: (state) => findings.add(createDeadlock(state, level())),
  // A kernel that goes on from where another was has seen none.
  witnessed: (i, state) => {
    if (!witnessed.has(witnesses[i].name)) witnessed.set(witnesses[i].name, state);
  },
  record: () => {},
});
