// The GitHub Actions job that `quorate init` writes.
import { join } from "node:path";
import { toPortablePath } from "../paths.ts";
import { findDefaultBranch, type ProjectSetup } from "./project-setup.ts";
import { listBuildSteps } from "./workspace-builds.ts";

/** Later versions of Node come without Corepack. */
const LAST_NODE_WITH_COREPACK = 24;
const NODE_MAJOR = Number.parseInt(process.versions.node, 10);

/** Otherwise a search that never ends would run for GitHub's six hours. */
const MAX_JOB_MINUTES = 30;
/** These stand in if Git does not know the default branch, as before the first push. */
const USUAL_BRANCHES = ["main", "master"];

/** Each package of a repository gets a workflow of its own. */
const getWorkflowName = ({ repositoryRoot, packageFolder }: ProjectSetup): string =>
  ["specs", ...(toPortablePath(repositoryRoot, packageFolder).match(/[\p{L}\p{N}]+/gu) ?? [])].join(
    "-",
  );

export const getWorkflowPath = (setup: ProjectSetup): string =>
  join(setup.repositoryRoot, ".github/workflows", `${getWorkflowName(setup)}.yml`);

const getCompilerRunner = ({ manager, dependencies }: ProjectSetup): string => {
  if (dependencies.has("typescript")) return manager.run;
  // `pnpm init` writes `devEngines`, and npx then refuses to run in the project.
  return manager.name === "pnpm"
    ? "pnpm --package=typescript dlx"
    : "npx --yes --package typescript --";
};

/** The commands that check the specs, to be run in the package's folder. */
export const listCheckCommands = (folder: string, setup: ProjectSetup): string[] => [
  `${getCompilerRunner(setup)} tsc -p ./${folder}`,
  `${setup.manager.run} quorate check ./${folder} --fail-on-warnings`,
  `${setup.manager.run} quorate mutants ./${folder} --if-present`,
];

/** The job uses the versions of Node and pnpm that work here. */
export const generateWorkflow = (folder: string, setup: ProjectSetup): string => {
  const formatStep = (command: string, directory: string) => {
    const path = toPortablePath(setup.repositoryRoot, directory);
    const setting = path === "" ? "" : `        working-directory: ${JSON.stringify(path)}\n`;
    return `      - run: ${command}\n${setting}`;
  };
  const steps = [
    ...(setup.manager.name === "bun" ? ["      - uses: oven-sh/setup-bun@v2\n"] : []),
    ...listInstallCommands(setup).map((command) => formatStep(command, setup.installFolder)),
    ...listBuildSteps(setup).map((step) => formatStep(step.command, step.folder)),
    ...listCheckCommands(folder, setup).map((command) => formatStep(command, setup.packageFolder)),
  ];
  // TypeScript 7 cannot find packages under Plug'n'Play.
  const environment = setup.usesPlugAndPlay ? "    env: { YARN_NODE_LINKER: node-modules }\n" : "";
  // A push to any other branch would run the job a second time for its pull request.
  // That also leaves out the branches of a merge queue, which would wait for the job in vain.
  const defaultBranch = findDefaultBranch(setup);
  const branches = defaultBranch === undefined ? USUAL_BRANCHES : [defaultBranch];
  // The cache of setup-node would look for a package manager or a lock file that may not be there.
  return `name: ${getWorkflowName(setup)}
on:
  push:
    branches: [${branches.map((branch) => JSON.stringify(branch)).join(", ")}]
  pull_request:
  merge_group:
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: ${MAX_JOB_MINUTES}
${environment}    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: ${NODE_MAJOR}, package-manager-cache: false }
${steps.join("")}`;
};

const listInstallCommands = ({ manager, managerVersion, lockFile }: ProjectSetup): string[] => {
  const frozen = lockFile === undefined ? "" : " --frozen-lockfile";
  switch (manager.name) {
    case "npm":
      return [lockFile === undefined ? "npm install" : "npm ci"];
    case "pnpm":
      return [`npm install --global pnpm@${managerVersion ?? 10}`, `pnpm install${frozen}`];
    case "yarn":
      return [
        ...(NODE_MAJOR > LAST_NODE_WITH_COREPACK ? ["npm install --global --force corepack"] : []),
        "corepack enable && yarn install",
      ];
    case "bun":
      return [`bun install${frozen}`];
  }
};
