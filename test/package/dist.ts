// Provides a full build with declarations, which takes much longer than that of build.setup.ts.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { changed, SOURCES, top } from "../build.setup.ts";

/** The built copy that the tests use while the repository's `dist` is out of date. */
const cachedPackage = join(top, "node_modules/.cache/quorate/package");

/** A build recreates `dist` first, so the folder's creation time is when the build started. */
const isCurrent = (dist: string): boolean => {
  const builtAtMs = statSync(dist, { throwIfNoEntry: false })?.birthtimeMs ?? 0;
  return SOURCES.every((source) => changed(join(top, source)) < builtAtMs);
};

/**
 * Copies the sources into the folder, and builds the package there. If the repository's `dist` is up
 * to date, for example after `npm ci`, it copies that build instead.
 */
export const buildCopy = (folder: string): void => {
  mkdirSync(folder, { recursive: true });
  for (const source of SOURCES)
    cpSync(join(top, source), join(folder, source), { recursive: true });
  symlinkSync(join(top, "node_modules"), join(folder, "node_modules"), "dir");
  if (isCurrent(join(top, "dist"))) {
    cpSync(join(top, "dist"), join(folder, "dist"), { recursive: true });
    return;
  }
  const { status, stdout, stderr } = spawnSync(process.execPath, [".build/build.js", "--noCheck"], {
    cwd: folder,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`the package does not build:\n${stdout}${stderr}`);
};

/** Builds outside `node_modules`. Below it, the compiler writes wrong import paths for some types. */
const updateCachedPackage = (): void => {
  mkdirSync(dirname(cachedPackage), { recursive: true });
  const next = mkdtempSync(`${cachedPackage}-`);
  // This comes first, because `isCurrent` takes its creation as the start of the build.
  mkdirSync(join(next, "dist"));
  const folder = mkdtempSync(join(tmpdir(), "quorate-build-"));
  try {
    buildCopy(folder);
    cpSync(folder, next, { recursive: true });
    // Another test file may have finished its own build meanwhile, and be reading it.
    if (isCurrent(join(cachedPackage, "dist"))) return;
    rmSync(cachedPackage, { recursive: true, force: true });
    renameSync(next, cachedPackage);
  } finally {
    for (const path of [folder, next]) rmSync(path, { recursive: true, force: true });
  }
};

/** Returns the repository's `dist` if it is up to date, and otherwise that of a fresh build. */
export const packageDist = (): string => {
  const dist = join(cachedPackage, "dist");
  const found = [join(top, "dist"), dist].find(isCurrent);
  if (found !== undefined) return found;
  updateCachedPackage();
  return dist;
};
