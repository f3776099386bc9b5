import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";

/**
 * Imports a module of `impl` from the build, because tsx adds wrappers that slow functions down.
 */
export const built = <Module>(path: string): Promise<Module> =>
  import(pathToFileURL(join(resolve(import.meta.dirname, "../../dist/impl"), path)).href);
