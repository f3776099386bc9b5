import { existsSync } from "node:fs";
import { ownSpecFiles, specFilesIn } from "../own-specs.ts";
import { target } from "../target.ts";

/** The spec files that the targets name, directly or by their folder. */
export const listNamedFiles = (targets: readonly string[], cwd: string): readonly string[] => {
  if (targets.length === 0) return ownSpecFiles(cwd);
  return targets.flatMap((text) => {
    const named = target(text, cwd);
    if (named.kind === "file") return [named.path];
    return named.kind === "folder" && existsSync(named.path) ? specFilesIn(named.path) : [];
  });
};
