// Decides whether a spec and its helpers are plain TypeScript, which fast-import.ts can load. They
// are if nothing in them depends on tsconfig.json, and if they cannot load further modules later.
import { readFileSync, realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Node, StringLiteral } from "@babel/types";
import * as language from "../../specs/language/index.ts";
import { isFile } from "../platform/files.ts";
import { findPackageName } from "./project/packages.ts";
import { getText, listDescendants } from "./syntax/nodes.ts";
import { parseSource } from "./syntax/parse.ts";

export interface PlainModule {
  readonly path: string;
  readonly source: string;
  /** The imports of Quorate, each with the smallest entry point that serves it. */
  readonly entryPoints: readonly { readonly specifier: StringLiteral; readonly name: string }[];
  /** The imports of the project's own files, in the order of the source. */
  readonly helpers: readonly { readonly specifier: StringLiteral; readonly path: string }[];
}

const ENTRY_POINT = /^quorate(\/language|\/specs\/.+)?$/;
const HARMLESS_BUILT_IN = /^node:(assert(\/strict)?|util)$/;

/**
 * Lists a file after all those that it imports, in the order in which they run. Returns undefined if
 * one is not plain, or if they form a cycle.
 */
export const listPlainModules = (entry: string): PlainModule[] | undefined => {
  const started = new Set<string>();
  const finished = new Map<string, PlainModule>();
  const visit = (path: string): boolean => {
    if (started.has(path)) return finished.has(path);
    started.add(path);
    const module = readPlainModule(path);
    if (!module?.helpers.every((helper) => visit(helper.path))) return false;
    finished.set(path, module);
    return true;
  };
  return visit(entry) ? [...finished.values()] : undefined;
};

const readPlainModule = (path: string): PlainModule | undefined => {
  if (!path.endsWith(".ts") || findPackageName(path) !== undefined) return undefined;
  const source = readFileSync(path, "utf8");
  const program = parseSource(source);
  if (program === undefined || !hasPlainSyntax(program)) return undefined;
  const entryPoints: PlainModule["entryPoints"][number][] = [];
  const helpers: PlainModule["helpers"][number][] = [];
  for (const statement of program.body) {
    const specifier = findSpecifier(statement);
    if (specifier === undefined) continue;
    const name = needsOnlyLanguage(statement) ? "quorate/language" : specifier.value;
    if (ENTRY_POINT.test(name)) entryPoints.push({ specifier, name });
    else if (!HARMLESS_BUILT_IN.test(specifier.value)) {
      const helper = findHelper(specifier.value, path);
      if (helper === undefined) return undefined;
      helpers.push({ specifier, path: helper });
    }
  }
  return { path, source, entryPoints, helpers };
};

/** `import type` and `export type` load nothing. */
const findSpecifier = (statement: Node): StringLiteral | undefined => {
  switch (statement.type) {
    case "ImportDeclaration":
      return statement.importKind === "type" ? undefined : statement.source;
    case "ExportAllDeclaration":
    case "ExportNamedDeclaration":
      return statement.exportKind === "type" || !statement.source ? undefined : statement.source;
    default:
      return undefined;
  }
};

/** `quorate` also exports the checkers of code and of histories, which take long to load. */
const needsOnlyLanguage = (statement: Node): boolean =>
  statement.type === "ImportDeclaration" &&
  statement.source.value === "quorate" &&
  statement.specifiers.every(
    (one) =>
      one.type === "ImportSpecifier" &&
      (one.importKind === "type" ||
        (one.imported.type === "Identifier" && one.imported.name in language)),
  );

/** `./rules`, `./rules.js` and `./rules.ts` all mean `rules.ts`, unless there is a rival file. */
const findHelper = (specifier: string, importer: string): string | undefined => {
  if (!/^\.\.?\/.*[^/.]$/.test(specifier)) return undefined;
  const stem = resolve(dirname(importer), specifier).replace(/\.[jt]s$/, "");
  if (isFile(stem) || isFile(`${stem}.js`)) return undefined;
  return isFile(`${stem}.ts`) ? realpathSync(`${stem}.ts`) : undefined;
};

const hasPlainSyntax = (program: Node): boolean => {
  const harmless = new Set<Node>();
  // A parent comes before its children.
  return listDescendants(program).every((node) => {
    switch (node.type) {
      case "MemberExpression":
        if (node.object.type === "MetaProperty" && getText(node.property) === "url")
          harmless.add(node.object);
        if (!node.computed) harmless.add(node.property);
        return true;
      case "ObjectProperty":
        if (!node.computed) harmless.add(node.key);
        return true;
      case "Identifier":
        // The loaders wrap a default export differently.
        return (node.name !== "require" && node.name !== "default") || harmless.has(node);
      case "MetaProperty":
        return harmless.has(node);
      case "ForOfStatement":
        return !node.await;
      default:
        return !NEEDS_FULL_LOADER.has(node.type);
    }
  });
};

const NEEDS_FULL_LOADER: ReadonlySet<Node["type"]> = new Set([
  "AwaitExpression",
  "ClassBody",
  "ExportDefaultDeclaration",
  "Import",
  "TSExportAssignment",
  "TSImportEqualsDeclaration",
]);
