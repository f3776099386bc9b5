// Compiles a TypeScript file to an ES module. It uses the compiler and the options of tsx, because
// checkpoints hash the compiled functions.
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import Module, { createRequire } from "node:module";
import { join } from "node:path";
import type { TransformOptions } from "esbuild";
import { attempt } from "./project/lookups.ts";

/**
 * The compiler is another process, so the last result for each file is kept in Node's own cache of
 * compiled code, if that is on.
 */
export const compileTypeScript = async (source: string, url: string): Promise<string> => {
  const requireAsTsx = createRequire(createRequire(import.meta.url).resolve("tsx/package.json"));
  const options: TransformOptions = {
    loader: "ts",
    format: "esm",
    target: `node${process.versions.node}`,
    minifyWhitespace: true,
    keepNames: true,
    sourcefile: url,
    define: { "import.meta.url": JSON.stringify(url) },
    sourcemap: "inline",
    sourcesContent: false,
  };
  const compile = async (): Promise<string> =>
    (await requireAsTsx("esbuild").transform(source, options)).code;
  const folder: string | undefined = Reflect.get(Module, "getCompileCacheDir")?.();
  if (folder === undefined) return compile();
  const file = join(folder, `quorate-${hash(url)}.json`);
  const key = hash([source, options, requireAsTsx("esbuild/package.json").version]);
  // The checksum also rejects a file that two commands have written at once.
  const cached = attempt(() => JSON.parse(readFileSync(file, "utf8")));
  if (cached?.checksum === hash([key, cached?.code])) return cached.code;
  const code = await compile();
  const entry = JSON.stringify({ checksum: hash([key, code]), code });
  attempt(() => writeFileSync(file, entry, { mode: 0o600 }));
  return code;
};

const hash = (value: unknown): string =>
  createHash("sha256").update(JSON.stringify(value)).digest("hex");
