// Tells of files that were saved or deleted. Folders are watched, since many editors replace a file when they save it.
import { existsSync, type FSWatcher, readFileSync, statSync, watch } from "node:fs";
import { dirname, join } from "node:path";

/** Milliseconds in which several events are one save. */
const DEBOUNCE_MS = 40;

export class FileWatcher {
  readonly #folders = new Map<string, FSWatcher>();
  readonly #texts = new Map<string, string | undefined>();
  readonly #saved = new Set<string>();
  readonly #isWanted: (path: string) => boolean;
  readonly #tell: (files: readonly string[]) => void;
  #timer: NodeJS.Timeout | undefined;

  /** `isWanted` says which files matter beside those that are added. */
  constructor(isWanted: (path: string) => boolean, tell: (files: readonly string[]) => void) {
    this.#isWanted = isWanted;
    this.#tell = tell;
  }

  get size(): number {
    return this.#texts.size;
  }

  /** A new file that has changed since `loadedAtMs` counts as saved, because it was not watched when that happened. */
  add(files: readonly string[], loadedAtMs = Number.POSITIVE_INFINITY): void {
    for (const file of files) {
      this.addFolder(dirname(file));
      if (this.#texts.has(file)) continue;
      this.#texts.set(file, tryReadText(file));
      if ((statSync(file, { throwIfNoEntry: false })?.ctimeMs ?? 0) > loadedAtMs)
        this.#report(file);
    }
  }

  addFolder(folder: string): void {
    if (this.#folders.has(folder) || !existsSync(folder)) return;
    const watcher = watch(folder, (_, name) => {
      if (name !== null) this.#seen(join(folder, name));
    });
    // A folder that was removed is watched no longer.
    watcher.on("error", () => this.#folders.delete(folder));
    this.#folders.set(folder, watcher);
  }

  close(): void {
    clearTimeout(this.#timer);
    for (const watcher of this.#folders.values()) watcher.close();
  }

  #seen(file: string): void {
    if (!this.#texts.has(file) && !this.#isWanted(file)) return;
    const text = tryReadText(file);
    // An editor may write what was there, and a save is several events.
    if (text === this.#texts.get(file)) return;
    this.#texts.set(file, text);
    this.#report(file);
  }

  #report(file: string): void {
    this.#saved.add(file);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      const saved = [...this.#saved];
      this.#saved.clear();
      this.#tell(saved);
    }, DEBOUNCE_MS);
  }
}

const tryReadText = (file: string): string | undefined => {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return undefined;
  }
};
