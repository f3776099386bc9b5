// Loads a spec in plain TypeScript (plain-modules.ts) without registering tsx for ES modules. That
// takes longer than a small check does, and slows down every later import.
import { realpathSync } from "node:fs";
import Module, { createRequire } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { compileTypeScript } from "./compile-typescript.ts";
import { registerSyncHooks } from "./module-hooks.ts";
import { listPlainModules, type PlainModule } from "./plain-modules.ts";
import { PackageReader } from "./project/packages.ts";

const require = createRequire(import.meta.url);

/**
 * Before 20.19 and 22.12, only a loader's thread can give Node the code of a module. Yarn's
 * Plug'n'Play provides packages through such a thread, which this loader would bypass.
 */
const IS_SUPPORTED =
  process.versions.pnp === undefined && Reflect.get(process.features, "require_module") === true;

type Exports = Record<string, unknown>;
type CodeByPath = ReadonlyMap<string, string>;

/** Returns undefined, without having run any of the user's code, if it needs the full loader. */
export const tryFastImport = async (url: string): Promise<Exports | undefined> => {
  // The full loader reports any error in reading or compiling.
  const load = IS_SUPPORTED ? await prepare(url).catch(() => undefined) : undefined;
  return load?.();
};

const prepare = async (url: string): Promise<(() => Exports | Promise<Exports>) | undefined> => {
  const entry = realpathSync(fileURLToPath(url));
  const modules = listPlainModules(entry);
  if (modules === undefined) return undefined;
  const packages = new PackageReader();
  const isEsModule = ({ path }: PlainModule) =>
    packages.findOwner(dirname(path))?.type === "module";
  if (!modules.some(isEsModule)) {
    await registerCommonJsLoader();
    return () => require(entry);
  }
  if (!modules.every(isEsModule)) return undefined;
  const code = new Map<string, string>();
  for (const module of modules) {
    const [compiled] = await Promise.all([compile(module), importEntryPoints(module)]);
    // The compiler has dropped an unused import, which tsconfig.json may ask it to keep.
    if (module.helpers.some(({ path }) => !compiled.includes(toSpecifier(path)))) return undefined;
    code.set(module.path, compiled);
  }
  for (const { path, helpers } of modules)
    for (const helper of helpers) importListener?.(path, helper.path);
  process.setSourceMapsEnabled(true);
  return () => (registerSyncHooks ? importWithHooks(entry, code) : evaluateInOrder(entry, code));
};

type ImportListener = (importer: string, imported: string) => void;
let importListener: ImportListener | undefined;

/** Reports the imports of the ES modules that are loaded here, which a loader's thread never sees. */
export const setFastImportListener = (listener: ImportListener): void => {
  importListener = listener;
};

let registration: Promise<unknown> | undefined;
let preload = async (): Promise<unknown> => undefined;

/** Sets the imports that must come before tsx is registered, in case a file needs it. */
export const setPreload = (importModules: () => Promise<unknown>): void => {
  preload = importModules;
};

/** Lets `require` load TypeScript. */
export const registerCommonJsLoader = (): Promise<unknown> =>
  (registration ??= Promise.all([import("tsx/cjs/api"), preload()]).then(([{ register }]) =>
    register(),
  ));

/** A file may be linked synchronously, so the package must have finished loading. */
const importEntryPoints = async ({ path, entryPoints }: PlainModule): Promise<void> => {
  for (const { name } of entryPoints)
    await import(pathToFileURL(createRequire(path).resolve(name)).href);
};

const toSpecifier = (path: string): string => JSON.stringify(pathToFileURL(path).href);

const compile = ({ path, source, entryPoints, helpers }: PlainModule): Promise<string> => {
  const replacements = [
    ...entryPoints.map(({ specifier, name }) => ({ specifier, target: JSON.stringify(name) })),
    // Node itself would not find `rules.ts` under the name `./rules.js`.
    ...helpers.map(({ specifier, path }) => ({ specifier, target: toSpecifier(path) })),
  ].sort((one, other) => one.specifier.start! - other.specifier.start!);
  const resolved = replacements.reduceRight(
    (text, { specifier, target }) =>
      text.slice(0, specifier.start!) + target + text.slice(specifier.end!),
    source,
  );
  return compileTypeScript(resolved, path);
};

const importWithHooks = async (entry: string, code: CodeByPath): Promise<Exports> => {
  const hooks = registerSyncHooks!({
    load: (url, context, next) => {
      const source = url.startsWith("file:") ? code.get(fileURLToPath(url)) : undefined;
      return source ? { format: "module", source, shortCircuit: true } : next(url, context);
    },
  });
  try {
    return await import(pathToFileURL(entry).href);
  } finally {
    hooks.deregister();
  }
};

/**
 * For the versions of Node without synchronous hooks, whose private interface no longer changes.
 * Each file finds its helpers in Node's cache of ES modules.
 */
const evaluateInOrder = (entry: string, code: CodeByPath): Exports => {
  for (const [path, text] of code) {
    if (require.cache[path] !== undefined) continue;
    const module = Object.assign(new Module(path), { filename: path });
    Reflect.get(module, "_compile").call(module, text, path, "module");
    module.loaded = true;
    require.cache[path] = module;
  }
  return require.cache[entry]!.exports;
};
