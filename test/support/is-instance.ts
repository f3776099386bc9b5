import type { AnySpec, Instance } from "../../specs/language/index.ts";

/** Whether an export of a spec module is an instance. A mutant is an instance too. */
export const isInstance = (
  value: unknown,
): value is Instance<AnySpec> & { readonly mutant?: string } =>
  typeof value === "object" && value !== null && "kind" in value && value.kind === "instance";
