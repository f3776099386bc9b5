import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import { Worker, type WorkerOptions } from "node:worker_threads";

/** Starts a worker thread with this program's arguments. `source` is its TypeScript file; the built package runs the compiled one. */
export const startWorker = (source: URL, workerOptions: WorkerOptions): Worker => {
  const options = { ...workerOptions, argv: process.argv.slice(2) };
  if (!import.meta.url.endsWith(".ts"))
    return new Worker(new URL(source.href.replace(/\.ts$/, ".js")), options);
  return new Worker(createBootstrapSource(source.href), { ...options, eval: true, execArgv: [] });
};

/** A thread has loaders of its own: they are taught TypeScript before it is asked for any. */
const createBootstrapSource = (entry: string): string => `
  const load = async () => {
    const [commonJs, modules] = await Promise.all([import(${formatTsxSpecifier("./cjs/api")}), import(${formatTsxSpecifier("./esm/api")})]);
    commonJs.register();
    modules.register();
    await import(${JSON.stringify(entry)});
  };
  load().catch((error) => setImmediate(() => { throw error; }));`;

/** A part of the loader, as a module: who asks as `require` does is given another. */
const formatTsxSpecifier = (part: string): string => {
  const packageFile = createRequire(import.meta.url).resolve("tsx/package.json");
  const { exports } = JSON.parse(readFileSync(packageFile, "utf8"));
  return JSON.stringify(new URL(exports[part].import.default, pathToFileURL(packageFile)).href);
};
