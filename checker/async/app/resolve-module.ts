// Finds the file that an `import` or a `require` names. Node's rules decide, and TypeScript adds
// its own: aliases, no extensions, and `a.js` for `a.ts`.

import { realpathSync, statSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { moduleResolve } from "import-meta-resolve";
import { findTsconfig, isTypeScript } from "./project-files.ts";

const EXTENSIONS = [".ts", ".tsx", ".js", ".jsx", ".json"];

const IMPORT_CONDITIONS = new Set([
  "node",
  "import",
  "node-addons",
  ...(Reflect.get(process.features, "require_module") ? ["module-sync"] : []),
]);

/** Returns a real path, or a name such as `node:fs`. */
export const resolveModule = (name: string, from: string, isImport: boolean): string => {
  if (isBuiltin(name)) return name.replace(/^(node:)?/, "node:");
  const source = isTypeScript(from) ? resolveAsTypeScript(name, from) : undefined;
  if (source !== undefined) return source;
  try {
    return isImport ? resolveImport(name, from) : createRequire(from).resolve(name);
  } catch (error) {
    // Node would stop here, so the application needs a tool such as tsx, which looks further.
    const path = resolveLeniently(name, from, isImport);
    if (path === undefined) throw error;
    return path;
  }
};

/** Node offers this only to the importing module itself, so a port of its algorithm does it. */
const resolveImport = (name: string, from: string): string => {
  const url = moduleResolve(name, pathToFileURL(from), IMPORT_CONDITIONS);
  return url.protocol === "node:" ? url.href : fileURLToPath(url);
};

const resolveAsTypeScript = (name: string, from: string): string | undefined => {
  const isPath = /^\.\.?(\/|$)/.test(name) || isAbsolute(name);
  const paths = isPath
    ? [resolve(dirname(from), name) + (/(^|\/)\.{0,2}$/.test(name) ? "/" : "")]
    : (findTsconfig(from)?.listAliases(name) ?? []);
  return paths.map(findSourceFile).find((path) => path !== undefined);
};

const resolveLeniently = (name: string, from: string, isImport: boolean): string | undefined =>
  attempt(() => resolveAsTypeScript(name, from)) ??
  (isImport ? attempt(() => createRequire(from).resolve(name)) : undefined) ??
  (isImport || isTypeScript(from) ? resolveExportedSource(name, from) : undefined);

/** A package's `imports` or `exports` may name `a.js` where there is only `a.ts`. */
const resolveExportedSource = (name: string, from: string): string | undefined => {
  try {
    return resolveImport(name, from);
  } catch (error) {
    const { url } = Object(error);
    return url === undefined ? undefined : findSourceFile(fileURLToPath(url));
  }
};

/** Returns the first of these folders that has the module, as for `NODE_PATH`. */
export const resolveInFolders = (name: string, folders: readonly string[]): string | undefined =>
  folders
    .map((folder) => attempt(() => createRequire(join(folder, "/")).resolve(join(folder, name))))
    .find((path) => path !== undefined);

const findSourceFile = (path: string): string | undefined => {
  const found = [
    path,
    path.replace(/\.([cm]?)js(x?)$/, ".$1ts$2"),
    path.replace(/\.js$/, ".tsx"),
    ...EXTENSIONS.map((extension) => path + extension),
    ...EXTENSIONS.map((extension) => join(path, `index${extension}`)),
  ].find((file) => attempt(() => statSync(file, { throwIfNoEntry: false }))?.isFile());
  return found && realpathSync.native(found);
};

const attempt = <T>(work: () => T): T | undefined => {
  try {
    return work();
  } catch {
    return undefined;
  }
};
