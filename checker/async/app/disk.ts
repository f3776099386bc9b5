// The files of one application in one run: a layer in memory, over the real files. A file is
// copied into the layer when it is first changed, so no real file ever changes.

import fs from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, resolve } from "node:path";

/** The synchronous functions of node:fs. The layer in memory has them too. */
type Layer = typeof fs;

/** These take a path, and change nothing. */
const READS = ["readFile", "stat", "lstat", "statfs", "access", "exists", "readlink", "realpath"];
/** These take a descriptor, and change nothing. */
const DESCRIPTOR_READS = ["read", "readv", "readFile", "fstat", "close", "fsync", "fdatasync"];
/** These change the file that a path leads to. */
const FILE_WRITES = ["writeFile", "appendFile", "truncate", "chmod", "chown", "utimes"];
/** These change an entry of a folder, even if it is a symbolic link. */
const ENTRY_WRITES = ["mkdir", "unlink", "rm", "rmdir", "lchmod", "lchown", "lutimes"];
const REMOVALS = ["unlink", "rm", "rmdir"];
/** The second argument of these is the path of a new file. */
export const TWO_PATH_WRITES: readonly string[] = ["rename", "copyFile", "cp", "link", "symlink"];

const MAX_SYMBOLIC_LINKS = 40;
const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC, O_APPEND } = fs.constants;

const isReadOnly = (flags: unknown = "r"): boolean =>
  typeof flags === "number"
    ? (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC | O_APPEND)) === 0
    : flags === null || /^(r|rs|sr)$/.test(String(flags));

const isAppending = (flags: unknown): boolean =>
  typeof flags === "number" ? (flags & O_APPEND) !== 0 : String(flags).includes("a");

const run = (layer: Layer, name: string, args: readonly unknown[]): unknown =>
  Reflect.get(layer, `${name}Sync`).call(layer, ...args);

const findEntry = (layer: Layer, path: string): fs.Stats | undefined => {
  try {
    return layer.lstatSync(path, { throwIfNoEntry: false });
  } catch {
    // A part of the path is a file, or may not be read. The operation itself reports that.
    return undefined;
  }
};

const createError = (code: string, text: string, syscall: string): Error =>
  Object.assign(new Error(`${code}: ${text}, ${syscall}`), { code, syscall });

interface OpenFile {
  /** A real file is only ever open for reading. */
  readonly layer: Layer;
  readonly isReading: boolean;
  readonly isLog: boolean;
}

export class Disk {
  /** Whether it has written a file, other than by appending to it as to a log. */
  hasStoredData = false;
  private memory: Layer | undefined;
  /** The real files at and below these paths are gone. */
  private readonly removed = new Set<string>();
  private readonly descriptors = new Map<number, OpenFile>();
  private temporaryFolders = 0;

  get hasChanges(): boolean {
    return this.memory !== undefined;
  }

  static supports(name: string): boolean {
    return (
      [READS, DESCRIPTOR_READS, FILE_WRITES, ENTRY_WRITES, TWO_PATH_WRITES].some((names) =>
        names.includes(name),
      ) || /^(open|readdir|glob|mkdtemp|writev?|f(truncate|chmod|chown|utimes))$/.test(name)
    );
  }

  /** Whether the layer in memory holds a file at this absolute path. */
  hasWritten(path: string): boolean {
    return this.memory !== undefined && findEntry(this.memory, path)?.isFile() === true;
  }

  isLog(fd: unknown): boolean {
    return this.descriptors.get(fd as number)?.isLog === true;
  }

