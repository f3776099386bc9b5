// Packs Quorate, unless TARBALL names a packed one, and installs it in a temporary folder.
import { execSync } from "node:child_process";
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { TestProject } from "vitest/node";
import { top } from "../built-paths.ts";

declare module "vitest" {
  interface ProvidedContext {
    installFolder: string;
  }
}

const OTHER_PACKAGES = ["rollup", "vite", "vitest", "z3-solver"];

const pack = (emptyFolder: string): string => {
  execSync(`npm pack --silent --pack-destination "${emptyFolder}"`, { cwd: top, stdio: "inherit" });
  return join(emptyFolder, readdirSync(emptyFolder)[0]);
};

const install = (folder: string): void => {
  const tarball = resolve(process.env.TARBALL ?? pack(folder));
  const { packages } = JSON.parse(readFileSync(join(top, "package-lock.json"), "utf8"));
  const others = OTHER_PACKAGES.map(
    (name) => `${name}@${packages[`node_modules/${name}`].version}`,
  );
  const flags = process.env.WINE_NODE ? "--os=win32 --cpu=x64 --ignore-scripts" : "";
  writeFileSync(join(folder, "package.json"), "{}");
  execSync(`npm install --no-audit --no-fund ${flags} "${tarball}" ${others.join(" ")}`, {
    cwd: folder,
    stdio: "inherit",
  });
};

export const setup = (project: TestProject): void => {
  // The names of many users' folders have a space.
  const folder = realpathSync.native(mkdtempSync(join(tmpdir(), "Quorate platform-")));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 10 }));
  install(folder);
  project.provide("installFolder", folder);
};
