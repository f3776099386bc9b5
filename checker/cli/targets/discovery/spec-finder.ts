// Decides which files of a project are specs or scenarios. Importing a file runs it, and it may
// start a server, so this only reads.
//
// 1. import-graph.ts finds the modules whose imports reach the spec language or scenarios. All
//    others are ruled out. resolve-import.ts finds the file behind each import.
// 2. An application that follows a spec reaches the language too. So export-tracer.ts follows each
//    call of `instance` or `scenario` to the exports, using the summaries of module-flows.ts.
//
// A file is loaded if an instance or a scenario reaches its exports. ../skipped-files.ts names the
// other files of step 1, so that a spec which step 2 misses is not left out in silence.
import * as language from "../../../../specs/language/index.ts";
import { ExportTracer, type Origin, type TracedKind } from "./export-tracer.ts";
import {
  collectImported,
  collectImporters,
  ImportGraph,
  importsEntry,
  type ProjectModule,
  readModuleText,
} from "./import-graph.ts";
import { ANY_NAME, findModuleFlows, type ModuleFlows } from "./module-flows.ts";

export const SCENARIO_FILE = /\.scenario\.([cm]?[jt]s|[jt]sx)$/;

const INSTANCES: TracedKind = {
  factories: ["instance", "instancesOf", "mutant"],
  entries: ["main", "language", "instances"],
};
const SCENARIOS: TracedKind = { factories: ["scenario"], entries: ["scenarios"] };
/** Whatever comes from a module that is not found may be an instance, or create one. */
const UNKNOWN_VALUES: TracedKind = { factories: [], entries: ["missing"] };
const CALLS_INSTANCE = /(?<![.\w$])instance\s*\(/;

/** Facts about a file that are found by reading it, apart from its exports. */
export interface FileDescription {
  readonly realPath: string;
  /** Its imports reach the spec language or scenarios, and not only through an application. */
  readonly isCandidate: boolean;
  /** It defines a spec, or creates an instance or a scenario. */
  readonly definesSpec: boolean;
  /** It follows or checks a spec itself, or runs an implementation. */
  readonly usesRuntime: boolean;
  readonly importsScenarios: boolean;
  /** It exports instances or scenarios, even if another file created them. */
  readonly hasExports: boolean;
  readonly isUnreadable: boolean;
}

/** An import that resolves to nothing, in a file or in a module that the file imports. */
export interface MissingImport {
  readonly specifier: string;
  /** The real path of the module that has the import. */
  readonly importer: string;
  /** Whether the file exports a value that may come from it, and so may be a spec. */
  readonly isExported: boolean;
}

const declaresSpec = (name: string): boolean => ["spec", "program", "system"].includes(name);

/** Remembers the files that it has read, so create one for each command. */
export class SpecFinder {
  readonly #graph = new ImportGraph();
  readonly #flows = new Map<ProjectModule, ModuleFlows | undefined>();
  /** Results that depend on all modules read so far, and the number of those modules. */
  #cache = { size: 0, values: new Map<string, unknown>() };

  /** Selects the files that may export instances or mutants. */
  selectSpecFiles(paths: readonly string[]): string[] {
    return this.#select(paths, (module, all) => {
      const trace = this.#instances.traces.get(module);
      if (trace === undefined) return false;
      // The tracer loses a value that is passed to a helper. Outside an application, loading is safe.
      const isLikely =
        trace.creates && this.#exportsData(module) && !this.#applications.has(module);
      return isLikely || exportsOwnValue(this.#instances, module, all);
    });
  }

  selectScenarioFiles(paths: readonly string[]): string[] {
    return this.#select(paths, (module, all, path) => {
      if (!this.#scenarioImporters.has(module)) return false;
      return SCENARIO_FILE.test(path) || exportsOwnValue(this.#scenarios, module, all);
    });
  }

  /** Selects the files that none of `importers` is or imports, directly or through others. */
  selectUnimported(paths: readonly string[], importers: readonly string[]): string[] {
    const imported = collectImported(importers.flatMap((path) => this.#graph.add(path) ?? []));
    const roots = new Set(importers.map((path) => this.#graph.add(path)));
    return this.#select(
      paths,
      (module) =>
        !imported.has(module) || (!roots.has(module) && this.#isUnusedSpec(module, imported)),
    );
  }

  /** An index file may import a spec whose exports none of the `users` ever touches. */
  #isUnusedSpec(module: ProjectModule, users: ReadonlySet<ProjectModule>): boolean {
    if (!this.#listImportedNames(module).some(declaresSpec)) return false;
    const names = this.#getFlows(module)!.exports;
    if (names.size === 0 || names.has(ANY_NAME)) return false;
    return [...collectImporters([module])].every((user) => {
      if (user === module || !users.has(user)) return true;
      const flows = this.#getFlows(user);
      if (flows === undefined) return false;
      const renamed = [...flows.exports].flatMap(([name, source]) =>
        name === source.name ? [] : [source],
      );
      return ![...flows.uses, ...renamed].some(
        ({ specifier, name }) => specifier !== undefined && (name === ANY_NAME || names.has(name)),
      );
    });
  }

  /** Lists the variables of a file that hold an instance or scenario which nothing exports or uses. */
  listUnusedVariables(path: string): string[] {
    const module = this.#graph.add(path);
    if (module === undefined) return [];
    return [this.#instances, this.#scenarios].flatMap(
      ({ traces }) => traces.get(module)?.unused ?? [],
    );
  }

  /** Finds the files that have a missing import, or that export what another module gets from one. */
  findMissingImports(paths: readonly string[]): Map<string, MissingImport> {
    const modules = paths.map((path) => this.#graph.add(path));
    const specifiers = new Map<ProjectModule, string>();
    for (const module of collectImported(modules.filter((each) => each !== undefined))) {
      const specifier = this.#findMissingSpecifier(module);
      if (specifier !== undefined) specifiers.set(module, specifier);
    }
    const tracer = new ExportTracer(UNKNOWN_VALUES, specifiers.keys(), (each) =>
      this.#getFlows(each),
    );
    const found = new Map<string, MissingImport>();
    for (const [i, module] of modules.entries()) {
      if (module === undefined || !tracer.traces.has(module)) continue;
      // The tracer loses a value that is passed to a helper.
      const isExported =
        listValueOrigins(tracer, module).length > 0 ||
        (tracer.traces.get(module)!.creates && this.#exportsData(module));
      if (!isExported && !specifiers.has(module)) continue;
      const importer = [...collectImported([module])].find((each) => specifiers.has(each))!;
      found.set(paths[i], {
        specifier: specifiers.get(importer)!,
        importer: importer.path,
        isExported,
      });
    }
    return found;
  }

  /** The graph also has imports that stand in strings, and those of types. Parsing rules them out. */
  #findMissingSpecifier(module: ProjectModule): string | undefined {
    if (!importsEntry(module, "missing")) return undefined;
    const specifiers = this.#getFlows(module)?.loaded ?? module.imports.keys();
    return [...specifiers].find((specifier) => module.imports.get(specifier) === "missing");
  }

  /** Returns the texts of some files, and those of the project's modules that they import. */
  readWithImports(...paths: string[]): string[] {
    const modules = paths.flatMap((path) => this.#graph.add(path) ?? []);
    return [...collectImported(modules)].map(readModuleText);
  }

  describe(path: string): FileDescription | undefined {
    const module = this.#graph.add(path);
    if (module === undefined) return undefined;
    const traces = [this.#instances, this.#scenarios].map(({ traces }) => traces.get(module));
    const definesSpec = () => this.#listImportedNames(module).some(declaresSpec);
    const isCandidate = this.#candidates.has(module);
    return {
      realPath: module.path,
      isCandidate,
      importsScenarios: importsEntry(module, "scenarios"),
      definesSpec: traces.some((trace) => trace?.creates) || (isCandidate && definesSpec()),
      usesRuntime: isCandidate && this.#usesRuntime(module),
      hasExports: [this.#instances, this.#scenarios].some(
        (tracer) => listValueOrigins(tracer, module).length > 0,
      ),
      isUnreadable: module.isUnreadable === true,
    };
  }

  #select(
    paths: readonly string[],
    isWanted: (module: ProjectModule, all: ReadonlySet<unknown>, path: string) => boolean,
  ): string[] {
    const modules = paths.map((path) => this.#graph.add(path));
    const all = new Set(modules);
    return paths.filter((path, i) => modules[i] !== undefined && isWanted(modules[i], all, path));
  }

  get #instances(): ExportTracer {
    return this.#remember("instances", () => {
      const direct = new Set(this.#listImporters(INSTANCES));
      const starts = [...collectImporters(direct)].filter(
        (module) => direct.has(module) || CALLS_INSTANCE.test(readModuleText(module)),
      );
      return new ExportTracer(INSTANCES, starts, (module) => this.#getFlows(module));
    });
  }

  get #scenarios(): ExportTracer {
    return this.#remember("scenarios", () => {
      const starts = this.#listImporters(SCENARIOS);
      return new ExportTracer(SCENARIOS, starts, (module) => this.#getFlows(module));
    });
  }

  get #scenarioImporters(): ReadonlySet<ProjectModule> {
    return this.#remember("scenarioImporters", () =>
      collectImporters(this.#listImporters(SCENARIOS)),
    );
  }

  get #applications(): ReadonlySet<ProjectModule> {
    return this.#remember("applications", () =>
      collectImporters([...this.#graph.modules.values()].filter((each) => this.#usesRuntime(each))),
    );
  }

  get #candidates(): ReadonlySet<ProjectModule> {
    return this.#remember("candidates", () =>
      collectImporters(
        [...this.#listImporters(INSTANCES), ...this.#listImporters(SCENARIOS)],
        (module) =>
          !this.#usesRuntime(module) || Boolean(this.#instances.traces.get(module)?.exports.size),
      ),
    );
  }

  #listImporters({ entries }: TracedKind): ProjectModule[] {
    return [...this.#graph.modules.values()].filter((module) => importsEntry(module, ...entries));
  }

  /** A module that exports all of `quorate` again may pass `follow` on. */
  #usesRuntime(module: ProjectModule): boolean {
    if (importsEntry(module, "runtime")) return true;
    if (!importsEntry(module, "main")) return false;
    const isMain = (specifier: string) => module.imports.get(specifier) === "main";
    return (
      this.#getFlows(module)?.reexported.some(isMain) ||
      this.#listImportedNames(module).some((name) => !Object.hasOwn(language, name))
    );
  }

  /** Lists the names of `quorate` and `quorate/language` that a module uses or exports again. */
  #listImportedNames(module: ProjectModule): string[] {
    const flows = importsEntry(module, "main", "language") ? this.#getFlows(module) : undefined;
    return [...(flows?.uses ?? []), ...(flows?.exports.values() ?? [])].flatMap(
      ({ specifier = "", name }) => {
        const target = module.imports.get(specifier);
        return target === "main" || target === "language" ? [name] : [];
      },
    );
  }

  /** Whether the module exports anything of its own that is not a function. */
  #exportsData(module: ProjectModule): boolean {
    const { exports, flows } = this.#getFlows(module) ?? { exports: [], flows: [] };
    const functions = new Set(flows.filter(({ isFunction }) => isFunction).map(({ to }) => to));
    return [...exports.values()].some(({ specifier, name }) => !specifier && !functions.has(name));
  }

  #getFlows(module: ProjectModule): ModuleFlows | undefined {
    if (!this.#flows.has(module)) this.#flows.set(module, findModuleFlows(readModuleText(module)));
    return this.#flows.get(module);
  }

  #remember<T>(key: string, compute: () => T): T {
    const { size } = this.#graph.modules;
    if (this.#cache.size !== size) this.#cache = { size, values: new Map() };
    if (!this.#cache.values.has(key)) this.#cache.values.set(key, compute());
    return this.#cache.values.get(key) as T;
  }
}

const listValueOrigins = ({ traces }: ExportTracer, module: ProjectModule): Origin[] =>
  [...(traces.get(module)?.exports.values() ?? [])]
    .flatMap((origins) => [...origins])
    .filter((origin) => origin !== "factory");

/** A module that only passes on the values of other files in `all` adds nothing to them. */
const exportsOwnValue = (
  tracer: ExportTracer,
  module: ProjectModule,
  all: ReadonlySet<unknown>,
): boolean =>
  listValueOrigins(tracer, module).some((origin) => origin === module || !all.has(origin));
