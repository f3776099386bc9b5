// Tells the user about the workspace packages that were edited after their last build. The loader's
// hooks may run in another thread, and see each module only once, so this follows the imports itself.
import { realpathSync } from "node:fs";
import { relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { buildAssumptions, OLD_BUILD_TEXT } from "./build-assumptions.ts";
import { listScripts } from "./captures/inspector.ts";
import { listInstances } from "./exported-instances.ts";
import { listImportedModules } from "./project/imports.ts";
import { attempt } from "./project/lookups.ts";
import { isPathSpecifier, isTypeScript, ModuleResolver } from "./project/module-resolver.ts";
import { isOwnModule } from "./project/packages.ts";

const formatPath = (path: string, cwd: string): string => relative(cwd, path).replaceAll(sep, "/");

export const describeOldBuild = (file: string, cwd: string): string =>
  `${formatPath(file, cwd)} ${OLD_BUILD_TEXT}`;

/**
 * Returns undefined if the lookup fails. Node may warn about a way to resolve a package that the
 * real import never took, such as a `main` that is not built yet, so its warnings are turned off.
 */
const findQuietly = (find: () => string | undefined): string | undefined => {
  if (process.noDeprecation) return attempt(find);
  process.noDeprecation = true;
  const file = attempt(find);
  process.noDeprecation = false;
  return file;
};

const isLoaded = (file: string): boolean =>
  [...listScripts().values()].some(({ url }) =>
    [file, file.replaceAll(sep, "/"), pathToFileURL(file).href].includes(url),
  );

const inspectImports = (entry: string) => {
  const resolver = new ModuleResolver();
  const oldBuilds = new Set<string>();
  listImportedModules(realpathSync(entry), (specifier, from) => {
    const file = findQuietly(() => resolver.find(specifier, from));
    if (file === undefined || isPathSpecifier(specifier) || !isOwnModule(file)) return file;
    // Quorate's loader takes the source in place of an old build, but a test runner may not have.
    const build = isTypeScript(file)
      ? findQuietly(() => resolver.findPackageEntry(specifier, from))
      : file;
    const isOld = build !== undefined && resolver.isOldBuild(specifier, from, build);
    if (isOld && (build === file || isLoaded(build))) oldBuilds.add(build);
    return file;
  });
  return { oldBuilds: [...oldBuilds], editedPackages: [...resolver.editedPackages] };
};

/** Returns an assumption for each old build that a loaded module ran. */
export const listOldBuilds = (path: string, cwd: string): string[] =>
  isOwnModule(path)
    ? inspectImports(path).oldBuilds.map((file) => describeOldBuild(file, cwd))
    : [];

/** The module may export instances that are declared in an old build, which does not import itself. */
export const recordOldBuilds = (path: string, module: object, cwd: string): void => {
  const assumptions = listOldBuilds(path, cwd);
  buildAssumptions.set(pathToFileURL(path).href, assumptions);
  if (assumptions.length === 0) return;
  for (const { address } of listInstances(module))
    if (address !== undefined) buildAssumptions.set(address.module, assumptions);
};

/** Returns a line of advice for each package whose source may have failed for lack of its bundler. */
export const explainEditedPackages = (path: string, cwd: string): string[] =>
  inspectImports(path).editedPackages.map(
    (folder) =>
      `The source of ${formatPath(folder, cwd) || "this package"} was loaded, because its build is older. If it needs its bundler, build it again.`,
  );
