// Sorts the exports of a protocol's `.instances.ts` module by kind.
import type { AnySpec, Instance, Mutant } from "../../specs/language/index.ts";
import { isInstance } from "../support/is-instance.ts";

export type AnyInstance = Instance<AnySpec>;
export type AnyMutant = Mutant<AnySpec>;

export const isMutant = (value: AnyInstance): value is AnyMutant => "mutant" in value;

export const isSymbolic = ({ options }: AnyInstance): boolean => options.engine === "symbolic";

/** Only merged messages decide such an instance. Its counts depend on the engine, so none are recorded. */
export const isMerged = ({ options }: AnyInstance): boolean => options.engine === "merged";

export const protocolOf = (exported: object) => {
  const all = Object.values(exported);
  const instances = all.filter(isInstance).filter((each) => !isMerged(each));
  const merged = all.filter(isInstance).filter(isMerged);
  return {
    functions: all.filter((value) => typeof value === "function") as ((
      constants: unknown,
    ) => AnySpec)[],
    /** The instances that an explicit-state engine can check. */
    instances: instances.filter((each) => !isMutant(each) && !isSymbolic(each)),
    symbolicInstances: instances.filter(isSymbolic),
    mutants: instances.filter(isMutant),
    mergedInstances: merged.filter((each) => !isMutant(each)),
    mergedMutants: merged.filter(isMutant),
  };
};

/** Like `protocolOf`, but the instances and mutants include those with merged messages. */
export const wholeProtocolOf = (exported: object) => {
  const { functions, instances, mutants, mergedInstances, mergedMutants } = protocolOf(exported);
  return {
    functions,
    instances: [...instances, ...mergedInstances],
    mutants: [...mutants, ...mergedMutants],
  };
};
