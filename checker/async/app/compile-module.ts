// Compiles a file into a function that creates a new instance of its module on each call.
//
// Node cannot unload an ES module, so esbuild turns it into CommonJS. The patterns here depend on
// the form of that output, which is why package.json pins esbuild's minor version.

import { existsSync, readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { dirname, resolve } from "node:path";
import { compileFunction, runInThisContext } from "node:vm";
import type { BuildFailure } from "esbuild";
import { sourceFinders } from "../sandbox/call-site.ts";
import { findAbove, findPackageName, runEsbuild } from "./resolve-module.ts";

/** The variables that a module gets from its loader, or instead of the real globals. */
const SCOPE = [
  "exports",
  "require",
  "module",
  "__filename",
  "__dirname",
  "__loader",
  "global",
  "globalThis",
  "process",
  "console",
  "Reflect",
] as const;

export interface CompiledModule {
  readonly run: (
    this: unknown,
    scope: Record<(typeof SCOPE)[number], unknown>,
  ) => Promise<void> | undefined;
  /** The static imports, if it is an ES module. */
  readonly imports?: readonly string[];
}

const STATIC_IMPORT = /^((?:var \S+ = (?:__toESM\()?|__reExport\(\S+ ))require\((".+?")\)/gm;
const DYNAMIC_IMPORT = /\(\(\) => (?:\/\* @__PURE__ \*\/ )?__toESM\(require\(/g;
const EXPORTS = /^module\.exports = __toCommonJS.*/m;
const COMMENT_LINE = /^[ \t]*(\/\/.*|\* .*|\/\*.*?\*\/)/gm;
/** esbuild refuses a top-level `await` in CommonJS. This has the same length and precedence. */
const AWAIT_PLACEHOLDER = "~+~-~";
const LINK = "{ const waits = __loader.link(); if (waits) await waits; }";

/** Jest runs a test in a context of its own, and only the globals of that context are virtual. */
const listContextExtensions = (): object[] =>
  runInThisContext("globalThis") === globalThis
    ? []
    : [
        {
          setTimeout,
          setInterval,
          setImmediate,
          clearTimeout,
          clearInterval,
          clearImmediate,
          Date,
          Math,
          fetch,
          performance,
        },
      ];

/** The inner function lets the code declare a variable such as `__dirname` itself. */
const wrap = (code: string, filename: string, modifier = ""): CompiledModule["run"] =>
  compileFunction(
    `var {${SCOPE}} = arguments[0]; return (${modifier} function () {\n${code}\n}).call(this)`,
    [],
    {
      filename,
      lineOffset: -1,
      contextExtensions: listContextExtensions(),
    },
  ) as CompiledModule["run"];

export const compileModule = (file: string): CompiledModule => {
  const source = readFileSync(file, "utf8").replace(/^\uFEFF?(#!.*)?/, "");
  if (file.endsWith(".json"))
    return { run: ({ module }) => void Reflect.set(Object(module), "exports", JSON.parse(source)) };
  const mayImport =
    source.includes("import(") && /\bimport\(/.test(source.replace(COMMENT_LINE, ""));
  if (!/\.(mjs|jsx|[cm]?tsx?)$/.test(file) && !mayImport) {
    try {
      return { run: wrap(source, registerScript(file)) };
    } catch {
      // It is an ES module, or has a syntax error, which esbuild reports with its line.
    }
  }
  const { outputFiles, metafile } = transformWithAwaits(file, source);
  const script = registerScript(file, outputFiles.at(-2)?.text);
  const code = outputFiles
    .at(-1)!
    .text.replaceAll(AWAIT_PLACEHOLDER, "await ")
    .replace(DYNAMIC_IMPORT, "(async () => __toESM(await __loader.import(");
  if (code.includes("__decorateClass(")) rejectDecoratorMetadata(file);
  return metafile.inputs["<stdin>"].format === "esm"
    ? wrapEsModule(code, script)
    : { run: wrap(code, script) };
};

const wrapEsModule = (code: string, script: string): CompiledModule => {
  const imports = [...code.matchAll(STATIC_IMPORT)].map(([, , name]) => JSON.parse(name));
  const body = code.replace(STATIC_IMPORT, "$1__loader.get($2)");
  // The imports run after the exports are declared, so that a cycle sees live bindings.
  const linked = EXPORTS.test(body) ? body.replace(EXPORTS, `$&${LINK}`) : LINK + body;
  return { run: wrap(`"use strict";${linked}\n__loader.finish()`, script, "async"), imports };
};

const transform = (file: string, contents: string) => {
  const isOwn = findPackageName(file) === undefined;
  const tsconfig = isOwn ? findAbove(file, "tsconfig.json") : undefined;
  return runEsbuild({
    stdin: { contents, loader: file.endsWith("x") ? "tsx" : file.endsWith("ts") ? "ts" : "js" },
    ...(tsconfig && { tsconfig }),
    outfile: "unused.js",
    format: "cjs",
    charset: "utf8",
    target: `node${process.versions.node}`,
    sourcemap: isOwn && "external",
    supported: { "dynamic-import": false },
    define: { "import.meta": "__loader.meta" },
  });
};

const transformWithAwaits = (file: string, source: string) => {
  try {
    return transform(file, source);
  } catch (error) {
    const { errors } = error as Partial<BuildFailure>;
    if (errors === undefined) throw error;
    // Columns count bytes.
    const lines = source.split("\n").map((line) => Buffer.from(line));
    for (const { text, location } of errors) {
      const { line = 1, column = 0, lineText = "" } = location ?? {};
      if (!text.startsWith("Top-level await")) throw new Error(`${file}:${line}: ${text}`);
      if (/for await|await using/.test(lineText))
        throw new Error(
          `${file}:${line}: "for await" and "await using" are not supported at the top level. Move it into a function.`,
        );
      lines[line - 1].write(AWAIT_PLACEHOLDER, column);
    }
    return transform(file, `${lines.join("\n")}\nexport {}`);
  }
};

const rejectDecoratorMetadata = (file: string): void => {
  const tsconfig = findAbove(file, "tsconfig.json");
  if (
    tsconfig &&
    /^[^/\n]*"emitDecoratorMetadata"\s*:\s*true/m.test(readFileSync(tsconfig, "utf8"))
  )
    throw new Error(
      `${file} needs emitDecoratorMetadata. Build the application, and give world.app the compiled entry file.`,
    );
};

/** Returns the name for stack traces. It differs from the file's, so that no other tool maps it. */
const registerScript = (file: string, ownMap?: string): string => {
  if (findPackageName(file) !== undefined) return file;
  const buildMap = existsSync(`${file}.map`) ? readFileSync(`${file}.map`, "utf8") : undefined;
  const maps = [ownMap, buildMap].flatMap((text) =>
    text ? [new SourceMap(JSON.parse(text))] : [],
  );
  const script = `${file}.app`;
  sourceFinders.set(script, (line, column) => {
    let position = {
      originalSource: "<stdin>",
      originalLine: line - 1,
      originalColumn: column - 1,
    };
    for (const map of maps)
      position = { ...position, ...map.findEntry(position.originalLine, position.originalColumn) };
    const { originalSource = "<stdin>", originalLine = 0 } = position;
    return {
      file: originalSource === "<stdin>" ? file : resolve(dirname(file), originalSource),
      line: originalLine + 1,
    };
  });
  return script;
};
