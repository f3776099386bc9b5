import { spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync } from "node:fs";
import { join } from "node:path";

/** Compiles a Go file with one dependency. Returns the program's path, or undefined if Go is missing or cannot get the module. */
export const buildGoProgram = (
  source: string,
  dependency: string,
  folder: string,
): string | undefined => {
  const cwd = mkdtempSync(join(folder, "go-"));
  copyFileSync(source, join(cwd, "main.go"));
  for (const command of ["mod init program", `get ${dependency}`, "build -o program ."]) {
    const { status, stderr } = spawnSync("go", command.split(" "), { cwd, encoding: "utf8" });
    if (status === 0) continue;
    process.stderr.write(stderr ?? "");
    return undefined;
  }
  return join(cwd, "program");
};
