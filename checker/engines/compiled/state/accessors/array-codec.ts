// The elements of a list, or of a map of values, as an array or as an object by key.
import { isDense, isScalar } from "../../../../model/schema/schema.ts";
import { type Codec, isNarrow } from "../encoding/codec.ts";
import { readFrom, writeTo } from "../encoding/fields.ts";
import type { ArrayLayout } from "../encoding/layout.ts";
import { SpecRuleError, type WordStore } from "../encoding/words.ts";
import { makeStrictMap } from "./strict-faces.ts";

export type ArrayValue = unknown[] & Record<PropertyKey, unknown>;

/** Beyond so many different elements none is kept. */
const MAX_CACHED_ELEMENTS = 4_096;

export class ArrayCodec {
  readonly part: ArrayLayout;
  /** Of a map by other keys than 0, 1, 2, ... */
  readonly keys: readonly PropertyKey[] | undefined;
  readonly #store: WordStore;
  readonly #codec: Codec;
  readonly #ranks: number[] = [];
  /** Composite elements by place and rank, where they are few: to make them anew for each state costs more than most recipes. */
  readonly #made: unknown[][] | undefined;

  constructor(place: ArrayLayout, store: WordStore) {
    this.part = place;
    this.#store = store;
    this.#codec = place.codec;
    const { schema, codec } = place;
    const isComposite = !isScalar(schema.kind === "list" ? schema.of : schema.values);
    if (isComposite && isNarrow(codec) && codec.sizes[0] <= MAX_CACHED_ELEMENTS)
      this.#made = place.items.map(() => []);
    this.keys =
      schema.kind === "map" && !isDense(schema.keys)
        ? (schema.keys.values as PropertyKey[])
        : undefined;
  }
  empty(): ArrayValue {
    const { schema } = this.part;
    return (
      schema.kind === "map" ? makeStrictMap(schema.keys, this.keys ? {} : []) : []
    ) as ArrayValue;
  }
  get length(): number {
    const { length, items } = this.part;
    return length ? readFrom(this.#store, length) : items.length;
  }
  /** Of an element of one part. */
  rankAt(i: number): number {
    return readFrom(this.#store, this.part.items[i][0]);
  }
  element(i: number): unknown {
    const fields = this.part.items[i];
    if (this.#made !== undefined) {
      const rank = readFrom(this.#store, fields[0]);
      return (this.#made[i][rank] ??= this.#codec.unrank(rank));
    }
    for (let part = 0; part < fields.length; part++)
      this.#ranks[part] = readFrom(this.#store, fields[part]);
    return this.#codec.join(this.#ranks, 0);
  }
  load(target: ArrayValue): void {
    const count = this.length;
    if (!this.keys && target.length !== count) target.length = count;
    for (let i = 0; i < count; i++) target[this.keys ? this.keys[i] : i] = this.element(i);
  }
  /** Those elements alone that may be others than in the state, where it is known which. */
  store(
    source: ArrayValue,
    mayDiffer: (i: number, isThere: boolean) => boolean = () => true,
  ): void {
    const { length, items } = this.part;
    const count = this.keys ? Object.keys(source).length : source.length;
    if (length ? count > items.length : count !== items.length)
      throw new SpecRuleError(length ? "full" : "a map with other keys");
    if (length) writeTo(this.#store, length, count);
    for (let i = 0; i < items.length; i++) {
      const fields = items[i];
      if (!mayDiffer(i, i < count)) continue;
      if (i >= count) this.#ranks.fill(0);
      else if (!this.#codec.split(source[this.keys ? this.keys[i] : i], this.#ranks, 0))
        throw new SpecRuleError("an element outside its domain");
      for (let part = 0; part < fields.length; part++)
        writeTo(this.#store, fields[part], this.#ranks[part]);
    }
  }
}
