import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { top } from "../../build.setup.ts";

/** The commit of 0.13.0, from which a rolling upgrade starts. */
export const PREVIOUS_RELEASE = "824a7f59";

/** Below node_modules, a release finds today's dependencies. */
const CACHE = join(top, "node_modules/.cache/releases");

/** Tests need only the compiled modules. Benchmarks need the package as users get it. */
type BuildForm = "modules" | "package";

const compile = (folder: string, form: BuildForm): void => {
  const archive = join(folder, "release.tar");
  execFileSync("git", ["archive", "--output", archive, PREVIOUS_RELEASE], { cwd: top });
  execFileSync("tar", ["-xf", archive], { cwd: folder });
  rmSync(archive);
  const tsc = join(top, "node_modules/typescript/bin/tsc");
  const flags = ["--project", "tsconfig.build.json", "--noCheck", "--declaration", "false"];
  const args = form === "modules" ? [tsc, ...flags] : [".build/build.js", "--noCheck"];
  execFileSync(process.execPath, args, { cwd: folder });
};

/** Compiles the previous release, unless that is cached. Returns the folder that holds its `dist`. */
export const buildRelease = (form: BuildForm = "modules"): string => {
  const folder = join(CACHE, `${PREVIOUS_RELEASE}-${form}`);
  if (existsSync(folder)) return folder;
  mkdirSync(CACHE, { recursive: true });
  // The folder gets its name last, so that no test finds half of a build.
  const unfinished = mkdtempSync(`${folder}-`);
  try {
    compile(unfinished, form);
    renameSync(unfinished, folder);
  } catch (error) {
    rmSync(unfinished, { recursive: true });
    // Another test file may have finished the same build first.
    if (!existsSync(folder)) throw error;
  }
  return folder;
};
