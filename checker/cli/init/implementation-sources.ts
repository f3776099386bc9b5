// Finds the TypeScript of a core protocol, and the entry points that export the rest of what it
// imports.
import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { CoreProtocol } from "./core-protocols.ts";
import { parseImports } from "./imports.ts";

/** The folder that contains `impl/`: the repository, or the installed package. */
const SOURCES_FOLDER = fileURLToPath(
  new URL(import.meta.url.endsWith(".ts") ? "../../.." : "../../../..", import.meta.url),
);

/** The entry points that a copy may import, with their files. The first to export a name wins. */
const ENTRY_POINTS = {
  "quorate/kit": "impl/entries/kit.ts",
  "quorate/kit/parts": "impl/entries/kit-parts.ts",
  "quorate/kit/mapping": "impl/entries/kit.mapping.ts",
  "quorate/raft": "impl/entries/raft.ts",
};

const readSource = (file: string): string => {
  const path = join(SOURCES_FOLDER, file);
  if (existsSync(path)) return readFileSync(path, "utf8");
  throw new SpecError(`init: ${path} is missing. Install quorate again.`);
};

/** Returns the path of an imported file from the repository's root, or else a package's name. */
export const resolveImport = (importer: string, from: string): string =>
  from.startsWith(".") ? posix.join(posix.dirname(importer), from) : from;

/** Reads a protocol's plan and the files to copy that it leads to, by their paths from the root. */
export const readImplementationSources = ({
  plan,
  own,
  shared,
}: CoreProtocol): Map<string, string> => {
  const isCopied = (file: string) =>
    [...own, ...shared].some((path) => file.startsWith(`impl/${path}`));
  const sources = new Map<string, string>();
  const pending = new Set([`impl/${plan.file}`]);
  for (const file of pending) {
    const text = readSource(file);
    sources.set(file, text);
    const imported = parseImports(text).map(({ from }) => resolveImport(file, from));
    for (const next of imported.filter(isCopied)) pending.add(next);
  }
  return sources;
};

export interface PublicName {
  readonly entryPoint: string;
  readonly name: string;
}

/** Tells how a user imports what a file exports under this name, if it is public. */
export type PublicNameFinder = (file: string, name: string) => PublicName | undefined;

/** The public names that an entry point does not take straight from the module that declares them. */
const INDIRECT_EXPORTS: readonly (readonly [string, PublicName])[] = [
  ["zod#z", { entryPoint: "quorate/kit", name: "z" }],
  ["impl/kit/start.ts#start", { entryPoint: "quorate/kit", name: "start" }],
  ["impl/kit/client.ts#connect", { entryPoint: "quorate/kit", name: "connect" }],
  [
    "specs/language/instance.ts#ActionsOf",
    { entryPoint: "quorate/kit/mapping", name: "ActionsOf" },
  ],
];

export const readPublicNames = (): PublicNameFinder => {
  const names = new Map(INDIRECT_EXPORTS);
  for (const [entryPoint, file] of Object.entries(ENTRY_POINTS))
    for (const statement of parseImports(readSource(file)))
      for (const { name, alias } of statement.names) {
        const key = `${resolveImport(file, statement.from)}#${name}`;
        if (!names.has(key)) names.set(key, { entryPoint, name: alias });
      }
  return (file, name) =>
    names.get(`${file}#${name}`) ??
    (file.startsWith("specs/language/") ? { entryPoint: "quorate", name } : undefined);
};
