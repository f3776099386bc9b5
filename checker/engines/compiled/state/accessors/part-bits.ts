// Compares the bits of one part of an untraced state with those that it had earlier, so that its
// decoded value can be used again.
import type { PartLayout } from "../encoding/layout.ts";
import { computeMasks } from "../encoding/masks.ts";
import { BEFORE, beforeStore, CURRENT, currentStore, type WordStore } from "../encoding/words.ts";

/** Whether nothing observes the store's reads, so that they may be skipped or made early. */
export const isUntraced = (store: WordStore): boolean =>
  store === currentStore || store === beforeStore;

export class PartBits {
  readonly #state: Int32Array;
  readonly #words: Int32Array;
  readonly #masks: Int32Array;

  /** The store must be untraced. */
  constructor(part: PartLayout, store: WordStore) {
    const masks = computeMasks(part);
    this.#state = store === currentStore ? CURRENT : BEFORE;
    this.#words = Int32Array.from(masks, ({ word }) => word);
    this.#masks = Int32Array.from(masks, ({ mask }) => mask);
  }

  copy(): readonly number[] {
    const bits = new Array<number>(this.#words.length);
    for (let i = 0; i < bits.length; i++) bits[i] = this.#read(i);
    return bits;
  }

  matches(copy: readonly number[]): boolean {
    for (let i = 0; i < copy.length; i++) if (copy[i] !== this.#read(i)) return false;
    return true;
  }

  hash(): number {
    let hash = 0;
    for (let i = 0; i < this.#words.length; i++) {
      hash = Math.imul(hash ^ this.#read(i), 0x85ebca6b);
      hash ^= hash >>> 15;
    }
    return hash;
  }

  #read(i: number): number {
    return this.#state[this.#words[i]] & this.#masks[i];
  }
}
