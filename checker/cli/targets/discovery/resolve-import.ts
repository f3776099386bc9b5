// Finds the file that an import refers to, without running a loader. It knows relative paths,
// tsconfig `paths`, `#imports` and the `exports` of packages. A scan resolves every import of a
// project, so this caches each lookup, and ignores conditions: any target that exists will do.
import { lstatSync, realpathSync, statSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { readJson } from "../../read-json.ts";

/**
 * The part of Quorate that an import reaches. `main` has the language and the checker, `instances`
 * are those of the catalogue, and `runtime` is any implementation or test helper.
 */
export type QuorateEntry = "main" | "language" | "instances" | "scenarios" | "runtime";

/** `external` is a package that cannot hold a spec, and `missing` a path without a file. */
export type Resolution = QuorateEntry | "external" | "missing" | { readonly path: string };

export const SOURCE_FILE = /\.(?:[cm]?[jt]s|[jt]sx)$/;
const EXTENSIONS = [".ts", ".tsx", ".js", ".jsx"];

interface Manifest {
  readonly folder: string;
  readonly name?: string;
  readonly main?: string;
  readonly exports?: unknown;
  readonly imports?: Patterns;
  readonly dependencies?: object;
  readonly peerDependencies?: object;
}

/** Maps specifiers, which may contain one `*`, to paths or to nested lists of paths. */
type Patterns = Readonly<Record<string, unknown>>;

interface PathAliases {
  readonly paths?: Patterns;
  readonly pathsFolder?: string;
  readonly baseUrl?: string;
}

export class ImportResolver {
  /** Returns the real path of the source file that `from` means by `specifier`. */
  resolve(specifier: string, from: string): Resolution {
    if (/^quorate(\/|$)/.test(specifier)) return classifyEntry(specifier.slice("quorate".length));
    const folder = dirname(from);
    const path = toPath(specifier, folder);
    if (path === undefined)
      return isBuiltin(specifier) ? "external" : this.#resolveName(specifier, folder);
    // Any other extension is an asset, such as a style sheet.
    const isCode = SOURCE_FILE.test(path) || !basename(path).includes(".");
    return this.#resolvePath(path) ?? (isCode && !this.#isData(path) ? "missing" : "external");
  }

  /** Returns the path without symbolic links, or undefined if it is not a file. */
  readonly findFile: (path: string) => string | undefined = memoize((path) => {
    try {
      const entry = lstatSync(path, { throwIfNoEntry: false });
      if (entry?.isFile()) return this.#findRealFolder(dirname(path)) + sep + basename(path);
      return entry?.isSymbolicLink() && statSync(path).isFile() ? realpathSync(path) : undefined;
    } catch {
      return undefined;
    }
  });

  readonly #findRealFolder = memoize((folder) => realpathSync(folder));

  #isData(path: string): boolean {
    return [".json", ".d.ts"].some((extension) => this.findFile(path + extension) !== undefined);
  }

  readonly #resolvePath = memoize((path): Resolution | undefined => {
    for (const candidate of listCandidatePaths(path)) {
      const file = this.findFile(candidate);
      if (file !== undefined) return this.#classifyFile(file);
    }
    return undefined;
  });

  /** A spec may import Quorate by a path, as those in its own repository do. */
  #classifyFile(path: string): Resolution {
    const manifest = this.#findManifest(dirname(path));
    if (manifest?.name !== "quorate") return { path };
    const inner = relative(manifest.folder, path)
      .replaceAll(sep, "/")
      .replace(/^dist\//, "");
    if (inner.startsWith("specs/language/")) return "language";
    if (inner.startsWith("checker/index.")) return "main";
    if (inner.startsWith("checker/async/")) return "scenarios";
    return /^(checker|impl)\//.test(inner) ? "runtime" : { path };
  }

  #resolveName(specifier: string, folder: string): Resolution {
    const manifest = this.#findManifest(folder);
    for (const { paths = {}, pathsFolder = folder, baseUrl } of this.#listAliases(folder)) {
      const targets = [...matchPatterns(paths, specifier), ...(baseUrl ? [specifier] : [])];
      const found = this.#resolveFirst(baseUrl ?? pathsFolder, targets);
      if (found !== undefined) return found;
    }
    if (specifier.startsWith("#")) {
      const targets = matchPatterns(manifest?.imports ?? {}, specifier);
      const name = targets.find((target) => /^[\w@]/.test(target));
      if (name !== undefined) return this.resolve(name, join(folder, "module"));
      return this.#resolveFirst(manifest?.folder ?? folder, targets) ?? "missing";
    }
    const [, name, subpath] = /^((?:@[^/]*\/)?[^/]*)(.*)$/s.exec(specifier)!;
    const owner = manifest?.name === name ? manifest : this.#findPackage(name)(folder);
    if (owner === undefined) return "external";
    if (owner.name === "quorate") return classifyEntry(subpath);
    return mayHoldSpecs(owner)
      ? (this.#resolveFirst(owner.folder, listPackageTargets(owner, subpath)) ?? "external")
      : "external";
  }

  #resolveFirst(folder: string, targets: readonly string[]): Resolution | undefined {
    for (const target of targets) {
      const found = this.#resolvePath(resolve(folder, target));
      if (found !== undefined) return found;
    }
    return undefined;
  }

  readonly #readManifest = memoize((folder): Manifest | undefined => {
    const file = this.findFile(join(folder, "package.json"));
    return file === undefined ? undefined : { ...readJson(file), folder: dirname(file) };
  });

  readonly #findManifest = searchUpwards(this.#readManifest);

  readonly #findPackage = memoize((name) =>
    searchUpwards((folder) => this.#readManifest(join(folder, "node_modules", name))),
  );

  /** Specs often have a tsconfig.json of their own, while the loader reads that of the project. */
  readonly #listAliases: (folder: string) => readonly PathAliases[] = memoize((folder) => {
    const file = this.findFile(join(folder, "tsconfig.json"));
    const outer = dirname(folder) === folder ? [] : this.#listAliases(dirname(folder));
    return file === undefined ? outer : [readPathAliases(file), ...outer];
  });
}

