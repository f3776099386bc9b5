// The view of a map of arrays, such as `mapOf(Node, listOf(Entry))`, in an untraced state.
//
// Each key of such a map has a getter. V8 never optimizes a getter whose key is a number, so
// `s.log[n]` would cost more than the rest of a typical guard. A snapshot is a frozen copy of the
// map with plain elements, which is made again when the map's bits have changed.
import { isDense, type Untyped } from "../../../../model/schema/schema.ts";
import type { MapLayout, PartLayout } from "../encoding/layout.ts";
import type { WordStore } from "../encoding/words.ts";
import { isUntraced, PartBits } from "./part-bits.ts";

/** A function may read only one key, so copying a larger map might not pay. */
const MAX_KEYS = 8;

export const canSnapshot = (part: PartLayout, store: WordStore): part is MapLayout =>
  isUntraced(store) &&
  part.kind === "map" &&
  isDense(part.schema.keys) &&
  part.items.length <= MAX_KEYS &&
  part.items.every(({ kind }) => kind === "array");

export class MapSnapshot {
  readonly #liveView: object;
  /** The live view's getters. Calling one is much faster than reading its key. */
  readonly #getters: readonly (() => unknown)[];
  readonly #bits: PartBits;
  #last: { readonly bits: readonly number[]; readonly map: object } | undefined;

  constructor(part: MapLayout, store: WordStore, liveView: object) {
    this.#liveView = liveView;
    this.#getters = part.items.map(
      (_, key) => Object.getOwnPropertyDescriptor(liveView, key)!.get!,
    );
    this.#bits = new PartBits(part, store);
  }

  read(): object {
    if (this.#last === undefined || !this.#bits.matches(this.#last.bits))
      this.#last = { bits: this.#bits.copy(), map: this.#copy() };
    return this.#last.map;
  }

  #copy(): object {
    const live = this.#liveView;
    const map: Untyped = Array.isArray(live) ? [] : {};
    for (let key = 0; key < this.#getters.length; key++) map[key] = this.#getters[key].call(live);
    return Object.freeze(Object.setPrototypeOf(map, Object.getPrototypeOf(live)));
  }
}
