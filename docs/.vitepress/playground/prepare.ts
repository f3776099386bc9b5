// Writes what the playground needs from the repository into ./dist: the examples, the worker's
// bundle and the trace viewer.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join, resolve } from "node:path";
import type { Plugin } from "esbuild";
import { readCatalogueSources } from "../../../checker/cli/catalogue-sources.ts";
import { renderDocument } from "../../../checker/report/page/document.ts";
import { catalogue } from "../../../specs/index.ts";
import { DOCS, REPOSITORY } from "../paths.ts";
import { listChoices } from "./choices.ts";
import type { Example } from "./types.ts";

const FOLDER = join(DOCS, ".vitepress/playground");
const OUTPUT = join(FOLDER, "dist");

const MAIN_PROTOCOLS = [
  "two-phase-commit",
  "three-phase-commit",
  "paxos-commit",
  "paxos",
  "multi-paxos",
  "raft",
  "zab",
  "leader-follower",
  "quorum-register",
  "crdt-set",
  "snapshot-isolation",
  "two-phase-locking",
];

/** The first example is the listing that GitHub shows in place of the playground. */
const readFirstExample = async (): Promise<Example> => {
  const page = readFileSync(join(DOCS, "playground.md"), "utf8");
  const [, entry, text] = /^```ts file=(\S+)\r?\n([\s\S]*?)^```/m.exec(page)!;
  const copy = join(OUTPUT, entry);
  writeFileSync(copy, text.replace('"quorate"', '"../../../../specs/language/index.ts"'));
  const choices = [...listChoices(await import(`./dist/${entry}`)).values()];
  return {
    name: basename(entry, ".ts"),
    group: "Start here",
    files: { [entry]: text },
    entry,
    choices,
  };
};

const readCatalogueExample = async (protocol: string, group: string): Promise<Example> => {
  const { files, entry } = readCatalogueSources(protocol);
  const module = await catalogue.find((each) => each.protocol === protocol)!.load();
  // The spec itself is the first tab.
  const first = Object.keys(files).find((file) => basename(file) === `${protocol}.ts`) ?? entry;
  return {
    name: protocol,
    group,
    files: { [first]: files[first], ...files },
    entry,
    choices: [...listChoices(module).values()],
  };
};

const listFamily = (name: string): string[] =>
  catalogue.filter(({ family }) => family === name).map(({ protocol }) => protocol);

const readExamples = (): Promise<Example[]> =>
  Promise.all([
    readFirstExample(),
    ...listFamily("patterns").map((name) => readCatalogueExample(name, "Patterns")),
    ...listFamily("lessons").map((name) => readCatalogueExample(name, "Lessons")),
    ...MAIN_PROTOCOLS.map((name) => readCatalogueExample(name, "Protocols")),
  ]);

/** Applies the `browser` field of package.json, which names built files, to their sources. */
const useBrowserModules = (): Plugin => {
  const { browser } = JSON.parse(readFileSync(join(REPOSITORY, "package.json"), "utf8"));
  const toSource = (built: string) =>
    join(REPOSITORY, built.replace(/^\.\/dist\/(.*)\.js$/, "$1.ts"));
  const replacements = new Map(
    Object.entries<string>(browser).map(([from, to]) => [toSource(from), toSource(to)]),
  );
  return {
    name: "browser-modules",
    setup: (build) =>
      build.onResolve({ filter: /^\..*\.ts$/ }, ({ path, resolveDir }) => {
        const replacement = replacements.get(resolve(resolveDir, path));
        return replacement === undefined ? undefined : { path: replacement };
      }),
  };
};

/** The worker starts from a blob, so it must be one classic script. */
const bundleWorker = async (): Promise<void> => {
  // Quorate's own esbuild, not the older one that VitePress brings.
  const esbuild: typeof import("esbuild") = createRequire(join(REPOSITORY, "package.json"))(
    "esbuild",
  );
  await esbuild.build({
    entryPoints: [join(FOLDER, "worker.ts")],
    outfile: join(OUTPUT, "worker.js"),
    bundle: true,
    minify: true,
    format: "iife",
    target: "es2022",
    plugins: [useBrowserModules()],
  });
};

const renderViewerTemplate = (): string =>
  renderDocument(
    // viewer.ts replaces this with the data of a trace.
    { trace: "placeholder" } as never,
    "Counterexample",
    "trace",
    readFileSync(join(FOLDER, "viewer-frame.js"), "utf8"),
  );

mkdirSync(OUTPUT, { recursive: true });
writeFileSync(join(OUTPUT, "examples.json"), JSON.stringify(await readExamples()));
writeFileSync(join(OUTPUT, "viewer.html"), renderViewerTemplate());
await bundleWorker();
