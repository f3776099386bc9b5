// The `process`, `console`, `globalThis` and built-in modules that an application sees.

import asyncHooks from "node:async_hooks";
import childProcess from "node:child_process";
import { Console } from "node:console";
import { EventEmitter } from "node:events";
import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { resolve } from "node:path";
import { Writable } from "node:stream";
import { parseEnv } from "node:util";
import { hashText } from "../run/actor.ts";
import { runOutside } from "../sandbox/host.ts";
import { onSearchEnd } from "../sandbox/sandbox.ts";
import { createFileSystem } from "./file-system.ts";
import { getRunningInstance, type Instance } from "./instance.ts";
import type { ModuleEnvironment } from "./module-loader.ts";

const MAX_PID = 2 ** 22;

/** Unlike assignment, this does not call the setters of the original. */
const derive = <T extends object>(original: T, overrides: object): T =>
  Object.create(original, Object.getOwnPropertyDescriptors(overrides));

const createOutput = (instance: Instance, fd: number): Writable => {
  const write = (chunk: Buffer, _encoding: string, done: () => void) => {
    instance.print(String(chunk));
    done();
  };
  return Object.assign(new Writable({ write }), { fd });
};

const createProcess = (
  instance: Instance,
  loadBuiltin: (name: string) => unknown,
): NodeJS.Process => {
  const { actor, simulation, entry, options } = instance;
  const variables = Object.entries(options.env ?? {}).filter(([, value]) => value !== undefined);
  const env = Object.fromEntries(variables.map(([name, value]) => [name, String(value)]));
  return derive(process, {
    // With an emitter's fields of its own, its handlers of signals never reach the real process.
    ...new EventEmitter(),
    env,
    argv: [process.execPath, entry],
    execArgv: [],
    pid: hashText(actor.id) % MAX_PID,
    title: "node",
    exitCode: undefined,
    send: undefined,
    stdout: createOutput(instance, 1),
    stderr: createOutput(instance, 2),
    emitWarning: (warning: unknown) => instance.print(`${warning}\n`),
    cwd: () => instance.cwd,
    chdir(folder: string) {
      instance.cwd = resolve(instance.cwd, folder);
    },
    exit: (code = 0) => instance.exit(code),
    abort: () => instance.exit(134),
    kill: () => simulation.rejectUsage(`${actor.id} calls process.kill, which is not supported.`),
    dlopen: (_module: unknown, file: string) =>
      simulation.rejectUsage(
        `${actor.id} loads the native addon ${file}, which the search cannot control. For Prisma, use engineType = "client" with @prisma/adapter-pg. Otherwise use the option replace.`,
      ),
    getBuiltinModule: (name: string) =>
      isBuiltin(name) ? loadBuiltin(name.replace(/^(node:)?/, "node:")) : undefined,
    loadEnvFile(file: string | URL = ".env") {
      const path = typeof file === "string" ? resolve(instance.cwd, file) : file;
      Object.assign(env, { ...parseEnv(runOutside(() => readFileSync(path, "utf8"))), ...env });
    },
  });
};

const redirectedGlobals = new Set<string>();

/** After `globalThis.db = …`, the bare name `db` must give the value of the running application. */
const redirectGlobal = (name: string): void => {
  if (redirectedGlobals.has(name)) return;
  let realValue = Reflect.get(globalThis, name);
  const original = Reflect.getOwnPropertyDescriptor(globalThis, name);
  redirectedGlobals.add(name);
  Reflect.defineProperty(globalThis, name, {
    configurable: true,
    get() {
      const globals = getRunningInstance()?.globals;
      return globals !== undefined && name in globals ? globals[name] : realValue;
    },
    set(value) {
      const instance = getRunningInstance();
      if (instance === undefined) realValue = value;
      else instance.globals[name] = value;
    },
  });
  onSearchEnd(() => {
    redirectedGlobals.delete(name);
    if (original === undefined) Reflect.deleteProperty(globalThis, name);
    else Reflect.defineProperty(globalThis, name, original);
  });
};

/** Reads fall back on the real globals. Writes stay in `globals`. */
const createGlobal = (globals: Instance["globals"]): typeof globalThis => {
  const global: object = new Proxy(globals, {
    get: (_, key) => Reflect.get(key in globals ? globals : globalThis, key),
    has: (_, key) => key in globals || Reflect.get(globalThis, key) !== undefined,
    defineProperty(_, key, descriptor) {
      if (typeof key === "string" && !(key in globals)) redirectGlobal(key);
      return Reflect.defineProperty(globals, key, descriptor);
    },
  });
  Object.assign(globals, { global, globalThis: global });
  return global as typeof globalThis;
};

/** Up to Node 22, a storage that was ever used stays in memory and slows down every promise. */
class AsyncLocalStorage<T> extends asyncHooks.AsyncLocalStorage<T> {
  constructor(...args: []) {
    super(...args);
    getRunningInstance()?.actor.onRunEnd(() => this.disable());
  }
}

/** Named imports are copied from the own properties of a module. */
const exposeInherited = (object: object): object =>
  new Proxy(object, {
    ownKeys: () => [...new Set([...Reflect.ownKeys(object), ...Object.keys(process)])],
  });

const denyCommand = (command: string) => getRunningInstance()?.deny(`"${command}"`, "EPERM");

const listBuiltins = (global: ModuleEnvironment["global"]): ModuleEnvironment["builtins"] => ({
  "node:process": () => exposeInherited(global.process),
  "node:console": () => global.console,
  "node:child_process": () => ({ ...childProcess, exec: denyCommand, execSync: denyCommand }),
  "node:fs": createFileSystem,
  "node:fs/promises": () => createFileSystem().promises,
  "node:async_hooks": () => ({ ...asyncHooks, AsyncLocalStorage }),
});

export const createEnvironment = (
  instance: Instance,
  loadBuiltin: (name: string) => unknown,
): ModuleEnvironment => {
  const process = createProcess(instance, loadBuiltin);
  const console = Object.assign(new Console(process.stdout, process.stderr), { Console });
  // reflect-metadata keeps its tables on `Reflect`. Shared packages must see the same ones.
  const reflect = instance.options.shared === undefined ? Object.create(Reflect) : Reflect;
  const global = createGlobal(
    Object.assign(instance.globals, { process, console, Reflect: reflect }),
  );
  return { global, builtins: listBuiltins(global) };
};

/** A shared package sees the `process` and the `console` of whichever application calls it. */
export const createSharedEnvironment = (): ModuleEnvironment => {
  const forward = (name: "process" | "console") => {
    const find = (): object => getRunningInstance()?.globals[name] ?? globalThis[name];
    return new Proxy(
      {},
      {
        get: (_, key) => Reflect.get(find(), key),
        set: (_, key, value) => Reflect.set(find(), key, value),
        has: (_, key) => key in find(),
      },
    );
  };
  const forwarded: Instance["globals"] = {
    process: forward("process"),
    console: forward("console"),
  };
  const global = new Proxy(globalThis, {
    get: (real, key) => forwarded[key] ?? Reflect.get(real, key),
  });
  return { global, builtins: listBuiltins(global) };
};
