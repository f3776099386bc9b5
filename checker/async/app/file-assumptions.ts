// Prints the failures of a real disk that the search does not try, where a run shows that the
// application depends on them.

import { resolve } from "node:path";
import type { SourceLocation } from "../result.ts";
import { findUserCallSite } from "../sandbox/call-site.ts";
import { getDisk } from "./application-disk.ts";
import type { Disk } from "./disk/disk.ts";
import type { Instance } from "./instance.ts";

const NO_DISK_ERRORS = "the disk is never full or broken, so the code for that error is not tried";
const NO_DENIED_ACCESS = "the application owns every file, and may write to every real folder";
const NO_DISK_FAULTS = "the faults include no failed write to disk, and no power failure";
const NO_TORN_WRITE =
  "a crash does not interrupt a synchronous write (write a temporary file, then rename it)";

const STORES_DATA = /^(write|appendFile|copyFile|cp|rename|f(data)?sync)/;
const DISK_ERROR = /["'`](ENOSPC|EDQUOT|EIO)["'`]/;
const ACCESS_ERROR = /["'`](EACCES|EPERM|EROFS)["'`]/;
/** Beside this code, EACCES is about a port. */
const LISTEN_ERROR = /\bEADDRINUSE\b/;

interface SynchronousWrite {
  readonly writer: Instance;
  readonly at: SourceLocation | undefined;
}

/** The latest synchronous write to each path. A disk outlives the crashes of its application. */
const synchronousWrites = new WeakMap<Disk, Map<string, SynchronousWrite>>();
const diskUsers = new WeakSet<Instance>();

const noteErrorHandlers = (instance: Instance): void => {
  const { simulation, sources } = instance;
  const diskHandler = getDisk(instance).hasChanges ? sources.find(DISK_ERROR) : undefined;
  if (diskHandler !== undefined) simulation.assume(NO_DISK_ERRORS, { at: diskHandler });
  const accessHandler = sources.find(ACCESS_ERROR, LISTEN_ERROR);
  if (accessHandler !== undefined) simulation.assume(NO_DENIED_ACCESS, { at: accessHandler });
};

/** A crash comes between two steps. That matters if the next life reads a file written in place. */
const noteCrashRisk = (instance: Instance, name: string, args: readonly unknown[]): void => {
  const { simulation } = instance;
  const target = args[name === "copyFileSync" ? 1 : 0];
  if (typeof target !== "string") return;
  const path = resolve(instance.cwd, target);
  const disk = getDisk(instance);
  const writes = synchronousWrites.get(disk) ?? new Map<string, SynchronousWrite>();
  synchronousWrites.set(disk, writes);
  if (/^(write|copy)FileSync$/.test(name) && !simulation.isInSetup)
    writes.set(path, { writer: instance, at: findUserCallSite() });
  const { writer = instance, at } = writes.get(path) ?? {};
  if (writer !== instance && /^(readFile|open)(Sync)?$/.test(name))
    simulation.assume(NO_TORN_WRITE, at && { at });
};

/** A verdict without faults says so in its bounds. One with faults could be read to include these. */
const noteWrite = (instance: Instance, name: string, target: unknown): void => {
  const { simulation } = instance;
  if (simulation.isInSetup || !STORES_DATA.test(name) || getDisk(instance).isLog(target)) return;
  if (Object.values(simulation.options.faults).some(Boolean)) simulation.assume(NO_DISK_FAULTS);
};

/** Call it while the caller is on the stack. `name` includes the suffix `Sync`. */
export const noteFileCall = (instance: Instance, name: string, args: readonly unknown[]): void => {
  const { simulation } = instance;
  if (!simulation.isReported) return;
  if (!diskUsers.has(instance)) simulation.finalChecks.push(() => noteErrorHandlers(instance));
  diskUsers.add(instance);
  noteWrite(instance, name, args[0]);
  if (simulation.options.faults.crash) noteCrashRisk(instance, name, args);
};