const classifyEntry = (subpath: string): QuorateEntry => {
  if (subpath === "") return "main";
  if (subpath === "/async") return "scenarios";
  if (subpath === "/specs" || /^\/specs\/.*\.instances\b/.test(subpath)) return "instances";
  return subpath === "/language" || subpath.startsWith("/specs/") ? "language" : "runtime";
};

/** Returns undefined if the specifier is a name, and not a path. */
const toPath = (specifier: string, folder: string): string | undefined => {
  if (/^\.\.?(\/|$)/.test(specifier) || isAbsolute(specifier)) return resolve(folder, specifier);
  try {
    return specifier.startsWith("file:") ? fileURLToPath(specifier) : undefined;
  } catch {
    return undefined;
  }
};

/** TypeScript imports `x.ts` as `x.js`, or without an extension. */
const listCandidatePaths = (path: string): string[] =>
  SOURCE_FILE.test(path)
    ? [path.replace(/js(x?)$/, "ts$1"), path, path.replace(/\.js$/, ".tsx")]
    : [path, `${path}${sep}index`].flatMap((stem) => EXTENSIONS.map((ending) => stem + ending));

/** True of the packages of a workspace, and of installed ones that build on Quorate. */
const mayHoldSpecs = ({ folder, dependencies, peerDependencies }: Manifest): boolean =>
  !folder.split(sep).includes("node_modules") ||
  [dependencies, peerDependencies].some((names) => Object.hasOwn(names ?? {}, "quorate"));

const listPackageTargets = ({ exports, main }: Manifest, subpath: string): string[] => {
  if (exports === undefined || exports === null)
    return subpath === "" ? [...listStrings(main), "index"] : [`.${subpath}`];
  const hasSubpaths = Object.keys(exports).some((key) => key.startsWith("."));
  return matchPatterns(hasSubpaths ? (exports as Patterns) : { ".": exports }, `.${subpath}`);
};

/** Lists the targets of the matching patterns, those of the most specific pattern first. */
const matchPatterns = (patterns: Patterns, specifier: string): string[] => {
  if (Object.hasOwn(patterns, specifier)) return listStrings(patterns[specifier]);
  return Object.keys(patterns)
    .sort((one, other) => other.indexOf("*") - one.indexOf("*"))
    .flatMap((pattern) => {
      const [prefix, suffix] = pattern.split("*");
      if (suffix === undefined || !specifier.startsWith(prefix) || !specifier.endsWith(suffix))
        return [];
      const match = specifier.slice(prefix.length, specifier.length - suffix.length);
      return listStrings(patterns[pattern]).map((target) => target.split("*").join(match));
    });
};

const listStrings = (target: unknown): string[] => {
  if (typeof target === "string") return /\.d\.[cm]?ts$/.test(target) ? [] : [target];
  return typeof target === "object" ? Object.values(target ?? {}).flatMap(listStrings) : [];
};

const readPathAliases = (file: string, children: readonly string[] = []): PathAliases => {
  if (children.includes(file)) return {};
  const config = readJson(file);
  const { paths, baseUrl } = (config.compilerOptions ?? {}) as PathAliases;
  const inherited = listStrings(config.extends).flatMap((name) => {
    const base = findBaseConfig(name, file);
    return base === undefined ? [] : [readPathAliases(base, [...children, file])];
  });
  return Object.assign(
    {},
    ...inherited,
    paths && { paths, pathsFolder: dirname(file) },
    typeof baseUrl === "string" && { baseUrl: resolve(dirname(file), baseUrl) },
  );
};

const findBaseConfig = (name: string, from: string): string | undefined => {
  for (const specifier of [name, `${name}/tsconfig.json`]) {
    try {
      return createRequire(from).resolve(specifier);
    } catch {
      // The name may be that of a package.
    }
  }
  return undefined;
};

const memoize = <T>(compute: (key: string) => T): ((key: string) => T) => {
  const cache = new Map<string, T>();
  return (key) => {
    if (!cache.has(key)) cache.set(key, compute(key));
    return cache.get(key) as T;
  };
};

/** Returns a function that tries `find` in a folder, and then in each folder above it. */
const searchUpwards = <T>(
  find: (folder: string) => T | undefined,
): ((folder: string) => T | undefined) => {
  const search: (folder: string) => T | undefined = memoize(
    (folder) => find(folder) ?? (dirname(folder) === folder ? undefined : search(dirname(folder))),
  );
  return search;
};
