// Runs whole commands in temporary projects, each of which has one build of Quorate installed.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";

export const ROOT: string = resolve(import.meta.dirname, "../..");

/** Includes the process of the TypeScript compiler, which only Linux can report. */
const PRINT_CPU_TIME = `process.on("exit", () => {
  const fs = require("node:fs");
  const { user, system } = process.cpuUsage();
  let micros = user + system;
  if (process.platform === "linux")
    for (const pid of childIds.filter((id) => fs.existsSync("/proc/" + id))) {
      const fields = fs.readFileSync("/proc/" + pid + "/stat", "utf8").split(" ");
      micros += (Number(fields[13]) + Number(fields[14])) * 10_000;
    }
  console.error("cpu=" + micros);
});
const childIds = [];
require("node:diagnostics_channel").subscribe("child_process", ({ process: child }) => {
  child.once("spawn", () => childIds.push(child.pid));
});`;

/** Copies the build, because the loader would take a linked one for the project's own source. */
const installBuild = (build: string, folder: string): void => {
  for (const name of ["dist", "package.json"])
    cpSync(join(build, name), join(folder, name), { recursive: true });
  const dependency = createRequire(join(build, "package.json")).resolve("tsx/package.json");
  symlinkSync(join(dependency, "../.."), join(folder, "node_modules"), "junction");
};

const createProject = (build: string, files: Readonly<Record<string, string>>): string => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const all = { ...files, "package.json": '{ "type": "module" }', "cpu.cjs": PRINT_CPU_TIME };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  installBuild(resolve(build), join(folder, "node_modules/quorate"));
  return folder;
};

/** Passes the project of this build to `run`, and then that of the built clone `release`, if any. */
export const withProjects = <T>(
  files: Readonly<Record<string, string>>,
  release: string | undefined,
  run: (projects: readonly string[]) => T,
): T => {
  const builds = release === undefined ? [ROOT] : [ROOT, release];
  const projects = builds.map((build) => createProject(build, files));
  try {
    return run(projects);
  } finally {
    for (const project of projects) rmSync(project, { recursive: true });
  }
};

export interface CommandCost {
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
  readonly stderr: string;
  readonly verdict: string;
  readonly states: number;
  readonly generated: number;
}

/** Runs `quorate check` with these arguments, after the CommonJS files of `preloads`. */
export const measureCheck = (
  cwd: string,
  args: readonly string[],
  preloads: readonly string[] = [],
): CommandCost => {
  const nodeArgs = [
    ...[...preloads, "./cpu.cjs"].flatMap((file) => ["--require", file]),
    "node_modules/quorate/dist/checker/cli/main.js",
  ];
  const startMs = performance.now();
  const { stdout, stderr } = spawnSync(process.execPath, [...nodeArgs, "check", ...args], {
    cwd,
    encoding: "utf8",
  });
  const verdict = /^(verified|violated|incomplete) .* states=(\d+) generated=(\d+)/m.exec(stdout);
  if (verdict === null) throw new Error(`${args[0]} failed: ${stderr}${stdout}`);
  return {
    cpuSeconds: Number(stderr.split("cpu=").at(-1)) / 1e6,
    wallSeconds: (performance.now() - startMs) / 1_000,
    stderr,
    verdict: verdict[1],
    states: Number(verdict[2]),
    generated: Number(verdict[3]),
  };
};
