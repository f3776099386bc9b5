// Remembers the compiled code and the resolved imports of each file, for all schedules.

import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { runOutside } from "../sandbox/host.ts";
import { onSearchEnd } from "../sandbox/sandbox.ts";
import { type CompiledModule, compileModule } from "./compile-module.ts";
import { findAbove, findPackageName, resolveModule } from "./resolve-module.ts";

/** A module cannot be found, compiled or run here. That is a mistake in the scenario, and no race. */
export class LoadError extends Error {
  /** Packages test it when they try an optional dependency. */
  readonly code: unknown;

  constructor(cause: unknown) {
    super(Object(cause).message ?? cause);
    this.code = Object(cause).code;
  }
}

const readOutside = <T>(read: () => T): T => {
  try {
    return runOutside(read);
  } catch (error) {
    throw new LoadError(error);
  }
};

const files = new Map<string, SourceFile>();

/** The user may edit the application between two searches. */
const forgetOwnFiles = (): void => {
  for (const { path, packageName } of files.values())
    if (packageName === undefined) files.delete(path);
};

export const getSourceFile = (path: string): SourceFile => {
  if (!files.has(path)) {
    files.set(path, new SourceFile(path));
    onSearchEnd(forgetOwnFiles);
  }
  return files.get(path)!;
};

export class SourceFile {
  readonly packageName: string | undefined;
  readonly folder: string;
  readonly url: string;
  private code: CompiledModule | undefined;
  private hasNativeImports: boolean | undefined;
  private readonly required = new Map<string, string>();
  private readonly imported = new Map<string, string>();

  constructor(readonly path: string) {
    this.packageName = findPackageName(path);
    this.folder = dirname(path);
    this.url = pathToFileURL(path).href;
  }

  compile(): CompiledModule {
    return (this.code ??= readOutside(() => compileModule(this.path)));
  }

  /** False for TypeScript in a CommonJS package, which turns `import` into `require`. */
  get keepsImports(): boolean {
    return (this.hasNativeImports ??= readOutside(() => {
      if (!/\.tsx?$/.test(this.path)) return !this.path.endsWith(".cts");
      const manifest = findAbove(this.path, "package.json");
      return manifest !== undefined && /"type"\s*:\s*"module"/.test(readFileSync(manifest, "utf8"));
    }));
  }

  resolve(name: string, isImport: boolean): string {
    const known = isImport ? this.imported : this.required;
    if (!known.has(name))
      known.set(
        name,
        readOutside(() => resolveModule(name, this.path, isImport)),
      );
    return known.get(name)!;
  }
}
