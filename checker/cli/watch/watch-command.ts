// `quorate check --watch`: checks, and then again whatever a saved file is part of. Each check has a process of its own, which was
// begun beforehand.

import { type ChildProcess, fork } from "node:child_process";
import { existsSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { CheckFlags } from "../flags.ts";
import { parseTarget } from "../targets/parse-target.ts";
import { isSpecFile, listNamedFiles } from "../targets/spec-files.ts";
import { FileWatcher } from "./file-watcher.ts";

// What the process that watches and those that check tell each other.

export interface CheckRequest {
  readonly targets: readonly string[];
  readonly flags: CheckFlags;
  /** The files that were saved; absent at first, when everything is checked. */
  readonly changed?: readonly string[];
}

/** The files of which the targets are made. */
export interface DependencyReport {
  readonly files: readonly string[];
  /** False if a target could not be loaded, so that nothing was checked. */
  readonly isLoaded: boolean;
}

const CHECK_PROCESS_ENTRY = fileURLToPath(
  new URL(`./watched-check.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`, import.meta.url),
);

/** These files decide what an import resolves to. */
const isConfigFile = (path: string): boolean => /^(package|tsconfig.*)\.json$/.test(basename(path));

export const watchCommand = async (
  targets: readonly string[],
  flags: CheckFlags,
  cwd: string,
): Promise<number> => {
  const say = (line: string) => process.stderr.write(`${line}\n`);
  const begin = () => fork(CHECK_PROCESS_ENTRY, { stdio: "inherit" });
  /** What is still to be checked: all at first, and then what these files are part of. */
  let left: ReadonlySet<string> | "everything" = "everything";
  let running: ChildProcess | undefined;
  let next = begin();
  let isOutdated = false;
  let hasFailedToLoad = false;

  const isFolder =
    targets.length === 0 || targets.some((text) => parseTarget(text, cwd).kind === "folder");
  const saved = new FileWatcher(
    // After a failure, a new file may be the one that an import was missing.
    (path) =>
      isConfigFile(path) ||
      (hasFailedToLoad && /\.([cm]?[jt]sx?)$/.test(path)) ||
      (isFolder && isSpecFile(path)),
    (files) => {
      say(`\n${files.map((file) => relative(cwd, file)).join(", ")} saved`);
      left =
        left === "everything" || files.some(isConfigFile)
          ? "everything"
          : new Set([...left, ...files]);
      // What is being checked is outdated.
      isOutdated = true;
      if (running === undefined) check();
      else running.kill("SIGKILL");
    },
  );

  const check = () => {
    const child = next;
    running = child;
    isOutdated = false;
    let isLoaded = false;
    const startedAtMs = Date.now();
    child.on("message", (found: DependencyReport) => {
      isLoaded = found.isLoaded;
      saved.add(found.files, startedAtMs);
    });
    // Unlike "exit", "close" comes after the last message.
    child.once("close", (_, signal) => {
      running = undefined;
      next = begin();
      if (signal === "SIGKILL" || isOutdated) return check();
      // Where a module did not load, nothing was checked.
      left = isLoaded ? new Set() : "everything";
      hasFailedToLoad = !isLoaded;
      say(`watching ${saved.size} ${saved.size === 1 ? "file" : "files"}; Ctrl-C ends it`);
    });
    const { watch: _, ...given } = flags;
    child.send({
      targets,
      flags: given,
      ...(left !== "everything" && { changed: [...left] }),
    } satisfies CheckRequest);
  };

  // What is named is watched even where it does not load.
  saved.add(listNamedFiles(targets, cwd));
  saved.addFolder(cwd);
  saved.addFolder(findProjectFolder(cwd) ?? cwd);
  check();
  await new Promise<void>((end) => {
    for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => end());
  });
  saved.close();
  for (const child of [running, next]) {
    child?.removeAllListeners("close");
    child?.kill("SIGKILL");
  }
  return 0;
};

const findProjectFolder = (folder: string): string | undefined => {
  if (existsSync(join(folder, "package.json"))) return folder;
  return dirname(folder) === folder ? undefined : findProjectFolder(dirname(folder));
};
