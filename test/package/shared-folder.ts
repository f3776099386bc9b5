// Lets test files in different processes share the result of slow work, such as a build.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findLastChangeMs, top } from "../build.setup.ts";

const CACHE = join(top, "node_modules/.cache/quorate");
const LOCK_POLL_MS = 200;

const readNumber = (file: string): number =>
  existsSync(file) ? Number(readFileSync(file, "utf8")) : 0;

/** A process that was killed leaves its lock behind. */
const isAbandoned = (lock: string): boolean => {
  try {
    const owner = readNumber(lock);
    // The file is empty for a moment after it is created.
    if (owner > 0) process.kill(owner, 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
};

const acquireLock = (lock: string): void => {
  for (;;) {
    try {
      writeFileSync(lock, String(process.pid), { flag: "wx" });
      return;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
    if (isAbandoned(lock)) rmSync(lock, { force: true });
    else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOCK_POLL_MS);
  }
};

/**
 * Returns a folder that `fill` has filled since the sources last changed. If another process is
 * filling it, this one waits. Callers must not change the folder.
 */
export const getSharedFolder = (
  name: string,
  sources: readonly string[],
  fill: (folder: string) => void,
): string => {
  const shared = join(CACHE, name);
  const [lock, stamp] = [`${shared}.lock`, `${shared}.stamp`];
  mkdirSync(CACHE, { recursive: true });
  acquireLock(lock);
  // Below the repository, the compiler and npm would find its `node_modules` and `package.json`.
  const folder = mkdtempSync(join(tmpdir(), `quorate-${name}-`));
  try {
    const changedAtMs = Math.max(...sources.map((source) => findLastChangeMs(join(top, source))));
    if (readNumber(stamp) === changedAtMs && existsSync(shared)) return shared;
    fill(folder);
    for (const path of [stamp, shared]) rmSync(path, { recursive: true, force: true });
    // Unlike `renameSync`, this also works across file systems.
    execFileSync("mv", [folder, shared]);
    writeFileSync(stamp, String(changedAtMs));
    return shared;
  } finally {
    for (const path of [folder, lock]) rmSync(path, { recursive: true, force: true });
  }
};
