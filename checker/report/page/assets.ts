// The style sheet and the scripts that pages embed. A build has a bundle for each kind of page. A
// run from source has none, and bundles browser/ when it renders a page.
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const PAGE_KINDS = ["trace", "results", "divergence"] as const;
export type PageKind = (typeof PAGE_KINDS)[number];

const THIS_FILE = fileURLToPath(import.meta.url);
const FOLDER = resolve(THIS_FILE, "..");

export const readStyle = (): string => readFileSync(join(FOLDER, "page.css"), "utf8");

export const readScript = (kind: PageKind): string =>
  THIS_FILE.endsWith(".ts")
    ? bundleScript(FOLDER, kind)
    : readFileSync(join(FOLDER, `${kind}.bundle.js`), "utf8");

/** Adds the assets to a build. `root` is the repository, and `dist` has the compiler's output. */
export const writePageAssets = (root: string, dist: string): void => {
  const [source, output] = [root, dist].map((top) => resolve(top, "checker/report/page"));
  copyFileSync(join(source, "page.css"), join(output, "page.css"));
  for (const kind of PAGE_KINDS)
    writeFileSync(join(output, `${kind}.bundle.js`), bundleScript(source, kind));
};

const bundleScript = (folder: string, kind: PageKind): string => {
  const esbuild: typeof import("esbuild") = createRequire(import.meta.url)("esbuild");
  const { outputFiles } = esbuild.buildSync({
    absWorkingDir: join(folder, "browser"),
    entryPoints: [`./${kind}-main.ts`],
    bundle: true,
    format: "iife",
    target: "es2022",
    write: false,
  });
  return outputFiles[0].text;
};
