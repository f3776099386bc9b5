// Compiles what tests start as processes, unless that is done: it starts in a third of the time that its sources take. Types are not
// checked here; `npm run typecheck` does that.

import { spawnSync } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join, relative, resolve } from "node:path";
import { writePageAssets } from "../checker/report/page/assets.ts";

export const top: string = resolve(import.meta.dirname, "..");
const folder = join(top, "node_modules/.cache/quorate");
/** Its time is that at which the last build began. */
const stamp = join(folder, "built");
export const SOURCES: readonly string[] = [
  ".build",
  "package.json",
  "tsconfig.json",
  "tsconfig.build.json",
  "test/tsconfig.built.json",
  "specs",
  "checker",
  "impl",
];

/** The program that a source becomes. Those below `test/` are listed in `test/tsconfig.built.json`. */
export const built = (source: string): string =>
  join(folder, "dist", relative(top, resolve(top, source)).replace(/\.ts$/, ".js"));

export const builtCommand: string = built("checker/cli/main.ts");

/** Never called: `vitest --changed` follows imports, and finds by this one the tests that start what is built. */
export const source = (): Promise<unknown> => import("../checker/cli/main.ts");

/** The time of the last change, of a folder with all that it holds. A file that was moved or removed changes its folder. */
export const changed = (path: string): number => {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return 0;
  if (!stat.isDirectory()) return stat.ctimeMs;
  return Math.max(stat.ctimeMs, ...readdirSync(path).map((name) => changed(join(path, name))));
};

/** The programs of tests, and what they import. */
const programs = (): string[] =>
  readdirSync(join(folder, "dist/test"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".js"))
    .map((name) => join("test", name.replace(/\.js$/, ".ts")));

const isBuilt = (): boolean => {
  if (!existsSync(stamp)) return false;
  const isOld = (source: string) => changed(join(top, source)) < statSync(stamp).mtimeMs;
  return SOURCES.every(isOld) && programs().every(isOld);
};

export const setup = (): void => {
  if (isBuilt()) return;
  const began = new Date();
  mkdirSync(folder, { recursive: true });
  copyFileSync(join(top, "package.json"), join(folder, "package.json"));
  const args = [
    join(top, "node_modules/typescript/bin/tsc"),
    "--project",
    join(top, "test/tsconfig.built.json"),
  ];
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: top, encoding: "utf8" });
  if (status !== 0) throw new Error(`the package does not build:\n${stdout}`);
  writePageAssets(top, join(folder, "dist"));
  writeFileSync(stamp, "");
  utimesSync(stamp, began, began);
};
