import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { top } from "../../build.setup.ts";

/** The commits of the releases that tests name. */
export const RELEASES = {
  "0.5.0": "b25b1219",
  "0.6.0": "02165784",
  "0.7.0": "c9d91443",
  "0.8.0": "455d660f",
  "0.9.0": "9602cbc5",
  "0.10.0": "3f27f52a",
  "0.11.0": "52b1a6c1",
  "0.12.0": "f847b30c",
} as const;

export const PREVIOUS_RELEASE: string = RELEASES["0.12.0"];

/** Below node_modules, a release finds today's dependencies. */
const CACHE = join(top, "node_modules/.cache/releases");

/** Tests need only the compiled modules. Benchmarks need the package as users get it. */
type BuildForm = "modules" | "package";

const compile = (commit: string, folder: string, form: BuildForm): void => {
  const archive = join(folder, "release.tar");
  execFileSync("git", ["archive", "--output", archive, commit], { cwd: top });
  execFileSync("tar", ["-xf", archive], { cwd: folder });
  rmSync(archive);
  const tsc = join(top, "node_modules/typescript/bin/tsc");
  const flags = ["--project", "tsconfig.build.json", "--noCheck", "--declaration", "false"];
  const args = form === "modules" ? [tsc, ...flags] : [".build/build.js", "--noCheck"];
  execFileSync(process.execPath, args, { cwd: folder });
};

/** Compiles a commit of this repository, unless that is cached. Returns the folder that holds its `dist`. */
export const buildRelease = (commit: string, form: BuildForm = "modules"): string => {
  const folder = join(CACHE, `${commit}-${form}`);
  if (existsSync(folder)) return folder;
  mkdirSync(CACHE, { recursive: true });
  // The folder gets its name last, so that no test finds half of a build.
  const unfinished = mkdtempSync(`${folder}-`);
  try {
    compile(commit, unfinished, form);
    renameSync(unfinished, folder);
  } catch (error) {
    rmSync(unfinished, { recursive: true });
    // Another test file may have finished the same build first.
    if (!existsSync(folder)) throw error;
  }
  return folder;
};
