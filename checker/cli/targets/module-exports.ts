import { pathToFileURL } from "node:url";
import type { AnySpec, Instance, Mutant } from "../../../specs/language/index.ts";
import { findExportedInstances } from "../../loader/exported-instances.ts";

export { isSpec } from "../../loader/exported-instances.ts";

export type AnyInstance = Instance<AnySpec>;
export type AnyMutant = Mutant<AnySpec>;
type SpecFunction = (constants: unknown) => unknown;

/** What a module offers to the command line, by the names it exports. */
export interface ModuleExports {
  /** The module's URL, as far as it is known. */
  readonly module: string | undefined;
  readonly instances: ReadonlyMap<string, AnyInstance>;
  readonly mutants: ReadonlyMap<string, AnyMutant>;
  /** Some of these are specs; which of them, only a call can tell. */
  readonly functions: ReadonlyMap<string, SpecFunction>;
  /** Every name under which an instance or mutant is exported. The maps above have only the shortest name of each. */
  readonly names: ReadonlyMap<string, AnyInstance>;
}

/**
 * Sorts a module's exports by what they are. Only their data tells: a spec may have been made with another copy of the
 * language. An instance without an address is given the file's, so that its traces can be replayed.
 */
export const classifyExports = (
  module: Readonly<Record<string, unknown>>,
  file?: string,
): ModuleExports => {
  const instances = new Map<string, AnyInstance>();
  const mutants = new Map<string, AnyMutant>();
  const functions = new Map<string, SpecFunction>();
  const href = file === undefined ? undefined : pathToFileURL(file).href;
  const names = new Map<string, AnyInstance>();
  const seen = new Map<AnyInstance, AnyInstance>();
  for (const { name, instance } of findExportedInstances(module)) {
    const located = seen.get(instance) ?? withAddress(instance, href);
    names.set(name, located);
    if (seen.has(instance)) continue;
    seen.set(instance, located);
    if (isMutant(located)) mutants.set(name, located);
    else instances.set(name, located);
  }
  for (const [name, value] of Object.entries(module)) {
    if (typeof value === "function" && ![...functions.values()].includes(value as SpecFunction))
      functions.set(name, value as SpecFunction);
  }
  const known = [...instances.values()].find(({ address }) => address !== undefined);
  return {
    module: href ?? known?.address?.module,
    instances: sortByTarget(instances),
    mutants: sortByTarget(mutants),
    functions,
    names,
  };
};

/** By target, numbers as numbers: a module's namespace has lost the order in which its exports are written. */
const sortByTarget = <I extends AnyInstance>(
  instances: ReadonlyMap<string, I>,
): ReadonlyMap<string, I> =>
  new Map(
    [...instances].sort(([, one], [, other]) =>
      one.target.localeCompare(other.target, "en", { numeric: true }),
    ),
  );

/** The loader of TypeScript marks its modules' URLs, so that a file may not know itself by its own. */
const withAddress = <I extends AnyInstance>(instance: I, module: string | undefined): I => {
  const own = instance.address?.module;
  if (module === undefined || own === module) return instance;
  return own === undefined || own.startsWith(`${module}?`)
    ? { ...instance, address: { module } }
    : instance;
};

export const isMutant = (instance: AnyInstance): instance is AnyMutant =>
  typeof (instance as Partial<AnyMutant>).mutant === "string";

/** The instances and mutants inside the exported array or object of this name. */
export const listExportMembers = ({ names }: ModuleExports, container: string): AnyInstance[] => [
  ...new Set(
    [...names]
      .filter(([name]) => name.startsWith(`${container}[`) || name.startsWith(`${container}.`))
      .map(([, one]) => one),
  ),
];
