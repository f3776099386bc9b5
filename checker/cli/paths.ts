// Formats paths and arguments for commands and imports that users will copy. The functions take
// `node:path` as a parameter, so that the Windows rules can be tested on any system.

import type { PlatformPath } from "node:path";
import nodePath from "node:path";

/**
 * Returns a relative path with forward slashes, which every Windows shell accepts too. A path on
 * another drive stays absolute.
 */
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

/** Quotes an argument if necessary, so that a shell passes it on unchanged. */
export const quoteForShell = (word: string): string => {
  if (/^[\w./#:,=@%+-]+$/.test(word)) return word;
  return /["$`\\!]/.test(word) ? `'${word.replaceAll("'", `'\\''`)}'` : `"${word}"`;
};
