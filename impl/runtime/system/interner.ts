// Caches the canonical text of immutable values and gives each distinct value a short name. The
// keys of system states are built from these names.
import { canonicalText } from "../plain-data.ts";

export class Interner {
  private readonly texts = new WeakMap<object, string>();
  private readonly namesByText = new Map<string, string>();
  private readonly namesByValue = new WeakMap<object, string>();

  /** Returns the memoized `canonicalText` of a value, which must never change afterward. */
  of(value: object): string {
    let text = this.texts.get(value);
    if (text === undefined) this.texts.set(value, (text = canonicalText(value)));
    return text;
  }

  /** Returns a short name. Within one interner, equal values and only those share a name. */
  nameOf(value: object): string {
    let name = this.namesByValue.get(value);
    if (name === undefined) this.namesByValue.set(value, (name = this.intern(this.of(value))));
    return name;
  }

  /** Like `nameOf`, but built from the names of the fields, which are often cached already. */
  nameOfParts(value: object): string {
    let name = this.namesByValue.get(value);
    if (name !== undefined) return name;
    const parts = Object.values(value).map((part) =>
      typeof part === "object" && part !== null ? this.nameOf(part) : `=${canonicalText(part)}`,
    );
    this.namesByValue.set(value, (name = this.intern(parts.join())));
    return name;
  }

  private intern(text: string): string {
    let name = this.namesByText.get(text);
    if (name === undefined) this.namesByText.set(text, (name = this.namesByText.size.toString(36)));
    return name;
  }

  /** Returns a sorted list with one more item, so that equal multisets are equal lists. */
  with<T extends object>(sorted: readonly T[], item: T): readonly T[] {
    const text = this.of(item);
    const at = sorted.findIndex((other) => this.of(other) > text);
    return Object.freeze(
      at < 0 ? [...sorted, item] : [...sorted.slice(0, at), item, ...sorted.slice(at)],
    );
  }
}
