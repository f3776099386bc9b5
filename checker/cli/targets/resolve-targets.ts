// Finds and loads the module that each target refers to: a file, the spec files in a folder, a spec
// of the project, or a protocol of the catalogue.
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { findNearestNames, suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { findTopics } from "../../../specs/topics.ts";
import { toPortablePath } from "../paths.ts";
import { mayHideBuiltIn } from "./built-in-names.ts";
import {
  type AnyInstance,
  classifyExports,
  listExportMembers,
  type ModuleExports,
} from "./module-exports.ts";
import { type ParsedTarget, parseTarget } from "./parse-target.ts";
import { findProjectSpecs, type ProjectSpec } from "./project-specs.ts";
import { classifyTarget, findScenarioFiles, findSpecFiles } from "./spec-files.ts";
import type { CatalogueEntry, TargetSources } from "./target-sources.ts";

/** A loaded module, and the name that the target selects in it, if any. */
export interface ResolvedTarget {
  /** The module's name as a user would type it. */
  readonly text: string;
  readonly exports: ModuleExports;
  readonly name: string | undefined;
  /**
   * True if the user named the file, which selects all its instances and not only the default ones.
   */
  readonly isFile: boolean;
  /** True if the file was found by scanning a folder. It may then have no default instance. */
  readonly isDiscovered?: true;
  /** The family of a catalogue protocol, such as `consensus`. */
  readonly family?: string;
  /** The project's spec that the target names. Its file may have others. */
  readonly specName?: string;
  readonly hasCataloguePrefix?: true;
}

/** A folder has scenarios, but no specs. */
export class OnlyScenariosError extends SpecError {}

/**
 * Loads the targets' modules. Without targets, it loads the project's spec files, or the whole
 * catalogue if there are none.
 */
export const resolveTargets = async (
  targets: readonly string[],
  sources: TargetSources,
): Promise<ResolvedTarget[]> => {
  if (targets.length > 0)
    return (
      await Promise.all(
        targets.map((text) => resolveTarget(parseTarget(text, sources.cwd), sources)),
      )
    ).flat();
  const projectFiles = (await sources.findProjectFiles?.()) ?? [];
  return projectFiles.length > 0
    ? resolveDiscoveredFiles(projectFiles, sources)
    : resolveCatalogue(sources);
};

/** Whether the targets stand for every protocol of the catalogue, and for nothing else. */
export const isWholeCatalogue = async (
  targets: readonly string[],
  sources: TargetSources,
): Promise<boolean> =>
  targets.length > 0
    ? targets.every((target) => target === "catalogue")
    : ((await sources.findProjectFiles?.()) ?? []).length === 0;

const resolveCatalogue = async (sources: TargetSources): Promise<ResolvedTarget[]> =>
  Promise.all(
    (await sources.catalogue()).map((entry) =>
      resolveCatalogueEntry(entry, entry.protocol, undefined),
    ),
  );

const resolveDiscoveredFiles = async (
  files: readonly string[],
  sources: TargetSources,
): Promise<ResolvedTarget[]> => {
  const resolved: ResolvedTarget[] = [];
  for (const path of files) {
    try {
      const [text, exports] = [toPortablePath(sources.cwd, path), await sources.load(path)];
      resolved.push({ text, exports, name: undefined, isFile: false, isDiscovered: true });
    } catch (error) {
      if (sources.onLoadError === undefined) throw error;
      sources.onLoadError(error);
    }
  }
  return resolved;
};

/** Other tools select a part of a file with a colon. A number after it is a line, not a name. */
const rejectColonBeforeName = ({ kind, text }: ParsedTarget, cwd: string): void => {
  const [, file, name] = /^(.+\.[cm]?[jt]s)::?([^:]+)$/.exec(text) ?? [];
  if (kind === "file" || file === undefined || !existsSync(resolve(cwd, file))) return;
  const meant = /^\d+$/.test(name) ? file : `${file}#${name}`;
  throw new SpecError(
    `unknown target "${text}"; did you mean ${meant}? To select an export of a file, put # before its name.`,
  );
};

const resolveTarget = async (
  parsed: ParsedTarget,
  sources: TargetSources,
): Promise<ResolvedTarget[]> => {
  rejectColonBeforeName(parsed, sources.cwd);
  if (parsed.kind === "catalogue") return resolveCatalogue(sources);
  if (parsed.kind === "protocol") return resolveName(parsed.text, sources);
  if (parsed.kind === "file") {
    const { path, name } = parsed;
    const text = toPortablePath(sources.cwd, path) || path;
    return [{ text, exports: await sources.load(path), name, isFile: true }];
  }
  if (!existsSync(parsed.path))
    throw new SpecError(`no such folder: ${parsed.text} (in ${sources.cwd})`);
  const files = findSpecFiles(parsed.path, sources.finder);
  if (files.length === 0 && findScenarioFiles(parsed.path, sources.finder).length > 0)
    throw new OnlyScenariosError(
      `no file in ${parsed.text} exports an instance. Its scenarios can only be run by quorate check, without the options for specs.`,
    );
  if (files.length === 0)
    throw new SpecError(
      `no file in ${parsed.text} exports an instance. Add one, for example: export const small = instance(spec, constants)`,
    );
  return resolveDiscoveredFiles(files, sources);
};

/** Selects a built-in spec even if the project has one of the same name. */
export const CATALOGUE_PREFIX = "catalogue/";

/** Looks for a spec of the project, then for a folder, and then in the catalogue. */
const resolveName = async (text: string, sources: TargetSources): Promise<ResolvedTarget[]> => {
  const [protocol, afterPrefix] = text.split("/");
  const protocols = (await sources.catalogue()).map((entry) => entry.protocol);
  const isBuiltIn = protocols.includes(protocol);
  const hint = `For the built-in spec, use ${CATALOGUE_PREFIX}${text}.`;
  const folder = classifyTarget(text, sources.cwd, sources.finder, findSpecFiles);
  // Any other name after the prefix may be an instance of a shop's spec called "catalogue".
  const isPrefixed = text.startsWith(CATALOGUE_PREFIX);
  if (isPrefixed && protocols.includes(afterPrefix) && folder.kind !== "folder")
    return [await resolvePrefixed(text, sources)];
  const isAmbiguous = () =>
    folder.kind === "folder" ||
    (sources.findProjectFiles !== undefined &&
      mayHideBuiltIn(protocol, sources.cwd, sources.finder));
  if (isBuiltIn && !isAmbiguous()) return [await resolveBuiltIn(text, sources)];
  // The broken files of a folder are reported when it is loaded.
  const searched = folder.kind === "folder" ? { ...sources, notify: () => {} } : sources;
  const specs = await findProjectSpecs(text, searched).catch((cause) => {
    throw isBuiltIn && cause instanceof SpecError
      ? new SpecError(`${cause.message}\n${hint}`, { cause })
      : cause;
  });
  const own = specs.flatMap((spec) => selectInProject(spec, text, specs.length > 1));
  const isFolder = own.length === 0 && folder.kind === "folder";
  if (isFolder) own.push(...(await resolveTarget(folder, sources)));
  if (own.length > 0 || isFolder) {
    if (isBuiltIn && own.length > 0)
      sources.notify?.(
        `note: ${text} selects ${own.map((each) => each.text).join(", ")}, which hides the built-in ${protocol}. For that one, use ${CATALOGUE_PREFIX}${protocol}.`,
      );
    return own;
  }
  if (isPrefixed) return [await resolvePrefixed(text, sources)];
  // A verdict on the built-in spec would look like one on the user's, so there is no fallback.
  if (specs.length > 0) {
    const known = specs.flatMap(({ exports }) =>
      [...exports.instances.values()].map(({ target }) => target),
    );
    const problem = `${specs.map(({ file }) => file).join(", ")} has no ${text}`;
    const advice =
      known.length > 0
        ? suggestion(text, known, "instances")
        : `the project has only mutants of ${specs[0].specName}, and no instance.`;
    const message = `${problem}; ${advice}`;
    throw new SpecError(isBuiltIn ? `${message}\n${hint}` : message);
  }
  return [await resolveBuiltIn(text, sources)];
};

const resolvePrefixed = async (text: string, sources: TargetSources): Promise<ResolvedTarget> => ({
  ...(await resolveBuiltIn(text.slice(CATALOGUE_PREFIX.length), sources)),
  hasCataloguePrefix: true,
});

/** Returns nothing if the target names an instance that this file does not have. */
const selectInProject = (
  { file, specName, exports }: ProjectSpec,
  text: string,
  hasOtherFiles: boolean,
): ResolvedTarget[] => {
  const resolved = { text: file, exports, specName, isFile: false };
  if (text === specName)
    return [{ ...resolved, name: undefined, ...(hasOtherFiles && { isDiscovered: true }) }];
  if ([...exports.names.values()].some(({ target }) => target === text))
    return [{ ...resolved, name: text }];
  const name = text.slice(specName.length + 1);
  return exports.names.has(name) ? [{ ...resolved, name }] : [];
};

const resolveBuiltIn = async (text: string, sources: TargetSources): Promise<ResolvedTarget> => {
  const [protocol, ...instance] = text.split("/");
  const entries = await sources.catalogue();
  const entry = entries.find((known) => known.protocol === protocol);
  if (entry !== undefined)
    return resolveCatalogueEntry(
      entry,
      protocol,
      instance.length > 0 ? instance.join("/") : undefined,
    );
  const bySpecName = instance.length > 0 && (await resolveBySpecName(text, entries));
  if (bySpecName) return bySpecName;
  const chosen = sources.chooseSpec?.(protocol);
  // Someone who has a file lease.ts, and types `lease`, does not mean the built-in lock service.
  if (chosen === undefined || listFilesNamed(text, sources.cwd).length > 0)
    return throwUnknownProtocol(text, protocol, entries, sources.cwd);
  sources.notify?.(`note: ${protocol} selects the built-in spec ${chosen}.`);
  return resolveBuiltIn([chosen, ...instance].join("/"), sources);
};

const listFilesNamed = (text: string, cwd: string): string[] =>
  [".ts", ".js"]
    .map((extension) => `./${text}${extension}`)
    .filter((file) => existsSync(resolve(cwd, file)));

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

/**
 * A protocol may contain several specs, and a target starts with the spec's name, not the
 * protocol's.
 */
const resolveBySpecName = async (
  text: string,
  entries: readonly CatalogueEntry[],
): Promise<ResolvedTarget | undefined> => {
  for (const entry of entries) {
    const resolved = await resolveCatalogueEntry(entry, entry.protocol, text);
    if ([...resolved.exports.instances.values()].some((instance) => instance.target === text))
      return resolved;
  }
  return undefined;
};

/** Thrown for a name that is neither a spec of the project nor one of the catalogue. */
export class UnknownProtocolError extends SpecError {}

const throwUnknownProtocol = (
  text: string,
  protocol: string,
  entries: readonly CatalogueEntry[],
  cwd: string,
): never => {
  const names = entries.map((entry) => entry.protocol);
  const byTopic = findTopics(protocol).map(({ specs }) => specs[0].name);
  const suggestions = [
    ...listFilesNamed(text, cwd),
    ...(byTopic.length > 0 ? byTopic : findNearestNames(protocol, names)),
  ];
  if (protocol.includes("="))
    throw new UnknownProtocolError(
      `"${text}" is not a target. Pass constants without spaces, as in --constants nodes=3,crashes=true`,
    );
  throw new UnknownProtocolError(
    `unknown protocol "${protocol}"${text === protocol ? "" : ` (of "${text}")`}${suggestions.length > 0 ? `; did you mean ${suggestions.join(" or ")}?` : "."} \`quorate list catalogue\` lists all protocols. To use a file, give its path: ./path/to/spec.ts`,
  );
};

/**
 * Whether the target's name is the instance's export name, its own name, or its full target name.
 * In `file#name`, an export of that name hides the other two.
 */
export const matchesName = (
  { name, exports, isFile }: ResolvedTarget,
  instance: AnyInstance,
): boolean => {
  if (name === undefined) return false;
  if (exports.names.get(name) === instance) return true;
  if (name !== instance.name && name !== instance.target) return false;
  return !isFile || (!exports.names.has(name) && listExportMembers(exports, name).length === 0);
};
