// Finds cycles between files. The rule of dependency-cruiser would search the whole graph again for
// each import, whereas this visits each file once.
import type { Import } from "./folder-cycles.ts";

/** Returns the files of each cycle that it meets. It meets at least one if there are any. */
export const findFileCycles = (imports: readonly Import[]): string[][] => {
  const importsByFile = new Map<string, string[]>();
  for (const { from, to } of imports)
    importsByFile.set(from, [...(importsByFile.get(from) ?? []), to]);
  const cycles: string[][] = [];
  const visited = new Set<string>();
  const visit = (file: string, path: readonly string[]): void => {
    if (path.includes(file)) cycles.push(path.slice(path.indexOf(file)));
    if (visited.has(file)) return;
    visited.add(file);
    for (const next of importsByFile.get(file) ?? []) visit(next, [...path, file]);
  };
  for (const file of importsByFile.keys()) visit(file, []);
  return cycles;
};
