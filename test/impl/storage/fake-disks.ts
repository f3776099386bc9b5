// Disks in memory, which lose any sectors that were not synced when the power fails.
import type { Disk, Disks } from "../../../impl/storage/disks.ts";
import type { Choose } from "../runtime/wal/fake-disk.ts";

interface File {
  cached: Buffer;
  onDisk: Buffer;
  unsynced: { readonly offset: number; readonly bytes: Buffer }[];
}

const SIZE = 8_192;
const SECTOR = 16;

export class FakeDisks implements Disks {
  readonly files: Map<string, File>;
  /** The index of the modifying call at which the power fails. */
  dieAt = Number.POSITIVE_INFINITY;
  calls = 0;
  readonly died: Promise<"died">;
  #die!: () => void;
  #isDead = false;
  /** Files whose calls fail. */
  readonly broken = new Set<string>();

  constructor(files: ReadonlyMap<string, Buffer> = new Map()) {
    this.files = new Map(
      [...files].map(([path, bytes]) => [
        path,
        { cached: Buffer.from(bytes), onDisk: Buffer.from(bytes), unsynced: [] },
      ]),
    );
    this.died = new Promise((resolve) => {
      this.#die = () => {
        this.#isDead = true;
        resolve("died");
      };
    });
  }

  /** Returns the disks after a power failure, without the named files. */
  powerFailed(choose: Choose, ...without: readonly string[]): FakeDisks {
    const surviving = new Map<string, Buffer>();
    for (const [path, { onDisk, unsynced }] of this.files) {
      const bytes = Buffer.from(onDisk);
      for (const write of unsynced)
        for (let at = 0; at < write.bytes.length; at += SECTOR)
          if (choose(2) === 1) bytes.set(write.bytes.subarray(at, at + SECTOR), write.offset + at);
      if (!without.includes(path)) surviving.set(path, bytes);
    }
    return new FakeDisks(surviving);
  }

  #call(path: string, change: () => void, isBarrier = false): Promise<void> {
    if (this.broken.has(path)) return Promise.reject(new Error(`EIO: ${path}`));
    if (!this.#isDead && this.calls++ !== this.dieAt) return Promise.resolve(change());
    if (!this.#isDead && !isBarrier) change();
    this.#die();
    return new Promise(() => {});
  }

  async create(path: string): Promise<Disk> {
    this.broken.delete(path);
    await this.#call(path, () =>
      this.files.set(path, {
        cached: Buffer.alloc(SIZE),
        onDisk: Buffer.alloc(SIZE),
        unsynced: [],
      }),
    );
    return (await this.open(path))!;
  }

  async open(path: string): Promise<Disk | undefined> {
    const file = this.files.get(path);
    return (
      file && {
        read: async (offset, length) => {
          if (this.broken.has(path)) throw new Error(`EIO: ${path}`);
          return Buffer.from(file.cached.subarray(offset, offset + length));
        },
        write: (bytes, offset) =>
          this.#call(path, () => {
            file.cached.set(bytes, offset);
            file.unsynced.push({ offset, bytes: Buffer.from(bytes) });
          }),
        sync: () =>
          this.#call(
            path,
            () => {
              file.cached.copy(file.onDisk);
              file.unsynced = [];
            },
            true,
          ),
        close: async () => {},
      }
    );
  }
}
