// Runs `quorate init` in each layout of layouts.ts, and then the steps of the job that it writes.
// Each project has a violated spec, which the job must find.
//
// To keep this cheap, npm links the packages. Only Yarn installs a tarball.
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { top } from "../build.setup.ts";
import { writeFiles } from "../checker/cli/create-project.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { FIRST_NODE } from "./first-node.ts";
import {
  CHEAP_TSC_FLAGS,
  type CommandResult,
  type Installation,
  installPackage,
  run,
  tsc,
} from "./install.ts";
import { LAYOUTS, type Layout, YARN_LAYOUT } from "./layouts.ts";

let installation: Installation;
beforeAll(() => {
  installation = installPackage();
});
afterAll(() => rmSync(installation.folder, { recursive: true, force: true }));

type Shell = (folder: string, command: string) => CommandResult;

/** The project's commands are on the path, which saves the start of `npx`. */
const createShell = (root: string, variables: Readonly<Record<string, string>>): Shell => {
  const outer = process.env.PATH!.split(delimiter).filter((each) => !each.includes("node_modules"));
  const PATH = [join(root, "node_modules/.bin"), join(root, "bin"), ...outer].join(delimiter);
  const settings = Object.entries({ PATH, GITHUB_ACTIONS: "", ...variables });
  const args = settings.map(([name, value]) => `${name}=${value}`);
  return (folder, command) => run(folder, "env", ...args, "sh", "-c", command.replace(/^npx /, ""));
};

const expectSuccess = ({ status, output }: CommandResult) => expect(status, output).toBe(0);

const expectViolation = ({ status, output }: CommandResult) => {
  expect(output).toMatch(/^violated dial\//m);
  expect(output).toMatch(/^verified lock\/2 /m);
  expect(output).not.toContain("is not checked");
  expect(status).toBe(1);
};

/** Returns the folder of the package that gets the specs. */
const writeProject = (root: string, layout: Layout, manifest: object): string => {
  const { folder = ".", specifier, workspaces, files } = layout;
  writeFiles(root, {
    ...files,
    "package.json": JSON.stringify({ name: "root", type: "module", workspaces, ...manifest }),
    [`${folder}/specs/dial/narrow.ts`]: `import { createDial } from "${specifier}";
      export const narrow = createDial(1);`,
  });
  return join(root, folder);
};

const listLinks = (protocol: string) => ({
  typescript: `${protocol}:${join(top, "node_modules/typescript")}`,
  "@types/node": `${protocol}:${join(top, "node_modules/@types/node")}`,
});

/**
 * Every step must pass, except for the check, which must find the violation. `quorate mutants` loads
 * specs as the check does, so one job is enough for it.
 */
const runJob = (root: string, shell: Shell, { runsMutants = false } = {}): void => {
  const workflows = join(root, ".github/workflows");
  const job = readFileSync(join(workflows, readdirSync(workflows)[0]), "utf8");
  expect(job).toMatch(/tsc -p .*quorate check .*quorate mutants /s);
  const [, name, value] = /env: \{ (\w+): (\S+) \}/.exec(job) ?? [];
  const steps = job.matchAll(/- run: (.*)(?:\n +working-directory: "(.*)")?/g);
  for (const [, text, folder = "."] of steps) {
    // Corepack would change the installation of Node. The tests bring their own Yarn.
    if (text.includes("--global")) continue;
    const command = text
      .replace("corepack enable && ", "")
      .replace(/tsc -p \S+/, `$& ${CHEAP_TSC_FLAGS.join(" ")}`);
    // The types do not depend on the version of Node.
    if (FIRST_NODE !== undefined && /tsc -p /.test(command)) continue;
    if (!runsMutants && command.includes("quorate mutants")) continue;
    const result = shell(join(root, folder), name ? `${name}=${value} ${command}` : command);
    if (command.includes("quorate check")) expectViolation(result);
    else expectSuccess(result);
  }
};

test.for(Object.keys(LAYOUTS))("with %s, the job of init finds a violation", (name) => {
  const root = temporaryFolder();
  const devDependencies = { quorate: `file:${installation.package}`, ...listLinks("file") };
  const project = writeProject(root, LAYOUTS[name], { devDependencies });
  const shell = createShell(root, {
    // npm would run the script `prepare` of a linked package.
    npm_config_ignore_scripts: "true",
    npm_config_offline: "true",
    npm_config_audit: "false",
  });
  expectSuccess(shell(root, "npm install"));
  expectSuccess(shell(project, "npx quorate init"));
  runJob(root, shell);
});

/**
 * Yarn needs seconds for each thousand files, both to store a package and to unpack it. So it gets
 * the package without the implementations' declarations, the old paths, the sources and the manual.
 */
const packSmaller = (): string => {
  const tarball = join(installation.folder, "smaller.tgz");
  const omitted = ["dist/impl/*.d.ts", "dist/paths", "docs", "impl", "specs", "node_modules"];
  const flags = omitted.map((path) => `--exclude=quorate/${path}`);
  expectSuccess(run(dirname(installation.package), "tar", "-czf", tarball, ...flags, "quorate"));
  return tarball;
};

test("with Yarn's Plug'n'Play, specs load, and the job of init finds a violation", () => {
  const root = temporaryFolder();
  writeProject(root, YARN_LAYOUT, {
    // Yarn does not offer the commands of a linked package.
    scripts: { tsc },
    devDependencies: {
      quorate: `file:${packSmaller()}`,
      "@shop/models": "workspace:*",
      ...listLinks("link"),
    },
  });
  writeFiles(root, { "bin/yarn": `-> ${join(top, "node_modules/@yarnpkg/cli-dist/bin/yarn.js")}` });
  const { output } = run(root, "npm", "config", "get", "registry", "--loglevel=error");
  const registry = new URL(output.trim());
  const shell = createShell(root, {
    YARN_NPM_REGISTRY_SERVER: registry.href,
    YARN_UNSAFE_HTTP_WHITELIST: registry.hostname,
    YARN_GLOBAL_FOLDER: join(top, "node_modules/.cache/yarn"),
    YARN_ENABLE_IMMUTABLE_INSTALLS: "false",
    YARN_ENABLE_TELEMETRY: "false",
    NODE_EXTRA_CA_CERTS: process.env.REGISTRY_CA_CERTS ?? process.env.NODE_EXTRA_CA_CERTS ?? "",
  });
  expectSuccess(shell(root, "yarn install"));
  expect(readdirSync(root)).toContain(".pnp.cjs");
  expect(shell(root, "yarn quorate init").output).toContain("nodeLinker node-modules");
  expectViolation(shell(root, "yarn quorate check specs/lock.ts ./specs/dial"));
  // The job turns Plug'n'Play off, so on another Node it would only repeat the layouts above.
  if (FIRST_NODE === undefined) runJob(root, shell, { runsMutants: true });
});
