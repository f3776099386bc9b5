// Compares files with an earlier commit. Moving a file changes neither it nor those that import it.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { transformSync } from "esbuild";

/** Returns undefined if the command fails. */
export const runGit = (folder: string, ...args: string[]): string | undefined => {
  try {
    return execFileSync("git", args, { cwd: folder, encoding: "utf8", stdio: "pipe" }).trim();
  } catch {
    return undefined;
  }
};

const MINIFIED_IMPORT = /((?:import|export)(?:\{[^}]*\}from|\*from)?)"(\.[^"]+)";/g;

/** Drops comments and types, and sorts the imports, which then name each file by its present path. */
const normalizeCode = (
  file: string,
  text: string,
  newPaths?: ReadonlyMap<string, string>,
): string => {
  const { code } = transformSync(text, { loader: "ts", minifyWhitespace: true });
  const imports = Array.from(code.matchAll(MINIFIED_IMPORT), ([, names, specifier]) => {
    const path = posix.join(posix.dirname(file), specifier);
    return `${names} ${newPaths?.get(path) ?? path}`;
  });
  return [...imports.sort(), code.replace(MINIFIED_IMPORT, "")].join("\n");
};

/**
 * Lists those of the files and folders whose code differs from the commit `base`. Their paths start
 * in `folder`. If Git does not have that commit, as in a shallow clone, all count as changed.
 */
export const listChangedSince = (
  base: string,
  folder: string,
  paths: readonly string[],
): string[] => {
  const root = runGit(folder, "rev-parse", "--show-toplevel") ?? folder;
  const diff = runGit(root, "diff", "--name-status", "--find-renames", base, "--");
  if (diff === undefined) return [...paths];
  const untracked = runGit(root, "ls-files", "--others", "--exclude-standard") ?? "";
  // A line has a status and a path, and after a move also the new path.
  const newPaths = new Map(untracked.split("\n").map((file) => [file, file]));
  for (const line of diff.split("\n").filter(Boolean)) {
    const [, oldPath, newPath = oldPath] = line.split("\t");
    newPaths.set(oldPath, newPath);
  }
  const hasOtherCode = (oldPath: string, newPath: string): boolean => {
    const oldText = runGit(root, "show", `${base}:${oldPath}`);
    const file = join(root, newPath);
    if (oldText === undefined || !existsSync(file) || !file.endsWith(".ts")) return true;
    return (
      normalizeCode(oldPath, oldText, newPaths) !==
      normalizeCode(newPath, readFileSync(file, "utf8"))
    );
  };
  const prefix = runGit(folder, "rev-parse", "--show-prefix") ?? "";
  return paths.filter((path) => {
    const start = `${posix.join(prefix, path)}/`;
    return [...newPaths].some(
      ([oldPath, newPath]) => `${newPath}/`.startsWith(start) && hasOtherCode(oldPath, newPath),
    );
  });
};
