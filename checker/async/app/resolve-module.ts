// Finds the file that an `import` or a `require` names.

import { existsSync, realpathSync, statSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type * as Esbuild from "esbuild";

const EXTENSIONS = [".js", ".cjs", ".mjs", ".jsx", ".ts", ".cts", ".mts", ".tsx", ".json", ".node"];

/** Loads esbuild on first use, because most scenarios have no application. */
export const runEsbuild = (
  options: Esbuild.BuildOptions,
): Esbuild.BuildResult<{ write: false; metafile: true }> =>
  createRequire(import.meta.url)("esbuild").buildSync({
    write: false,
    metafile: true,
    platform: "node",
    logLevel: "silent",
    ...options,
  });

/** Returns undefined for a file of the application itself. */
export const findPackageName = (file: string): string | undefined =>
  /.*\/node_modules\/((@[^/]+\/)?[^/]+)/.exec(file.replaceAll("\\", "/"))?.[1];

/** Returns the nearest file of this name in the folders above `path`. */
export const findAbove = (path: string, name: string): string | undefined => {
  const folder = dirname(path);
  if (existsSync(resolve(folder, name))) return resolve(folder, name);
  return folder === path ? undefined : findAbove(folder, name);
};

export const resolveModule = (name: string, from: string, isImport: boolean): string => {
  if (isBuiltin(name)) return name.replace(/^(node:)?/, "node:");
  if (name.startsWith("file:")) return realpathSync(fileURLToPath(name));
  const path = resolve(dirname(from), name);
  if (/^\.\.?\//.test(name) && statSync(path, { throwIfNoEntry: false })?.isFile())
    return realpathSync.native(path);
  const resolveWithNode = () => createRequire(from).resolve(name);
  if (isImport || !/\.c?js$/.test(from))
    return resolveWithEsbuild(name, from, isImport) ?? resolveWithNode();
  return resolveWithNode();
};

/** esbuild knows the conditions of `import`, tsconfig's paths, and that `a.js` may mean `a.ts`. */
const resolveWithEsbuild = (name: string, from: string, isImport: boolean): string | undefined => {
  const folder = dirname(from);
  try {
    const { metafile } = runEsbuild({
      stdin: {
        contents: `${isImport ? "import" : "require"}(${JSON.stringify(name)})`,
        resolveDir: folder,
      },
      absWorkingDir: folder,
      bundle: true,
      conditions: [],
      loader: Object.fromEntries(EXTENSIONS.map((extension) => [extension, "empty"])),
    });
    return resolve(folder, metafile.inputs["<stdin>"].imports[0].path);
  } catch {
    // With empty loaders, esbuild adds no extensions inside node_modules. Node does.
    return undefined;
  }
};
