import { existsSync } from "node:fs";
import { findProjectSpecFiles, findSpecFiles } from "../own-specs.ts";
import { parseTarget } from "../target.ts";

/** The spec files that the targets name, directly or by their folder. */
export const listNamedFiles = (targets: readonly string[], cwd: string): readonly string[] => {
  if (targets.length === 0) return findProjectSpecFiles(cwd);
  return targets.flatMap((text) => {
    const named = parseTarget(text, cwd);
    if (named.kind === "file") return [named.path];
    return named.kind === "folder" && existsSync(named.path) ? findSpecFiles(named.path) : [];
  });
};
