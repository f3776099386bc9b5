// Measures the CPU time of whole commands, in turn with another build of Quorate.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { median } from "./figures.ts";
import { formatTable } from "./table.ts";

const ROOT = resolve(import.meta.dirname, "../..");

/** The README's example, and searches of 10,000 to 100,000 states. */
const TARGETS = ["booking.ts", "two-phase-commit/6", "raft/3-2-1-1-crashes"];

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

/** Creates a project that has the README's example, and the given build as its `quorate`. */
const createProject = (build: string): string => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-startup-"));
  const readme = readFileSync(join(ROOT, "README.md"), "utf8");
  writeFileSync(join(folder, "booking.ts"), /file=booking\.ts\s([^`]*)```/.exec(readme)![1]);
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(join(folder, "cpu.cjs"), PRINT_CPU_TIME);
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(resolve(build), join(folder, "node_modules/quorate"), "junction");
  return folder;
};

const measureCpuSeconds = (cwd: string, target: string): number => {
  const args = ["--require", "./cpu.cjs", "node_modules/quorate/dist/checker/cli/main.js"];
  const { stdout, stderr } = spawnSync(process.execPath, [...args, "check", target], {
    cwd,
    encoding: "utf8",
  });
  if (!/^(verified|violated) /m.test(stdout))
    throw new Error(`${target} failed: ${stderr}${stdout}`);
  return Number(stderr.split("cpu=").at(-1)) / 1e6;
};

/** `release` is the folder of a built clone to compare with. */
export const benchStartup = (runs: number, release?: string): string => {
  const projects = [ROOT, ...(release === undefined ? [] : [release])].map(createProject);
  try {
    const rows = TARGETS.map((target) => {
      const measurePair = () => projects.map((project) => measureCpuSeconds(project, target));
      // The first pair fills the caches of the file system and of the TypeScript loader.
      const pairs = Array.from({ length: runs + 1 }, measurePair).slice(1);
      const [ours, theirs] = projects.map((_, i) => median(pairs, (pair) => pair[i])[i]);
      return [
        target,
        ...[ours, theirs, ours / theirs].map((value) => (value ? value.toFixed(2) : "")),
      ];
    });
    return formatTable([["whole command", "CPU s", "release", "ratio"], ...rows]);
  } finally {
    for (const project of projects) rmSync(project, { recursive: true });
  }
};
