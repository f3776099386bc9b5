// Provides a full build with declarations, which takes much longer than that of build.setup.ts.
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { findLastChangeMs, SOURCES, top } from "../build.setup.ts";
import { getSharedFolder } from "./shared-folder.ts";

/** A build recreates `dist` first, so the folder's creation time is when the build started. */
const isCurrent = (dist: string): boolean => {
  // `npm ci` leaves out most declarations.
  if (!existsSync(join(dist, "specs/index.d.ts"))) return false;
  const builtAtMs = statSync(dist, { throwIfNoEntry: false })?.birthtimeMs ?? 0;
  return SOURCES.every((source) => findLastChangeMs(join(top, source)) < builtAtMs);
};

/** Copies what a folder contains. For thousands of files, `cpSync` takes several times as long. */
export const copyFolder = (from: string, to: string): void => {
  execFileSync("cp", ["-RP", `${from}/.`, to]);
};

const copySources = (folder: string): void => {
  mkdirSync(folder, { recursive: true });
  for (const source of SOURCES)
    cpSync(join(top, source), join(folder, source), { recursive: true });
  symlinkSync(join(top, "node_modules"), join(folder, "node_modules"), "dir");
};

const build = (folder: string): void => {
  copySources(folder);
  const { status, stdout, stderr } = spawnSync(process.execPath, [".build/build.js", "--noCheck"], {
    cwd: folder,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`the package does not build:\n${stdout}${stderr}`);
};

/** Returns the repository's `dist` if it is up to date, and otherwise that of a fresh build. */
export const packageDist = (): string =>
  join(isCurrent(join(top, "dist")) ? top : getSharedFolder("package", SOURCES, build), "dist");
