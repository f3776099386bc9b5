// Imports a user's file, and turns a failure into an error that names the file.
import { existsSync } from "node:fs";
import { relative } from "node:path";
import { pathToFileURL } from "node:url";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { importModule, type Module } from "../../loader/import-module.ts";

/** Imports a JavaScript or TypeScript module by its path. */
export const loadModule = async (path: string, cwd: string): Promise<Module> => {
  const displayPath = relative(cwd, path) || path;
  if (!existsSync(path)) throw new SpecError(`no such file: ${displayPath} (in ${cwd})`);
  try {
    return await importModule(pathToFileURL(path).href);
  } catch (cause) {
    const { explainLoadError } = await import("../../report/source/load-errors.ts");
    throw new SpecError(`cannot load ${displayPath}: ${explainLoadError(cause, cwd)}`, { cause });
  }
};
