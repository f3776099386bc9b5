// The objects that node:fs returns for open files and folders. Node's own would call the real
// file system, so these are built on the functions of file-system.ts.

import { EventEmitter } from "node:events";
import type fs from "node:fs";
import { createInterface, type Interface } from "node:readline";
import type { Readable } from "node:stream";

export type Operation = (...args: unknown[]) => unknown;
export type Operations = Record<string, Operation>;

/**
 * Node's streams accept another `fs` as an option. The result works with or without `new`, and as
 * the base of an old-style subclass, which is how graceful-fs uses it.
 */
export const createStreamClass = (Base: object, operations: Operations): Operation => {
  function Stream(this: unknown, path: unknown, given: unknown): unknown {
    const stream = this instanceof Stream ? this : Object.create(Stream.prototype);
    const options = typeof given === "string" ? { encoding: given } : Object(given);
    const fd = options.fd instanceof FileHandle ? options.fd.fd : options.fd;
    (Base as Operation).call(stream, path, { ...options, fd, fs: options.fs ?? operations });
    return stream;
  }
  Object.setPrototypeOf(Stream.prototype, Reflect.get(Base, "prototype"));
  return Stream as Operation;
};

/** Each method of a handle, with the function that does the same for a descriptor. */
const HANDLE_METHODS = {
  appendFile: "appendFile",
  chmod: "fchmod",
  chown: "fchown",
  datasync: "fdatasync",
  read: "read",
  readFile: "readFile",
  readv: "readv",
  stat: "fstat",
  sync: "fsync",
  truncate: "ftruncate",
  utimes: "futimes",
  write: "write",
  writeFile: "writeFile",
  writev: "writev",
};

export class FileHandle extends EventEmitter {
  constructor(
    public fd: number,
    private readonly call: (name: string, ...args: unknown[]) => unknown,
    private readonly operations: Operations,
  ) {
    super();
    for (const [method, name] of Object.entries(HANDLE_METHODS))
      Reflect.set(this, method, (...args: unknown[]) => call(name, this.fd, ...args));
  }

  async close(): Promise<void> {
    const { fd } = this;
    if (fd === -1) return;
    this.fd = -1;
    await this.call("close", fd);
    this.emit("close");
  }

  createReadStream(options?: object): Readable {
    return this.operations.createReadStream(undefined, this.shareWithStream(options)) as Readable;
  }

  createWriteStream(options?: object): unknown {
    return this.operations.createWriteStream(undefined, this.shareWithStream(options));
  }

  readLines(options?: object): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** A stream that closes the file closes the handle. */
  private shareWithStream(options: object | undefined): object {
    const close = (_fd: number, done: (error?: unknown) => void) => this.close().then(done, done);
    return { ...options, fd: this.fd, fs: { ...this.operations, close } };
  }
}

/** A folder whose entries were all read when it was opened. */
export class Dir {
  private position = 0;

  constructor(
    readonly path: string,
    private readonly entries: readonly fs.Dirent[],
  ) {}

  readSync(): fs.Dirent | null {
    return this.entries[this.position++] ?? null;
  }

  read(callback?: Operation): Promise<fs.Dirent | null> | undefined {
    if (callback === undefined) return Promise.resolve(this.readSync());
    process.nextTick(callback, null, this.readSync());
    return undefined;
  }

  closeSync(): void {}

  close(callback?: Operation): Promise<void> | undefined {
    if (callback === undefined) return Promise.resolve();
    process.nextTick(callback, null);
    return undefined;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<fs.Dirent> {
    for (let entry = this.readSync(); entry !== null; entry = this.readSync()) yield entry;
  }

  [Symbol.dispose](): void {}

  async [Symbol.asyncDispose](): Promise<void> {}
}
