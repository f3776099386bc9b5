// The `node:fs` of an application. Every function comes down to a synchronous call on its `Disk`,
// and an asynchronous one ends in a step of its own.

import { AsyncResource } from "node:async_hooks";
import fs from "node:fs";
import { relative, resolve } from "node:path";
import { promisify } from "node:util";
import { isThenable } from "../run/calls.ts";
import type { Simulation } from "../run/simulation.ts";
import { isStandardStream, refuse } from "../sandbox/escapes.ts";
import { contexts, runOutside, START_TIME_MS } from "../sandbox/host.ts";
import { createAbortError } from "../sandbox/timers.ts";
import { validateArguments } from "./disk/arguments.ts";
import { Copier, type Copying } from "./disk/copy.ts";
import { Disk } from "./disk/disk.ts";
import { callOnDisk, isDiskFunction } from "./disk/functions.ts";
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
    actor.onRunEnd(() => runOutside(() => disk.closeAll()));
  }
  return byName.get(actor.name)!;
};

const printData = (data: unknown): number => {
  const bytes = Buffer.concat([data ?? ""].flat().map((part) => Buffer.from(part as string)));
  if (bytes.length > 0) getRunningInstance()?.print(String(bytes));
  return bytes.length;
};

const getCwd = (): string => getRunningInstance()?.cwd ?? runOutside(() => resolve());

/** `name` has no suffix `Sync`. */
const runOnDisk = (name: string, ...args: unknown[]): unknown => {
  if (isStandardStream(args[0]) && name !== "fstat") return printData(args[1]);
  const instance = getRunningInstance();
  // A stand-in or an invariant can call the application's code. What it writes there is dropped.
  const disk = instance === undefined ? new Disk() : getDisk(instance);
  disk.cwd = getCwd();
  disk.nowMs = START_TIME_MS + (instance?.simulation.clock.nowMs ?? 0);
  if (instance?.simulation.trace && name !== "appendFile") noteOtherCopies(instance, args[0]);
  const result = runOutside(() => callOnDisk(disk, name, args));
  if (instance === undefined) runOutside(() => disk.closeAll());
  else if (disk.hasChanges) noteUse(instance, disk, result);
  return result;
};

/** A violation is printed without assumptions, and separate disks can be its cause. */
const noteOtherCopies = ({ actor, simulation, cwd }: Instance, target: unknown): void => {
  if (typeof target !== "string") return;
  const path = resolve(cwd, target);
  for (const [name, disk] of disks.get(simulation)!)
    if (name !== actor.name && runOutside(() => disk.hasWritten(path)))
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

const toNodeName = (name: string): string => (name === "nativeRealpath" ? "realpath" : name);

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
    if (isThenable(value)) value.then((result) => callback(null, result), callback);
    else callback(null, value);
  });
  const host = contexts.getStore()?.host;
  if (host !== undefined && hasStep) host.defer(`finishes fs.${toNodeName(name)}`, finish);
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

/** Gives `fs.read` its longest form, which `fs.readSync` has too. */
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

const startCopying = ([from, to, options]: unknown[]): Copying =>
  new Copier(runOnDisk, getCwd(), options as fs.CopyOptions).copy(String(from), String(to));

const copyNow = (copying: Copying): void => {
  for (let step = copying.next(); !step.done; step = copying.next(step.value))
    if (isThenable(step.value)) {
      const message =
        'Expected boolean to be returned from the "filter" function but got a promise.';
      throw Object.assign(new TypeError(message), { code: "ERR_INVALID_RETURN_VALUE" });
    }
};

/** Returns a promise only if the filter does. */
const copyEventually = (copying: Copying, isIncluded?: unknown): PromiseLike<void> | undefined => {
  for (let step = copying.next(isIncluded); !step.done; step = copying.next(step.value))
    if (isThenable(step.value)) return step.value.then((value) => copyEventually(copying, value));
  return undefined;
};

/** Validates a call, and returns the work that it asks for. */
const prepare = (name: string, given: unknown[], isSync: boolean): (() => unknown) => {
  if (isStandardStream(given[0])) return () => runOnDisk(name, ...given);
  const args = runOutside(() => validateArguments(toNodeName(name), given));
  const signal = isSync ? undefined : findSignal(name, args);
  return () => {
    if (signal?.aborted) throw createAbortError(signal);
    if (name === "cp") return (isSync ? copyNow : copyEventually)(startCopying(args));
    const result = runOnDisk(name, ...args);
    return name === "opendir" ? new Dir(String(args[0]), result as fs.Dirent[]) : result;
  };
};

