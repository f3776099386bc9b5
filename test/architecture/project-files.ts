import { readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve, sep } from "node:path";

/** The root of the repository. */
export const ROOT = resolve(import.meta.dirname, "../..");

const GENERATED = new Set([".git", "node_modules", "dist", "coverage", ".quorate"]);

const listFilesIn = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (GENERATED.has(entry.name)) return [];
    const path = join(folder, entry.name);
    if (path === join(ROOT, "docs/reference/api")) return [];
    return entry.isDirectory() ? listFilesIn(path) : [relative(ROOT, path).split(sep).join("/")];
  });

/**
 * Lists all files except generated ones. It avoids git, so that it works in an unpacked archive.
 */
export const listProjectFiles = (): string[] => listFilesIn(ROOT);

export const readProjectFile = (file: string): string => readFileSync(join(ROOT, file), "utf8");

/** The lines of these files that match, as `file:line: text`. */
export const findMatchingLines = (pattern: RegExp, paths: readonly string[]): string[] =>
  paths.flatMap((file) => {
    const text = readProjectFile(file);
    // Few files have a match, so the others are not split into lines.
    if (!new RegExp(pattern, `${pattern.flags}m`).test(text)) return [];
    return text
      .split("\n")
      .flatMap((line, i) => (pattern.test(line) ? [`${file}:${i + 1}: ${line.trim()}`] : []));
  });
