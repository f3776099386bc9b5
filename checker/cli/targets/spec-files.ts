// Finds the spec files of a user's project by looking for exported instances in their text.
// Importing a file would run it, so no other file is imported.
import { accessSync, constants, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type ParsedTarget, parseTarget } from "./parse-target.ts";

const SKIPPED_FOLDERS = new Set(["node_modules", "dist", "build", "coverage"]);
const MODULE_FILE = /(?<!\.d|\.test)\.[cm]?[jt]s$/;
const EXPORTS_INSTANCE = /^export\b.*\binstance\s*\(/m;
const IMPORTS_INSTANCE = /^import\s*\{[^}]*\binstance(sOf)?\b/m;

export const SCENARIO_FILE = /\.scenario\.[cm]?[jt]s$/;

/** A project may contain folders of other users, such as the volume of a container. */
const isReadableFolder = (path: string): boolean => {
  try {
    accessSync(path, constants.R_OK);
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
};

/** Like `parseTarget`, but a bare name such as `specs` is a folder if it holds a wanted file. */
export const classifyTarget = (
  text: string,
  cwd: string,
  isWanted = isSpecOrScenarioFile,
): ParsedTarget => {
  const parsed = parseTarget(text, cwd);
  const path = resolve(cwd, text);
  const isFolder =
    parsed.kind === "protocol" &&
    text !== "" &&
    isReadableFolder(path) &&
    findSpecFiles(path, isWanted).length > 0;
  return isFolder ? { kind: "folder", text, path } : parsed;
};

/** Finds the files under a folder that export instances, or else match `isWanted`, sorted by path. */
export const findSpecFiles = (folder: string, isWanted = isSpecFile): string[] =>
  readdirSync(folder, { withFileTypes: true })
    .sort((one, other) => (one.name < other.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory())
        return entry.name.startsWith(".") ||
          SKIPPED_FOLDERS.has(entry.name) ||
          !isReadableFolder(path)
          ? []
          : findSpecFiles(path, isWanted);
      return entry.isFile() && isWanted(path) ? [path] : [];
    });

export const isSpecFile = (path: string): boolean =>
  MODULE_FILE.test(path) &&
  existsSync(path) &&
  mayExportInstances(readFileSync(path, "utf8").trimStart());

/** Other tools use this file name too, so the file must also mention the module. */
export const isScenarioFile = (path: string): boolean =>
  SCENARIO_FILE.test(path) &&
  existsSync(path) &&
  /["']quorate\/async["']/.test(readFileSync(path, "utf8"));

export const isSpecOrScenarioFile = (path: string): boolean =>
  isSpecFile(path) || isScenarioFile(path);

/**
 * An exported array or object may be filled anywhere in the file, so the call and the export need
 * not be on one line.
 */
const mayExportInstances = (text: string): boolean =>
  EXPORTS_INSTANCE.test(text) ||
  (IMPORTS_INSTANCE.test(text) && /\binstance\s*\(/.test(text) && /^export\b/m.test(text));

/**
 * Finds the spec files of the project that contains `folder`. There are none outside a project, or
 * in a clone of Quorate, whose specs are the catalogue.
 */
export const findProjectSpecFiles = (folder: string, isWanted = isSpecFile): string[] => {
  const manifest = join(folder, "package.json");
  if (existsSync(manifest))
    return readPackageName(manifest) === "quorate" ? [] : findSpecFiles(folder, isWanted);
  return dirname(folder) === folder ? [] : findProjectSpecFiles(dirname(folder), isWanted);
};

const LITERAL_NAME = /\bname:\s*["'][^"'\\]*["']\s*[,}]/g;
const OTHER_MODULE = /\b(?:from\s*|(?:import|require)\s*\(\s*)["'`](?!quorate["'`]|node:)/;

/**
 * Lists the project's files that may export a spec with this name. Importing a file runs it, so one
 * that spells out other names and imports no spec is left out.
 */
export const listCandidateFiles = (name: string, cwd: string): string[] =>
  findProjectSpecFiles(cwd).filter((path) => {
    const source = readFileSync(path, "utf8");
    const computesName = /\bname\s*[:,}]/.test(source.replace(LITERAL_NAME, ""));
    return source.includes(name) || computesName || OTHER_MODULE.test(source);
  });

const readPackageName = (manifest: string): unknown => {
  try {
    return JSON.parse(readFileSync(manifest, "utf8"))?.name;
  } catch {
    return undefined;
  }
};

/** Lists the spec and scenario files that the targets name, or may name. */
export const listNamedFiles = (targets: readonly string[], cwd: string): readonly string[] => {
  if (targets.length === 0) return findProjectSpecFiles(cwd, isSpecOrScenarioFile);
  return targets.flatMap((text) => {
    const named = classifyTarget(text, cwd);
    if (named.kind === "protocol") return listCandidateFiles(named.protocol, cwd);
    if (named.kind === "file") return [named.path];
    return named.kind === "folder" && existsSync(named.path)
      ? findSpecFiles(named.path, isSpecOrScenarioFile)
      : [];
  });
};
