import { relative } from "node:path";
import type { ModuleExports } from "./module-exports.ts";

/** A protocol as the catalogue knows it before its module is loaded. */
export interface CatalogueEntry {
  readonly protocol: string;
  readonly family: string;
  load(): Promise<Record<string, unknown>>;
}

/** Where targets are looked for. */
export interface TargetSources {
  readonly cwd: string;
  readonly catalogue: () => Promise<readonly CatalogueEntry[]>;
  readonly load: (path: string) => Promise<ModuleExports>;
  /** The files of specs that are meant where no target is given; the catalogue is, where there are none. */
  readonly findProjectFiles?: () => Promise<readonly string[]>;
  /** Shows a note that is not part of the result. */
  readonly notify?: (message: string) => void;
}

export const createTargetSources = (cwd: string): TargetSources => ({
  cwd,
  notify: (message) => process.stderr.write(`${message}\n`),
  catalogue: async () => (await import("../../../specs/index.ts")).catalogue,
  load: async (path) => {
    const [{ loadModule }, { classifyExports: exportsOf }] = await Promise.all([
      import("./load-module.ts"),
      import("./module-exports.ts"),
    ]);
    return exportsOf(await loadModule(path, cwd), path);
  },
  findProjectFiles: async () => {
    const files = (await import("./spec-files.ts")).findProjectSpecFiles(cwd);
    const names = files.map((file) => relative(cwd, file)).join(", ");
    if (files.length > 0)
      process.stderr.write(
        `the specs of this project: ${names}\nThe target "catalogue" stands for those that come with Quorate.\n`,
      );
    return files;
  },
});
