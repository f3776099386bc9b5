// Checkpoints on disk. States are only ever added to their file; a small file beside it, replaced as a whole, says how many count.
import { createHash, type Hash } from "node:crypto";
import {
  closeSync,
  existsSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { SpecDigest } from "../../loader/digest/spec-digest.ts";
import type { Checkpoint } from "../search.ts";

const FORMAT = 2;
const READABLE_FORMATS: readonly unknown[] = [1, FORMAT];
const ROWS_PER_BLOCK = 1 << 16;

/** Which spec the stored states belong to. */
export interface CheckpointOrigin {
  /** The spec that wrote the checkpoint. Format 1 has none. */
  readonly spec?: SpecDigest;
  /** How many of the states were taken over from format 1, where the spec that found them is not fully known. */
  readonly uncheckedStates: number;
}

export interface StoredCheckpoint extends Checkpoint {
  readonly origin: CheckpointOrigin;
}

/** The contents of `search.json`. The digest covers the bytes of the states, then `progress`, then `origin`. */
interface Manifest {
  readonly format: number;
  readonly digest: string;
  readonly states: number;
  readonly width: number;
  readonly of: Readonly<Record<string, string>>;
  readonly progress: string;
  /** An `Origin` as JSON, since format 2. */
  readonly origin?: string;
}

const asBytes = (rows: Int32Array): Uint8Array =>
  new Uint8Array(rows.buffer, rows.byteOffset, rows.byteLength);

/** `writeSync` may write only a part, for example when the disk fills up, and reports the error on the next call. */
const writeAll = (file: number, bytes: Uint8Array, position: number): void => {
  for (let at = 0; at < bytes.length; ) {
    const written = writeSync(file, bytes, at, bytes.length - at, position + at);
    if (written === 0) throw new Error(`only ${at} of ${bytes.length} bytes could be written`);
    at += written;
  }
};

/** A name that any file system takes, and no two targets share. */
const toFolderName = (target: string): string =>
  `${target.replace(/[^\w.-]+/g, "_").slice(0, 60)}-${createHash("sha256").update(target).digest("hex").slice(0, 8)}`;

export class CheckpointFolder {
  readonly path: string;
  readonly #states: string;
  readonly #search: string;
  #file: number;
  /** How many states are in the file, and the digest of them. */
  #written = 0;
  #hash: Hash = createHash("sha256");

  /** The folder of one target among those in this one. */
  constructor(folder: string, target: string) {
    this.path = join(folder, toFolderName(target));
    this.#states = join(this.path, "states.bin");
    this.#search = join(this.path, "search.json");
    try {
      mkdirSync(this.path, { recursive: true });
      this.#file = openSync(this.#states, existsSync(this.#states) ? "r+" : "w+");
    } catch (error) {
      throw new SpecError(`no checkpoint can be kept in ${this.path}: ${(error as Error).message}`);
    }
  }

  /** The last checkpoint, if there is one; throws when it is damaged. */
  read(): StoredCheckpoint | undefined {
    if (!existsSync(this.#search)) return undefined;
    const written = this.#parsed();
    const { states, width, of, progress, origin = "" } = written;
    const rows = (from: number, to: number): Int32Array => {
      const some = new Int32Array((to - from) * width);
      const into = asBytes(some);
      for (let at = 0; at < into.length; ) {
        const read = readSync(this.#file, into, at, into.length - at, from * width * 4 + at);
        if (read === 0) throw this.#damaged("states are missing");
        at += read;
      }
      return some;
    };
    for (let from = 0; from < states; from += ROWS_PER_BLOCK)
      this.#hash.update(asBytes(rows(from, Math.min(states, from + ROWS_PER_BLOCK))));
    this.#written = states;
    if (this.#digest(progress + origin) !== written.digest)
      throw this.#damaged("its checksum is another");
    const parsedOrigin: CheckpointOrigin =
      origin === "" ? { uncheckedStates: states } : JSON.parse(origin);
    return { states, width, of, progress: JSON.parse(progress), rows, origin: parsedOrigin };
  }

  #parsed(): Manifest {
    let written: Partial<Manifest> | null;
    try {
      written = JSON.parse(readFileSync(this.#search, "utf8"));
    } catch {
      throw this.#damaged("search.json cannot be read");
    }
    if (written?.format !== undefined && !READABLE_FORMATS.includes(written.format))
      throw new SpecError(
        `the checkpoint in ${this.path} has the format ${written.format}, and this version reads ${READABLE_FORMATS.join(" and ")}. Delete the folder to start again.`,
      );
    const { states, width, progress, of } = written ?? {};
    const isWhole =
      Number.isInteger(states) &&
      Number.isInteger(width) &&
      typeof progress === "string" &&
      typeof of === "object";
    if (!isWhole) throw this.#damaged("search.json is incomplete");
    return written as Manifest;
  }

  #digest(text: string): string {
    return this.#hash.copy().update(text).digest("hex");
  }

  #damaged(how: string): SpecError {
    return new SpecError(
      `the checkpoint in ${this.path} is damaged: ${how}. Delete the folder to start again.`,
    );
  }

  /** Adds the states that are new since the last one. Whatever ends the process meanwhile, the last checkpoint stands. */
  write({ states, width, of, progress, rows }: Checkpoint, origin: CheckpointOrigin): void {
    for (let from = this.#written; from < states; from = this.#written) {
      const to = Math.min(states, from + ROWS_PER_BLOCK);
      const bytes = asBytes(rows(from, to));
      writeAll(this.#file, bytes, from * width * 4);
      this.#hash.update(bytes);
      this.#written = to;
    }
    fsyncSync(this.#file);
    const progressText = JSON.stringify(progress);
    const originText = JSON.stringify(origin);
    const digest = this.#digest(progressText + originText);
    const written: Manifest = {
      format: FORMAT,
      digest,
      states,
      width,
      of,
      progress: progressText,
      origin: originText,
    };
    const next = `${this.#search}.next`;
    const file = openSync(next, "w");
    try {
      writeAll(file, Buffer.from(JSON.stringify(written)), 0);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    renameSync(next, this.#search);
  }

  /** Forgets what a process that was killed had added after its last checkpoint. */
  trim(width: number): void {
    ftruncateSync(this.#file, this.#written * width * 4);
  }

  /** Deletes the checkpoint, so that another search can be written. */
  clear(): void {
    rmSync(this.#search, { force: true });
    ftruncateSync(this.#file, 0);
    this.#written = 0;
    this.#hash = createHash("sha256");
  }

  close(): void {
    closeSync(this.#file);
  }
}
