// Reports files that were changed or deleted. It watches their folders, because many editors save a
// file by replacing it.
import { existsSync, type FSWatcher, readFileSync, statSync, watch } from "node:fs";
import { dirname, join } from "node:path";

/** Events within this interval count as one save. */
const DEBOUNCE_MS = 40;

export class FileWatcher {
  readonly #folders = new Map<string, FSWatcher>();
  readonly #texts = new Map<string, string | undefined>();
  readonly #changed = new Set<string>();
  readonly #isRelevant: (path: string) => boolean;
  readonly #onChange: (files: readonly string[]) => void;
  #timer: NodeJS.Timeout | undefined;

  /** `isRelevant` selects the files that are reported in addition to those passed to `add`. */
  constructor(isRelevant: (path: string) => boolean, onChange: (files: readonly string[]) => void) {
    this.#isRelevant = isRelevant;
    this.#onChange = onChange;
  }

  get size(): number {
    return this.#texts.size;
  }

  /**
   * Starts watching files. A new one that changed after `loadedAtMs` is reported, because it was
   * not yet watched when that happened.
   */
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
      if (name !== null) this.#handleEvent(join(folder, name));
    });
    // This happens if the folder is removed.
    watcher.on("error", () => this.#folders.delete(folder));
    this.#folders.set(folder, watcher);
  }

  close(): void {
    clearTimeout(this.#timer);
    for (const watcher of this.#folders.values()) watcher.close();
  }

  #handleEvent(file: string): void {
    if (!this.#texts.has(file) && !this.#isRelevant(file)) return;
    const text = tryReadText(file);
    // Compare the contents: one save causes several events, and may not change anything.
    if (text === this.#texts.get(file)) return;
    this.#texts.set(file, text);
    this.#report(file);
  }

  #report(file: string): void {
    this.#changed.add(file);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      const changed = [...this.#changed];
      this.#changed.clear();
      this.#onChange(changed);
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
