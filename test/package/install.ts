import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { SOURCES } from "../build.setup.ts";
import { copyFolder, packageDist } from "./dist.ts";
import { getSharedFolder } from "./shared-folder.ts";
import { listShippedFiles } from "./shipped-files.ts";

const root = resolve(import.meta.dirname, "../..");

// The variables that npm sets for a script would point a nested npm at this repository.
const environment = Object.fromEntries(
  Object.entries(process.env).filter(
    ([name]) =>
      !/^(npm_(package|lifecycle|config_local|command)|INIT_CWD|VITEST|NODE_ENV)/.test(name),
  ),
);

// vitest.config.ts hides the extra certificates, which npm may need to reach its registry.
const npmEnvironment = {
  ...environment,
  NODE_EXTRA_CA_CERTS: process.env.REGISTRY_CA_CERTS ?? process.env.NODE_EXTRA_CA_CERTS,
};

export interface CommandResult {
  readonly status: number | null;
  readonly output: string;
}

export const run = (folder: string, command: string, ...args: readonly string[]): CommandResult => {
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    cwd: folder,
    env: command === "npm" ? npmEnvironment : environment,
    encoding: "utf8",
  });
  if (error) throw error;
  return { status, output: stdout + stderr };
};

const runOrThrow = (folder: string, command: string, ...args: readonly string[]) => {
  const { status, output } = run(folder, command, ...args);
  if (status !== 0)
    throw new Error(`${command} ${args.join(" ")} ended with ${status}:\n${output}`);
};

const listPackedSources = (): string[] => [...SOURCES, ...listShippedFiles()];

/** Packs a copy of the package, because other tests use `dist` meanwhile. */
const packCopy = (folder: string): void => {
  const copy = join(folder, "copy");
  for (const name of listShippedFiles())
    cpSync(join(root, name), join(copy, name), { recursive: true });
  copyFolder(packageDist(), join(copy, "dist"));
  // The script `prepare` would build it again.
  runOrThrow(copy, "npm", "pack", "--ignore-scripts", "--pack-destination", folder);
  rmSync(copy, { recursive: true });
};

/** Puts the packed package into the folder, and returns its path. */
export const pack = (folder: string): string => {
  const packed = getSharedFolder("packed", listPackedSources(), packCopy);
  const [name] = readdirSync(packed);
  cpSync(join(packed, name), join(folder, name));
  return join(folder, name);
};

const install = (folder: string): void => {
  const project = join(folder, "project");
  mkdirSync(project);
  // Given only the tarball's path, npm would unpack it once more, to learn the package's name.
  const dependencies = { quorate: `file:../${basename(pack(folder))}` };
  writeFileSync(
    join(project, "package.json"),
    JSON.stringify({ name: "project", private: true, type: "module", dependencies }),
  );
  runOrThrow(project, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund");
};

export interface Installation {
  readonly folder: string;
  /** The user's project, with the package installed. */
  readonly project: string;
  /** The folder of the installed package. */
  readonly package: string;
}

/**
 * Creates an ES module project that has only the packed package, as npm installed it. npm runs once
 * for all test files. The caller gets a copy, which it may change, and must remove its `folder`.
 */
export const installPackage = (): Installation => {
  const installed = getSharedFolder("installed", listPackedSources(), install);
  const folder = mkdtempSync(join(tmpdir(), "quorate-package-"));
  copyFolder(installed, folder);
  const project = join(folder, "project");
  return { folder, project, package: join(project, "node_modules/quorate") };
};

/** This repository's compiler and test runners stand in for the user's. */
export const tsc = join(root, "node_modules/.bin/tsc");
export const jest = join(root, "node_modules/jest/bin/jest.js");
export const vitest = join(root, "node_modules/vitest/vitest.mjs");

/** Each of the compiler's checkers would infer the same types again, so one takes the least work. */
export const CHEAP_TSC_FLAGS: readonly string[] = ["--checkers", "1", "--skipDefaultLibCheck"];

export const compile = (folder: string, ...args: readonly string[]): CommandResult =>
  run(folder, tsc, ...CHEAP_TSC_FLAGS, ...args);
