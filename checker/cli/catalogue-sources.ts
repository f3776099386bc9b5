// Collects the source files of a catalogue spec, rewritten so that they work in a user's project.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, posix, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { catalogue } from "../../specs/index.ts";
import { findNearestNames } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { parseHeaderField } from "./spec-header.ts";

/** The package ships the TypeScript of `specs/` beside `dist/`. */
const SPECS_FOLDER = fileURLToPath(
  new URL(import.meta.url.endsWith(".ts") ? "../../specs" : "../../../specs", import.meta.url),
);

const RELATIVE_IMPORT = /(?<=\bfrom ")\.\.?\/[^"]+(?=")/g;

/** Specs of every family import this file. A copy keeps it nearby, and so needs no more folders. */
const SHARED_FILE = "expect-one-of.ts";

export interface CatalogueSources {
  /** The path of the file that exports the instances and mutants. */
  readonly entry: string;
  /** Maps the path of each file below `specs/` to its path in the copy. */
  readonly layout: ReadonlyMap<string, string>;
  /** The text of each file, by its path in the copy. */
  readonly files: Readonly<Record<string, string>>;
}

/** Reads a protocol's instances, any further files below `specs/`, and all that these import. */
export const readCatalogueSources = (
  protocol: string,
  furtherFiles: readonly string[] = [],
): CatalogueSources => {
  const entry = findInstancesFile(protocol);
  const texts = new Map<string, string>();
  const pending = new Set([entry, ...furtherFiles]);
  for (const file of pending) {
    const text = readFileSync(join(SPECS_FOLDER, file), "utf8").replace(RELATIVE_IMPORT, (path) => {
      const imported = resolveImport(file, path);
      if (imported.startsWith("language/")) return "quorate";
      pending.add(imported);
      return path;
    });
    texts.set(file, removeImportMeta(text));
  }
  const layout = placeFiles([...pending]);
  const locate = (file: string) => layout.get(file) as string;
  const files = [...texts].map(([file, text]) => [
    locate(file),
    text.replace(RELATIVE_IMPORT, (path) =>
      toSpecifier(locate(file), locate(resolveImport(file, path))),
    ),
  ]);
  return { entry: locate(entry), layout, files: Object.fromEntries(files) };
};

const resolveImport = (importer: string, path: string): string =>
  posix.join(posix.dirname(importer), path);

/** Returns the relative path by which one file of a copy imports another. */
export const toSpecifier = (importer: string, file: string): string => {
  const path = posix.relative(posix.dirname(importer), file);
  return path.startsWith("../") ? path : `./${path}`;
};

/** A copy is already in a folder of its protocol, so `FAMILY/PROTOCOL/FILE` becomes `FAMILY/FILE`. */
const dropProtocolFolder = (file: string): string => file.replace(/^([^/]+)\/[^/]+\//, "$1/");

/** Gives each file its path below the deepest folder that contains them all. */
const placeFiles = (files: readonly string[]): Map<string, string> => {
  const paths = files.filter((file) => file !== SHARED_FILE).map(dropProtocolFolder);
  let root = posix.dirname(paths[0]);
  while (root !== "." && paths.some((path) => !path.startsWith(`${root}/`)))
    root = posix.dirname(root);
  return new Map(
    files.map((file) => [
      file,
      file === SHARED_FILE ? file : posix.relative(root, dropProtocolFolder(file)),
    ]),
  );
};

/** Returns what a built-in spec leaves out of its protocol, as its opening comment says. */
export const readSimplifications = (family: string, protocol: string): string | undefined => {
  const file = findSpecsFile(`${protocol}.ts`, family);
  return file && parseHeaderField(readFileSync(join(SPECS_FOLDER, file), "utf8"), "Simplified");
};

/** Looks in a family's folder, or in all of them. Returns the path below `specs/`. */
const findSpecsFile = (name: string, family = "."): string | undefined => {
  const folder = join(SPECS_FOLDER, family);
  if (!existsSync(folder)) return undefined;
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .map((file) => posix.join(family, ...file.split(sep)))
    .find((file) => posix.basename(file) === name);
};

const findInstancesFile = (protocol: string): string => {
  const names = catalogue.map((entry) => entry.protocol);
  if (!names.includes(protocol)) {
    const nearest = findNearestNames(protocol, names);
    throw new SpecError(
      `init: unknown protocol ${JSON.stringify(protocol)}${nearest.length > 0 ? `; did you mean ${nearest.join(" or ")}?` : "."} \`quorate list catalogue\` lists all protocols.`,
    );
  }
  const found = findSpecsFile(`${protocol}.instances.ts`);
  if (found === undefined)
    throw new SpecError(
      `init: the source of ${protocol} is missing from ${SPECS_FOLDER}. Install quorate again.`,
    );
  return found;
};

/**
 * `import.meta` does not compile in a CommonJS project, and the command line finds the module of an
 * exported instance without it.
 */
const removeImportMeta = (text: string): string => {
  const without = text.replace(/^const instance = instancesOf\(import\.meta\.url\);(\r?\n)+/m, "");
  if (without !== text) return without.replace(/\binstancesOf\b/, "instance");
  return text.replace(/\binstancesOf\(\s*import\.meta\.url[^;]*\);/, "instancesOf(undefined);");
};
