// Reads the source files of a spec, so that reports can quote them.
import { dirname, fileUrlToPath, isFile, readTextFile, resolve } from "../platform/files.ts";

/** The original text of a source file, and its path. */
export interface SourceText {
  readonly path: string;
  readonly text: string;
}

/**
 * Reads the module and then the files that it imports by relative paths, breadth first. Files that
 * cannot be read are skipped; it never throws.
 */
export const readModuleSources = (module: string, maxFiles = 40): SourceText[] => {
  const found: SourceText[] = [];
  const queue = [toFilePath(module)];
  const seen = new Set(queue);
  for (
    let path = queue.shift();
    path !== undefined && found.length < maxFiles;
    path = queue.shift()
  ) {
    const source = readSource(path);
    if (source === undefined) continue;
    found.push(source);
    for (const imported of findRelativeImports(source.text, path)) {
      if (!seen.has(imported)) queue.push(imported);
      seen.add(imported);
    }
  }
  return found;
};

const toFilePath = (module: string): string => {
  try {
    return module.startsWith("file:")
      ? fileUrlToPath(module.replace(/[?#].*$/, ""))
      : resolve(module);
  } catch {
    return module;
  }
};

/**
 * Reads one file. For a built module the source map has the original text, or the path of its
 * file. The package contains `specs/` for this reason.
 */
const readSource = (path: string): SourceText | undefined => {
  try {
    if (isFile(`${path}.map`)) {
      const { sources, sourcesContent } = JSON.parse(readTextFile(`${path}.map`));
      const original = resolve(dirname(path), sources?.[0] ?? path);
      if (typeof sourcesContent?.[0] === "string")
        return { path: original, text: sourcesContent[0] };
      if (isFile(original)) return { path: original, text: readTextFile(original) };
    }
    return { path, text: readTextFile(path) };
  } catch {
    return undefined;
  }
};

/**
 * Resolves relative imports next to the module that runs. The source says `.ts` even if the file
 * there is a built `.js`. The language's own files are left out.
 */
const findRelativeImports = (text: string, importer: string): string[] =>
  [...text.matchAll(/\bfrom\s+["'](\.{1,2}\/[^"']+)["']/g)]
    .map(([, specifier]) => resolve(dirname(importer), specifier))
    .flatMap((path) => listCandidatePaths(path).find(isFile) ?? [])
    .filter((path) => !/[/\\]specs[/\\]language[/\\]/.test(path));

const listCandidatePaths = (path: string): string[] => [
  path,
  path.replace(/\.ts$/, ".js"),
  path.replace(/\.([cm]?)js$/, ".$1ts"),
  ...[".ts", ".js", "/index.ts", "/index.js"].map((extension) => path + extension),
];
