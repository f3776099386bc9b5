import type { Kernel } from "../../kernel/kernel.ts";
import type { RefinedStep } from "./refined-by-steps.ts";

/** The refinements that map all stored states to one. Most often the first few states tell. */
export const findConstantMappings = (
  refined: readonly RefinedStep[],
  kernel: Kernel,
  view: unknown,
): readonly string[] =>
  refined.filter((step) => isConstant(step, kernel, view)).map(({ name }) => name);

const isConstant = ({ abstraction }: RefinedStep, kernel: Kernel, view: unknown): boolean => {
  const imageOf = (state: number) => {
    kernel.load(state);
    return abstraction.imageOf(view);
  };
  const first = imageOf(0);
  for (let state = 1; state < kernel.count; state++) if (imageOf(state) !== first) return false;
  return true;
};
