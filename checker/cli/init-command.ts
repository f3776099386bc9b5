// `quorate init`: adds an example spec or one from the catalogue, its test, a tsconfig and a CI job
// to an existing project. With --implementation, it copies a protocol's code too. With --app, it adds
// a scenario instead. It never overwrites a file. init/ inspects the project and generates the
// files.
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, posix, resolve } from "node:path";
import type { CommonFlags } from "../../impl/cli/command-table.ts";
import { print } from "../../impl/cli/output.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { generateAppScenario } from "./init/app-starter.ts";
import { findCoreProtocol } from "./init/core-protocols.ts";
import { generateImplementation } from "./init/implementation-copy.ts";
import { inspectProject, type ProjectSetup } from "./init/project-setup.ts";
import {
  ALLOW_BUILDS,
  asksAboutBuilds,
  listAppSteps,
  listImplementationSteps,
  listRemainingSteps,
} from "./init/remaining-steps.ts";
import {
  type Files,
  generateCopy,
  generateExample,
  generateSystemExample,
  generateTsconfig,
} from "./init/templates.ts";
import { generateWorkflow, getWorkflowPath } from "./init/workflow.ts";
import { getManualPath } from "./manual.ts";
import { toPortablePath } from "./paths.ts";

export interface InitFlags extends CommonFlags {
  readonly from?: string;
  readonly implementation?: true;
  readonly app?: string;
  readonly system?: true;
}

const writeNewFiles = (cwd: string, files: Files): void => {
  for (const [file, text] of Object.entries(files)) {
    const path = resolve(cwd, file);
    const exists = existsSync(path);
    if (!exists) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    print(`${exists ? "kept   " : "written"}  ${toPortablePath(cwd, path)}\n`);
  }
};

const printNextStep = (step: string): void => {
  print(`\nmanual: ${getManualPath("README.md")}\n`);
  print(`for coding agents: ${getManualPath("how-to/coding-agents.md")}\n`);
  print(`\nnext: ${step}\n`);
};

const generateBuildSettings = (setup: ProjectSetup): Files =>
  asksAboutBuilds(setup)
    ? { [join(setup.installFolder, "pnpm-workspace.yaml")]: ALLOW_BUILDS }
    : {};

/** The copy is the project's own code, so its test runs with the others and gets no CI job. */
const copyImplementation = (
  cwd: string,
  folder: string,
  name: string,
  setup: ProjectSetup,
): void => {
  const root = posix.join(folder, name);
  writeNewFiles(cwd, {
    ...generateImplementation(root, name, setup),
    ...generateBuildSettings(setup),
  });
  for (const step of listImplementationSteps(root, setup)) print(`\n${step}\n`);
  const command = `${setup.manager.run} quorate conform ./${root}/plan.ts --simulate`;
  printNextStep(command);
  print(`then, since some bugs need five nodes: ${command} --nodes 5\n`);
};

export const initCommand = async (
  args: readonly string[],
  { from, implementation, app, system }: InitFlags,
): Promise<number> => {
  const [given = implementation ? "protocols" : "specs"] = args;
  const cwd = process.cwd();
  if (!/^[\w./-]+$/.test(given))
    throw new SpecError(
      `init: ${JSON.stringify(given)} is not a valid folder name. Use only letters, digits and the characters _ . / -`,
    );
  if (!existsSync(join(cwd, "package.json")))
    throw new SpecError(
      "init: there is no package.json here. Run it in the root folder of a project.",
    );
  const folder = toPortablePath(cwd, resolve(cwd, given)) || ".";
  const setup = inspectProject(cwd);
  const { run } = setup.manager;
  if (app !== undefined && from !== undefined)
    throw new SpecError("init: use either --app or --from.");
  if (system && (app !== undefined || from !== undefined || implementation))
    throw new SpecError(
      "init: --system writes an example of its own, so leave out --app, --from and --implementation.",
    );
  if (implementation) {
    copyImplementation(cwd, folder, findCoreProtocol(from), setup);
    return 0;
  }
  if (app !== undefined) {
    const file = `${folder}/app.scenario.ts`;
    writeNewFiles(cwd, { [file]: generateAppScenario(cwd, app) });
    for (const step of listAppSteps(folder, setup)) print(`\n${step}\n`);
    printNextStep(`fill in its three numbered places, and run ${run} quorate check ./${file}`);
    return 0;
  }
  const generateStarter = system ? generateSystemExample : generateExample;
  writeNewFiles(cwd, {
    ...(from === undefined ? generateStarter(folder, setup) : generateCopy(folder, from, setup)),
    [`${folder}/tsconfig.json`]: generateTsconfig(folder, setup),
    [getWorkflowPath(setup)]: generateWorkflow(folder, setup),
    ...generateBuildSettings(setup),
  });
  for (const step of listRemainingSteps(folder, setup)) print(`\n${step}\n`);
  if (from !== undefined)
    print(
      "\nThe instances record their state counts under `expect`. Delete the counts when you change the spec.\n",
    );
  printNextStep(`${run} quorate check ./${folder}`);
  return 0;
};
