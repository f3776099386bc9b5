// The places where targets are looked up: the built-in catalogue and the file system. Tests and
// `mutants --auto` substitute their own.
import { relative } from "node:path";
import { printToStderr } from "../../../impl/cli/output.ts";
import { SpecFinder } from "./discovery/spec-finder.ts";
import type { ModuleExports } from "./module-exports.ts";

/** A protocol of the catalogue, whose module is loaded on demand. */
export interface CatalogueEntry {
  readonly protocol: string;
  readonly family: string;
  load(): Promise<Record<string, unknown>>;
}

export interface TargetSources {
  readonly cwd: string;
  readonly catalogue: () => Promise<readonly CatalogueEntry[]>;
  readonly load: (path: string) => Promise<ModuleExports>;
  /**
   * Finds the spec files to use if no target is given. If there are none, the catalogue is used.
   */
  readonly findProjectFiles?: () => Promise<readonly string[]>;
  /** Shared, so that a command reads each file of the project once. */
  readonly finder?: SpecFinder;
  /** If present, a file that was found in a folder and cannot be loaded does not end the command. */
  readonly onLoadError?: (error: unknown) => void;
  /** If present, it chooses a built-in spec for a name that no spec has, such as `2pc`. */
  readonly chooseSpec?: (name: string) => string | undefined;
  /** Shows a note that is not part of the result. */
  readonly notify?: (message: string) => void;
}

export const createTargetSources = (cwd: string): TargetSources => {
  // The folder is scanned, and its files are announced, only once.
  let projectFiles: Promise<readonly string[]> | undefined;
  const finder = new SpecFinder();
  // A CommonJS module that throws would run again at each import.
  const loaded = new Map<string, Promise<ModuleExports>>();
  return {
    cwd,
    finder,
    notify: (message) => printToStderr(`${message}\n`),
    catalogue: async () => (await import("../../../specs/index.ts")).catalogue,
    load: (path) => {
      if (!loaded.has(path)) loaded.set(path, loadExports(path, cwd));
      return loaded.get(path)!;
    },
    findProjectFiles: () => {
      projectFiles ??= announceProjectFiles(cwd, finder);
      return projectFiles;
    },
  };
};

const loadExports = async (path: string, cwd: string): Promise<ModuleExports> => {
  const [{ loadModule }, { classifyExports }] = await Promise.all([
    import("./load-module.ts"),
    import("./module-exports.ts"),
  ]);
  return classifyExports(await loadModule(path, cwd), path);
};

const announceProjectFiles = async (
  cwd: string,
  finder: SpecFinder,
): Promise<readonly string[]> => {
  const files = (await import("./spec-files.ts")).findProjectSpecFiles(cwd, finder);
  const names = files.map((file) => relative(cwd, file)).join(", ");
  if (files.length > 0)
    printToStderr(
      `using this project's specs: ${names}\nFor the specs that come with Quorate, use the target "catalogue".\n`,
    );
  return files;
};
