// The `node:fs` of an application. Every function comes down to a synchronous call on its `Disk`,
// and an asynchronous one ends in a step of its own.

import { AsyncResource } from "node:async_hooks";
import fs from "node:fs";
import { relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { Simulation } from "../run/simulation.ts";
import { isStandardStream, refuse } from "../sandbox/escapes.ts";
import { contexts, START_TIME_MS } from "../sandbox/host.ts";
import { Disk, TWO_PATH_WRITES } from "./disk.ts";
import {
  createStreamClass,
  Dir,
  FileHandle,
  type Operation,
  type Operations,
} from "./file-handles.ts";
import { getRunningInstance, type Instance } from "./instance.ts";

/** By the application's name, so that its files survive a crash. */
const disks = new WeakMap<Simulation, Map<string, Disk>>();

const getDisk = ({ simulation, actor }: Instance): Disk => {
  if (!disks.has(simulation)) disks.set(simulation, new Map());
  const byName = disks.get(simulation)!;
  if (!byName.has(actor.name)) {
    const disk = new Disk();
    byName.set(actor.name, disk);
    actor.onRunEnd(() => disk.close());
  }
  return byName.get(actor.name)!;
};

/** Returns an absolute path or a descriptor. A final separator stays, for `mkdtemp`. */
const normalize = (target: unknown, cwd: string): unknown => {
  if (target instanceof FileHandle) return target.fd;
  if (Object(target).protocol === "file:") return fileURLToPath(target as URL);
  if (typeof target !== "string" && !Buffer.isBuffer(target)) return target;
  const path = String(target);
  return path && resolve(cwd, path) + (path.endsWith(sep) ? sep : "");
};

const printData = (data: unknown): number => {
  const bytes = Buffer.concat([data ?? ""].flat().map((part) => Buffer.from(part as string)));
  if (bytes.length > 0) getRunningInstance()?.print(String(bytes));
  return bytes.length;
};

/** `name` has no suffix `Sync`. */
const runSynchronously = (name: string, [target, ...rest]: unknown[]): unknown => {
  if (isStandardStream(target) && name !== "fstat") return printData(rest[0]);
  const instance = getRunningInstance();
  // A stand-in or an invariant can call the application's code. What it writes there is dropped.
  const disk = instance === undefined ? new Disk() : getDisk(instance);
  const cwd = instance?.cwd ?? "";
  const args = [name === "symlink" || name === "glob" ? target : normalize(target, cwd), ...rest];
  if (TWO_PATH_WRITES.includes(name)) args[1] = normalize(args[1], cwd);
  if (name === "glob")
    args[1] = { ...Object(rest[0]), cwd: normalize(Object(rest[0]).cwd ?? ".", cwd) };
  if (instance?.simulation.trace && name !== "appendFile") noteOtherCopies(instance, args[0]);
  const frozenDateMs = START_TIME_MS + (instance?.simulation.clock.nowMs ?? 0);
  const result = contexts.run({ frozenDateMs }, () => disk.call(name, args));
  if (instance !== undefined && disk.hasChanges) noteUse(instance, disk, result);
  return result;
};

/** A violation is printed without assumptions, and separate disks can be its cause. */
const noteOtherCopies = ({ actor, simulation, cwd }: Instance, path: unknown): void => {
  if (typeof path !== "string") return;
  for (const [name, disk] of disks.get(simulation)!)
    if (name !== actor.name && disk.hasWritten(path))
      simulation.addNote(
        `(${actor.name} does not see what ${name} wrote to ${relative(cwd, path)}: each has its own disk)`,
      );
};

const noteUse = ({ actor, simulation }: Instance, disk: Disk, result: unknown): void => {
  // A file's time tells the application when it wrote the file.
  const { mtimeMs } = Object(result);
  if (mtimeMs !== undefined) actor.observe(`file time ${mtimeMs}`);
  if (disk.hasStoredData && simulation.applications.names.length > 1)
    simulation.assume("applications do not share the files that they write");
};

/** A step for each line of a log would multiply the schedules. */
const isLogging = (name: string, target: unknown): boolean => {
  const instance = getRunningInstance();
  return (
    isStandardStream(target) ||
    (name.startsWith("write") && instance !== undefined && getDisk(instance).isLog(target))
  );
};

const runLater = (
  name: string,
  work: () => unknown,
  callback: (error: unknown, value?: unknown) => void,
  hasStep = true,
): void => {
  const finish = AsyncResource.bind(() => {
    let value: unknown;
    try {
      value = work();
    } catch (error) {
      return callback(error);
    }
    callback(null, value);
  });
  const host = contexts.getStore()?.host;
  if (host !== undefined && hasStep) host.defer(`finishes fs.${name}`, finish);
  else process.nextTick(finish);
};

/** The functions that pass their data back, with the names that `promisify` gives the results. */
const TRANSFERS: Readonly<Record<string, readonly [string, string] | undefined>> = {
  read: ["bytesRead", "buffer"],
  readv: ["bytesRead", "buffers"],
  write: ["bytesWritten", "buffer"],
  writev: ["bytesWritten", "buffers"],
};

const DEFAULT_READ_BYTES = 16_384;

/** Gives `fs.read` its longest form, which both layers of the disk understand. */
const completeRead = ([fd, ...rest]: unknown[]): unknown[] => {
  const [first, second, third, fourth] = rest;
  const hasBuffer = ArrayBuffer.isView(first);
  const positional = { offset: second, length: third, position: fourth };
  const options = Object(
    !hasBuffer ? first : typeof second === "object" && rest.length < 3 ? second : positional,
  );
  const buffer = hasBuffer ? first : (options.buffer ?? Buffer.alloc(DEFAULT_READ_BYTES));
  const offset = options.offset ?? 0;
  return [
    fd,
    buffer,
    offset,
    options.length ?? buffer.byteLength - offset,
    options.position ?? null,
  ];
};

const compute = (name: string, args: unknown[]): unknown => {
  if (name !== "opendir")
    return runSynchronously(name, name === "read" ? completeRead(args) : args);
  const options = { withFileTypes: true, recursive: Object(args[1]).recursive ?? false };
  return new Dir(String(args[0]), runSynchronously("readdir", [args[0], options]) as fs.Dirent[]);
};

const createPromiseFunction =
  (name: string): Operation =>
  (...given) => {
    const args = name === "read" ? completeRead(given) : given;
    const fields = TRANSFERS[name];
    return new Promise((fulfill, reject) =>
      runLater(
        name,
        () => compute(name, args),
        (error, value) => {
          if (error) reject(error);
          else fulfill(fields ? { [fields[0]]: value, [fields[1]]: args[1] } : value);
        },
        !isStandardStream(args[0]),
      ),
    );
  };

const createCallbackFunction = (name: string): Operation => {
  const operation: Operation = (...given) => {
    // The callback of `close` is optional.
    const callback = typeof given.at(-1) === "function" ? (given.pop() as Operation) : () => {};
    const args = name === "read" ? completeRead(given) : given;
    const finish = (error: unknown, value?: unknown) => {
      if (name === "exists") callback(value);
      else if (error) callback(error);
      else callback(null, value, ...(TRANSFERS[name] ? [args[1]] : []));
    };
    runLater(name, () => compute(name, args), finish, !isLogging(name, args[0]));
  };
  const needsOwnPromise = name === "exists" || TRANSFERS[name] !== undefined;
  return Object.assign(
    operation,
    needsOwnPromise && { [promisify.custom]: createPromiseFunction(name) },
  );
};

const createRefusal = (name: string): Operation =>
  function refused(path) {
    return refuse(contexts.getStore()!.host!, `fs.${name} of ${path}`);
  };

const isSupported = (name: string): boolean => name === "opendir" || Disk.supports(name);

const wrapFunction = (name: string): Operation => {
  const base = name.replace(/Sync$/, "");
  if (!isSupported(base)) return createRefusal(name);
  return base === name ? createCallbackFunction(name) : (...args) => compute(base, args);
};

/** These classes only hold data. */
const PLAIN_MEMBERS = ["Stats", "Dirent", "Dir", "_toUnixTimestamp", "unwatchFile"];

const wrapModule = (module: object, wrap: (name: string) => Operation): Operations =>
  Object.fromEntries(
    Object.entries(module).map(([name, member]) => {
      if (typeof member !== "function" || PLAIN_MEMBERS.includes(name)) return [name, member];
      return [name, Object.assign(wrap(name), "native" in member && { native: wrap(name) })];
    }),
  );

/** Unlike the other forms, the promises can write what an iterable or a stream yields. */
const acceptIterables =
  (write: Operation): Operation =>
  (path, data, options) => {
    if (typeof data !== "object" || ArrayBuffer.isView(data)) return write(path, data, options);
    const collect = async () => {
      const chunks: Buffer[] = [];
      for await (const chunk of data as AsyncIterable<string>) chunks.push(Buffer.from(chunk));
      return write(path, Buffer.concat(chunks), options);
    };
    return collect();
  };

const createModules = (): { readonly callbacks: Operations; readonly promises: Operations } => {
  const callbacks = wrapModule(fs, wrapFunction);
  const ReadStream = createStreamClass(fs.ReadStream, callbacks);
  const WriteStream = createStreamClass(fs.WriteStream, callbacks);
  const call = (name: string, ...args: unknown[]) => createPromiseFunction(name)(...args);
  Object.assign(callbacks, {
    ReadStream,
    WriteStream,
    FileReadStream: ReadStream,
    FileWriteStream: WriteStream,
    createReadStream: (path: unknown, options: unknown) => ReadStream(path, options),
    createWriteStream: (path: unknown, options: unknown) => WriteStream(path, options),
    openAsBlob: async (path: unknown, options?: { type: string }) =>
      new Blob([(await call("readFile", path)) as Buffer], options),
  });
  const promises = wrapModule(fs.promises, (name) =>
    isSupported(name) ? createPromiseFunction(name) : createRefusal(name),
  );
  Object.assign(promises, {
    writeFile: acceptIterables(promises.writeFile),
    appendFile: acceptIterables(promises.appendFile),
    open: async (...args: unknown[]) =>
      new FileHandle((await call("open", ...args)) as number, call, callbacks),
  });
  if ("glob" in promises)
    promises.glob = async function* (...args) {
      yield* (await call("glob", ...args)) as unknown[];
    };
  return { callbacks, promises };
};

let modules: ReturnType<typeof createModules> | undefined;

/** Returns a new copy, because packages such as graceful-fs change it. */
export const createFileSystem = (): { readonly promises: object } => {
  modules ??= createModules();
  return { ...modules.callbacks, promises: { ...modules.promises } };
};
