// Installs the package as the README says, runs `quorate init`, and commits the result. It then
// runs the steps of the generated job in a fresh clone, with an empty cache. Each setup takes about
// a minute, so a night has one of them.
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { type ProjectFiles, writeFiles } from "../checker/cli/create-project.ts";
import { type CommandResult, pack, run } from "../package/install.ts";
import { sampleEvenly } from "../support/sample-evenly.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const TIMEOUT_MS = 1_200_000;

interface Setup {
  /** The folder of the package, below the root of the repository. */
  readonly folder?: string;
  readonly files: ProjectFiles;
  /** Shell commands that add Quorate and the other dependencies. */
  readonly install: string;
  /** The command that runs the generated test. */
  readonly test?: string;
}

const MODULE = '{ "name": "app", "private": true, "type": "module" }';
const COMMONJS = '{ "name": "app", "private": true, "type": "commonjs" }';
const INSTALL = "npm install ./vendor/quorate-*.tgz";

const SETUPS: Readonly<Record<string, Setup>> = {
  "npm, without TypeScript": {
    files: {},
    install: `npm init -y && ${INSTALL}`,
    test: "npx tsx --test specs/lock.test.ts",
  },
  "a pnpm workspace": {
    folder: "packages/api",
    files: {
      "package.json": '{ "private": true }',
      "pnpm-workspace.yaml": "packages:\n  - packages/*\n",
      "packages/api/package.json": MODULE,
    },
    install:
      "npm install --global pnpm@10 && pnpm add --allow-build=esbuild ./vendor/quorate-*.tgz typescript",
    test: "pnpm dlx tsx --test specs/lock.test.ts",
  },
  "a package in a subfolder": {
    folder: "services/my api",
    files: { "services/my api/package.json": MODULE },
    install: `${INSTALL} typescript`,
  },
  "CommonJS with TypeScript 5": {
    files: { "package.json": COMMONJS },
    install: `${INSTALL} typescript@5`,
  },
  Vitest: {
    files: { "package.json": MODULE },
    install: `${INSTALL} typescript vitest@4 vite@6`,
    test: "npx vitest run",
  },
  "Jest with ts-jest's defaults": {
    files: { "package.json": COMMONJS },
    install: `${INSTALL} typescript@5 jest ts-jest @types/jest && npx tsc --init && npx ts-jest config:init`,
    test: "npx jest",
  },
};

const packed = temporaryFolder("suite");
let tarball: string;
beforeAll(() => {
  tarball = pack(packed);
}, TIMEOUT_MS);

/** Returns a shell whose global packages, and optionally its caches, are in a new folder. */
const createShell = (hasEmptyCache: boolean) => {
  const home = temporaryFolder();
  mkdirSync(join(home, "lib"));
  const path = process.env.PATH!.split(delimiter).filter((each) => !each.includes("node_modules"));
  const variables = [
    `PATH=${[join(home, "bin"), ...path].join(delimiter)}`,
    `npm_config_prefix=${home}`,
    `XDG_DATA_HOME=${home}`,
    `XDG_CACHE_HOME=${home}`,
    "npm_config_audit=false",
    ...(hasEmptyCache ? [`npm_config_cache=${join(home, "cache")}`, "CI=true"] : []),
  ];
  return (folder: string, command: string): CommandResult =>
    run(folder, "env", ...variables, "bash", "-ec", command);
};

const expectSuccess = ({ status, output }: CommandResult) => expect(status, output).toBe(0);

const createRepository = ({ folder = ".", files, install }: Setup): string => {
  const root = temporaryFolder();
  const shell = createShell(false);
  writeFiles(root, { ".gitignore": "node_modules\n*.tgz\n", ...files });
  const project = join(root, folder);
  cpSync(tarball, join(project, "vendor/quorate-0.tgz"));
  execFileSync("git", ["init", "--quiet"], { cwd: root });
  expectSuccess(shell(project, `${install} && npx quorate init`));
  expectSuccess(shell(project, "git add --force vendor/quorate-*.tgz"));
  expectSuccess(
    shell(root, "git add . && git -c user.name=test -c user.email=test commit -qm init"),
  );
  return root;
};

const readSteps = (root: string): { command: string; folder: string }[] => {
  const workflows = join(root, ".github/workflows");
  const text = readFileSync(join(workflows, readdirSync(workflows)[0]), "utf8");
  return [...text.matchAll(/- run: (.*)(?:\n +working-directory: "(.*)")?/g)].map(
    ([, command, folder = "."]) => ({ command, folder: join(root, folder) }),
  );
};

test.for(sampleEvenly(Object.keys(SETUPS), 1))(
  "with %s, the job passes in a fresh clone, and fails once the spec is broken",
  { timeout: TIMEOUT_MS },
  (name) => {
    const setup = SETUPS[name];
    const clone = temporaryFolder();
    execFileSync("git", ["clone", "--quiet", createRepository(setup), clone]);
    const project = join(clone, setup.folder ?? ".");
    const shell = createShell(true);
    const steps = readSteps(clone);
    for (const { command, folder } of steps) expectSuccess(shell(folder, command));
    if (setup.test !== undefined) expectSuccess(shell(project, setup.test));

    const spec = join(project, "specs/lock.ts");
    const original = readFileSync(spec, "utf8");
    const check = steps.find(({ command }) => command.includes("quorate check"))!;
    writeFileSync(spec, original.replace("s.locked = true", "s.locked = false"));
    const violated = expect.stringContaining("violated lock/2");
    expect(shell(check.folder, check.command)).toEqual({ status: 1, output: violated });
    if (setup.test !== undefined)
      expect(shell(project, setup.test)).toEqual({ status: 1, output: violated });

    writeFileSync(spec, original.replace("Client.count(", "Client.tally("));
    const { status, output } = shell(check.folder, check.command);
    expect(status).toBe(2);
    expect(/lock\.ts:\d+:\d+: TS2339: /.test(output), output).toBe(
      setup.install.includes("typescript"),
    );
  },
);
