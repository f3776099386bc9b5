// The compiler writes out the inferred type of a spec again for every instance and mutant, which comes to many megabytes.
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";

/** A constant whose type spans several lines. Only its last line is not indented and ends with a semicolon. */
const LONG_CONSTANT = /^export declare const (\w+): (.*[^;\n]\n(?:(?: .*|.*[^;\n])\n)*\S.*);$/gm;

/** Imports each module once, in place of an `import("…")` before every name from it. */
const shortenImports = (text) => {
  const aliases = new Map();
  const body = text.replace(/\bimport\(("[^"]+")\)\./g, (_, module) => {
    if (!aliases.has(module)) aliases.set(module, `$${aliases.size}`);
    return `${aliases.get(module)}.`;
  });
  const imports = [...aliases].map(
    ([module, alias]) => `import type * as ${alias} from ${module};\n`,
  );
  return imports.join("") + body;
};

/** Replaces each repeated type in a declaration file by `typeof` the first constant that has it. */
export const compactDeclarations = (file) => {
  const firstWithType = new Map();
  const text = readFileSync(file, "utf8").replace(LONG_CONSTANT, (declaration, name, type) => {
    if (firstWithType.has(type))
      return `export declare const ${name}: typeof ${firstWithType.get(type)};`;
    firstWithType.set(type, name);
    // People read the language's declarations, but not the inferred type of a protocol.
    return /[\\/]language[\\/]/.test(file) ? declaration : declaration.replace(/^ +/gm, "");
  });
  writeFileSync(file, shortenImports(text));
};

/** Removes those of the declaration files that no entry point of the package, and no public path, leads to. */
export const removeUnreachableDeclarations = (files, publicPaths) => {
  const { exports } = JSON.parse(readFileSync("package.json", "utf8"));
  const entryPoints = Object.values(exports).flatMap(({ types }) => types ?? []);
  const reached = new Set([...entryPoints, ...publicPaths].map((file) => resolve(file)));
  for (const file of reached) {
    if (!existsSync(file)) continue;
    for (const [, path] of readFileSync(file, "utf8").matchAll(/"(\.[^"]+)\.[jt]s"/g))
      reached.add(resolve(dirname(file), `${path}.d.ts`));
  }
  for (const file of files) if (!reached.has(resolve(file))) rmSync(file);
};
