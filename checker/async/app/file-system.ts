// The `node:fs` of an application. It reads real files, and refuses to change any, because a later
// schedule would see the change. An asynchronous read ends in a step of its own.

import { AsyncResource } from "node:async_hooks";
import fs from "node:fs";
import { resolve } from "node:path";
import { isStandardStream, refuse } from "../sandbox/escapes.ts";
import { contexts, runOutside } from "../sandbox/host.ts";
import { getRunningInstance } from "./instance.ts";

type Operation = (...args: unknown[]) => unknown;

const READS = [
  "readFile",
  "readdir",
  "readlink",
  "realpath",
  "stat",
  "lstat",
  "fstat",
  "access",
  "exists",
  "read",
  "close",
];

const changesNothing = (name: string, [path, flags = "r"]: unknown[]): boolean =>
  READS.includes(name) ||
  (name === "open" && (flags === "r" || flags === fs.constants.O_RDONLY)) ||
  (name === "mkdir" && runOutside(() => fs.existsSync(path as string)));

/** `name` has no suffix `Sync`. */
const runSynchronously = (name: string, [target, ...rest]: unknown[]): unknown => {
  const instance = getRunningInstance();
  if (isStandardStream(target) && name !== "fstat") {
    const text = String(rest[0] ?? "");
    if (text !== "") instance?.print(text);
    return Buffer.byteLength(text);
  }
  const args = [
    typeof target === "string" ? resolve(instance?.cwd ?? "", target) : target,
    ...rest,
  ];
  if (instance !== undefined && !changesNothing(name, args))
    instance.deny(`fs.${name} of ${target}`, "EROFS");
  return runOutside(() => Reflect.get(fs, `${name}Sync`)(...args));
};

const runLater = (name: string, args: unknown[], callback: Operation): void => {
  const finish = AsyncResource.bind(() => {
    let results: unknown[];
    try {
      const value = runSynchronously(name, args);
      results = name === "exists" ? [value] : [null, value];
    } catch (error) {
      results = [error];
    }
    callback(...results);
  });
  const host = contexts.getStore()?.host;
  if (host === undefined || isStandardStream(args[0])) process.nextTick(finish);
  else host.defer(`finishes fs.${name}`, finish);
};

const createRefusal =
  (name: string): Operation =>
  (path) =>
    refuse(contexts.getStore()!.host!, `fs.${name} of ${path}`);

const wrapFunction = (name: string): Operation => {
  if (name.endsWith("Sync")) return (...args) => runSynchronously(name.replace(/Sync$/, ""), args);
  if (!(`${name}Sync` in fs)) return createRefusal(name);
  return (...args) => runLater(name, args.slice(0, -1), args.at(-1) as Operation);
};

const wrapPromiseFunction = (name: string): Operation =>
  name === "open" || !(`${name}Sync` in fs)
    ? createRefusal(name)
    : (...args) =>
        new Promise((fulfill, reject) =>
          runLater(name, args, (error, value) => (error ? reject(error) : fulfill(value))),
        );

const wrapModule = (module: object, wrap: (name: string) => Operation): object =>
  Object.fromEntries(
    Object.entries(module).map(([name, member]) => {
      if (typeof member !== "function" || !/^[a-z]/.test(name)) return [name, member];
      return [name, Object.assign(wrap(name), "native" in member && { native: wrap(name) })];
    }),
  );

let wrapped: { readonly callbacks: object; readonly promises: object } | undefined;

/** Returns a new copy, because packages such as graceful-fs change it. */
export const createFileSystem = (): { readonly promises: object } => {
  wrapped ??= {
    callbacks: wrapModule(fs, wrapFunction),
    promises: wrapModule(fs.promises, wrapPromiseFunction),
  };
  return { ...wrapped.callbacks, promises: { ...wrapped.promises } };
};
