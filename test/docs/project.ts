// Creates a user's project with Quorate installed, as the README describes.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { copyFolder, packageDist } from "../package/dist.ts";
import { TOP } from "./pages.ts";
import { type CommandResult, removeProgress } from "./transcript.ts";

// Commands must not inherit the variables of Vitest and npm, or find this repository's tools.
const PATH = (process.env.PATH ?? "")
  .split(":")
  .filter((folder) => !folder.includes("node_modules"));
const environment = () => ({
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => ["HOME", "TMPDIR", "LANG"].includes(name)),
  ),
  PATH: PATH.join(":"),
  NO_COLOR: "1",
});

/** Runs a shell command, with `npx` limited to installed tools. It merges stderr into stdout. */
export const runLine = (folder: string, line: string): CommandResult => {
  const command = `${line.replace(/^npx /, "node_modules/.bin/")} 2>&1`;
  const { status, stdout, error } = spawnSync("sh", ["-c", command], {
    cwd: folder,
    env: environment(),
    encoding: "utf8",
  });
  if (error) throw error;
  return { status, output: removeProgress(stdout) };
};

/** Puts the built package into a new folder. */
export const installQuorate = (folder: string): void => {
  mkdirSync(folder);
  for (const source of ["package.json", "specs", "impl"])
    cpSync(join(TOP, source), join(folder, source), { recursive: true });
  copyFolder(packageDist(), join(folder, "dist"));
  symlinkSync(join(TOP, "node_modules"), join(folder, "node_modules"), "dir");
};

/** Creates a project with these files. The caller must remove the parent of the returned folder. */
export const createProject = (
  files: readonly { readonly name: string; readonly text: string }[],
): string => {
  const folder = join(mkdtempSync(join(tmpdir(), "quorate-readme-")), "project");
  const modules = join(folder, "node_modules");
  mkdirSync(join(modules, ".bin"), { recursive: true });
  installQuorate(join(modules, "quorate"));
  symlinkSync("../quorate/dist/checker/cli/main.js", join(modules, ".bin/quorate"));
  for (const name of [
    "vitest",
    "fast-check",
    "redis",
    "express",
    "pg",
    "@electric-sql",
    "z3-solver",
  ])
    symlinkSync(join(TOP, "node_modules", name), join(modules, name), "dir");
  for (const tool of ["tsc", "tsx", "vitest"])
    symlinkSync(join(TOP, "node_modules/.bin", tool), join(modules, ".bin", tool));
  writeFileSync(
    join(folder, "package.json"),
    JSON.stringify({ name: "project", private: true, type: "module" }),
  );
  // The porting guide has its reader save a port in the project.
  cpSync(join(TOP, "docs/ports"), folder, { recursive: true });
  for (const { name, text } of files) writeFileSync(join(folder, name), text);
  return folder;
};
