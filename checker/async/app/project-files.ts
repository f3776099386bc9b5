// Reads the settings in package.json and tsconfig.json that apply to a file.

import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { createPathsMatcher, getTsconfig, type TsConfigResult } from "get-tsconfig";
import { onSearchEnd } from "../sandbox/sandbox.ts";

export const isTypeScript = (file: string): boolean => /\.(jsx|tsx|[cm]?ts)$/.test(file);

/** Returns undefined for a file of the application itself. */
export const findPackageName = (file: string): string | undefined =>
  /.*\/node_modules\/((@[^/]+\/)?[^/]+)/.exec(file.replaceAll("\\", "/"))?.[1];

interface Tsconfig extends TsConfigResult {
  /** Lists the paths that `paths` and `baseUrl` give a specifier. */
  readonly listAliases: (specifier: string) => string[];
}

/** Both are by folder. */
const packageTypes = new Map<string, unknown>();
const tsconfigs = new Map<string, Tsconfig | undefined>();

/** The user may edit these files between two searches. */
const forgetFiles = (): void => {
  packageTypes.clear();
  tsconfigs.clear();
};

/** Returns the `type` of the nearest package.json above `path`. */
export const findPackageType = (path: string): unknown => {
  const folder = dirname(path);
  if (folder === path || basename(folder) === "node_modules") return undefined;
  if (!packageTypes.has(folder)) {
    const manifest = join(folder, "package.json");
    packageTypes.set(
      folder,
      existsSync(manifest)
        ? JSON.parse(readFileSync(manifest, "utf8").trim()).type
        : findPackageType(folder),
    );
    onSearchEnd(forgetFiles);
  }
  return packageTypes.get(folder);
};

/** Returns the nearest tsconfig.json, with all that it extends. It does not apply to packages. */
export const findTsconfig = (file: string): Tsconfig | undefined => {
  if (findPackageName(file) !== undefined) return undefined;
  const folder = dirname(file);
  if (!tsconfigs.has(folder)) {
    const found = getTsconfig(folder);
    tsconfigs.set(
      folder,
      found ? { ...found, listAliases: createPathsMatcher(found) ?? (() => []) } : undefined,
    );
    onSearchEnd(forgetFiles);
  }
  return tsconfigs.get(folder);
};
