// Paths for output. The functions take `node:path` as a parameter so that the rules of Windows can be tested anywhere.

import type { PlatformPath } from "node:path";
import nodePath from "node:path";

/** A relative path with forward slashes, which every shell on Windows accepts too. It is absolute on another drive. */
export const toPortablePath = (from: string, to: string, path: PlatformPath = nodePath): string =>
  path.relative(from, to).replaceAll(path.sep, "/");

/** The specifier with which a module in `folder` imports `file`. */
export const toImportSpecifier = (
  folder: string,
  file: string,
  path: PlatformPath = nodePath,
): string => {
  const relative = toPortablePath(folder, file, path);
  if (path.isAbsolute(relative))
    return `file:${relative.startsWith("//") ? "" : "///"}${encodeURI(relative)}`;
  return relative.startsWith("../") ? relative : `./${relative}`;
};

/** A word as it is written on a command line, so that a shell takes it for this very word, whatever stands in it. */
export const quoteForShell = (word: string): string => {
  if (/^[\w./#:,=@%+-]+$/.test(word)) return word;
  return /["$`\\!]/.test(word) ? `'${word.replaceAll("'", `'\\''`)}'` : `"${word}"`;
};