  /** Runs a function of node:fs, whose `name` has no suffix `Sync`. Paths must be absolute. */
  call(name: string, args: readonly unknown[]): unknown {
    const [target, ...rest] = args;
    if (name === "glob") return run(fs, name, args);
    if (typeof target === "number") return this.callOnDescriptor(name, target, rest);
    if (typeof target !== "string") {
      if (name === "exists") return false;
      const message = `The "path" argument must be of type string or an instance of Buffer or URL. Received ${target}`;
      throw Object.assign(new TypeError(message), { code: "ERR_INVALID_ARG_TYPE" });
    }
    if (name === "open") return this.open(target, rest);
    if (name === "readdir") return this.readFolder(target, rest[0]);
    if (name === "mkdtemp") return this.createTemporaryFolder(target);
    if (TWO_PATH_WRITES.includes(name)) return this.writeSecondPath(name, target, rest);
    if (!READS.includes(name) || !isReadOnly(Object(rest[0]).flag))
      return this.write(name, target, rest);
    if (this.memory === undefined) return run(fs, name, args);
    const path = this.followLinks(target, name !== "lstat" && name !== "readlink");
    return run(this.findLayer(path), name, [path, ...rest]);
  }

  /** Call it when the run ends, since the application may have left real files open. */
  close(): void {
    for (const [fd, { layer }] of this.descriptors) if (layer === fs) fs.closeSync(fd);
    this.descriptors.clear();
  }

  private callOnDescriptor(name: string, fd: number, rest: unknown[]): unknown {
    const { layer, isReading } = this.descriptors.get(fd) ?? {};
    if (layer === undefined && name === "fstat" && fd <= 2) return fs.fstatSync(fd);
    if (layer === undefined || (isReading && !DESCRIPTOR_READS.includes(name)))
      throw createError("EBADF", "bad file descriptor", name);
    if (name === "close") this.descriptors.delete(fd);
    return run(layer, name, [fd, ...rest]);
  }

  private open(target: string, [flags = "r", mode]: unknown[]): number {
    const isReading = isReadOnly(flags);
    const path = isReading && this.memory === undefined ? target : this.followLinks(target);
    if (!isReading) this.copyUp(path);
    const layer = isReading ? this.findLayer(path) : this.getMemory();
    const fd = run(layer, "open", [path, flags ?? "r", mode ?? undefined]) as number;
    const isLog = !isReading && isAppending(flags);
    this.descriptors.set(fd, { layer, isReading, isLog });
    this.hasStoredData ||= !isReading && !isLog;
    return fd;
  }

  private write(name: string, target: string, rest: unknown[]): unknown {
    const path = this.followLinks(target, !ENTRY_WRITES.includes(name));
    if (name === "mkdir") this.rejectBrokenLinks(dirname(target));
    this.copyUp(path);
    // The layer must know that the folder is not empty.
    if (name === "rmdir") this.copyUpChildren(path, 1);
    const result = run(this.getMemory(), name, [path, ...rest]);
    if (REMOVALS.includes(name)) this.removed.add(path);
    this.hasStoredData ||= name === "writeFile";
    return result;
  }

  /** Even a recursive `mkdir` does not create the target of a symbolic link. */
  private rejectBrokenLinks(folder: string): void {
    if (folder === dirname(folder) || this.call("exists", [folder])) return;
    const entry = this.followLinks(folder, false);
    if (findEntry(this.findLayer(entry), entry) !== undefined)
      throw createError("ENOENT", "no such file or directory", "mkdir");
    this.rejectBrokenLinks(dirname(folder));
  }

  private writeSecondPath(name: string, first: string, [second, ...rest]: unknown[]): unknown {
    const isCopy = name === "copyFile";
    // The first argument of `symlink` is only the text of the link.
    const source = name === "symlink" ? first : this.followLinks(first, isCopy);
    const destination = this.followLinks(String(second), isCopy);
    if (name !== "symlink") this.copyUpTree(source);
    this.copyUp(destination);
    const result = run(this.getMemory(), name, [source, destination, ...rest]);
    if (name === "rename") this.removed.add(source).add(destination);
    this.hasStoredData = true;
    return result;
  }

  /** The names are numbered, so that every schedule gets the same ones. */
  private createTemporaryFolder(prefix: string): string {
    const path = prefix + String(++this.temporaryFolders).padStart(6, "0");
    this.write("mkdir", path, []);
    return path;
  }

