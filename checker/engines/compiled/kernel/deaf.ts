import type { KernelListener } from "./listener.ts";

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
