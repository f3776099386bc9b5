// Follows instances or scenarios from the functions that create them, through variables and
// imports, to the exports of each module.
import { type ImportTarget, type ProjectModule, readModuleText } from "./import-graph.ts";
import { ANY_NAME, type ModuleFlows, type Reference } from "./module-flows.ts";

/**
 * The origin of a name's value: the module that created it, `foreign` for the catalogue or a
 * missing module, or `factory` for a function that returns such a value.
 */
export type Origin = ProjectModule | "foreign" | "factory";

export interface TracedKind {
  /** The functions that create such values, and the entries that export them. */
  readonly factories: readonly string[];
  readonly entries: readonly ImportTarget[];
}

export interface ModuleTrace {
  /** The origins of each export that may hold or return such a value. */
  readonly exports: ReadonlyMap<string, ReadonlySet<Origin>>;
  /** Whether the module uses a function that creates one. */
  readonly creates: boolean;
  /** The variables that hold such a value, but are neither exported nor used. */
  readonly unused: readonly string[];
}

export class ExportTracer {
  readonly traces: Map<ProjectModule, ModuleTrace> = new Map();
  readonly #kind: TracedKind;
  readonly #getFlows: (module: ProjectModule) => ModuleFlows | undefined;

  /** Starts at the given modules, and parses an importer only if a traced value can reach it. */
  constructor(
    kind: TracedKind,
    starts: Iterable<ProjectModule>,
    getFlows: (module: ProjectModule) => ModuleFlows | undefined,
  ) {
    this.#kind = kind;
    this.#getFlows = getFlows;
    const pending = new Set(starts);
    for (const module of pending) {
      pending.delete(module);
      const before = countOrigins(this.traces.get(module));
      const trace = this.#trace(module);
      this.traces.set(module, trace);
      if (countOrigins(trace) === before) continue;
      for (const importer of module.importers)
        if (mayImport(importer, [...trace.exports.keys()])) pending.add(importer);
    }
  }

  #trace(module: ProjectModule): ModuleTrace {
    const flows = this.#getFlows(module);
    // Loading a file that cannot be parsed shows its syntax error.
    if (flows === undefined)
      return { exports: new Map([[ANY_NAME, new Set([module])]]), creates: true, unused: [] };
    const variables = new Map<string, Set<Origin>>();
    const lookUp = ({ specifier, name, isCalled }: Reference): Origin[] => {
      if (specifier !== undefined) return this.#lookUpExport(module.imports.get(specifier), name);
      return [...(variables.get(name) ?? (isCalled && forgotten.has(name) ? FACTORY : []))];
    };
    // A spec that forgets to import `instance` is still a spec, and must be reported as broken.
    const forgotten = new Set(
      flows.uses.flatMap(({ specifier, name, isCalled }) =>
        specifier === undefined && isCalled && this.#kind.factories.includes(name) ? [name] : [],
      ),
    );
    for (let isGrowing = true; isGrowing; ) {
      isGrowing = false;
      for (const { to, from, isFunction } of flows.flows) {
        const origins = from.flatMap((source) =>
          lookUp(source).map((origin): Origin => {
            if (isFunction) return "factory";
            return source.isCalled ? module : origin;
          }),
        );
        if (addAll(variables, to, origins)) isGrowing = true;
      }
    }
    const exports = new Map<string, Set<Origin>>();
    for (const [name, source] of flows.exports) addAll(exports, name, lookUp(source));
    for (const specifier of flows.reexported)
      for (const [name, origins] of this.#listExports(module.imports.get(specifier)))
        addAll(exports, name, origins);
    const creates = flows.uses.some((use) =>
      lookUp(use).some((origin) => use.isCalled || origin === "factory"),
    );
    const exported = new Set([...flows.exports.values()].map(({ name }) => name));
    const unused = [...variables.keys()].filter(
      (name) =>
        variables.get(name)!.has(module) && flows.mentions.get(name) === 1 && !exported.has(name),
    );
    return { exports, creates, unused };
  }

  #lookUpExport(target: ImportTarget | undefined, wanted: string): Origin[] {
    return [...this.#listExports(target)].flatMap(([name, origins]) =>
      name === wanted || name === ANY_NAME || wanted === ANY_NAME ? [...origins] : [],
    );
  }

  #listExports(target: ImportTarget | undefined): Iterable<readonly [string, Iterable<Origin>]> {
    if (typeof target !== "string") return (target && this.traces.get(target)?.exports) ?? [];
    if (!this.#kind.entries.includes(target)) return [];
    if (target === "instances" || target === "missing") return [[ANY_NAME, ["foreign"]]];
    return this.#kind.factories.map((name) => [name, FACTORY]);
  }
}

const FACTORY: readonly Origin[] = ["factory"];

/** Returns whether anything was new. */
const addAll = (all: Map<string, Set<Origin>>, name: string, added: Iterable<Origin>): boolean => {
  const before = all.get(name)?.size ?? 0;
  for (const origin of added) all.set(name, (all.get(name) ?? new Set<Origin>()).add(origin));
  return (all.get(name)?.size ?? 0) > before;
};

const countOrigins = (trace: ModuleTrace | undefined): number =>
  [...(trace?.exports.values() ?? [])].reduce((sum, { size }) => sum + size, 0);

const WHOLE_MODULE = /\*\s*(as|from)\b|\b(import|require)\s*\(/;

/** A module that thousands import may export one instance. Most of them need not be parsed. */
const mayImport = (module: ProjectModule, names: readonly string[]): boolean => {
  if (names.includes(ANY_NAME) || names.includes("default")) return true;
  const text = readModuleText(module);
  return WHOLE_MODULE.test(text) || names.some((name) => text.includes(name));
};
