import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { match } from "ts-pattern";
import { findNearestNames } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import type { CatalogueEntry, Places } from "./catalogue.ts";
import { type AnyInstance, type Exports, exportsOf } from "./exports.ts";
import { specFilesIn } from "./own-specs.ts";
import { portablePath } from "./paths.ts";
import { type Target, target } from "./target.ts";

/** Where a target was found: a module's exports, and the one of them that is meant, if one is. */
export interface Place {
  /** The target as a person gave it, or would. */
  readonly text: string;
  readonly exports: Exports;
  readonly name: string | undefined;
  /** Of a file: what is exported there is all meant. Of a protocol: only its default instances are. */
  readonly everything: boolean;
  /** Of one found among others: it need not have any instance that is meant. */
  readonly isFound?: true;
  /** Of the catalogue: under what it stands there. */
  readonly family?: string;
}

/** Finds the modules that targets stand for; without any, those of the project at hand, or else of the whole catalogue. */
export const placesOf = async (targets: readonly string[], places: Places): Promise<Place[]> => {
  if (targets.length > 0)
    return (
      await Promise.all(targets.map((text) => placesAt(target(text, places.cwd), places)))
    ).flat();
  const own = (await places.own?.()) ?? [];
  return own.length > 0 ? foundIn(own, places) : wholeCatalogue(places);
};

const wholeCatalogue = async (places: Places): Promise<Place[]> =>
  Promise.all(
    (await places.catalogue()).map((entry) => placeOfEntry(entry, entry.protocol, undefined)),
  );

const foundIn = (files: readonly string[], places: Places): Promise<Place[]> =>
  Promise.all(
    files.map(async (path) => {
      const text = portablePath(places.cwd, path);
      return {
        text,
        exports: await places.load(path),
        name: undefined,
        everything: false,
        isFound: true,
      };
    }),
  );

const placesAt = async (wanted: Target, places: Places): Promise<Place[]> => {
  if (wanted.kind === "catalogue") return wholeCatalogue(places);
  if (wanted.kind !== "folder") return [await placeOf(wanted, places)];
  if (!existsSync(wanted.path))
    throw new SpecError(`there is no folder ${wanted.text}; a path is taken from ${places.cwd}`);
  const files = specFilesIn(wanted.path);
  if (files.length === 0)
    throw new SpecError(
      `no file in ${wanted.text} exports an instance: export const small = instance(spec, constants)`,
    );
  return foundIn(files, places);
};

const placeOf = (
  wanted: Exclude<Target, { kind: "folder" | "catalogue" }>,
  places: Places,
): Promise<Place> =>
  match(wanted)
    .with({ kind: "file" }, async ({ path, name }) => {
      const near = portablePath(places.cwd, path) || path;
      return { text: near, exports: await places.load(path), name, everything: true };
    })
    .with({ kind: "protocol" }, async ({ text, protocol, instance }) => {
      const entries = await places.catalogue();
      const entry = entries.find((known) => known.protocol === protocol);
      if (entry !== undefined) return placeOfEntry(entry, protocol, instance);
      return (await placeBySpec(text, entries)) ?? unknown(text, protocol, entries, places.cwd);
    })
    .exhaustive();

const placeOfEntry = async (
  entry: CatalogueEntry,
  text: string,
  name: string | undefined,
): Promise<Place> => {
  try {
    return {
      text,
      exports: exportsOf(await entry.load()),
      name,
      everything: false,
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
const placeBySpec = async (
  text: string,
  entries: readonly CatalogueEntry[],
): Promise<Place | undefined> => {
  for (const entry of entries) {
    const place = await placeOfEntry(entry, entry.protocol, text);
    if ([...place.exports.instances.values()].some((instance) => instance.target === text))
      return place;
  }
  return undefined;
};

const unknown = (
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
export const goesBy = (name: string, exported: string, instance: AnyInstance): boolean =>
  name === exported || name === instance.name || name === instance.target;
