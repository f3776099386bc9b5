import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { type AnySpec, instancesOf } from "../../../specs/language/index.ts";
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
import { resolveTargets } from "../targets/resolve-targets.ts";
import type { TargetSources } from "../targets/target-sources.ts";

/** Where a trace was found, and where its instance now stands, if someone says so. */
interface TraceOrigin {
  readonly file: string;
  readonly target?: string;
}

/** The instance that a trace is of: where it is said to stand, in the module that the trace names, or in the catalogue. */
export const findTraceInstance = async (
  trace: Trace,
  given: TraceOrigin,
  places: TargetSources,
): Promise<AnyInstance> => {
  const text = given.target;
  if (text !== undefined && namesAnExport(text, places)) {
    // The export may be an array or object of several instances.
    const found = await findTargets({ targets: [text] }, places);
    const mutantOf = (instance: AnyInstance) => (isMutant(instance) ? instance.mutant : undefined);
    return (
      found.find(
        (instance) => instance.target === trace.target && mutantOf(instance) === trace.mutant,
      ) ?? found[0]
    );
  }
  for await (const exports of text === undefined
    ? loadCandidateModules(trace, given, places)
    : loadTargetModules(text, places)) {
    const found = findExportedInstance(trace, exports) ?? recreateInstance(trace, exports);
    if (found !== undefined) return found;
  }
  const mutant = trace.mutant === undefined ? "" : ` with the mistake "${trace.mutant}"`;
  throw new SpecError(
    `cannot find ${trace.target}${mutant} ${text === undefined ? describeSearchedLocations(trace, given, places) : `in ${text}`}. Say where it is now: quorate replay ${quoteForShell(toPortablePath(places.cwd, given.file))} path/to/spec.ts#export`,
  );
};

const namesAnExport = (text: string, { cwd }: TargetSources): boolean => {
  const where = parseTarget(text, cwd);
  return where.kind === "file" && where.name !== undefined;
};

async function* loadTargetModules(
  text: string,
  places: TargetSources,
): AsyncIterable<ModuleExports> {
  for (const { exports } of await resolveTargets([text], places)) yield exports;
}

/** The files that a trace may be of: the one it names, and the one as far from it as when it was saved. */
const listCandidateFiles = ({ module, path }: Trace, { file }: TraceOrigin): string[] => [
  ...(module?.startsWith("file:") ? toLocalPath(module) : []),
  ...(path === undefined ? [] : [resolve(dirname(file), path)]),
];

/** None of a share on another system. */
const toLocalPath = (url: string): string[] => {
  try {
    return [fileURLToPath(url)];
  } catch {
    return [];
  }
};

const describeSearchedLocations = (
  trace: Trace,
  given: TraceOrigin,
  { cwd }: TargetSources,
): string => {
  const files = listCandidateFiles(trace, given);
  const there = files.filter((file) => existsSync(file));
  if (files.length === 0) return "in the catalogue, and the trace names no file";
  return there.length > 0
    ? `any more, neither in ${relative(cwd, there[0])} nor in the catalogue`
    : `in the catalogue, and there is no file ${relative(cwd, files[0])}`;
};

async function* loadCandidateModules(
  trace: Trace,
  given: TraceOrigin,
  places: TargetSources,
): AsyncIterable<ModuleExports> {
  for (const path of new Set(listCandidateFiles(trace, given)))
    if (existsSync(path)) yield await places.load(path);
  const entries = await places.catalogue();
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

/** An instance that the command line had made with constants of its own. */
const recreateInstance = (
  { target, mutant, constants }: Trace,
  exports: ModuleExports,
): AnyInstance | undefined => {
  if (mutant !== undefined) return undefined;
  const [spec, name] = [
    target.slice(0, target.indexOf("/")),
    target.slice(target.indexOf("/") + 1),
  ];
  for (const specOf of exports.functions.values()) {
    try {
      const made = specOf(constants);
      if (!isSpec(made) || made.name !== spec) continue;
      return instancesOf(exports.module)(
        specOf as (constants: object) => AnySpec,
        constants as object,
        { name },
      );
    } catch {
      // Not a spec function, or not one of these constants.
    }
  }
  return undefined;
};
