// The package's `dist` with its declarations, which takes much longer than what `build.setup.ts` compiles.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, rmSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { changed, SOURCES, top } from "../build.setup.ts";

/** A copy of the sources: the source maps lead to where they are compiled. */
const copy = join(top, "node_modules/.cache/quorate/package");

/** Each build makes the folder anew before it reads a source. */
const isCurrent = (dist: string): boolean => {
  const begun = statSync(dist, { throwIfNoEntry: false })?.birthtimeMs ?? 0;
  return SOURCES.every((source) => changed(join(top, source)) < begun);
};

/** Copies the sources into the folder, and builds the package there. */
export const buildCopy = (folder: string): void => {
  mkdirSync(folder, { recursive: true });
  for (const source of SOURCES)
    cpSync(join(top, source), join(folder, source), { recursive: true });
  symlinkSync(join(top, "node_modules"), join(folder, "node_modules"), "dir");
  const { status, stdout, stderr } = spawnSync(process.execPath, [".build/build.js", "--noCheck"], {
    cwd: folder,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`the package does not build:\n${stdout}${stderr}`);
};

/** That of `npm ci` or `npm run build`, unless something has changed since. */
export const packageDist = (): string => {
  const dist = join(copy, "dist");
  const found = [join(top, "dist"), dist].find(isCurrent);
  if (found !== undefined) return found;
  rmSync(copy, { recursive: true, force: true });
  buildCopy(copy);
  return dist;
};
