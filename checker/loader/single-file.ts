// Loads a spec that is one file and imports only the language. No rule of its project applies to
// such a file, so it needs no hooks for ES modules, which take longer to start than a small check.
// Its `quorate` means the language alone, since the checkers of code and histories are slow to load.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import type { Node } from "@babel/types";
import * as language from "../../specs/language/index.ts";
import { requireTsx } from "../platform/tsx.ts";
import { compileTypeScript } from "./compile-typescript.ts";
import { registerSyncHooks } from "./module-hooks.ts";
import { attempt, memoize } from "./project/lookups.ts";
import { PackageReader } from "./project/packages.ts";
import { getText, listDescendants } from "./syntax/nodes.ts";
import { parseSource } from "./syntax/parse.ts";
import { withTemporaryFile } from "./temporary-file.ts";

/** Maps a file's URL to that of the copy that ran in its place, so that no import runs it again. */
export const compiledUrls: Map<string, string> = new Map();

let registration: unknown;

/** Lets `require` load TypeScript. */
export const registerCommonJsLoader = (): unknown => (registration ??= requireTsx().cjs.register());

/** Gives undefined, without having run any of the file, if it needs the full loader. */
export const importSingleFile: (path: string) => Promise<unknown> = memoize(async (path) =>
  // The full loader reports any error in reading or compiling.
  (await prepare(path).catch(() => undefined))?.(),
);

const prepare = async (path: string): Promise<(() => unknown) | undefined> => {
  const source = readFileSync(path, "utf8");
  if (!path.endsWith(".ts") || process.versions.pnp || !isSelfContained(source)) return undefined;
  const require = createRequire(path);
  if (!new PackageReader().isEsModule(path)) {
    registerCommonJsLoader();
    return () => requireWithLanguage(require, path);
  }
  const target = JSON.stringify(pathToFileURL(require.resolve("quorate/language")));
  const linked = parseSource(source)!
    .body.flatMap((node) => (node.type === "ImportDeclaration" ? [node.source] : []))
    .reduceRight(
      (text, { start, end }) => text.slice(0, start!) + target + text.slice(end!),
      source,
    );
  const fileUrl = pathToFileURL(path).href;
  const code = await compileTypeScript(linked, fileUrl);
  process.setSourceMapsEnabled(true);
  return () => importCode(fileUrl, code);
};

/** The language takes the place of `quorate` in Node's cache only while this file runs. */
const requireWithLanguage = (require: NodeJS.Require, path: string): unknown => {
  const main = attempt(() => require.resolve("quorate"));
  if (main === undefined || main in require.cache) return require(path);
  const languageFile = require.resolve("quorate/language");
  require(languageFile);
  require.cache[main] = require.cache[languageFile];
  try {
    return require(path);
  } finally {
    delete require.cache[main];
  }
};

const importCode = (url: string, source: string): Promise<unknown> => {
  const hooks = registerSyncHooks?.({
    load: (other, context, next) =>
      other === url ? { format: "module", source, shortCircuit: true } : next(other, context),
  });
  if (hooks !== undefined) return import(url).finally(() => hooks.deregister());
  return withTemporaryFile("spec.mjs", source, (copy) => {
    compiledUrls.set(url, pathToFileURL(copy).href);
    return import(compiledUrls.get(url)!);
  });
};

/** These load modules, or depend on tsconfig.json or on the format of the module. */
const NEEDS_FULL_LOADER =
  /^(ClassBody|Import|Export(All|Default)Declaration|ExportSpecifier|TSExport\w+|TSImportEquals\w+)$/;

export const isSelfContained = (source: string): boolean => {
  // The parser is slow to start, and most other files are easy to recognize.
  const program = /^import \{[^}]*\} from ["']\./m.test(source) ? undefined : parseSource(source);
  if (program === undefined || /\bimport\.meta(?!\.url\b)/.test(source)) return false;
  return listDescendants(program).every((node) => {
    if (node.type === "ImportDeclaration") return importsOnlyLanguage(node);
    if (node.type === "ExportNamedDeclaration") return !node.source;
    return node.type === "Identifier"
      ? node.name !== "require"
      : !NEEDS_FULL_LOADER.test(node.type);
  });
};

const importsOnlyLanguage = (node: Node & { type: "ImportDeclaration" }): boolean => {
  const isOfLanguage = (one: Node) =>
    one.type === "ImportSpecifier" &&
    (one.importKind === "type" || getText(one.imported) in language);
  if (node.importKind === "type") return true;
  return /^quorate(\/language)?$/.test(node.source.value) && node.specifiers.every(isOfLanguage);
};
