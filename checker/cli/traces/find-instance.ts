// Finds the instance that a saved trace belongs to, even if the spec or the trace has moved.

import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { type AnySpec, instancesOf } from "../../../specs/language/index.ts";
import { getSpecFunction } from "../../../specs/language/instance.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Trace } from "../../result.ts";
import { quoteForShell, toPortablePath } from "../paths.ts";
import { findTargets } from "../targets/find-targets.ts";
import {
  type AnyInstance,
  classifyExports,
  isMutant,
  isSpec,
  type ModuleExports,
} from "../targets/module-exports.ts";
import { parseTarget } from "../targets/parse-target.ts";
import { findProjectSpecs } from "../targets/project-specs.ts";
import { resolveTargets } from "../targets/resolve-targets.ts";
import type { TargetSources } from "../targets/target-sources.ts";

/** The trace's file, and the target that the user gave for it, if any. */
interface TraceOrigin {
  readonly file: string;
  readonly target?: string;
}

/**
 * Looks in the user's target if there is one. Otherwise it looks in the module that the trace
 * names, then in the project, and then in the catalogue.
 */
export const findTraceInstance = async (
  trace: Trace,
  origin: TraceOrigin,
  sources: TargetSources,
): Promise<AnyInstance> => {
  const text = origin.target;
  if (text !== undefined && namesAnExport(text, sources)) {
    // The export may be an array or object of several instances.
    const found = await findTargets({ targets: [text] }, sources);
    const getMutantName = (instance: AnyInstance) =>
      isMutant(instance) ? instance.mutant : undefined;
    return (
      found.find(
        (instance) => instance.target === trace.target && getMutantName(instance) === trace.mutant,
      ) ?? found[0]
    );
  }
  for await (const exports of text === undefined
    ? loadCandidateModules(trace, origin, sources)
    : loadTargetModules(text, sources)) {
    const found = findExportedInstance(trace, exports) ?? recreateInstance(trace, exports);
    if (found !== undefined) return found;
  }
  const mutant = trace.mutant === undefined ? "" : ` (mutant "${trace.mutant}")`;
  throw new SpecError(
    `cannot find ${trace.target}${mutant} ${text === undefined ? describeSearchedLocations(trace, origin, sources) : `in ${text}`}. Pass its current location: quorate replay ${quoteForShell(toPortablePath(sources.cwd, origin.file))} path/to/spec.ts#export`,
  );
};

const namesAnExport = (text: string, { cwd }: TargetSources): boolean => {
  const parsed = parseTarget(text, cwd);
  return parsed.kind === "file" && parsed.name !== undefined;
};

async function* loadTargetModules(
  text: string,
  sources: TargetSources,
): AsyncIterable<ModuleExports> {
  for (const { exports } of await resolveTargets([text], sources)) yield exports;
}

/**
 * Lists where the spec may be: at the absolute path in the trace, or at the same path relative to
 * the trace file as when that was saved.
 */
const listCandidateFiles = ({ module, path }: Trace, { file }: TraceOrigin): string[] => [
  ...(module?.startsWith("file:") ? toLocalPath(module) : []),
  ...(path === undefined ? [] : [resolve(dirname(file), path)]),
];

/** Returns no path for a URL that is invalid on this system, such as that of a Windows share. */
const toLocalPath = (url: string): string[] => {
  try {
    return [fileURLToPath(url)];
  } catch {
    return [];
  }
};

const describeSearchedLocations = (
  trace: Trace,
  origin: TraceOrigin,
  { cwd }: TargetSources,
): string => {
  const files = listCandidateFiles(trace, origin);
  const existing = files.filter((file) => existsSync(file));
  if (files.length === 0) return "in the catalogue, and the trace names no file";
  return existing.length > 0
    ? `in ${relative(cwd, existing[0])} or in the catalogue`
    : `in the catalogue, and there is no file ${relative(cwd, files[0])}`;
};

async function* loadCandidateModules(
  trace: Trace,
  origin: TraceOrigin,
  sources: TargetSources,
): AsyncIterable<ModuleExports> {
  for (const path of new Set(listCandidateFiles(trace, origin)))
    if (existsSync(path)) yield await sources.load(path);
  for (const { exports } of await findProjectSpecs(trace.target, sources)) yield exports;
  const entries = await sources.catalogue();
  const first = entries.filter(({ protocol }) => trace.target.startsWith(`${protocol}/`));
  for (const entry of [...first, ...entries.filter((other) => !first.includes(other))])
    yield classifyExports(await entry.load());
}

const findExportedInstance = (
  { target, mutant, constants }: Trace,
  exports: ModuleExports,
): AnyInstance | undefined =>
  [...exports.instances.values(), ...exports.mutants.values()].find(
    (instance) =>
      instance.target === target &&
      (instance as { readonly mutant?: string }).mutant === mutant &&
      JSON.stringify(instance.constants ?? null) === JSON.stringify(constants),
  );

/** Rebuilds an instance that was created with `--constants`, and so is not exported. */
const recreateInstance = (
  { target, mutant, constants }: Trace,
  exports: ModuleExports,
): AnyInstance | undefined => {
  if (mutant !== undefined) return undefined;
  const [spec, name] = [
    target.slice(0, target.indexOf("/")),
    target.slice(target.indexOf("/") + 1),
  ];
  const ofInstances = [...exports.instances.values()].flatMap((one) => getSpecFunction(one) ?? []);
  for (const createSpec of new Set([...exports.functions.values(), ...ofInstances])) {
    try {
      const candidate = createSpec(constants);
      if (!isSpec(candidate) || candidate.name !== spec) continue;
      return instancesOf(exports.module)(
        createSpec as (constants: object) => AnySpec,
        constants as object,
        { name },
      );
    } catch {
      // This function does not return a spec, or not for these constants.
    }
  }
  return undefined;
};
