// The elements of a list, or of a map of values, as an array or as an object by key.
import { isDense, isScalar } from "../../../../model/definition/schema.ts";
import { type Codec, isNarrow } from "../encoding/codec.ts";
import { readFrom, writeTo } from "../encoding/fields.ts";
import type { ArrayPlace } from "../encoding/layout.ts";
import { Refusal, type Store } from "../encoding/words.ts";
import { strictMap } from "./strict-faces.ts";

export type Plain = unknown[] & Record<PropertyKey, unknown>;

/** Beyond so many different elements none is kept. */
const MOST_MADE = 4_096;

export class ArrayCodec {
  readonly place: ArrayPlace;
  /** Of a map by other keys than 0, 1, 2, ... */
  readonly keys: readonly PropertyKey[] | undefined;
  readonly #store: Store;
  readonly #codec: Codec;
  readonly #ranks: number[] = [];
  /** Composite elements by place and rank, where they are few: to make them anew for each state costs more than most recipes. */
  readonly #made: unknown[][] | undefined;

  constructor(place: ArrayPlace, store: Store) {
    this.place = place;
    this.#store = store;
    this.#codec = place.codec;
    const { schema, codec } = place;
    const isComposite = !isScalar(schema.kind === "list" ? schema.of : schema.values);
    if (isComposite && isNarrow(codec) && codec.sizes[0] <= MOST_MADE)
      this.#made = place.items.map(() => []);
    this.keys =
      schema.kind === "map" && !isDense(schema.keys)
        ? (schema.keys.values as PropertyKey[])
        : undefined;
  }
  empty(): Plain {
    const { schema } = this.place;
    return (schema.kind === "map" ? strictMap(schema.keys, this.keys ? {} : []) : []) as Plain;
  }
  get length(): number {
    const { length, items } = this.place;
    return length ? readFrom(this.#store, length) : items.length;
  }
  /** Of an element of one part. */
  rankAt(i: number): number {
    return readFrom(this.#store, this.place.items[i][0]);
  }
  element(i: number): unknown {
    const fields = this.place.items[i];
    if (this.#made !== undefined) {
      const rank = readFrom(this.#store, fields[0]);
      return (this.#made[i][rank] ??= this.#codec.unrank(rank));
    }
    for (let part = 0; part < fields.length; part++)
      this.#ranks[part] = readFrom(this.#store, fields[part]);
    return this.#codec.join(this.#ranks, 0);
  }
  load(target: Plain): void {
    const count = this.length;
    if (!this.keys && target.length !== count) target.length = count;
    for (let i = 0; i < count; i++) target[this.keys ? this.keys[i] : i] = this.element(i);
  }
  /** Those elements alone that may be others than in the state, where it is known which. */
  store(source: Plain, mayDiffer: (i: number, isThere: boolean) => boolean = () => true): void {
    const { length, items } = this.place;
    const count = this.keys ? Object.keys(source).length : source.length;
    if (length ? count > items.length : count !== items.length)
      throw new Refusal(length ? "full" : "a map with other keys");
    if (length) writeTo(this.#store, length, count);
    for (let i = 0; i < items.length; i++) {
      const fields = items[i];
      if (!mayDiffer(i, i < count)) continue;
      if (i >= count) this.#ranks.fill(0);
      else if (!this.#codec.split(source[this.keys ? this.keys[i] : i], this.#ranks, 0))
        throw new Refusal("an element outside its domain");
      for (let part = 0; part < fields.length; part++)
        writeTo(this.#store, fields[part], this.#ranks[part]);
    }
  }
}
