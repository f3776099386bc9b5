// A table of module instances, with `require` and `import` for them. Files are loaded one by one,
// because applications compute paths that a bundler could not follow.

import NodeModule from "node:module";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { runOutside } from "../sandbox/host.ts";
import { pulse } from "../sandbox/pulse.ts";
import { getSourceFile, type SourceFile } from "./source-file.ts";

export interface Module {
  exports: unknown;
  readonly isEsModule?: boolean;
  /** Set while it waits for a top-level `await`. */
  pending?: Promise<void> | undefined;
  loaded?: boolean;
}

/** What a loader's modules see instead of the real process. */
export interface ModuleEnvironment {
  readonly global: Pick<typeof globalThis, "process" | "console" | "Reflect">;
  /** Creates the built-in modules that differ from Node's, by names such as `node:fs`. */
  readonly builtins: Readonly<Record<string, (() => unknown) | undefined>>;
}

const requireNatively = NodeModule.createRequire(process.execPath);

export abstract class ModuleLoader {
  /** By path. A stand-in for a package is stored by its name, since it need not be installed. */
  protected readonly modules = new Map<string, Module>();

  constructor(
    private readonly environment: ModuleEnvironment,
    private readonly entry = "",
  ) {}

  /** Decides where a module comes from. It calls `evaluate` to create one here. */
  protected abstract provide(file: SourceFile): Module;

  /** Stands for the time that `import()` takes to read a file that is not loaded yet. */
  protected abstract waitForFile(name: string): Promise<void> | undefined;

  load(path: string): Module {
    let module = this.modules.get(path);
    if (module === undefined) {
      module = path.startsWith("node:")
        ? { exports: this.createBuiltin(path) }
        : this.provide(getSourceFile(path));
      this.modules.set(path, module);
    }
    return module;
  }

  protected evaluate(file: SourceFile): Module {
    pulse();
    const { path, folder } = file;
    const { run, imports } = file.compile();
    const parent = this.modules.get(this.entry) ?? null;
    const details = { id: path, filename: path, path: folder, paths: [], children: [], parent };
    const module: Module = Object.assign(details, {
      exports: {},
      isEsModule: imports !== undefined,
    });
    this.modules.set(path, module);
    const require = this.createRequire(file);
    const { global } = this.environment;
    try {
      const completion = run.call(module.exports, {
        exports: module.exports,
        require,
        module: Object.assign(module, { require }),
        __filename: path,
        __dirname: folder,
        __loader: this.createImporter(file, module, imports),
        global,
        globalThis: global,
        process: global.process,
        console: global.console,
        Reflect: global.Reflect,
      });
      if (module.isEsModule && !module.loaded) module.pending = completion;
    } catch (error) {
      this.modules.delete(path);
      throw error;
    }
    return module;
  }

  private find(name: string, from: SourceFile, isImport: boolean): Module {
    return this.modules.get(name) ?? this.load(from.resolve(name, isImport));
  }

  private createRequire(file: SourceFile): (name: string) => unknown {
    return Object.assign((name: string) => this.find(name, file, false).exports, {
      resolve: (name: string) => file.resolve(name, false),
      main: this.modules.get(this.entry),
      cache: {},
      extensions: {},
    });
  }

  /** Returns what the compiled code knows as `__loader`. */
  private createImporter(
    file: SourceFile,
    module: Module,
    imports: readonly string[] = [],
  ): object {
    const start = (name: string) => this.find(name, file, file.keepsImports).pending;
    const get = (name: string): unknown => {
      const { exports, isEsModule } = this.find(name, file, file.keepsImports);
      // In Node, the default import of a CommonJS module is all of its exports.
      return file.keepsImports && !isEsModule && Object(exports).__esModule
        ? { ...Object(exports), __esModule: true, default: exports }
        : exports;
    };
    const isLoaded = (name: string): boolean => {
      const key = this.modules.has(name) ? name : file.resolve(name, file.keepsImports);
      return key.startsWith("node:") || this.modules.has(key);
    };
    return {
      get,
      meta: {
        url: file.url,
        filename: file.path,
        dirname: file.folder,
        main: file.path === this.entry,
        resolve: (name: string) => pathToFileURL(file.resolve(name, true)).href,
      },
      import: async (name: unknown) => {
        if (!isLoaded(String(name))) await this.waitForFile(String(name));
        await start(String(name));
        return get(String(name));
      },
      link() {
        const waits = imports.map(start).filter((pending) => pending !== undefined);
        return waits.length > 0 ? Promise.all(waits) : undefined;
      },
      finish: () => Object.assign(module, { loaded: true, pending: undefined }),
    };
  }

  private createBuiltin(name: string): unknown {
    if (name !== "node:module")
      return this.environment.builtins[name]?.() ?? runOutside(() => requireNatively(name));
    // Node's own `createRequire` would share its modules with every process.
    const createRequire = (from: string | URL) => {
      const path = String(from).startsWith("file:") ? fileURLToPath(from) : String(from);
      return this.createRequire(getSourceFile(/[\\/]$/.test(path) ? join(path, "index.js") : path));
    };
    class Module extends NodeModule {}
    const overrides = Object.getOwnPropertyDescriptors({ ...NodeModule, Module, createRequire });
    return Object.defineProperties(Module, overrides);
  }
}
