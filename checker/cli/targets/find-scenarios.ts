// Finds the scenarios of `quorate/async` among the targets of `quorate check`.
import { existsSync } from "node:fs";
import { basename } from "node:path";
import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { isScenarioDefinition, type ScenarioDefinition } from "../../async/definition.ts";
import { findExportedInstances } from "../../loader/exported-instances.ts";
import { toPortablePath } from "../paths.ts";
import { loadModule } from "./load-module.ts";
import { parseTarget } from "./parse-target.ts";
import { findProjectSpecs } from "./project-specs.ts";
import {
  classifyTarget,
  findProjectSpecFiles,
  findSpecFiles,
  isScenarioFile,
  SCENARIO_FILE,
} from "./spec-files.ts";
import { createTargetSources } from "./target-sources.ts";

export interface FoundScenario {
  /** Its name in reports, such as `payments/checkout`. */
  readonly target: string;
  readonly path: string;
  /** The argument that selects it alone, such as `payments.scenario.ts#checkout`. */
  readonly argument: string;
  readonly definition: ScenarioDefinition;
}

export interface SplitTargets {
  readonly scenarios: readonly FoundScenario[];
  /** The targets that are left for specs. Undefined if there are only scenarios. */
  readonly specTargets: readonly string[] | undefined;
}

/** With `discovers`, the scenario files in folders and in the project count as well as named ones. */
export const findScenarios = async (
  targets: readonly string[],
  cwd: string,
  discovers: boolean,
): Promise<SplitTargets> => {
  const loadAll = async (paths: readonly string[]) =>
    (await Promise.all(paths.map((path) => loadScenarios(path, cwd)))).flat();
  if (targets.length === 0) {
    const scenarios = discovers ? await loadAll(findProjectSpecFiles(cwd, isScenarioFile)) : [];
    const hasSpecs = scenarios.length === 0 || (await hasInstances(findProjectSpecFiles(cwd), cwd));
    return { scenarios: makeNamesUnique(scenarios), specTargets: hasSpecs ? [] : undefined };
  }
  const scenarios = new Map<string, FoundScenario>();
  const specTargets: string[] = [];
  for (const text of targets) {
    const target = classifyTarget(text, cwd);
    let found: FoundScenario[] = [];
    let hasSpecs = false;
    if (target.kind === "file" && SCENARIO_FILE.test(target.path)) {
      found = await selectScenarios(target.path, target.name, cwd);
      hasSpecs = target.name === undefined && (await hasInstances([target.path], cwd));
    } else if (target.kind === "folder" && discovers && isFolder(target.path)) {
      found = await loadAll(findSpecFiles(target.path, isScenarioFile));
      hasSpecs =
        found.length > 0 &&
        ((await hasInstances(findSpecFiles(target.path), cwd)) || (await isSpecName(text, cwd)));
    }
    for (const scenario of found) scenarios.set(scenario.argument, scenario);
    if (hasSpecs || found.length === 0) specTargets.push(text);
  }
  return {
    scenarios: makeNamesUnique([...scenarios.values()]),
    specTargets: specTargets.length === 0 ? undefined : specTargets,
  };
};

/** A scenario file may build an instance only to follow it, so its exports decide, not its text. */
const hasInstances = async (specFiles: readonly string[], cwd: string): Promise<boolean> => {
  for (const path of specFiles) {
    if (!SCENARIO_FILE.test(path)) return true;
    if (findExportedInstances(await loadModule(path, cwd)).length > 0) return true;
  }
  return false;
};

/** Files in different folders can give the same name, which reports could not tell apart. */
const makeNamesUnique = (scenarios: readonly FoundScenario[]): FoundScenario[] =>
  scenarios.map((scenario) =>
    scenarios.some((other) => other !== scenario && other.target === scenario.target)
      ? { ...scenario, target: scenario.argument }
      : scenario,
  );

const isSpecName = async (text: string, cwd: string): Promise<boolean> =>
  parseTarget(text, cwd).kind === "protocol" &&
  (await findProjectSpecs(text, createTargetSources(cwd))).length > 0;

const isFolder = (path: string): boolean => existsSync(`${path}/.`);

/** Returns none for a file of specs that merely has the name of a scenario file. */
const selectScenarios = async (
  path: string,
  name: string | undefined,
  cwd: string,
): Promise<FoundScenario[]> => {
  const all = await loadScenarios(path, cwd);
  const getExportName = ({ argument }: FoundScenario) => argument.split("#").at(-1)!;
  const selected = all.filter((scenario) => name === undefined || getExportName(scenario) === name);
  if (selected.length > 0 || (await hasInstances([path], cwd))) return selected;
  const file = toPortablePath(cwd, path);
  throw new SpecError(
    all.length === 0
      ? `${file} exports no scenario. Export one with: export const name = scenario(async (world) => { … })`
      : `${file} has no "${name}"; ${suggestion(name ?? "", all.map(getExportName), "scenarios")}`,
  );
};

const loadScenarios = async (path: string, cwd: string): Promise<FoundScenario[]> => {
  // The code under test may keep a reference to a timer function, which must be the virtual one.
  await import("../../async/index.ts");
  const stem = basename(path).replace(SCENARIO_FILE, "");
  const module = await loadModule(path, cwd);
  const exported = isScenarioDefinition(module) ? { default: module } : module;
  return Object.entries(exported).flatMap(([name, definition]) => {
    if (!isScenarioDefinition(definition)) return [];
    const target = definition.options.name ?? (name === "default" ? stem : `${stem}/${name}`);
    return [{ target, path, argument: `${toPortablePath(cwd, path)}#${name}`, definition }];
  });
};