  private readFolder(target: string, given: unknown): unknown {
    if (this.memory === undefined) return run(fs, "readdir", [target, given]);
    const { withFileTypes, recursive, encoding } =
      typeof given === "string" ? { ...Object(), encoding: given } : Object(given);
    const found: [name: string, entry: fs.Dirent][] = [];
    const folders = [""];
    for (const folder of folders)
      for (const entry of this.listEntries(this.followLinks(join(target, folder)))) {
        const name = join(folder, entry.name);
        found.push([name, entry]);
        if (recursive && entry.isDirectory()) folders.push(name);
      }
    return found.map(([name, entry]) => {
      if (withFileTypes) return entry;
      return encoding === "buffer" ? Buffer.from(name) : name;
    });
  }

  /** Merges the entries of both layers. */
  private listEntries(folder: string): fs.Dirent[] {
    const layer = this.findLayer(folder);
    const upper = layer.readdirSync(folder, { withFileTypes: true });
    const lower =
      layer !== fs && findEntry(fs, folder)?.isDirectory()
        ? fs.readdirSync(folder, { withFileTypes: true })
        : [];
    return [
      ...upper,
      ...lower.filter(({ name }) => this.findLayer(join(folder, name)) === fs),
    ].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** memfs loads on first use, because most applications write nothing. */
  private getMemory(): Layer {
    return (this.memory ??= new (createRequire(import.meta.url)("memfs").Volume)() as Layer);
  }

  /** Returns the layer that knows what is at a path without symbolic links. */
  private findLayer(path: string): Layer {
    const { memory } = this;
    if (memory === undefined) return fs;
    if (findEntry(memory, path) !== undefined) return memory;
    for (let each = path; each !== dirname(each); each = dirname(each))
      if (this.removed.has(each)) return memory;
    return fs;
  }

  /** Resolves the symbolic links of both layers, so that a file has only one path. */
  private followLinks(given: string, followsLast = true, depth = 0): string {
    const path = resolve(given);
    if (path === dirname(path)) return path;
    if (depth > MAX_SYMBOLIC_LINKS) throw createError("ELOOP", "too many symbolic links", "stat");
    const entry = join(this.followLinks(dirname(path), true, depth), basename(path));
    const layer = this.findLayer(entry);
    if (!followsLast || !findEntry(layer, entry)?.isSymbolicLink()) return entry;
    return this.followLinks(resolve(dirname(entry), layer.readlinkSync(entry)), true, depth + 1);
  }

  /** Copies what is at the path into memory, with the folders above it, but not those below. */
  private copyUp(path: string): void {
    const memory = this.getMemory();
    if (this.findLayer(path) === memory) return;
    this.copyUp(dirname(path));
    const entry = findEntry(fs, path);
    if (entry === undefined) return;
    if (entry.isSymbolicLink()) return memory.symlinkSync(fs.readlinkSync(path), path);
    if (entry.isDirectory()) memory.mkdirSync(path);
    // A device, such as the one that discards its input, becomes an empty file.
    else memory.writeFileSync(path, entry.isFile() ? fs.readFileSync(path) : "");
    if (entry.isFile()) memory.chmodSync(path, entry.mode);
    memory.utimesSync(path, entry.atime, entry.mtime);
  }

  /** Returns the paths that it has copied. */
  private copyUpChildren(folder: string, limit = Infinity): string[] {
    if (!findEntry(this.getMemory(), folder)?.isDirectory()) return [];
    const entries = this.listEntries(folder).slice(0, limit);
    const paths = entries.map(({ name }) => join(folder, name));
    for (const path of paths) this.copyUp(path);
    return paths;
  }

  private copyUpTree(path: string): void {
    this.copyUp(path);
    for (const child of this.copyUpChildren(path)) this.copyUpTree(child);
  }
}
