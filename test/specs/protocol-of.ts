// Sorts the exports of a protocol's `.instances.ts` module by kind.
import type { AnySpec, Instance, Mutant } from "../../specs/language/index.ts";
import { isInstance } from "../support/is-instance.ts";

export type AnyInstance = Instance<AnySpec>;
export type AnyMutant = Mutant<AnySpec>;

export const isMutant = (value: AnyInstance): value is AnyMutant => "mutant" in value;

export const isSymbolic = ({ options }: AnyInstance): boolean => options.engine === "symbolic";

export const protocolOf = (exported: object) => {
  const all = Object.values(exported);
  const instances = all.filter(isInstance);
  return {
    functions: all.filter((value) => typeof value === "function") as ((
      constants: unknown,
    ) => AnySpec)[],
    /** The instances that an explicit-state engine can check. */
    instances: instances.filter((each) => !isMutant(each) && !isSymbolic(each)),
    symbolicInstances: instances.filter(isSymbolic),
    mutants: instances.filter(isMutant),
  };
};
