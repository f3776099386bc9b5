/** What the kernel tells of as it runs; ordinals count the steps taken from the state being expanded. */
export interface KernelListener {
  invariantViolated(invariant: number, state: number, ordinal: number): void;
  stepViolated(step: number, parent: number, ordinal: number): void;
  outsideViolated(invariant: number, parent: number, ordinal: number): void;
  deadlocked(state: number): void;
  witnessed(witness: number, state: number): void;
  record(action: number, args: object): void;
}

const ignore = () => {};

/** For who takes a kernel's steps and asks nothing of them. */
export const NO_OP_LISTENER: KernelListener = {
  invariantViolated: ignore,
  stepViolated: ignore,
  outsideViolated: ignore,
  deadlocked: ignore,
  witnessed: ignore,
  record: ignore,
};
