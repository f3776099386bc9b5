// Compiles the source, unless that is done. Tests import the result, and start it as processes.
// Types are not checked here; `npm run typecheck` does that.

import { spawnSync } from "node:child_process";
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Assets from "../checker/report/page/assets.ts";
import { BUILD_FOLDER, built, top } from "./built-paths.ts";

export { built, top };

/** Its time is that at which the last build began. */
const stamp = join(BUILD_FOLDER, "built");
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

export const builtCommand: string = built("checker/cli/main.ts");

/** Never called: `vitest --changed` follows imports, and finds by this one the tests that start what is built. */
export const source = (): Promise<unknown> => import("../checker/cli/main.ts");

/** For a folder, this covers all of its files. Moving or removing a file changes its folder. */
export const findLastChangeMs = (path: string): number => {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return 0;
  if (!stat.isDirectory()) return stat.ctimeMs;
  return Math.max(
    stat.ctimeMs,
    ...readdirSync(path).map((name) => findLastChangeMs(join(path, name))),
  );
};

/** The programs of tests, and what they import. */
const programs = (): string[] =>
  readdirSync(join(BUILD_FOLDER, "dist/test"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".js"))
    .map((name) => join("test", name.replace(/\.js$/, ".ts")));

const isBuilt = (): boolean => {
  if (!existsSync(stamp)) return false;
  const isOld = (source: string) => findLastChangeMs(join(top, source)) < statSync(stamp).mtimeMs;
  return SOURCES.every(isOld) && programs().every(isOld);
};

/** Imports the built form of a source file, such as `checker/cli/program.ts`. */
export const importBuilt = <Module>(source: string): Promise<Module> =>
  import(pathToFileURL(built(source)).href);

/** Adds the files that the package has beside its code. */
const writeAssets = async (): Promise<void> => {
  const pages = await importBuilt<typeof Assets>("checker/report/page/assets.ts");
  pages.writePageAssets(top, built("."));
  for (const folder of ["specs", "impl"])
    cpSync(join(top, folder), join(BUILD_FOLDER, folder), { recursive: true });
};

export const setup = async (): Promise<void> => {
  if (isBuilt()) return;
  const began = new Date();
  mkdirSync(BUILD_FOLDER, { recursive: true });
  copyFileSync(join(top, "package.json"), join(BUILD_FOLDER, "package.json"));
  const args = [
    join(top, "node_modules/typescript/bin/tsc"),
    "--project",
    join(top, "test/tsconfig.built.json"),
  ];
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: top, encoding: "utf8" });
  if (status !== 0) throw new Error(`the package does not build:\n${stdout}`);
  await writeAssets();
  writeFileSync(stamp, "");
  utimesSync(stamp, began, began);
};
