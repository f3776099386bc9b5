// The elements of a list, or of a map of values, as an array or as an object by key.
import { isDense, isScalar } from "../../../../model/schema/schema.ts";
import { readFrom, writeTo } from "../encoding/bit-fields.ts";
import { type Codec, isNarrow } from "../encoding/codec.ts";
import { SpecRuleError } from "../encoding/errors.ts";
import type { ArrayLayout } from "../encoding/layout.ts";
import type { WordStore } from "../encoding/words.ts";
import { makeStrictMap } from "./strict-objects.ts";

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

// Lists and maps of scalars as a traced recipe sees them: each element is read when it is asked for, and written when it was
// changed, so that what is remembered of the recipe hangs on no other element.

/** What guards and properties read. */
export class TracedArrayView {
  readonly #codec: ArrayCodec;
  readonly #byLength: ArrayValue[] = [];

  constructor(codec: ArrayCodec) {
    this.#codec = codec;
  }
  read(): ArrayValue {
    const { length } = this.#codec;
    this.#byLength[length] ??= this.#of(length);
    return this.#byLength[length];
  }
  #of(length: number): ArrayValue {
    const codec = this.#codec;
    const array = codec.empty();
    for (let i = 0; i < length; i++) {
      // Decoding an element again would cost more than this look-up.
      const known = new Map<number, unknown>();
      const get = () => {
        const rank = codec.rankAt(i);
        if (!known.has(rank)) known.set(rank, codec.element(i));
        return known.get(rank);
      };
      Object.defineProperty(array, codec.keys?.[i] ?? i, { enumerable: true, get });
    }
    return Object.freeze(array);
  }
}

/** What effects edit: a real array, or a real object by keys, behind a proxy that has elements come when they are needed. */
export class TracedArrayCodec extends ArrayCodec {
  readonly #places = new Map<PropertyKey, number>(
    this.part.items.map((_, i) => [String(this.keys?.[i] ?? i), i]),
  );
  readonly #plain = super.empty();
  readonly #proxy = new Proxy(this.#plain, this.#traps());
  /** How many elements the state has; which of them stand in the plain array, and which may have been changed there. */
  #length = 0;
  readonly #isRead: boolean[] = [];
  readonly #isChanged: boolean[] = [];

  override empty(): ArrayValue {
    return this.#proxy;
  }

  /** Only what the state is asked for: how many there are. */
  override load(): void {
    this.#length = this.length;
    this.#isRead.fill(false);
    this.#isChanged.fill(false);
    for (const name of Object.keys(this.#plain)) delete this.#plain[name];
    if (!this.keys) this.#plain.length = 0;
    for (let i = 0; i < this.#length; i++) this.#plain[this.keys?.[i] ?? i] = undefined;
  }

  override store(source: ArrayValue): void {
    if (source !== this.#proxy) return super.store(source);
    super.store(this.#plain, (i, isThere) => this.#isChanged[i] || isThere !== i < this.#length);
  }

  #traps(): ProxyHandler<ArrayValue> {
    return {
      get: (plain, name) => {
        this.#need(name);
        return plain[name];
      },
      getOwnPropertyDescriptor: (plain, name) => {
        this.#need(name);
        return Reflect.getOwnPropertyDescriptor(plain, name);
      },
      set: (plain, name, value) => {
        this.#change(name, value);
        return Reflect.set(plain, name, value);
      },
      deleteProperty: (plain, name) => {
        this.#change(name, undefined);
        return Reflect.deleteProperty(plain, name);
      },
    };
  }

  #need(name: PropertyKey): void {
    const i = this.#places.get(name);
    if (i === undefined || i >= this.#length || this.#isRead[i]) return;
    this.#plain[name] = this.element(i);
    this.#isRead[i] = true;
  }

  /** What a shorter list has lost is gone, though it may become longer again. */
  #change(name: PropertyKey, value: unknown): void {
    const i = this.#places.get(name) ?? this.#length;
    const [from, to] = name === "length" ? [Number(value), this.#length] : [i, i + 1];
    for (let changed = from; changed < to; changed++) {
      this.#isRead[changed] = true;
      this.#isChanged[changed] = true;
    }
  }
}
