import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { match } from "ts-pattern";
import { findNearestNames } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { toPortablePath } from "../paths.ts";
import { type AnyInstance, classifyExports, type ModuleExports } from "./module-exports.ts";
import { type ParsedTarget, parseTarget } from "./parse-target.ts";
import { findSpecFiles } from "./spec-files.ts";
import type { CatalogueEntry, TargetSources } from "./target-sources.ts";

/** Where a target was found: a module's exports, and the one of them that is meant, if one is. */
export interface ResolvedTarget {
  /** The target as a person gave it, or would. */
  readonly text: string;
  readonly exports: ModuleExports;
  readonly name: string | undefined;
  /** Of a file: what is exported there is all meant. Of a protocol: only its default instances are. */
  readonly isFile: boolean;
  /** Of one found among others: it need not have any instance that is meant. */
  readonly isDiscovered?: true;
  /** Of the catalogue: under what it stands there. */
  readonly family?: string;
}

/** Finds the modules that targets stand for; without any, those of the project at hand, or else of the whole catalogue. */
export const resolveTargets = async (
  targets: readonly string[],
  places: TargetSources,
): Promise<ResolvedTarget[]> => {
  if (targets.length > 0)
    return (
      await Promise.all(targets.map((text) => resolveTarget(parseTarget(text, places.cwd), places)))
    ).flat();
  const own = (await places.findProjectFiles?.()) ?? [];
  return own.length > 0 ? resolveDiscoveredFiles(own, places) : resolveCatalogue(places);
};

const resolveCatalogue = async (places: TargetSources): Promise<ResolvedTarget[]> =>
  Promise.all(
    (await places.catalogue()).map((entry) =>
      resolveCatalogueEntry(entry, entry.protocol, undefined),
    ),
  );

const resolveDiscoveredFiles = (
  files: readonly string[],
  places: TargetSources,
): Promise<ResolvedTarget[]> =>
  Promise.all(
    files.map(async (path) => {
      const text = toPortablePath(places.cwd, path);
      return {
        text,
        exports: await places.load(path),
        name: undefined,
        isFile: false,
        isDiscovered: true,
      };
    }),
  );

const resolveTarget = async (
  wanted: ParsedTarget,
  places: TargetSources,
): Promise<ResolvedTarget[]> => {
  if (wanted.kind === "catalogue") return resolveCatalogue(places);
  if (wanted.kind !== "folder") return [await resolveModule(wanted, places)];
  if (!existsSync(wanted.path))
    throw new SpecError(`there is no folder ${wanted.text}; a path is taken from ${places.cwd}`);
  const files = findSpecFiles(wanted.path);
  if (files.length === 0)
    throw new SpecError(
      `no file in ${wanted.text} exports an instance: export const small = instance(spec, constants)`,
    );
  return resolveDiscoveredFiles(files, places);
};

const resolveModule = (
  wanted: Exclude<ParsedTarget, { kind: "folder" | "catalogue" }>,
  places: TargetSources,
): Promise<ResolvedTarget> =>
  match(wanted)
    .with({ kind: "file" }, async ({ path, name }) => {
      const near = toPortablePath(places.cwd, path) || path;
      return { text: near, exports: await places.load(path), name, isFile: true };
    })
    .with({ kind: "protocol" }, async ({ text, protocol, instance }) => {
      const entries = await places.catalogue();
      const entry = entries.find((known) => known.protocol === protocol);
      if (entry !== undefined) return resolveCatalogueEntry(entry, protocol, instance);
      return (
        (await resolveBySpecName(text, entries)) ??
        throwUnknownProtocol(text, protocol, entries, places.cwd)
      );
    })
    .exhaustive();

const resolveCatalogueEntry = async (
  entry: CatalogueEntry,
  text: string,
  name: string | undefined,
): Promise<ResolvedTarget> => {
  try {
    return {
      text,
      exports: classifyExports(await entry.load()),
      name,
      isFile: false,
      family: entry.family,
    };
  } catch (cause) {
    throw new SpecError(
      `cannot load the protocol ${entry.protocol}: ${cause instanceof Error ? cause.message : String(cause)}`,
      { cause },
    );
  }
};

/** A protocol may hold several specs, and each target bears its spec's name. */
const resolveBySpecName = async (
  text: string,
  entries: readonly CatalogueEntry[],
): Promise<ResolvedTarget | undefined> => {
  for (const entry of entries) {
    const place = await resolveCatalogueEntry(entry, entry.protocol, text);
    if ([...place.exports.instances.values()].some((instance) => instance.target === text))
      return place;
  }
  return undefined;
};

const throwUnknownProtocol = (
  text: string,
  protocol: string,
  entries: readonly CatalogueEntry[],
  cwd: string,
): never => {
  const files = [".ts", ".js"]
    .map((extension) => `./${text}${extension}`)
    .filter((file) => existsSync(resolve(cwd, file)));
  const close = [
    ...files,
    ...findNearestNames(
      protocol,
      entries.map((entry) => entry.protocol),
    ),
  ];
  throw new SpecError(
    `unknown protocol "${protocol}"${text === protocol ? "" : ` (of "${text}")`}${close.length > 0 ? `; did you mean ${close.join(" or ")}?` : "."} \`quorate list catalogue\` lists all protocols. A file is given by its path: ./path/to/spec.ts`,
  );
};

/** Whether a name means this instance: its own, its whole target, or the one under which it is exported. */
export const matchesName = (name: string, exported: string, instance: AnyInstance): boolean =>
  name === exported || name === instance.name || name === instance.target;
