import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { buildCopy } from "./dist.ts";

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

/** Packs the package from a copy of the sources, because other tests use `dist` meanwhile. */
export const pack = (folder: string): string => {
  const copy = join(folder, "copy");
  buildCopy(copy);
  for (const name of ["README.md", "LICENSE"]) cpSync(join(root, name), join(copy, name));
  // The script `prepare` would build it again.
  runOrThrow(copy, "npm", "pack", "--ignore-scripts", "--pack-destination", folder);
  const [tarball] = readdirSync(folder).filter((name) => name.endsWith(".tgz"));
  return join(folder, tarball);
};

export interface Installation {
  readonly folder: string;
  /** The user's project, with the package installed. */
  readonly project: string;
  /** The folder of the installed package. */
  readonly package: string;
}

/** Creates an empty ES module project, and installs the packed package with npm. */
export const installPackage = (): Installation => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-package-"));
  const tarball = pack(folder);
  const project = join(folder, "project");
  mkdirSync(project);
  writeFileSync(
    join(project, "package.json"),
    JSON.stringify({ name: "project", private: true, type: "module" }),
  );
  runOrThrow(project, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund", tarball);
  return { folder, project, package: join(project, "node_modules/quorate") };
};

/** This repository's compiler and test runners stand in for the user's. */
export const tsc = join(root, "node_modules/.bin/tsc");
export const jest = join(root, "node_modules/jest/bin/jest.js");
export const vitest = join(root, "node_modules/vitest/vitest.mjs");
