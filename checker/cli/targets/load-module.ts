import { existsSync } from "node:fs";
import { relative } from "node:path";
import { pathToFileURL } from "node:url";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { importModule, type Module } from "../../loader/import-module.ts";

/** Imports a module by its file's path, TypeScript as well. */
export const loadModule = async (path: string, cwd: string): Promise<Module> => {
  const near = relative(cwd, path) || path;
  if (!existsSync(path)) throw new SpecError(`no such file: ${near} (in ${cwd})`);
  try {
    return await importModule(pathToFileURL(path).href);
  } catch (cause) {
    throw new SpecError(
      `cannot load ${near}: ${cause instanceof Error ? cause.message : String(cause)}`,
      { cause },
    );
  }
};