const findSignal = (name: string, args: readonly unknown[]): AbortSignal | undefined => {
  if (!/^(read|write|append)File$/.test(name)) return undefined;
  return Object(args[name === "readFile" ? 1 : 2]).signal ?? undefined;
};

const createPromiseFunction =
  (name: string): Operation =>
  (target, ...rest) =>
    new Promise((fulfill, reject) => {
      const given = [target instanceof FileHandle ? target.fd : target, ...rest];
      const args = name === "read" ? completeRead(given) : given;
      const fields = TRANSFERS[name];
      runLater(
        name,
        prepare(name, args, false),
        (error, value) => {
          if (error) reject(error);
          else fulfill(fields ? { [fields[0]]: value, [fields[1]]: args[1] } : value);
        },
        !isStandardStream(args[0]),
      );
    });

/** Removes the callback from the arguments. That of `close` is optional. */
const takeCallback = (name: string, args: unknown[]): Operation => {
  if (typeof args.at(-1) === "function") return args.pop() as Operation;
  if (name === "close") return () => {};
  const message = `The "cb" argument must be of type function. Received ${typeof args.at(-1)}`;
  throw Object.assign(new TypeError(message), { code: "ERR_INVALID_ARG_TYPE" });
};

const createCallbackFunction = (name: string): Operation => {
  const operation: Operation = (...given) => {
    const callback = takeCallback(name, given);
    const args = name === "read" ? completeRead(given) : given;
    const finish = (error: unknown, value?: unknown) => {
      if (name === "exists") callback(value);
      else if (error) callback(error);
      else callback(null, value, ...(TRANSFERS[name] ? [args[1]] : []));
    };
    runLater(name, prepare(name, args, false), finish, !isLogging(name, args[0]));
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

const isSupported = (name: string): boolean => name === "cp" || isDiskFunction(name);

const wrapFunction = (name: string): Operation => {
  const base = name.replace(/Sync$/, "");
  if (!isSupported(base)) return createRefusal(name);
  return base === name ? createCallbackFunction(name) : (...args) => prepare(base, args, true)();
};

/** These classes only hold data. */
const PLAIN_MEMBERS = ["Stats", "Dirent", "_toUnixTimestamp", "unwatchFile"];

const wrapModule = (module: object, wrap: (name: string) => Operation): Operations =>
  Object.fromEntries(
    Object.entries(module).map(([name, member]) => {
      if (typeof member !== "function" || PLAIN_MEMBERS.includes(name)) return [name, member];
      const native = "native" in member && { native: wrap(name.replace("real", "nativeReal")) };
      return [name, Object.assign(wrap(name), native)];
    }),
  );

/** Unlike the other forms, the promises can write what an iterable or a stream yields. */
const acceptIterables =
  (write: Operation): Operation =>
  (path, data, options) => {
    const isIterable = Symbol.iterator in Object(data) || Symbol.asyncIterator in Object(data);
    if (!isIterable || typeof data === "string" || ArrayBuffer.isView(data))
      return write(path, data, options);
    const encoding = typeof options === "string" ? options : Object(options).encoding;
    const collect = async () => {
      const chunks: Buffer[] = [];
      for await (const chunk of data as AsyncIterable<string>)
        chunks.push(Buffer.from(chunk, encoding));
      return write(path, Buffer.concat(chunks), options);
    };
    return collect();
  };

const createModules = (): { readonly callbacks: Operations; readonly promises: Operations } => {
  const callbacks = wrapModule(fs, wrapFunction);
  const ReadStream = createStreamClass(fs.ReadStream, callbacks);
  const WriteStream = createStreamClass(fs.WriteStream, callbacks);
  const call = (name: string, ...args: unknown[]) => {
    const operation = createPromiseFunction(name);
    return (/^(write|append)File$/.test(name) ? acceptIterables(operation) : operation)(...args);
  };
  Object.assign(callbacks, {
    Dir,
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
    writeFile: call.bind(undefined, "writeFile"),
    appendFile: call.bind(undefined, "appendFile"),
    realpath: createPromiseFunction("nativeRealpath"),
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
