// Starts worker threads, both from the built package and from the TypeScript sources.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import { Worker, type WorkerOptions } from "node:worker_threads";

/**
 * Starts a worker thread with this program's arguments. `source` is the worker's TypeScript file;
 * the built package runs the compiled file instead.
 */
export const startWorker = (source: URL, workerOptions: WorkerOptions): Worker => {
  const options = { ...workerOptions, argv: process.argv.slice(2) };
  if (!import.meta.url.endsWith(".ts"))
    return new Worker(new URL(source.href.replace(/\.ts$/, ".js")), options);
  return new Worker(createBootstrapSource(source.href), { ...options, eval: true, execArgv: [] });
};

/**
 * Returns a script that registers tsx and then imports the entry. A thread does not inherit its
 * parent's loaders.
 */
const createBootstrapSource = (entry: string): string => `
  const load = async () => {
    const [commonJs, modules] = await Promise.all([import(${formatTsxSpecifier("./cjs/api")}), import(${formatTsxSpecifier("./esm/api")})]);
    commonJs.register();
    modules.register();
    await import(${JSON.stringify(entry)});
  };
  load().catch((error) => setImmediate(() => { throw error; }));`;

/**
 * Returns the quoted URL of the ES module build of a tsx entry point. `require.resolve` would give
 * the CommonJS build.
 */
const formatTsxSpecifier = (entryPoint: string): string => {
  const packageFile = createRequire(import.meta.url).resolve("tsx/package.json");
  const { exports } = JSON.parse(readFileSync(packageFile, "utf8"));
  return JSON.stringify(
    new URL(exports[entryPoint].import.default, pathToFileURL(packageFile)).href,
  );
};
