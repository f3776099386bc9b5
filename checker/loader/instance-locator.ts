// How a worker finds an instance again: in its module, by what it is called and made of.
import {
  type AnySpec,
  type Instance,
  instancesOf,
  type Mutant,
} from "../../specs/language/index.ts";
import { findSharedBounds, getDeclaredOptions } from "../model/definition/declared-options.ts";
import { listInstances } from "./exported-instances.ts";
import { importModule, type Module } from "./import-module.ts";

type AnyInstance = Instance<AnySpec> & Partial<Pick<Mutant<AnySpec>, "mutant">>;

export interface InstanceLocator {
  readonly module: string;
  readonly target: string;
  readonly mutant: string | undefined;
  readonly constants: unknown;
  /** The bounds that can be written down, and the text of all. */
  readonly bounds: Readonly<Record<string, unknown>>;
  readonly boundsText: string;
}

/** What is said or recorded of an instance bounds nothing. */
const METADATA_OPTIONS = ["name", "default", "expect"];

const listSearchOptions = ({ options }: AnyInstance): [string, unknown][] =>
  Object.entries(options)
    .filter(([name, value]) => value !== undefined && !METADATA_OPTIONS.includes(name))
    .sort(([one], [other]) => (one < other ? -1 : 1));

const isFunctionFree = (value: unknown): boolean => {
  if (typeof value === "function") return false;
  return typeof value !== "object" || value === null || Object.values(value).every(isFunctionFree);
};

/** Undefined of an instance without an address. */
export const createLocator = (instance: AnyInstance): InstanceLocator | undefined => {
  const { address, target, mutant, constants } = instance;
  if (address === undefined) return undefined;
  const bounds = listSearchOptions(instance);
  const declared = getDeclaredOptions(instance);
  return {
    module: address.module,
    target,
    mutant,
    constants,
    bounds: Object.fromEntries(
      bounds.filter(([name, value]) => name in declared && isFunctionFree(value)),
    ),
    boundsText: toComparableText(bounds),
  };
};

/** Whether another thread can be given this: constants may hold functions. */
export const isCloneable = (where: InstanceLocator): boolean => {
  try {
    structuredClone(where);
    return true;
  } catch {
    return false;
  }
};

/** The instance as its module makes it now; throws where it makes none. */
export const loadInstance = async (where: InstanceLocator): Promise<AnyInstance> => {
  const module = await importModule(where.module);
  const found = findExported(where, module) ?? rebuildFromSpec(where, module);
  if (found !== undefined) return found;
  throw new Error(
    `its module exports no ${where.target} with these constants${where.mutant === undefined ? "" : ` and the mistake "${where.mutant}"`}`,
  );
};

/** Of what differs the texts differ, but for functions that enclose different values. */
const toComparableText = (value: unknown) =>
  JSON.stringify(value ?? null, (_, part) => (typeof part === "function" ? String(part) : part));

/** Where several are alike, who knows which was meant? */
const findExported = (where: InstanceLocator, module: Module): AnyInstance | undefined => {
  const alike = listInstances(module).filter(
    (instance: AnyInstance) =>
      instance.target === where.target &&
      instance.mutant === where.mutant &&
      toComparableText(instance.constants) === toComparableText(where.constants) &&
      toComparableText(listSearchOptions(instance)) === where.boundsText,
  );
  return new Set(alike).size === 1 ? alike[0] : undefined;
};

/** An instance that was made of an exported spec, with constants of its own and bounds that can be written down or made of them. */
const rebuildFromSpec = (
  { module: at, target, mutant, constants, bounds, boundsText }: InstanceLocator,
  module: Module,
) => {
  if (mutant !== undefined) return undefined;
  const [spec, name] = [
    target.slice(0, target.indexOf("/")),
    target.slice(target.indexOf("/") + 1),
  ];
  const shared = findSharedBounds(
    listInstances(module).filter((instance) => instance.spec.name === spec),
  );
  for (const specOf of Object.values(module)) {
    if (typeof specOf !== "function") continue;
    try {
      const made = specOf(constants);
      if (made instanceof Promise) made.catch(() => {});
      if (made?.name !== spec) continue;
      return [bounds, { ...bounds, ...shared }]
        .map((options) =>
          instancesOf(at)(() => made as AnySpec, constants as object, { ...options, name }),
        )
        .find((instance) => toComparableText(listSearchOptions(instance)) === boundsText);
    } catch {
      // Not a spec function, or not one of these constants.
    }
  }
  return undefined;
};
